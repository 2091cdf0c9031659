using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Operations.Roll;

/// <summary>
/// Starts each stopped slot with its service's current revision. The command deploys nothing from the checkout and does not change the last
/// roll's record. It needs only ECS, so it also works while the cluster has no master or has lost a shard.
/// </summary>
internal sealed record StartSlotsCommand : Command
{
    private const string NoneStopped = "no slot is stopped";

    public override Effect Effect => Effect.ChangesCluster;

    /// <summary>
    /// Returns false: a failure leaves no unfinished work, because ECS keeps trying to start the slot. Status reports why the slot fails.
    /// </summary>
    public override Task<bool> LeavesUnfinishedWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var slots = new SlotStartStop(run, cluster);
        var stopped = await slots.FindStoppedAsync();
        await slots.StartAsync(stopped);

        var outcome = stopped.IsEmpty
            ? StageOutcome.Unchanged(Name, NoneStopped)
            : StageOutcome.Changed(Name, $"started {cluster.PresentGoal.Names(stopped)} with the deployed revision");
        var hasStarted = !stopped.IsEmpty || run.Work.Resumed is not null;
        if (hasStarted) outcome = await new SynonymReload(cluster).AddToAsync(outcome, run.Cancellation);
        return outcome.Advising(Advice.Status);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var stopped = await new SlotStartStop(run, cluster).FindStoppedAsync();
        return stopped.IsEmpty
            ? StageOutcome.Unchanged(Name, NoneStopped)
            : StageOutcome.Planned(Name, $"would start {cluster.PresentGoal.Names(stopped)} with the deployed revision");
    }
}
