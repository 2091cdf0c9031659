using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Declarations.Governing;

/// <summary>Reads the data that the definitions apply to. Each list is read once, and only if a change needs it.</summary>
internal sealed class ExistingData(ElasticsearchClient client, CancellationToken cancellation)
{
    public Task<IReadOnlyList<IndexSettings>> Indices => field ??= client.IndexSettingsAsync(cancellation);

    /// <summary>Each data stream as the cluster state has it, by name.</summary>
    public Task<JsonObject> Streams => field ??= client.StreamStatesAsync(cancellation);

    /// <summary>The indices of each data stream and failure store.</summary>
    public Task<IReadOnlyDictionary<string, string[]>> Members => field ??= client.StreamMembersAsync(cancellation);

    public Task<ClusterSettings> Settings => field ??= client.EffectiveSettingsAsync(cancellation);

    public async Task<List<string>> IndicesUnderAsync(string policy) =>
        [.. (await Indices).Where(index => index[IlmSettings.PolicySetting] == policy).Select(index => index.Name)];

    public async Task<List<string>> SnapshotsOfAsync(string policy, IEnumerable<string> repositories)
    {
        var snapshots = await Task.WhenAll(repositories.Select(repository => client.SnapshotsByPolicyAsync(repository, cancellation)));
        return [.. snapshots.SelectMany(byPolicy => byPolicy[policy])];
    }

    /// <summary>Returns the names that templates are matched against: the data streams, and the indices outside them.</summary>
    public async Task<List<string>> NamesAsync()
    {
        var members = (await Members).Values.SelectMany(indices => indices);
        var indices = (await Indices).Select(index => index.Name).Except(members);
        return [.. (await Streams).Select(stream => stream.Key), .. indices];
    }
}
