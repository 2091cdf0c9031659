using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Gives a slot a new start on an empty volume.</summary>
internal sealed record WipeSlotCommand(string? SlotToWipe) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--slot-to-wipe es-a1";

    // Only the stack knows all names, because it also has the slots that are leaving.
    public override void Check() => _ = SlotToWipe ?? throw new InputException([new(nameof(SlotToWipe), "", "a slot's name, e.g. es-a1")]);

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        await new WipeSlot(run.Context, await run.ClusterAsync(), SlotToWipe).PreviewAsync(run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new WipeSlot(run.Context, await run.ClusterAsync(), SlotToWipe).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>
/// Empties the volume of a slot that cannot join, and starts it as a new node, which gets its copies from the others. Refused unless every
/// shard has a started copy elsewhere. No option overrides that.
/// </summary>
public sealed class WipeSlot(StageContext context, ProvisionedCluster cluster, string? name)
{
    private const string Rights = "ecs:UpdateService, ecs:RegisterTaskDefinition, ecs:StartTask, ssm:PutParameter";

    private readonly Policy _policy = RollPolicies.For(context.Settings);
    private readonly Goal _present = cluster.PresentGoal;

    private int Slot => _present.Slots.Select(slot => slot.Name).ToList().IndexOf(name ?? "") is >= 0 and var found
        ? found
        : throw new InputException([new("SlotToWipe", name ?? "", $"one of {_present.Names(_present.All)}")]);

    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var goal = await AwsFailures.Explain($"{name} could not be wiped", Rights, () => WipeAsync(progress, cancellation));
        var run = await new ProvedRoll(context, cluster)
            .RunAsync(nameof(WipeSlot), goal, _policy with { AutomaticRollback = false }, progress, cancellation);
        var version = $"{In(goal).Version}";
        string[] next = version == context.Settings.ElasticsearchVersion
            ? [$"{Advice.Deploy} continues a roll that has halted"]
            : [$"the next Deploy tries {context.Settings.ElasticsearchVersion} again: fix the cause, or configure {version}"];
        var summary = $"{name} was emptied and has joined with {version}; the cluster is green";
        return run with { Outcome = run.Outcome with { Summary = summary, Next = next } };
    }

    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        var seen = await RequireSafeAsync(cancellation);
        var version = In(GoalOf(seen, await cluster.Site.Store.ReadRecordAsync(_present, cancellation))).Version;
        return StageOutcome.Planned(
            nameof(WipeSlot), $"would empty the volume of {name} and start it with {version}; every shard has a started copy elsewhere");
    }

    private async Task<Goal> WipeAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var (site, wipe) = (cluster.Site, new VolumeWipe(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock));
        await RequireSafeAsync(cancellation);
        progress.Report(new(name!, "stopping"));
        await site.Ecs.StopAsync(Slot, cancellation);
        // ECS may not show a task yet that it started just before.
        await context.Clock.Delay(_policy.StaleReadWindow, cancellation);
        var wait = new Wait($"the task of {name} to end", _policy.StopTimeout + _policy.StopGrace, _policy.Poll.Longest, context.Clock);
        if (!await wait.UntilAsync(IsIdleAsync, cancellation))
            throw Refused("a task that may use its volume does not end", $"when it has ended: {Advice.Again}");

        // Another node may have failed meanwhile.
        var seen = await RequireSafeAsync(cancellation);
        var record = await site.Store.ReadRecordAsync(_present, cancellation);
        var goal = GoalOf(seen, record);
        await wipe.RunAsync(_present.ClusterName, name!, seen.Ecs.Slots[Slot].ReadyInstance!, In(goal).Target!, cancellation);
        progress.Report(new(name!, "emptied"));
        if (record is null) return goal;
        // The rule same-node must not expect the former node, and a rollback that failed on the former data must not go on.
        record = record with { Nodes = [.. record.Nodes.Select((node, slot) => slot == Slot ? null : node)] };
        await site.Store.WriteRecordAsync(_present, RollRecords.GoesOn(record, goal) ? record.TurnForward() : record, cancellation);
        return goal;

        async Task<bool> IsIdleAsync() => (await site.Ecs.ReadAsync(_present, cancellation)).Slots[Slot] is { Desired: 0, LiveTasks: 0 }
            && !await wipe.IsUnderWayAsync(_present.ClusterName, cancellation);
    }

    /// <summary>
    /// The slot gets what it ran before an unfinished roll, unless a node is newer than that: copies never go to an older version.
    /// </summary>
    private Goal GoalOf(Observation seen, RollRecord? record)
    {
        var next = record is { End: not RollEnd.Completed } && record.PreviousOf(Slot) is { } before
            && !seen.Cluster.Nodes.Any(node => node?.Version > before.Version)
                ? before
                : new PreviousRevision(seen.Ecs.Slots[Slot].TaskDefinition!, seen.Ecs.Slots[Slot].Version);
        var slots = _present.Slots.Select((slot, index) => index == Slot
            ? slot with { Target = next.TaskDefinition, Version = next.Version }
            : slot with { Version = seen.Ecs.Slots[index].Version });
        // New slots are for Deploy to start.
        return new Goal(_present.ClusterName, slots.Where((_, index) => seen.Ecs.Slots[index].Exists));
    }

    private RollSlot In(Goal goal) => goal.Slots.Single(slot => slot.Name == name);

    private async Task<Observation> RequireSafeAsync(CancellationToken cancellation)
    {
        var status = $"{Advice.Status} shows the slots";
        var (slot, seen) = (Slot, await cluster.ObserveAsync(cancellation));
        if (seen.Cluster.Unread is { } why) throw Refused($"it may hold a shard's only copy, and the cluster cannot tell: {why}", status);
        if (seen.Cluster.ClusterUuid != seen.Bootstrapped) throw Refused("the nodes that answer are not of the deployed cluster", status);
        var nodes = cluster.Site.Elasticsearch(await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation));
        if (seen.Cluster.Joined.Contains(slot) || await nodes.ClusterOfAsync(_present, slot, cancellation) == seen.Bootstrapped)
            throw Refused("it is a working member of the cluster", status);
        if (seen.Cluster.Shards.Where(shard => !shard.IsMounted && !shard.HasStartedOutside(SlotSet.Of(slot))).ToList() is [_, ..] only)
            throw Refused(
                $"it may hold the only copy of {RestoreSelection.Listed(only.Select(shard => $"{shard}"))}",
                $"bring it back on its data with {Advice.Deploy}\nor give those indices up: {Advice.Docs("red")}");
        return seen.Ecs.Slots[slot] is { Exists: true, ReadyInstance: not null }
            ? seen
            : throw Refused("it has no service, or not exactly one instance that is ready", status);
    }

    private StageException Refused(string why, string wayOut) => new($"{name} was not wiped: {why}.", wayOut);
}
