using Quorum.Certificates;
using Quorum.Clients.Aws;
using Quorum.Cluster;
using Quorum.Cluster.Expiry;
using Quorum.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Running;
using Quorum.Secrets;
using Quorum.Status;

namespace Quorum.Roll;

/// <summary>
/// Replaces each instance that is older than its launch template, or for which EC2 has scheduled an event. The command uses the same order,
/// safety rules and check for lost writes as any roll, and keeps the task definition revisions.
/// </summary>
/// <param name="SlotToRefresh">If set, only these slots' instances are replaced, even if they are up to date.</param>
internal sealed record RefreshInstancesCommand(string? SlotToRefresh = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LossAdvice.RequireNoneOfPresentRevisionsAsync(run.Context, run.Cancellation);
        await cluster.Renewal(run.Progress).RequireNoneExpiredAsync(run.Cancellation);
        var chosen = await ChooseAsync(run, cluster);

        var roll = new ProvedRoll(run.Context, cluster);
        var policies = RollPolicies.For(run.Settings);
        var (outcome, rolled) = await roll.RunAsync(Name, chosen.Goal, policies, run.Progress, run.Cancellation);
        run.Results.Store(rolled);

        // Replace the bastion last, because the roll connects to the cluster through it.
        if (chosen.Bastion is { } bastion)
        {
            await new BastionRefresh(run, cluster).ReplaceAsync(bastion);
            var slots = outcome.Result == StageResult.Changed ? $"{outcome.Summary}; " : "";
            outcome = outcome with { Result = StageResult.Changed, Summary = $"{slots}replaced the bastion" };
        }

        outcome = chosen.Warn(outcome);
        var larger = await cluster.Site.WithSpareMemoryAsync(run.Cancellation);
        if (larger.Count == 0) return outcome;

        Remedy remedy = $"to let {Words.List(larger)} use the memory of the larger instances, run {Advice.Deploy}";
        return outcome with { Next = remedy };
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var chosen = await ChooseAsync(run, cluster);
        await new ProvedRoll(run.Context, cluster).RequireOneVolumeAsync(chosen.Goal, run.Cancellation);
        var observed = await cluster.ObserveAsync(chosen.Goal, ClusterUse.Deploy, run.Cancellation);

        var plan = RefreshPlan.Of(observed, chosen.Goal, RollPolicies.For(run.Settings));
        var text = $"{plan}".TrimEnd();
        if (chosen.Bastion is not null)
        {
            var slots = plan.Roll.NothingToDo ? "" : $"{text}\n";
            return chosen.Warn(StageOutcome.Planned(Name, $"{slots}would replace the bastion, {chosen.Bastion}"));
        }

        return chosen.Warn(plan.Roll.NothingToDo ? StageOutcome.Unchanged(Name, text) : StageOutcome.Planned(Name, text));
    }

    private async Task<Choice> ChooseAsync(CommandRun run, ProvisionedCluster cluster)
    {
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);
        var all = await cluster.Site.RefreshGoalAsync(run.Cancellation);
        if (SlotToRefresh is not null) return new(await OnlyTheSlotsAsync(run, cluster, all));

        // An older IAM role may lack permission to read scheduled events. Continue without the events, so that such a role can still roll
        // out a new AMI.
        (IReadOnlyList<ScheduledEvent> Events, string? ReadError) read = await AwsFailures.OrElse(
            failure => ([], failure.Message),
            async () => (await ScheduledEvents.ReadAsync(run.Context.Aws.Ec2, all.ClusterName, run.Cancellation), (string?)null));

        var slots = all.Slots.Select(slot => slot with { Unwanted = UnwantedOf(slot) });
        var bastion = await new BastionRefresh(run, cluster).FindAsync(read.Events);
        return new(new(all.ClusterName, slots), bastion, read.ReadError);

        UnwantedInstance? UnwantedOf(RollSlot slot) =>
            read.Events.FirstOrDefault(scheduled => scheduled.Slot == slot.Name) is { } found
                ? new(found.InstanceId, $"has {found.Code} scheduled for {ExpiringItem.FormatDate(found.At)}")
                : null;
    }

    /// <summary>
    /// Returns the target state for replacing the instances of the specified slots. The old instance ids are recorded, so that a resumed
    /// run does not replace the new instances too.
    /// </summary>
    private async Task<Goal> OnlyTheSlotsAsync(CommandRun run, ProvisionedCluster cluster, Goal all)
    {
        var named = NamedSlots.Parse(all, nameof(SlotToRefresh), SlotToRefresh!);
        var instances = run.Work.Resumed?.Goal?.Split('+') ?? await InstancesOfAsync(run, cluster, all, named);
        await run.Work.RecordGoalAsync(string.Join('+', instances));

        var unwanted = named.AsEnumerable().Zip(instances).ToDictionary();
        var slots = all.Slots.Select((slot, index) => unwanted.TryGetValue(index, out var instance)
            ? slot with { Unwanted = new(instance, "was selected for replacement") }
            : slot with { Launch = null });
        return new(all.ClusterName, slots);
    }

    private static async Task<string[]> InstancesOfAsync(CommandRun run, ProvisionedCluster cluster, Goal all, SlotSet slots)
    {
        var seen = await AwsFailures.Explain(
            "The slots' instances could not be read",
            "ec2:DescribeInstances",
            () => cluster.Site.Instances.ReadAsync(all, run.Cancellation).AsTask());
        var unclear = slots.Where(slot => seen.OnlyOf(slot) is not { From: not null });
        if (unclear.IsEmpty) return [.. slots.AsEnumerable().Select(slot => seen.OnlyOf(slot)!.Id)];

        throw new StageException(
            $"Nothing was changed: Quorum cannot tell which instance of {all.Slots[unclear.First].Name} to replace. "
                + "The slot has no instance, several instances, or an instance that its Auto Scaling group did not start.",
            Advice.Status);
    }

    /// <param name="Bastion">The bastion's instance, when it is to be replaced.</param>
    /// <param name="EventsReadError">Null when EC2's scheduled events were read successfully or were not needed.</param>
    private sealed record Choice(Goal Goal, string? Bastion = null, string? EventsReadError = null)
    {
        public StageOutcome Warn(StageOutcome outcome) => EventsReadError is null
            ? outcome
            : outcome.Warn($"EC2's scheduled events could not be checked: {EventsReadError}");
    }
}
