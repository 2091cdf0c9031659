using Quorum.Capacity;
using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Cluster.Records;
using Quorum.Declarations.Deploying;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Running;
using Quorum.Status;

namespace Quorum.Smoke;

/// <summary>
/// A smoke test outside a deployment. It compares the cluster with what was deployed, not with the checkout. If checks fail while another
/// run is changing the cluster, it waits for that run and tests again.
/// </summary>
/// <param name="test">Tests a cluster against the expected Elasticsearch version.</param>
internal sealed class StandaloneSmokeTest(CommandRun run, Func<ProvisionedCluster, string, Task<StageOutcome>> test)
{
    private readonly OtherRun _other = new(run.Context);

    /// <summary>
    /// When the test first waited for another run. One timeout covers all waits, so that a queue of deployments cannot delay the test
    /// forever.
    /// </summary>
    private DateTimeOffset? _waitsSince;

    public async Task<StageOutcome> RunAsync(ProvisionedCluster cluster)
    {
        // A roll may finish while the checks run, so the lock is read both before and after the checks.
        var holder = await _other.HolderAsync(run.Cancellation);
        try
        {
            return await TestAsync(cluster);
        }
        catch (Exception failure) when (failure is StageException or ElasticsearchException)
        {
            holder = await _other.HolderAsync(run.Cancellation) ?? holder;
            if (holder is null)
            {
                await ReportCapacityAndDriftAsync(cluster, failure);
                throw;
            }
        }

        await WaitForOtherRunAsync(holder);

        // The other run may have changed the slots and the commit.
        run.Results.Found = null;
        return await RunAsync(await run.AnnounceDeployedClusterAsync());
    }

    private async Task<StageOutcome> TestAsync(ProvisionedCluster cluster)
    {
        var outcome = await test(cluster, await DeployedVersionAsync());
        return outcome.With([.. Deployed(), .. await ReadRoomAndDriftAsync(cluster)]);
    }

    /// <summary>Returns the highest deployed version. All nodes should run it, because a halted upgrade cannot be rolled back.</summary>
    private async Task<string> DeployedVersionAsync()
    {
        var versions = await run.Context.DeployedImages.VersionsAsync(run.Cancellation);
        return versions.MaxBy(ElasticsearchVersion.Parse) ?? run.Settings.ElasticsearchVersion;
    }

    private KeyValuePair<string, string>[] Deployed() => run.Results.Of<DeployedStatus>() switch
    {
        null => [],
        { Rollback: { } rollback, Text: var text } => [new(DeployedStatus.Fact, text), new(StageOutcome.Warning, rollback)],
        var standing => [new(DeployedStatus.Fact, standing.Text)],
    };

    private async Task<KeyValuePair<string, string>[]> ReadRoomAndDriftAsync(ProvisionedCluster cluster)
    {
        var room = new RoomReport(await cluster.Status.RoomAsync(run.Cancellation));
        run.Results.Keep(room);
        var drift = await DriftReport.ReadAsync(cluster, run.Cancellation);
        run.Results.Keep(drift);
        return [.. room.Facts, .. drift.Facts];
    }

    /// <summary>
    /// Prints the capacity and drift reports after a failed check, so that the failure does not hide a filling disk. Does nothing if the
    /// cluster has no master.
    /// </summary>
    private async Task ReportCapacityAndDriftAsync(ProvisionedCluster cluster, Exception failure)
    {
        if (failure is not StageException { Evidence: SmokeResult result } || !result.Checks.Any(HasAMaster)) return;

        foreach (var (name, text) in await ReadRoomAndDriftAsync(cluster)) run.Output.Say($"{name}: {text}");

        static bool HasAMaster(CheckResult check) => check is { Name: "master-elected", Verdict: Verdict.Pass };
    }

    private async Task WaitForOtherRunAsync(string holder)
    {
        run.Output.Say($"{holder} is changing the cluster, so the failed checks are ignored. They run again after that change.");
        _waitsSince ??= run.Context.Clock.Now;
        var left = OtherRun.Patience - (run.Context.Clock.Now - _waitsSince.Value);
        if (left > TimeSpan.Zero && await _other.AwaitEndAsync(holder, left, run.Cancellation)) return;

        run.Results.Busy = $"The smoke test has no result, because {holder} is changing the cluster.";
        throw new StageException(run.Results.Busy, $"check the other run's progress with {Advice.Status}; afterwards, {Advice.Again}");
    }
}
