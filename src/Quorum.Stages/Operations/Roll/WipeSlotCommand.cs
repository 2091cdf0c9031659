using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Operations.Roll;

/// <summary>
/// Empties the volume of a slot that cannot join the cluster. The slot then starts as a new node and recovers its shards from the other
/// nodes. A volume that may hold a shard's only copy is never emptied.
/// </summary>
/// <param name="NewVolume">Gives the slot a new volume instead, and keeps the old volume with its data.</param>
/// <param name="Confirm">The cluster's name. NewVolume requires it if the old volume may hold a shard's only copy.</param>
internal sealed record WipeSlotCommand(string? SlotToWipe, bool NewVolume = false, string? Confirm = null) : Command
{
    /// <summary>The value that is recorded once the volume is empty, so that a resumed run knows that the wipe succeeded.</summary>
    private const string EmptiedMarker = "emptied";

    private const string Permissions = "ecs:UpdateService, ecs:RegisterTaskDefinition, ecs:StartTask, ssm:PutParameter";

    public override Effect Effect => Effect.ChangesCluster;

    public override bool StopsNodes => true;

    public override string Example => "--slot-to-wipe es-a1";

    // Only check that a slot name was given. The name is looked up later in the Pulumi stack, because a slot that is being removed is no
    // longer in the profile.
    public override void Check()
    {
        if (SlotToWipe is null)
            throw new InputException([new(nameof(SlotToWipe), "", "expected a slot's name, e.g. es-a1")]);
    }

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        if (run.Work.Resumed is not null && cluster.PresentGoal.IndexOf(SlotToWipe!) < 0)
            return StageOutcome.Unchanged(Name, $"nothing to wipe: the cluster no longer has the slot {SlotToWipe}");

        if (NewVolume) return await Replacement(run, cluster).RunAsync(Name);

        var (goal, isEmptied) = await AwsFailures.Explain(
            $"{SlotToWipe} could not be wiped", Permissions, () => WipeAsync(run, cluster));

        var policy = RollPolicies.For(run.Settings) with { AutomaticRollback = false };
        var (outcome, rolled) = await ProvedRoll.RunStepAsync(run, cluster, Name, goal, policy);
        run.Results.Roll.Last = rolled;

        var version = $"{SlotIn(goal).Version}";
        var configuredVersion = run.Settings.ElasticsearchVersion;
        Remedy remedy = $"if a roll has halted, resume it with {Advice.Deploy}";
        if (version != configuredVersion)
            remedy = $"the profile specifies another version than the slot runs, so the next Deploy retries version {configuredVersion}: "
                + $"if that version failed on this slot, fix the cause first, "
                + $"or configure version {version}";

        var summary = isEmptied
            ? $"{SlotToWipe} was emptied and has joined with Elasticsearch {version}; the cluster is green"
            : $"{SlotToWipe} has joined the cluster since an earlier WipeSlot was interrupted, so this run did not wipe it";
        return outcome with { Summary = summary, Next = remedy };
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        if (NewVolume) return await Replacement(run, cluster).PreviewAsync(Name);

        var currentGoal = cluster.PresentGoal;
        var slot = SlotIndexIn(currentGoal);

        var observed = await RequireSafeAsync(cluster, slot, run.Cancellation);
        var record = await cluster.Site.Store.ReadRecordAsync(currentGoal, run.Cancellation);
        var version = SlotIn(new WipeDecision(currentGoal, slot).GoalOf(observed, record)).Version;

