using System.Globalization;

namespace Quorum.Features.Declarations.Fit;

/// <summary>One index setting, and the definition that sets it.</summary>
/// <param name="Value">The value, with list items joined by commas. An empty string unsets an earlier value.</param>
internal sealed record SourcedSetting(string Name, string Value, Definition Source)
{
    public override string ToString() => $"{Name}={Value}";
}

/// <summary>The settings that a new index gets from a template and its components. Later values override earlier values.</summary>
internal sealed class NewIndex(IReadOnlyList<Definition> parts, IEnumerable<SourcedSetting> settings)
{
    private readonly Dictionary<string, SourcedSetting> _settings =
        settings.GroupBy(setting => setting.Name).ToDictionary(same => same.Key, same => same.Last());

    /// <summary>The component templates in their order, and then the template itself.</summary>
    public IReadOnlyList<Definition> Parts { get; } = parts;

    public Definition Template => Parts[^1];

    public IEnumerable<SourcedSetting> Settings => _settings.Values.Where(setting => setting.Value.Length > 0);

    public int Shards => Number("index.number_of_shards") ?? 1;

    /// <summary>The minimum number of copies per shard, including the primary, that the index needs to be green.</summary>
    public int Copies
    {
        get
        {
            var minReplicas = this["index.auto_expand_replicas"]?.Value.Split('-')[0];
            return 1 + (ToNumber(minReplicas) ?? Number("index.number_of_replicas") ?? 1);
        }
    }

    public bool IsInDataStream => Template.Body["data_stream"] is not null;

    public SourcedSetting? this[string name] =>
        _settings.GetValueOrDefault(name) is { Value.Length: > 0 } setting ? setting : null;

    /// <param name="template">An index template or a component template. Any other definition gives an index with default settings.</param>
    public static NewIndex Of(Definition template, IReadOnlyDictionary<Id, Definition> definitions)
    {
        var parts = template.PartsIn(definitions);
        return new(parts, parts.SelectMany(SettingsOf));
    }

    public static IEnumerable<SourcedSetting> SettingsOf(Definition template) =>
        from setting in JsonTree.IndexSettingsIn(template.IndexBody?["settings"])
        select new SourcedSetting(setting.Name, string.Join(',', JsonTree.Texts(setting.Value)), template);

    public static int? ToNumber(string? text) =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    public NewIndex With(IEnumerable<SourcedSetting> overrides) => new(Parts, _settings.Values.Concat(overrides));

    public int? Number(string name) => ToNumber(this[name]?.Value);
}
