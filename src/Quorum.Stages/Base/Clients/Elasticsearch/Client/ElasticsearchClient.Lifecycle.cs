using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part reads and controls ILM. It reads the cluster state, because _ilm/explain is deprecated for system indices, which a wildcard
// includes, and does not show the progress that an index without a policy has kept.
internal sealed partial class ElasticsearchClient
{
    private const string IlmProgressPath = $"/_cluster/state/metadata?filter_path={IndexPath}.rollover_info.*.time"
        + $",{IndexPath}.ilm.phase,{IndexPath}.ilm.action,{IndexPath}.ilm.creation_date";

    /// <returns><c>RUNNING</c>, <c>STOPPING</c> or <c>STOPPED</c>, or null if the cluster has no ILM.</returns>
    internal async Task<string?> IlmModeAsync(CancellationToken cancellation) =>
        (await GetIfKnownAsync<JsonObject>("/_ilm/status", cancellation))?["operation_mode"]?.ToString();

    internal Task StopIlmAsync(CancellationToken cancellation) => ChangeAsync(HttpMethod.Post, "/_ilm/stop", body: null, cancellation);

    internal Task StartIlmAsync(CancellationToken cancellation) => ChangeAsync(HttpMethod.Post, "/_ilm/start", body: null, cancellation);

    /// <summary>Returns the progress of each index that has entered a policy or has rolled over.</summary>
    internal async Task<Dictionary<string, IlmProgress>> IlmProgressAsync(CancellationToken cancellation)
    {
        var state = await GetAsync<WireState>(IlmProgressPath, cancellation);
        return (state.Metadata?.Indices ?? []).ToDictionary(index => index.Key, index => ProgressOf(index.Value));

        static IlmProgress ProgressOf(WireIndex index) => new(
            index.Ilm?.Phase,
            index.Ilm?.Action,
            long.TryParse(index.Ilm?.CreationDate, CultureInfo.InvariantCulture, out var date) ? date : null,
            index.RolloverInfo?.Values.Max(rollover => rollover.Time));
    }

    /// <summary>Removes the policy and the progress, and also the settings rollover_alias, indexing_complete and skip.</summary>
    internal Task RemoveIlmAsync(IEnumerable<string> indices, CancellationToken cancellation) => Concurrently.ForEachAsync(
        InBatches(indices), batch => ChangeAsync(HttpMethod.Post, $"/{Escape(batch)}/_ilm/remove", body: null, cancellation), cancellation);

    private sealed record WireIlm(string? Phase = null, string? Action = null, string? Step = null, string? CreationDate = null);

    private sealed record WireRollover(long? Time = null);
}
