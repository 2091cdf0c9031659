using System.Text.Json.Nodes;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;
using static Quorum.Features.Declarations.Indices.IndexSection;

namespace Quorum.Features.Declarations.Indices;

/// <summary>The values in which a live index differs from its file, and whether they can change in place. It sends no request.</summary>
internal sealed record IndexDiff(IndexShape Live, IndexShape File, IReadOnlyList<IndexKey> Keys)
{
    private const int MarkLength = 6;

    /// <summary>Common defaults, which a file may spell out. A plan needs them, because it cannot ask a node.</summary>
    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["index.number_of_shards"] = "1",
        ["index.number_of_replicas"] = "1",
        ["index"] = "true",
        ["doc_values"] = "true",
        ["enabled"] = "true",
        ["store"] = "false",
    };

    /// <summary>The file's definition, and whatever else the live index has.</summary>
    public IndexShape Target => Live.With(File, Keys);

    public bool NeedsRebuild => !Keys.All(CanChangeInPlace);

    /// <summary>A line for each difference. Those that need a rebuild come first.</summary>
    public IEnumerable<string> Lines => Keys.OrderBy(CanChangeInPlace).Select(key => Words.OneLine($"{key}: {Describe(key)}"));

    /// <param name="declared">The marks of the file that was applied last. Only they show what a file no longer has.</param>
    public static IndexDiff Between(IndexShape live, IndexShape file, IReadOnlyDictionary<string, string> declared)
    {
        var dropped = live.Keys.Where(key => declared.ContainsKey($"{key}") && file.HasField(key.Field));
        var differing = file.Keys.Union(dropped)
            .Where(key => MarkOf(key, live, file) is not "" and var mark && mark != declared.GetValueOrDefault($"{key}"));
        return new(live, file, [.. differing]);
    }

    /// <summary>
    /// Returns what to remember of a file that is applied. Where Elasticsearch spells a value differently, the mark is a hash of both
    /// spellings, so that they count as equal until one of them changes.
    /// </summary>
    public static Dictionary<string, string> MarksOf(IndexShape applied, IndexShape file) => file.Keys
        .Select(key => (Key: key, Mark: MarkOf(key, applied, file)))
        .Where(each => !each.Key.IsType || each.Mark != "")
        .DistinctBy(each => $"{each.Key}")
        .ToDictionary(each => $"{each.Key}", each => each.Mark);

    /// <summary>Leaves out the differences that are only another spelling of the live value.</summary>
    /// <param name="trial">What Elasticsearch has made of <see cref="Target"/>.</param>
    public IndexDiff ConfirmedBy(IndexShape trial) => this with { Keys = [.. Keys.Where(key => TextOf(Live, key) != TextOf(trial, key))] };

    /// <returns>An empty text if both have the same value.</returns>
    private static string MarkOf(IndexKey key, IndexShape live, IndexShape file)
    {
        var (present, wanted) = (TextOf(live, key), TextOf(file, key));
        return present == wanted ? "" : ShortHash.Of(present, wanted)[..MarkLength];
    }

    private static string TextOf(IndexShape shape, IndexKey key) => shape[key] is { } value
        ? string.Join(' ', JsonTree.Flatten(value).Select(leaf => leaf.Key == "" ? leaf.Value : $"{leaf}").Order(StringComparer.Ordinal))
        : Defaults.GetValueOrDefault(key.Parameter, "");

    /// <summary>
    /// Lists what is known to take effect on the existing documents. Elasticsearch accepts more, such as a new multi-field.
    /// </summary>
    private bool CanChangeInPlace(IndexKey key) => key switch
    {
        { Section: Setting } => Vocabulary.DynamicSettings.Contains(key.Parameter),
        { Section: RuntimeField } or { Field: "", Parameter: "_meta" } => true,
        _ when Live.HasField(key.Field) => key.Parameter == "search_analyzer",
        _ => IsInNoDocument(key.Field),
    };

    /// <summary>If a document had this unmapped field, Elasticsearch would have mapped the field or rejected the document.</summary>
    private bool IsInNoDocument(string field)
    {
        var parents = IndexShape.ParentsOf(field).Where(Live.HasField).ToList();
        var isParsed = parents.TrueForAll(parent => Live.IsObject(parent) && $"{Live[new(Field, "enabled", parent)]}" != "false");
        var dynamic = parents.Select(parent => Live[new(Field, "dynamic", parent)]).OfType<JsonNode>().FirstOrDefault();
        return isParsed && $"{dynamic}" is "" or "true" or "strict" && Live[new(RuntimeField, field)] is null;
    }

    /// <summary>A structure such as <c>_meta</c> is not shown, because it can be long or hold a secret.</summary>
    private string Describe(IndexKey key)
    {
        return (Live[key], File[key]) switch
        {
            (JsonObject or JsonArray, null) => "removed",
            (null, JsonObject or JsonArray) => "added",
            (JsonObject or JsonArray, _) or (_, JsonObject or JsonArray) => "changed",
            var (present, wanted) => $"{Shown(present) ?? "(none)"} → {Shown(wanted) ?? "(default)"}",
        };

        string? Shown(JsonNode? node) => node is null ? null : new FlatDefinition(key.Parameter, JsonTree.Flatten(node)).DisplayValue("");
    }
}
