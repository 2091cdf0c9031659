using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads the settings of all indices. Indices whose names begin with a dot are read from the cluster state, because reading a
// system index through _settings is deprecated. All other indices use _settings, which is cheaper because the node does not have to render
// their mappings. The cluster state only names the failure indices of data streams, so they need a third request.
internal sealed partial class ElasticsearchClient
{
    private const string AllIndicesFlatQuery = "flat_settings=true&expand_wildcards=all";
    private const string UndottedIndicesPath = $"/*,-.*/_settings?{AllIndicesFlatQuery}";

    // The privilege "monitor" does not cover the selector ::failures, so the failure indices are read by their names.
    private const string FailureIndicesPath = $"/.fs-*/_settings?{AllIndicesFlatQuery}";
    private const string DottedIndicesPath = $"/_cluster/state/metadata/.*?{AllIndicesFlatQuery}"
        + "&filter_path=metadata.indices.*.settings,metadata.data_stream.data_stream.*.failure_indices.index_name";

    public async Task<IReadOnlyList<IndexSettings>> IndexSettingsAsync(CancellationToken cancellation)
    {
        // The two requests are sent concurrently, so that they can share one RunCommand call to the bastion.
        var (undotted, dottedState) = await Concurrently.BothAsync(
            GetAsync<Dictionary<string, WireSettings>>(UndottedIndicesPath, cancellation),
            GetAsync<WireDottedState>(DottedIndicesPath, cancellation));

        var state = dottedState.Metadata;
        var dotted = state?.Indices ?? [];
        var failures = state?.DataStream is null ? [] : await GetAsync<Dictionary<string, WireSettings>>(FailureIndicesPath, cancellation);
        return
        [
            .. undotted.UnionBy(dotted.Concat(failures), index => index.Key)
                .Select(index => new IndexSettings(index.Key, Flat(index.Value.Settings)))
                .OrderBy(index => index.Name, StringComparer.Ordinal),
        ];
    }

    /// <param name="prefix">The prefix of the index names. It must not begin with a dot.</param>
    internal async Task<IReadOnlyList<IndexSettings>> IndexSettingsAsync(string prefix, CancellationToken cancellation)
    {
        var found = await GetAsync<Dictionary<string, WireSettings>>($"/{Escape(prefix)}*/_settings?{AllIndicesFlatQuery}", cancellation);
        return [.. found.Select(index => new IndexSettings(index.Key, Flat(index.Value.Settings)))];
    }

    private sealed record WireSettings(Dictionary<string, JsonElement> Settings);

    private sealed record WireDottedState(WireDottedIndices? Metadata = null);

    private sealed record WireDottedIndices(Dictionary<string, WireSettings>? Indices = null, JsonObject? DataStream = null);
}
