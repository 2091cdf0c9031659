using System.Text.Json;

namespace Quorum.Elasticsearch;

// This part reads the settings of all indices. Elasticsearch has deprecated reading a system index through _settings,
// but not through the cluster state. The state costs the node more, because it also renders the mappings. So it is used
// only for names that begin with a dot.
public sealed partial class ElasticsearchClient
{
    private const string AllFlat = "flat_settings=true&expand_wildcards=all";
    private const string PlainIndicesPath = $"/*,-.*/_settings?{AllFlat}";
    private const string DottedIndicesPath =
        $"/_cluster/state/metadata/.*?{AllFlat}&filter_path=metadata.indices.*.settings";

    public async Task<IReadOnlyList<IndexSettings>> IndexSettingsAsync(CancellationToken cancellation)
    {
        // Both go at once, so that they share a command of the bastion.
        var readingPlain = GetAsync<Dictionary<string, WireSettings>>(PlainIndicesPath, cancellation);
        var readingDotted = GetAsync<WireDottedState>(DottedIndicesPath, cancellation);
        await Task.WhenAll(readingPlain, readingDotted);

        var plain = await readingPlain;
        var dotted = (await readingDotted).Metadata?.Indices ?? [];
        return
        [
            .. plain.UnionBy(dotted, index => index.Key)
                .Select(index => new IndexSettings(index.Key, Flat(index.Value.Settings)))
                .OrderBy(index => index.Name, StringComparer.Ordinal),
        ];
    }

    /// <param name="start">The beginning of their names, which has no dot first.</param>
    internal async Task<IReadOnlyList<IndexSettings>> IndexSettingsAsync(string start, CancellationToken cancellation)
    {
        var found = await GetAsync<Dictionary<string, WireSettings>>($"/{Escape(start)}*/_settings?{AllFlat}", cancellation);
        return [.. found.Select(index => new IndexSettings(index.Key, Flat(index.Value.Settings)))];
    }

    private sealed record WireSettings(Dictionary<string, JsonElement> Settings);

    private sealed record WireDottedState(WireDottedIndices? Metadata = null);

    private sealed record WireDottedIndices(Dictionary<string, WireSettings>? Indices = null);
}
