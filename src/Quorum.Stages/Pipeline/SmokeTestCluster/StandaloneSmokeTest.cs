using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Features.Capacity;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Pipeline.SmokeTestCluster;

/// <summary>
/// A smoke test outside a deployment. It compares the cluster with what was deployed, not with the checkout. If checks fail while another
/// run is changing the cluster, it waits for that run and tests again.
/// </summary>
/// <param name="test">Tests a cluster against the expected Elasticsearch version.</param>
internal sealed class StandaloneSmokeTest(CommandRun run, Func<ProvisionedCluster, string, Task<StageOutcome>> test)
{
    private readonly OtherRun _otherRun = new(run.Context);

    /// <summary>
    /// When the test first waited for another run. One timeout covers all waits, so that a queue of deployments cannot delay the test
    /// forever.
    /// </summary>
    private DateTimeOffset? _waitStartedAt;

    public async Task<StageOutcome> RunAsync(ProvisionedCluster cluster)
    {
        // Read the cluster's lock before the checks as well as after them. Another run's roll could make a check fail, and then release the
        // lock before the checks finish.
        var holder = await _otherRun.HolderAsync(run.Cancellation);
        try
        {
            return await TestAsync(cluster);
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            holder = await _otherRun.HolderAsync(run.Cancellation) ?? holder;
            if (holder is null)
            {
                await ReportCapacityAndDriftAsync(cluster, failure);
                throw;
            }
        }

        await WaitForOtherRunAsync(holder);

        // Discard the cached description of the cluster, because the run that this test waited for may have deployed changes.
        run.Results.Cluster.Existing = null;
        return await RunAsync(await run.AnnounceDeployedClusterAsync());
    }

    private async Task<StageOutcome> TestAsync(ProvisionedCluster cluster)
    {
        await cluster.Connections.BeginTunnelsAsync(run.Cancellation);
        var outcome = await test(cluster, await DeployedVersionAsync());
        return outcome.With([.. DeployedFacts(), .. await ReadCapacityAndDriftAsync(cluster)]);
    }

    /// <summary>
    /// Returns the Elasticsearch version that the test expects on every node. If an upgrade stopped halfway, this is the newer version,
    /// because nodes cannot be downgraded.
    /// </summary>
    private async Task<string> DeployedVersionAsync()
    {
        var versions = await run.Context.DeployedImages.VersionsAsync(run.Cancellation);
        return versions.MaxBy(ElasticsearchVersion.Parse) ?? run.Settings.ElasticsearchVersion;
    }

    private KeyValuePair<string, string>[] DeployedFacts() => run.Results.Cluster.Deployed switch
    {
        null => [],
        { RollbackMessage: { } rollback, Text: var text } => [new(DeployedStatus.FactLabel, text), new(StageOutcome.Warning, rollback)],
        var status => [new(DeployedStatus.FactLabel, status.Text)],
    };

    private async Task<KeyValuePair<string, string>[]> ReadCapacityAndDriftAsync(ProvisionedCluster cluster)
    {
        var capacity = new CapacityReport(await cluster.Status.ReadCapacityAsync(run.Cancellation));
        run.Results.Smoke.Capacity = capacity;
        var drift = await DriftReport.ReadAsync(cluster, run.Cancellation);
        run.Results.Smoke.Drift = drift;
        return [.. capacity.Facts, .. drift.Facts, .. await ReadLeaversAsync(cluster)];
    }

    /// <summary>Only a job on the main branch asks, because no other checkout says who should have access.</summary>
    private async Task<KeyValuePair<string, string>[]> ReadLeaversAsync(ProvisionedCluster cluster)
    {
        if (!MainBranch.Of(run.Settings).IsJobOnMain) return [];

        try
        {
            var leavers = await Leavers.FindAsync(cluster, run.Cancellation);
            run.Results.Smoke.Leavers = leavers;
            return leavers.Names is [] ? [] : [new(StageOutcome.Warning, leavers.IssueText)];
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            return [new(StageOutcome.Warning, $"it is unknown whether a removed person can still log in: {failure.Message}")];
        }
    }

    /// <summary>
    /// Prints the capacity and drift reports after a failed check, so that the failure does not hide a filling disk. Does nothing if the
    /// cluster has no master.
    /// </summary>
    private async Task ReportCapacityAndDriftAsync(ProvisionedCluster cluster, Exception failure)
    {
        if (failure is not StageException { Evidence: SmokeResult result } || !result.Checks.Any(HasAMaster)) return;

        foreach (var (name, text) in await ReadCapacityAndDriftAsync(cluster)) run.Output.Say($"{name}: {text}");

        static bool HasAMaster(CheckResult check) => check is { Name: "master-elected", Verdict: Verdict.Pass };
    }

    private async Task WaitForOtherRunAsync(string holder)
    {
        run.Output.Say($"The smoke test failed, but {holder} is changing the cluster. Quorum waits for that run, and then tests again.");
        _waitStartedAt ??= run.Context.Clock.Now;
        var timeLeft = OtherRun.WaitTimeout - (run.Context.Clock.Now - _waitStartedAt.Value);
        if (timeLeft > TimeSpan.Zero && await _otherRun.AwaitEndAsync(holder, timeLeft, run.Cancellation)) return;

        run.Results.LockedMessage = $"The smoke test has no result, because {holder} is changing the cluster.";
        throw new StageException(
            run.Results.LockedMessage, $"check the other run's progress with {Advice.Status}; afterwards, {Advice.Rerun}");
    }
}