        var summary = $"would empty the volume of {SlotToWipe} and start the slot with Elasticsearch {version}";
        return StageOutcome.Planned(Name, $"{summary}; every shard has a started copy elsewhere");
    }

    /// <returns>
    /// The target state for restarting the slot, and whether the slot's volume is known to have been emptied.
    /// </returns>
    private async Task<(Goal Goal, bool IsEmptied)> WipeAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var currentGoal = cluster.PresentGoal;
        var slot = SlotIndexIn(currentGoal);
        var record = await cluster.Site.Store.ReadRecordAsync(currentGoal, run.Cancellation);

        var goal = await GoalIfJoinedAsync(run, cluster, slot);
        var isEmptied = goal is null || run.Work.Resumed?.Goal == EmptiedMarker;
        goal ??= await EmptyAsync(run, cluster, slot, record);
        if (record is null) return (goal, isEmptied);

        // Update the last roll's saved progress. Remove the slot's node id, because the wiped slot joins as a new node. Also cancel an
        // unfinished automatic rollback, so that the next roll does not resume it.
        record = record.WithoutNodeOf(slot);
        if (RollRecords.GoesOn(record, goal)) record = record.TurnForward();
        await cluster.Site.Store.WriteRecordAsync(currentGoal, record, run.Cancellation);
        return (goal, isEmptied);
    }

    /// <summary>
    /// Checks whether the slot's node has joined the cluster since an interrupted run. If so, returns a target state that leaves the slot
    /// unchanged, because a cluster member is never wiped. Returns null if the volume must still be emptied.
    /// </summary>
    private static async Task<Goal?> GoalIfJoinedAsync(CommandRun run, ProvisionedCluster cluster, int slot)
    {
        if (run.Work.Resumed is null) return null;

        var observed = await cluster.ObserveAsync(run.Cancellation);
        var hasJoined = observed.Cluster.Joined.Contains(slot) && observed.Ecs.Slots[slot].Desired > 0;
        return hasJoined ? new WipeDecision(cluster.PresentGoal, slot).GoalOf(observed, record: null) : null;
    }

    private async Task<Goal> EmptyAsync(CommandRun run, ProvisionedCluster cluster, int slot, RollRecord? record)
    {
        var currentGoal = cluster.PresentGoal;
        var wipe = new VolumeWipe(run.Context.Aws.Ecs, run.Settings.EcsClusterName, run.Context.Clock);

        await RequireSafeAsync(cluster, slot, run.Cancellation);
        await StopAsync(run, cluster, slot, wipe);

        // Repeat the safety check, because another node may have failed in the meantime.
        var observed = await RequireSafeAsync(cluster, slot, run.Cancellation);
        var goal = new WipeDecision(currentGoal, slot).GoalOf(observed, record);

        var instance = observed.Ecs.Slots[slot].ReadyInstance!;
        await run.Context.Journal.BeginVolumesAsync([DriftGuard.VolumeOf(SlotToWipe!)], "emptied", run.Cancellation);
        await wipe.RunAsync(currentGoal.ClusterName, SlotToWipe!, instance, SlotIn(goal).Target!, run.Cancellation);
        await run.Work.RecordGoalAsync(EmptiedMarker);
        await run.Context.Deployed.FinishAsync(StepKind.Volumes, run.Cancellation);
        run.Progress.Report(new(SlotToWipe!, "emptied"));
        return goal;
    }

    private async Task StopAsync(CommandRun run, ProvisionedCluster cluster, int slot, VolumeWipe wipe)
    {
        var currentGoal = cluster.PresentGoal;
        var policy = RollPolicies.For(run.Settings);
        run.Progress.Report(new(SlotToWipe!, "stopping"));
        await cluster.Site.Ecs.StopAsync(slot, run.Cancellation);

        // ECS may not yet list a task that it has only just started.
        await run.Context.Clock.Delay(policy.StaleReadWindow, run.Cancellation);

        var stopTimeout = policy.StopTimeout + policy.StopGrace;
        var wait = new Wait($"the task of {SlotToWipe} to stop", stopTimeout, policy.Poll.Longest, run.Context.Clock);
        if (await wait.UntilAsync(IsIdleAsync, run.Cancellation)) return;

        var decision = new WipeDecision(currentGoal, slot);
        throw decision.Refusal("a task that may be using its volume has not stopped", $"when the task has stopped: {Advice.Rerun}");

        async Task<bool> IsIdleAsync()
        {
            var ecs = await cluster.Site.Ecs.ReadAsync(currentGoal, run.Cancellation);
            if (ecs.Slots[slot] is not { Desired: 0, LiveTasks: 0 }) return false;
            return !await wipe.IsInProgressAsync(currentGoal.ClusterName, run.Cancellation);
        }
    }

    private static async Task<Observation> RequireSafeAsync(
        ProvisionedCluster cluster, int slot, CancellationToken cancellation)
    {
        var currentGoal = cluster.PresentGoal;
        var decision = new WipeDecision(currentGoal, slot);
        var observed = await StartingCopies.AwaitAsync(cluster, decision.IsAllDataElsewhere, cancellation);
        var nodes = cluster.Site.Elasticsearch(await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation));
        var joinedClusterUuid = await nodes.ClusterOfAsync(currentGoal, slot, cancellation);

        decision.RequireSafe(observed, joinedClusterUuid);
        return observed;
    }

    private VolumeReplacement Replacement(CommandRun run, ProvisionedCluster cluster) =>
        new(run, cluster, SlotIndexIn(cluster.PresentGoal), isConfirmed: run.Settings.Consent.Confirms(Confirm));

    private int SlotIndexIn(Goal goal)
    {
        var index = goal.Slots.Select(slot => slot.Name).ToList().IndexOf(SlotToWipe ?? "");
        if (index >= 0) return index;

        var expected = $"expected one of {goal.Names(goal.All)}";
        throw new InputException([new(nameof(SlotToWipe), SlotToWipe ?? "", expected)]);
    }

    private RollSlot SlotIn(Goal goal) => goal.Slots.Single(slot => slot.Name == SlotToWipe);
}
