using System.Globalization;
using Quorum.Base.Input.Values;
using Quorum.Foundation;

namespace Quorum.Features.Retentions;

/// <summary>
/// The fields of a definition that decide when Elasticsearch deletes data. A field is left out only if it is known not to affect a
/// deletion, so one that a later version adds is kept. A definition that cannot lose data has no fields.
/// </summary>
internal sealed class RetentionTerms(IEnumerable<KeyValuePair<string, string>> fields)
{
    public const string DeleteAge = "delete.min_age";

    private const string Present = "on";

    private static readonly string[] IrrelevantActions = ["set_priority", "forcemerge", "readonly"];

    /// <summary>These actions keep every document. They still count beside a delete phase, because each can hold it up.</summary>
    private static readonly string[] LosslessActions = ["rollover", "allocate", "migrate", "shrink", "wait_for_snapshot", "min_age"];

    private static readonly string[] IrrelevantSnapshotFields = ["name", "config", "unhealthy_if_no_snapshot_within"];

    /// <summary>Elasticsearch adds these values to a lifecycle policy that lacks them.</summary>
    private static readonly string[] ActionDefaults =
    [
        "delete.delete_searchable_snapshot true", "shrink.allow_write_after_shrink false", "migrate.enabled true",
        "searchable_snapshot.force_merge_index true", "downsample.wait_timeout 1d",
    ];

    public static RetentionTerms None { get; } = new([]);

    public IReadOnlyDictionary<string, string> Fields { get; } =
        new SortedDictionary<string, string>(fields.ToDictionary(), StringComparer.Ordinal);

    /// <summary>A hash that ignores how an amount is written, so <c>1d</c> and <c>24h</c> are the same.</summary>
    public string Hash => ShortHash.Of(Fields.Keys.Select(path => $"{path} {Normalized(path)}"));

    /// <summary>Whether a lifecycle policy can lose data before its delete phase, as by downsampling.</summary>
    public bool HasLossyAction => Fields.Keys.Any(IsLossyAction);

    /// <param name="body">The policy's values by their dotted paths, which begin with <c>policy.</c>.</param>
    public static RetentionTerms OfLifecyclePolicy(IReadOnlyDictionary<string, string> body)
    {
        var fields = new Dictionary<string, string>();
        foreach (var (path, value) in body)
        {
            if (path.Split('.') is not [_, "phases", var phase, .. var rest]) continue;

            if (rest is ["min_age"] && EsValue.Milliseconds(value) != 0) fields[$"{phase}.min_age"] = value;
            if (rest is not ["actions", var action, .. var option] || IrrelevantActions.Contains(action)) continue;

            fields[$"{phase}.{action}"] = Present;
            var name = string.Join('.', [action, .. option]);
            if (option is not [] && HasValue(value) && !ActionDefaults.Contains($"{name} {value}")) fields[$"{phase}.{name}"] = value;
        }

        // The delete action shows as the age of its phase.
        if (fields.Remove("delete.delete")) fields.TryAdd(DeleteAge, "0ms");
        else fields.Remove(DeleteAge);

        var terms = new RetentionTerms(fields);
        return fields.ContainsKey(DeleteAge) || terms.HasLossyAction ? terms : None;
    }

    /// <param name="body">The policy's values by their dotted paths.</param>
    public static RetentionTerms OfSnapshotPolicy(IReadOnlyDictionary<string, string> body)
    {
        var fields = body.Where(field => HasValue(field.Value) && !IrrelevantSnapshotFields.Contains(field.Key.Split('.')[0])).ToList();
        return fields.Exists(field => field.Key.StartsWith("retention.", StringComparison.Ordinal)) ? new(fields) : None;
    }

    /// <summary>Returns the terms that are in effect for a data stream or its failure store.</summary>
    /// <param name="lifecycle">The lifecycle's values by their dotted paths, or null if there is no lifecycle.</param>
    /// <param name="byDefault">The cluster's retention for a lifecycle that sets none.</param>
    /// <param name="max">The cluster's longest retention.</param>
    public static RetentionTerms OfStream(IReadOnlyDictionary<string, string>? lifecycle, string? byDefault, string? max)
    {
        if (lifecycle is null || lifecycle.GetValueOrDefault("enabled") == "false") return None;

        var fields = lifecycle.Where(field => field.Key != "enabled" && HasValue(field.Value)).ToDictionary();
        fields.Remove("data_retention", out var own);
        string?[] limits = [own ?? byDefault, max];
        var shortest = limits.OfType<string>().Where(limit => EsValue.Milliseconds(limit) is not < 0).MinBy(EsValue.Milliseconds);
        if (shortest is not null) fields["data_retention"] = shortest;
        return new(fields);
    }

    public static bool LosesData(string path) =>
        path.Contains('.') ? path is DeleteAge || IsLossyAction(path) : path is not ("schedule" or "repository");

    public bool Has(string path) => Fields.ContainsKey(path);

    /// <returns>The field's count, bytes or milliseconds. It is NaN for any other text, and NaN fails every comparison.</returns>
    public double Amount(string path, double ifAbsent = double.NaN)
    {
        if (!Fields.TryGetValue(path, out var text)) return ifAbsent;

        var isSize = path.EndsWith("size", StringComparison.Ordinal);
        var amount = isSize ? EsValue.Bytes(text) : EsValue.Integer(text) ?? EsValue.Milliseconds(text);
        return amount is >= 0 ? amount.Value : double.NaN;
    }

    public IEnumerable<string> PathsDifferingFrom(RetentionTerms other) =>
        Fields.Keys.Union(other.Fields.Keys).Where(path => Normalized(path) != other.Normalized(path));

    private static bool IsLossyAction(string path) => path.Split('.') is [_, var action, ..] && !LosslessActions.Contains(action);

    private static bool HasValue(string text) => text is not ("" or "{}");

    private string? Normalized(string path) =>
        double.IsNaN(Amount(path)) ? Fields.GetValueOrDefault(path) : Amount(path).ToString(CultureInfo.InvariantCulture);
}
