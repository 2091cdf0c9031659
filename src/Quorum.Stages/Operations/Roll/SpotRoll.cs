using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Roll;

/// <summary>
/// Replaces Spot instances with On-Demand instances, using the same safety rules and check for lost writes as any roll. The task definition
/// revisions are kept.
/// </summary>
internal sealed class SpotRoll(CommandRun run, ProvisionedCluster cluster)
{
    public const string Reason = "to move from Spot to On-Demand";

    /// <summary>
    /// Replaces the slots' Spot instances with On-Demand instances. This runs after the new configuration is deployed, because the
    /// replacement needs a healthy cluster, and that configuration may be the fix for an unhealthy one.
    /// </summary>
    public async Task<StageRun<RolledCluster>> ReplaceSpotInstancesAsync(StageOutcome outcome, RolledCluster rolled)
    {
        var onSpot = await AwsFailures.OrElse<List<SpotSlot>?>(_ => null, async () => await cluster.Spot.FindAsync(run.Cancellation));
        if (onSpot is []) return new(outcome, rolled);

        var movable = await new NewInstanceTypes(run.Context, cluster).SlotsWithUnchangedTypeAsync(onSpot ?? [], run.Cancellation);
        if (movable.Count > 0)
        {
            (var moved, rolled) = await RunAsync(outcome.Stage, movable);
            var summaryPrefix = outcome.Result == StageResult.Changed ? $"{outcome.Summary}; " : "";
            outcome = outcome.With([.. moved.Facts.Except(outcome.Facts)]).WithProblems(moved.Undone);
            outcome = outcome with { Result = StageResult.Changed, Summary = $"{summaryPrefix}Spot {moved.Summary}" };
        }

        return new(await cluster.Spot.WarnAsync(outcome, run.Cancellation), rolled);
    }

    private async Task<StageRun<RolledCluster>> RunAsync(string stage, IReadOnlyList<SpotSlot> slots)
    {
        var names = Words.List(slots.Select(slot => slot.Name));
        run.Progress.Report(new("instances", $"restarting {names} {Reason}"));
        var moved = await ProvedRoll.RunStepAsync(run, cluster, stage, await GoalAsync(slots));

        // The slots now run On-Demand, so record that in the Pulumi stack. If the user ran only RollService, which must not change the
        // infrastructure, leave this to the next ProvisionInfra.
        if (!run.Results.Cluster.IncludesTheStack) return moved;

        var update = await new StackUpdate(run.Context, run.Progress)
            .RunAsync(new SlotGuard(run.Context), new LeavingSlots(run.Context).SettingsWithLeavingAsync, run.Cancellation);
        return moved with { Outcome = moved.Outcome.WithProblems(update.Outcome.Undone) };
    }

    private async Task<Goal> GoalAsync(IReadOnlyList<SpotSlot> slots)
    {
        var unwanted = slots.ToDictionary(slot => slot.Name, slot => new UnwantedInstance(slot.Instances[0].InstanceId, "is on Spot"));
        var fullGoal = await cluster.Site.RefreshGoalAsync(run.Cancellation);
        var chosen = fullGoal.Slots.Select(slot => unwanted.TryGetValue(slot.Name, out var instance)
            ? slot with { Unwanted = instance }
            : slot with { Launch = null });
        return new(fullGoal.ClusterName, chosen);
    }
}
