using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.LocalCloud.Tests.Elasticsearch;
using Quorum.Operations.Restore.Steps;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>
/// Checks that the cluster's current aliases take precedence over the snapshot's aliases throughout a restore, not only after it.
/// </summary>
public sealed class RestoredAliasPropertyTests
{
    private const string WaitForGreenPath = "/_cluster/health?wait_for_status=green&timeout=60s";

    private static readonly string[] AliasBodies = ["{}", """{"is_write_index":true}""", """{"is_write_index":false}"""];

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Write_ThroughAMovedAliasAfterAnyRequestOfARestore_NeverReachesTheRestoredIndex()
    {
        await using var cluster = new RecordedCluster(ApiSpecification.Version8);
        await cluster.StartAsync();
        var repository = new Dictionary<string, string?> { ["location"] = SimulatedCluster.SnapshotPath };
        await cluster.Client.PutRepositoryAsync("backup", "fs", repository, default);

        var pairs = AliasBodies.SelectMany(_ => AliasBodies, (saved, current) => (saved, current));
        foreach (var (number, (saved, current)) in pairs.Index())
        {
            var restored = $"products{number}";
            var alias = $"offers{number}";
            await CreateAsync(cluster, restored, alias, saved);
            await cluster.MustSendAsync("PUT", $"/_snapshot/backup/{restored}?wait_for_completion=true");
            await cluster.MustSendAsync("DELETE", $"/{restored}");
            await CreateAsync(cluster, $"catalogue{number}", alias, current);

            using var superuser = cluster.LogIn("elastic");
            var writtenIndices = new ConcurrentBag<string?>();
            var writeAfterEachRequest = new StubHandler(async (request, cancellation) =>
            {
                var response = await superuser.SendAsync(request, cancellation);
                writtenIndices.Add(await WriteAsync(cluster, alias));
                return response;
            });
            await RestoreAsync(cluster, restored, writeAfterEachRequest);

            Assert.NotEmpty(writtenIndices);
            Assert.False(writtenIndices.Contains(restored), $"a write went astray: saved {saved}, today {current}");
            Assert.Equal([$"catalogue{number}"], (await cluster.Client.AliasesAsync(default))[alias]);
            await cluster.MustSendAsync("PUT", $"/{restored}/_doc/afterwards", "{}");
        }
    }

    private static async Task CreateAsync(RecordedCluster cluster, string index, string alias, string aliasBody)
    {
        await cluster.MustSendAsync("PUT", $"/{index}", $$"""{"aliases":{"{{alias}}":{{aliasBody}} } }""");
        await cluster.MustSendAsync("GET", WaitForGreenPath);
    }

    private static async Task RestoreAsync(RecordedCluster cluster, string index, HttpMessageHandler handler)
    {
        var snapshots = await cluster.Client.SnapshotContentsAsync("backup", index, default);
        var target = await RestoreSite.ReadAsync(cluster.Client, default);
        var plan = new RestorePlan(RestoreRequest.Read(null, index, null, null, null), snapshots[0], target);

        using var http = new HttpMessageInvoker(handler);
        var longTimeouts = new ElasticsearchClientOptions { AttemptTimeout = TimeSpan.FromMinutes(2) };
        var client = new ElasticsearchClient(http, [cluster.Client.Nodes[0]], longTimeouts);
        var watch = new RestoreWatch(client, SystemClock.Instance, new Progress<StageProgress>());
        await new IndexRestore(client, "backup", watch, _ => { }).RunAsync(plan, default);
    }

    /// <returns>The index that received the write, or null if the write was rejected.</returns>
    private static async Task<string?> WriteAsync(RecordedCluster cluster, string alias)
    {
        await cluster.MustSendAsync("GET", WaitForGreenPath);
        var (_, text) = await cluster.SendAsync("POST", $"/{alias}/_doc", "{}");
        return (string?)JsonNode.Parse(text)!["_index"];
    }
}
