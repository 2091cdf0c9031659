using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks the three disk watermarks against each other, as Elasticsearch does.</summary>
/// <param name="settings">The persistent settings that the cluster will have.</param>
internal sealed class WatermarkOrder(IReadOnlyDictionary<string, string> settings)
{
    private const string Prefix = "cluster.routing.allocation.disk.watermark.";

    private const string HeadroomSuffix = ".max_headroom";

    private static readonly (string Name, string Default, string Headroom)[] Watermarks =
        [("low", "85%", "200gb"), ("high", "90%", "150gb"), ("flood_stage", "95%", "100gb")];

    public Problem? Problem
    {
        get
        {
            var values = Watermarks.Select(mark => SettingValue(mark.Name) ?? mark.Default).ToList();
            var problemText = $"the watermarks would be {FormatValues(values)}, which Elasticsearch rejects";
            var percentages = values.ConvertAll(EsValue.PercentOrRatio);

            if (percentages.TrueForAll(percentage => percentage is not null))
                return AreAscending(percentages) ? HeadroomProblem() : new(problemText, "use values that increase from low to flood_stage");
            if (percentages.Exists(percentage => percentage is not null))
                return new(problemText, "set all three as percentages, or all three as sizes");
            if (!AreDescending(values.ConvertAll(EsValue.Bytes)))
                return new(problemText, "use sizes that decrease from low to flood_stage, because a size means free space");

            var hasHeadroom = Watermarks.Any(mark => SettingValue(mark.Name + HeadroomSuffix) is not null);
            return hasHeadroom ? new("max_headroom cannot be combined with watermarks that are sizes", "delete max_headroom") : null;
        }
    }

    public static bool IsWatermark(Definition definition) =>
        definition.Id.Kind == Kind.Setting && definition.Id.Name.StartsWith(Prefix, StringComparison.Ordinal);

    private static string FormatValues(List<string> values) =>
        string.Join(", ", Watermarks.Zip(values, (mark, value) => $"{mark.Name} {value}"));

    private static bool AreAscending(List<double?> values) => !values.Zip(values.Skip(1)).Any(pair => pair.First > pair.Second);

    private static bool AreDescending(List<double?> values) => !values.Zip(values.Skip(1)).Any(pair => pair.First < pair.Second);

    private string? SettingValue(string name) => settings.GetValueOrDefault(Prefix + name);

    /// <summary>Checks that the disk watermarks' max_headroom values do not increase from low to high to flood_stage.</summary>
    private Problem? HeadroomProblem()
    {
        var configured = Watermarks.Select(mark => SettingValue(mark.Name + HeadroomSuffix)).ToList();
        if (configured.TrueForAll(value => value is null)) return null;
        if (configured.Exists(value => EsValue.Bytes(value ?? "") < 0)) return new("a max_headroom is below 0", "delete it");

        var values = Watermarks.Select((mark, index) => configured[index] ?? (SettingValue(mark.Name) is null ? mark.Headroom : "none"));
        var headrooms = values.ToList();
        var bytes = headrooms.ConvertAll(value => (double?)(EsValue.Bytes(value) ?? double.MaxValue));
        if (AreDescending(bytes)) return null;

        return new(
            $"Elasticsearch rejects the order of the disk watermarks' max_headroom values, including defaults ({FormatValues(headrooms)})",
            "set max_headroom for all three watermarks, with values that decrease from low to flood_stage");
    }
}
