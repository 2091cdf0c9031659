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
/// A smoke test outside of a deployment. It expects what was deployed, whatever the checkout has, and blames nothing on
/// a cluster that another run is changing.
/// </summary>
/// <param name="test">Tests a cluster that should run a version.</param>
internal sealed class SmokeLook(CommandRun run, Func<ProvisionedCluster, string, Task<StageOutcome>> test)
{
    private readonly OtherRun _other = new(run.Context);

    /// <summary>One patience covers all other runs, because a queue of deployments could hold the test up for ever.</summary>
    private DateTimeOffset? _waitsSince;

    public async Task<StageOutcome> RunAsync(ProvisionedCluster cluster)
    {
        // A roll may end while the checks run, so the lock is read before and after them.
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
                await SayWhatElseIsKnownAsync(cluster, failure);
                throw;
            }
        }

        await RequireEndAsync(holder);

        // The other run may have changed the slots and the commit.
        run.Results.Found = null;
        return await RunAsync(await run.AnnounceDeployedClusterAsync());
    }

    private async Task<StageOutcome> TestAsync(ProvisionedCluster cluster)
    {
        var outcome = await test(cluster, await DeployedVersionAsync());
        return outcome.With([.. Deployed(), .. await ReadRoomAndDriftAsync(cluster)]);
    }

    /// <summary>An upgrade that has halted can only go on, so the highest version is the one that all should run.</summary>
    private async Task<string> DeployedVersionAsync()
    {
        var versions = await run.Context.DeployedImages.VersionsAsync(run.Cancellation);
        return versions.MaxBy(ElasticsearchVersion.Parse) ?? run.Settings.ElasticsearchVersion;
    }

    private KeyValuePair<string, string>[] Deployed() => run.Results.Of<Standing>() switch
    {
        null => [],
        { Rollback: { } rollback, Text: var text } => [new(Standing.Fact, text), new(StageOutcome.Warning, rollback)],
        var standing => [new(Standing.Fact, standing.Text)],
    };

    private async Task<KeyValuePair<string, string>[]> ReadRoomAndDriftAsync(ProvisionedCluster cluster)
    {
        var room = new RoomReport(await cluster.Status.RoomAsync(run.Cancellation));
        run.Results.Keep(room);
        var drift = await DriftReport.ReadAsync(cluster, run.Cancellation);
        run.Results.Keep(drift);
        return [.. room.Facts, .. drift.Facts];
    }

    /// <summary>One failed check must not hide a disk that fills. A cluster without a master is not asked again.</summary>
    private async Task SayWhatElseIsKnownAsync(ProvisionedCluster cluster, Exception failure)
    {
        if (failure is not StageException { Evidence: SmokeResult result } || !result.Checks.Any(HasAMaster)) return;

        foreach (var (name, text) in await ReadRoomAndDriftAsync(cluster)) run.Output.Say($"{name}: {text}");

        static bool HasAMaster(CheckResult check) => check is { Name: "master-elected", Verdict: Verdict.Pass };
    }

    private async Task RequireEndAsync(string holder)
    {
        run.Output.Say($"{holder} is changing the cluster, so these checks count for nothing. They run again afterwards.");
        _waitsSince ??= run.Context.Clock.Now;
        var left = OtherRun.Patience - (run.Context.Clock.Now - _waitsSince.Value);
        if (left > TimeSpan.Zero && await _other.AwaitEndAsync(holder, left, run.Cancellation)) return;

        run.Results.Busy = $"Nothing was judged, because {holder} is changing the cluster.";
        throw new StageException(run.Results.Busy, $"{Advice.Status} shows how far it is; afterwards, {Advice.Again}");
    }
}
