using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Stops and starts several slots at once through ECS, without checking the safety rules of a roll.</summary>
internal sealed class SlotStartStop(CommandRun run, ProvisionedCluster cluster)
{
    private const string Permissions = "ecs:UpdateService, ecs:Describe*";

    public async Task<SlotSet> FindStoppedAsync()
    {
        var ecs = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation);
        return cluster.PresentGoal.All.Where(slot => ecs.Slots[slot] is { Exists: true, Desired: 0 });
    }

    /// <summary>Requests that ECS stop the slots. Does not wait for their tasks to stop.</summary>
    public async Task StopAsync(SlotSet slots)
    {
        if (slots.IsEmpty) return;

        var names = cluster.PresentGoal.Names(slots);
        run.Progress.Report(new(names, "stopping"));
        await AwsFailures.Explain($"{names} could not be stopped", Permissions, async () =>
        {
            foreach (var slot in slots) await cluster.Site.Ecs.StopAsync(slot, run.Cancellation);
            return slots;
        });
    }

    /// <summary>Starts the slots and waits until their tasks are healthy.</summary>
    /// <param name="revisions">The task definition revision for each slot name, or null to keep the current revisions.</param>
    public async Task StartAsync(SlotSet slots, IReadOnlyDictionary<string, string>? revisions = null)
    {
        if (slots.IsEmpty) return;

        var goal = cluster.PresentGoal;
        await AwsFailures.Explain($"{goal.Names(slots)} could not be started", Permissions, async () =>
        {
            var stuck = await AwaitPreviousTasksAsync(slots);
            await cluster.InterruptedReplacement.FinishAsync(run.Cancellation);
            if (revisions is not null) await ForgetIntendedRevisionsAsync();

            var startable = slots - stuck;
            if (!startable.IsEmpty) run.Progress.Report(new(goal.Names(startable), "starting"));
            foreach (var slot in startable)
                await cluster.Site.Ecs.StartAsync(slot, revisions?[goal.Slots[slot].Name], run.Cancellation);

            if (!stuck.IsEmpty) throw NotStartedError(stuck, startable);

            await AwaitHealthAsync(slots);
            return slots;
        });
    }

    /// <summary>
    /// Waits for the slots' previous tasks to stop. Otherwise ECS would start a new task while the old task still has the data directory
    /// open.
    /// </summary>
    /// <returns>The slots whose task did not stop in time.</returns>
    private async Task<SlotSet> AwaitPreviousTasksAsync(SlotSet slots)
    {
        var policy = RollPolicies.For(run.Settings);
        var what = $"the previous tasks of {cluster.PresentGoal.Names(slots)} to stop";
        var wait = new Wait(what, policy.StopTimeout + policy.StopGrace, policy.Poll.Longest, run.Context.Clock);

        var stuck = slots;
        await wait.UntilAsync(HaveStoppedAsync, run.Cancellation);
        return stuck;

        async Task<bool> HaveStoppedAsync()
        {
            var ecs = await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation);
            stuck = slots.Where(slot => ecs.Slots[slot].LiveTasks > 0);
            return stuck.IsEmpty;
        }
    }

    /// <summary>No roll chose the revisions that are about to start, so they would otherwise count as manual changes.</summary>
    private async Task ForgetIntendedRevisionsAsync()
    {
        if (await cluster.Site.Store.ReadRecordAsync(cluster.PresentGoal, run.Cancellation) is { } record)
            await cluster.Site.Store.WriteRecordAsync(cluster.PresentGoal, record with { Intended = [] }, run.Cancellation);
    }

    private StageException NotStartedError(SlotSet stuck, SlotSet started)
    {
        var goal = cluster.PresentGoal;
        var startedText = started.IsEmpty ? "Nothing was started" : $"Only {goal.Names(started)} could be started";
        return new($"{startedText}: a previous task of {goal.Names(stuck)} did not stop in time.", $"to see why, run {Advice.Status}");
    }

    private async Task AwaitHealthAsync(SlotSet slots)
    {
        var goal = cluster.PresentGoal;
        var policy = RollPolicies.For(run.Settings);
        var wait = new Wait($"{goal.Names(slots)} to start", policy.JoinBudget, policy.Poll.Longest, run.Context.Clock);

        var unhealthy = slots;
        await foreach (var waited in wait.PollsAsync(run.Cancellation))
        {
            var ecs = await cluster.Site.Ecs.ReadAsync(goal, run.Cancellation);
            unhealthy = slots.Where(slot => !IsUp(ecs.Slots[slot]));
            if (unhealthy.IsEmpty) return;

            // ECS is eventually consistent, so an early poll may still show failures from before this start.
            var isCurrent = waited >= policy.StaleReadWindow;
            if (isCurrent && unhealthy.All(slot => HasFailed(ecs.Slots[slot], policy))) break;
        }

        throw new StageException(
            $"ECS was asked to start {goal.Names(slots)}, but {goal.Names(unhealthy)} did not become healthy.",
            $"to see why, run {Advice.Status}");
    }

    private static bool IsUp(SlotService service) =>
        service is { Rollout: not RolloutState.InProgress, Task.Health: TaskHealth.Healthy };

    private static bool HasFailed(SlotService service, Policy policy) =>
        service.Rollout == RolloutState.Failed || service.FailedTasks >= policy.MaxFailedTasks;
}
