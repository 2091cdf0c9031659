using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>Gives a slot a new start on an empty volume.</summary>
internal sealed record WipeSlotCommand(string? SlotToWipe) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string Example => "--slot-to-wipe es-a1";

    // Only the stack knows all names, because it also has the slots that are leaving.
    public override void Check() =>
        _ = SlotToWipe ?? throw new InputException([new(nameof(SlotToWipe), "", "expected a slot's name, e.g. es-a1")]);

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
        : throw new InputException([new("SlotToWipe", name ?? "", $"expected one of {_present.Names(_present.All)}")]);

    private WipeDecision Decision => new(_present, Slot);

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
        var version = In(Decision.GoalOf(seen, await cluster.Site.Store.ReadRecordAsync(_present, cancellation))).Version;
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
            throw Decision.Refused("a task that may use its volume does not end", $"when it has ended: {Advice.Again}");

        // Another node may have failed meanwhile.
        var seen = await RequireSafeAsync(cancellation);
        var record = await site.Store.ReadRecordAsync(_present, cancellation);
        var goal = Decision.GoalOf(seen, record);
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

    private RollSlot In(Goal goal) => goal.Slots.Single(slot => slot.Name == name);

    private async Task<Observation> RequireSafeAsync(CancellationToken cancellation)
    {
        var (slot, seen) = (Slot, await cluster.ObserveAsync(cancellation));
        var nodes = cluster.Site.Elasticsearch(await cluster.ConnectorAsync(ClusterUse.Deploy, cancellation));
        Decision.RequireSafe(seen, await nodes.ClusterOfAsync(_present, slot, cancellation));
        return seen;
    }
}
