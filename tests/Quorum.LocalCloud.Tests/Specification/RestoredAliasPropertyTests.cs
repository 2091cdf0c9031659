using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.LocalCloud.Tests.Elasticsearch;
using Quorum.Snapshots;
using Quorum.Snapshots.Restore;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>
/// Checks that the cluster's current aliases take precedence over the snapshot's aliases throughout a restore, not only after it.
/// </summary>
public sealed class RestoredAliasPropertyTests
{
    private const string Green = "/_cluster/health?wait_for_status=green&timeout=60s";

    private static readonly string[] Forms = ["{}", """{"is_write_index":true}""", """{"is_write_index":false}"""];

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Write_ThroughAMovedAliasAfterAnyRequestOfARestore_NeverReachesTheRestoredIndex()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Eight);
        await cluster.StartAsync();
        var repository = new Dictionary<string, string?> { ["location"] = SimulatedCluster.SnapshotPath };
        await cluster.Client.PutRepositoryAsync("backup", "fs", repository, default);

        var pairs = Forms.SelectMany(_ => Forms, (saved, today) => (saved, today));
        foreach (var (number, (saved, today)) in pairs.Index())
        {
            var restored = $"products{number}";
            var alias = $"offers{number}";
            await CreateAsync(cluster, restored, alias, saved);
            await cluster.SucceedAsync("PUT", $"/_snapshot/backup/{restored}?wait_for_completion=true");
            await cluster.SucceedAsync("DELETE", $"/{restored}");
            await CreateAsync(cluster, $"catalogue{number}", alias, today);

            var writer = new WriterAfterEachRequest(cluster, alias);
            await RestoreAsync(cluster, restored, writer);

            Assert.NotEmpty(writer.Reached);
            Assert.False(writer.Reached.Contains(restored), $"a write went astray: saved {saved}, today {today}");
            Assert.Equal([$"catalogue{number}"], (await cluster.Client.AliasesAsync(default))[alias]);
            await cluster.SucceedAsync("PUT", $"/{restored}/_doc/afterwards", "{}");
        }
    }

    private static async Task CreateAsync(RecordedCluster cluster, string index, string alias, string form)
    {
        await cluster.SucceedAsync("PUT", $"/{index}", $$"""{"aliases":{"{{alias}}":{{form}} } }""");
        await cluster.SucceedAsync("GET", Green);
    }

    private static async Task RestoreAsync(RecordedCluster cluster, string index, HttpMessageHandler way)
    {
        var snapshots = await cluster.Client.SnapshotContentsAsync("backup", index, default);
        var site = await RestoreSite.ReadAsync(cluster.Client, default);
        var plan = new RestorePlan(RestoreRequest.Read(null, index, null, null, null), snapshots[0], site);

        using var http = new HttpMessageInvoker(way);
        var patient = new ElasticsearchClientOptions { AttemptTimeout = TimeSpan.FromMinutes(2) };
        var client = new ElasticsearchClient(http, [cluster.Client.Nodes[0]], patient);
        var watch = new RestoreWatch(client, SystemClock.Instance, new Progress<StageProgress>());
        await new IndexRestore(client, "backup", watch, _ => { }).RunAsync(plan, default);
    }

    private sealed class WriterAfterEachRequest(RecordedCluster cluster, string alias) : HttpMessageHandler
    {
        private readonly HttpMessageInvoker _nodes = cluster.LogIn("elastic");

        /// <summary>For each write, the index that received it, or null if the write was rejected.</summary>
        public ConcurrentBag<string?> Reached { get; } = [];

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await _nodes.SendAsync(request, cancellationToken);
            await cluster.SucceedAsync("GET", Green);
            var (_, text) = await cluster.SendAsync("POST", $"/{alias}/_doc", "{}");
            Reached.Add((string?)JsonNode.Parse(text)!["_index"]);
            return response;
        }

        protected override void Dispose(bool disposing)
        {
            if (disposing) _nodes.Dispose();
            base.Dispose(disposing);
        }
    }
}
