using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Roll;
using Quorum.Rollout;

namespace Quorum.Commands.Operate;

/// <summary>
/// Starts each stopped slot with the revision that its service has. It applies nothing of the checkout, and leaves the
/// last roll's record alone. It asks only ECS, so it also works while the cluster has no master or has lost a shard.
/// </summary>
internal sealed record StartSlotsCommand : Command
{
    private const string NoneStopped = "no slot is stopped";

    public override Effect Effect => Effect.ChangesCluster;

    /// <summary>ECS keeps trying to start a slot that has failed, and Status says why it fails.</summary>
    public override Task<bool> LeavesWorkAsync(CommandRun run, Exception failure) => Task.FromResult(false);

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var stopped = await StoppedAsync(cluster, run.Cancellation);
        if (stopped.IsEmpty) return StageOutcome.Unchanged(Name, NoneStopped).Advising(Advice.Status);

        var names = cluster.PresentGoal.Names(stopped);
        await AwsFailures.Explain($"{names} could not be started", "ecs:UpdateService, ecs:Describe*", StartAsync);
        return StageOutcome.Changed(Name, $"started {names} with what is deployed").Advising(Advice.Status);

        async Task<SlotSet> StartAsync()
        {
            await AwaitFormerTasksAsync(run, cluster, stopped);

            run.Progress.Report(new(names, "starting"));
            foreach (var slot in stopped)
                await cluster.Site.Ecs.StartAsync(slot, taskDefinition: null, run.Cancellation);

            await AwaitHealthAsync(run, cluster, stopped);
            return stopped;
        }
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var stopped = await StoppedAsync(cluster, run.Cancellation);
        return stopped.IsEmpty
            ? StageOutcome.Unchanged(Name, NoneStopped)
            : StageOutcome.Planned(Name, $"would start {cluster.PresentGoal.Names(stopped)} with what is deployed");
    }

    private static async Task<SlotSet> StoppedAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var ecs = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, cancellation);
        return cluster.PresentGoal.All.Where(slot => ecs.Slots[slot] is { Exists: true, Desired: 0 });
    }

    /// <summary>ECS would start a task beside one that is still closing the same data.</summary>
    private static async Task AwaitFormerTasksAsync(CommandRun run, ProvisionedCluster cluster, SlotSet slots)
    {
        var policy = RollPolicies.For(run.Settings);
        var names = cluster.PresentGoal.Names(slots);
        var limit = policy.StopTimeout + policy.StopGrace;
        var wait = new Wait($"the former tasks of {names} to end", limit, policy.Poll.Longest, run.Context.Clock);
        if (await wait.UntilAsync(HaveEndedAsync, run.Cancellation)) return;

        throw new StageException(
            $"Nothing was started: a former task of {names} did not end within {Words.Span(limit)}.",
            $"look at the ECS agent of its instance, then {Advice.Again}");

        async Task<bool> HaveEndedAsync()
        {
            var ecs = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation);
            return slots.All(slot => ecs.Slots[slot].LiveTasks == 0);
        }
    }

    private static async Task AwaitHealthAsync(CommandRun run, ProvisionedCluster cluster, SlotSet slots)
    {
        var goal = cluster.PresentGoal;
        var policy = RollPolicies.For(run.Settings);
        var wait = new Wait($"{goal.Names(slots)} to start", policy.JoinBudget, policy.Poll.Longest, run.Context.Clock);

        var missing = slots;
        await foreach (var waited in wait.LooksAsync(run.Cancellation))
        {
            var ecs = await cluster.Site.Ecs.ReadAsync(goal, run.Cancellation);
            missing = slots.Where(slot => !IsUp(ecs.Slots[slot]));
            if (missing.IsEmpty) return;

            // An early read may still show the failures from before the start.
            var isCurrent = waited >= policy.StaleReadWindow;
            if (isCurrent && missing.All(slot => HasFailed(ecs.Slots[slot], policy))) break;
        }

        throw new StageException(
            $"ECS was asked to start {goal.Names(slots)}, but {goal.Names(missing)} did not become healthy.",
            $"{Advice.Status} says why");
    }

    private static bool IsUp(SlotService service) =>
        service is { Rollout: not RolloutState.InProgress, Task.Health: TaskHealth.Healthy };

    private static bool HasFailed(SlotService service, Policy policy) =>
        service.Rollout == RolloutState.Failed || service.FailedTasks >= policy.MaxFailedTasks;
}
