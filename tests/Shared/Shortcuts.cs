using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Logs;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Testing;

/// <summary>Steps that many tests need, and that no command takes.</summary>
internal static class Shortcuts
{
    /// <summary>Applies <c>--infra-options</c> to settings that were created in code. The result is not validated.</summary>
    public static QuorumSettings WithInfraOptions(this QuorumSettings settings, string? text)
    {
        var problems = new List<InputProblem>();
        var changed = InfraOptions.Apply(settings, text, problems);
        if (problems.Count > 0) throw new InputException(problems);

        return changed;
    }

    public static Task CreateIndexAsync(
        this ElasticsearchClient client, string index, int shards, int replicas, CancellationToken cancellation)
    {
        var settings = new JsonObject { ["index.number_of_shards"] = shards, ["index.number_of_replicas"] = replicas };
        var body = new JsonObject { ["settings"] = settings };
        var path = $"/{Uri.EscapeDataString(index)}";
        return client.ChangeAsync(HttpMethod.Put, path, body, cancellation, ElasticsearchClient.PrimaryStartTime);
    }

    public static Task<IReadOnlyList<SnapshotInfo>> SnapshotsAsync(
        this ElasticsearchClient client, string repository, CancellationToken cancellation) =>
        client.SnapshotsAsync(repository, ElasticsearchClient.AllSnapshots, cancellation);

    public static Task<IndexDigest> DigestAsync(this ElasticsearchClient client, string index) =>
        IndexDigest.ReadUpToAsync(client, index, IndexDigest.MostDocuments, default);

    /// <param name="slot">Null for all slots.</param>
    public static async Task<IReadOnlyList<LogLine>> LogsAsync(
        this ProvisionedCluster cluster, string? slot, CancellationToken cancellation)
    {
        var logs = new ClusterLogs(cluster.Context, cluster.Infra);
        return (await logs.ReadLastLinesAsync(slot, ClusterLogs.DefaultLineCount, TimeSpan.FromHours(1), cancellation)).Lines;
    }

    /// <summary>Frees the lock, whoever holds it, by taking it at a time when every lock has expired.</summary>
    public static async Task ForceReleaseAsync(this SsmLock clusterLock, CancellationToken cancellation)
    {
        var breaker = new LockOwner("a test", Guid.NewGuid().ToString());
        await clusterLock.AcquireAsync(breaker, DateTimeOffset.UnixEpoch.AddYears(1000), TimeSpan.Zero, cancellation);
        await clusterLock.ReleaseAsync(breaker, cancellation);
    }
}
