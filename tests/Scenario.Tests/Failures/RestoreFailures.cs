using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Rollout.Observing;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which only a snapshot can repair the cluster.</summary>
internal static class RestoreFailures
{
    private const string Notes = "notes";

    public static readonly FailureScenario[] All =
    [
        new("dead-filter", "a deleted index's snapshot has an allocation filter that matches no node", async lab =>
        {
            await lab.SendAsync("PUT", "/books/_settings", """{"index.routing.allocation.require.box":"gone"}""");
            await lab.MustAsync("Snapshot");
            await lab.MustAsync($"Curl /books --curl-method DELETE --curl-as elastic --confirm {Lab.ClusterName}");
        })
        {
            OnRealNodes = true,
            FirstCommand = "RestoreData --restore-indices books",
            ExpectedOutput = ["without the allocation filters that no node matches: index.routing.allocation.require.box"],
        },
        new("lost-volume", "a volume is lost, and an index had no replica", async lab =>
        {
            await lab.FillAsync(Notes, Lab.BookCount, replicas: 0);
            await lab.MustAsync("Snapshot");
            await LoseShardAsync(lab, Notes);
            await lab.RunAsync("Snapshot");
        })
        {
            Runbook = "red",
            OnRealNodes = true,
            ExpectedOutput = ["Shards of notes are missing from it; all other indices are saved", @"anything written to notes\[.* is lost"],
            ExpectedDocuments = [(Lab.Books, Lab.BookCount), (Notes, Lab.BookCount)],
        },
        new("security-away", "the security index is lost with its volume", LoseSecurityIndexAsync)
        {
            Runbook = "red",
            OnRealNodes = true,
            ExpectedOutput = ["No slot was touched, because the security index is lost", "--restore-features security"],
            ForbiddenOutput = ["refuses Quorum's own password", "still starting", "--restore-indices"],
        },
    ];

    private static async Task LoseSecurityIndexAsync(Lab lab)
    {
        await lab.RemoveSecurityReplicaAsync();
        await lab.MustAsync("Snapshot");
        // Status queries every node, so each node caches the login. The node that restarts next loses that cache.
        await lab.MustAsync("Status");
        await LoseShardAsync(lab, Lab.SecurityIndex);

        var status = await lab.MustAsync("Status");
        Require(status.Output.Contains("problem: the security index is lost", StringComparison.Ordinal), "Status does not name it");
        Require(!(await lab.RunAsync("Deploy")).Succeeded, "Deploy did not notice it");
    }

    private static async Task LoseShardAsync(Lab lab, string index)
    {
        var client = await lab.ClientAsync();
        await lab.SendAsync("PUT", "/books/_settings", """{"index.unassigned.node_left.delayed_timeout":"0s"}""");
        await client.WaitAsync("wait_for_no_relocating_shards=true", TimeSpan.FromMinutes(1), lab.Cancellation);
        await lab.LoseVolumesAsync((await client.ShardsAsync(lab.Cancellation)).First(copy => copy.Index == index).NodeName!);
        await lab.UntilAsync(() => lab.OnClusterAsync(cluster => IsOnlyRedIndexAsync(cluster, index, lab.Cancellation)));
    }

    private static async Task<bool> IsOnlyRedIndexAsync(ProvisionedCluster cluster, string index, CancellationToken cancellation)
    {
        try
        {
            var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
            var health = await client.HealthAsync(cancellation);
            var copies = await client.ShardsAsync(cancellation);
            return health is { Status: HealthStatus.Red, NumberOfInFlightFetch: 0 }
                && health.NumberOfNodes == cluster.Infra.Slots.Count
                && copies.All(copy => copy.Index == index || copy.State == ShardState.Started);
        }
        catch (ElasticsearchException)
        {
            // The node that is starting may have been the master.
            return false;
        }
    }
}
