using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Expiry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Secrets;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Planning;

namespace Quorum.Operations.Roll;

/// <summary>
/// Replaces each instance that is older than its launch template, or for which EC2 has scheduled an event. The command uses the same order,
/// safety rules and check for lost writes as any roll, and keeps the task definition revisions.
/// </summary>
/// <param name="SlotToRefresh">If set, only these slots' instances are replaced, even if they are up to date.</param>
internal sealed record RefreshInstancesCommand(string? SlotToRefresh = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override bool RestartsNodes => true;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LostParameterAdvice.RequireCurrentRevisionParametersAsync(run.Context, run.Cancellation);
        await cluster.Renewal(run.Progress).RequireNoneExpiredAsync(run.Cancellation);
        var selection = await ChooseAsync(run, cluster);

        var (outcome, rolled) = await ProvedRoll.RunStepAsync(run, cluster, Name, selection.Goal);
        run.Results.Roll.Last = rolled;

        // Replace the bastion last, because the roll connects to the cluster through it.
        if (selection.BastionToReplace is { } bastion)
        {
            await new BastionRefresh(run, cluster).ReplaceAsync(bastion);
            var slotsSummary = outcome.Result == StageResult.Changed ? $"{outcome.Summary}; " : "";
            outcome = outcome with { Result = StageResult.Changed, Summary = $"{slotsSummary}replaced the bastion" };
        }

        outcome = selection.WithEventsWarning(outcome);
        var withSpareMemory = await cluster.Site.SlotsWithSpareMemoryAsync(run.Cancellation);
        if (withSpareMemory.Count == 0) return outcome;

        Remedy remedy = $"to let {Words.List(withSpareMemory)} use the memory of the larger instances, run {Advice.Deploy}";
        return outcome with { Next = remedy };
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var selection = await ChooseAsync(run, cluster);
        await new ProvedRoll(run.Context, cluster).RequireOneVolumeAsync(selection.Goal, run.Cancellation);
        var observed = await cluster.ObserveAsync(selection.Goal, ClusterUse.Deploy, run.Cancellation);

        var plan = RefreshPlan.Of(observed, selection.Goal, RollPolicies.For(run.Settings));
        var text = $"{plan}".TrimEnd();
        if (selection.BastionToReplace is not null)
        {
            var slotsSummary = plan.Roll.NothingToDo ? "" : $"{text}\n";
            return selection.WithEventsWarning(
                StageOutcome.Planned(Name, $"{slotsSummary}would replace the bastion, {selection.BastionToReplace}"));
        }

        return selection.WithEventsWarning(plan.Roll.NothingToDo ? StageOutcome.Unchanged(Name, text) : StageOutcome.Planned(Name, text));
    }

    private async Task<RefreshSelection> ChooseAsync(CommandRun run, ProvisionedCluster cluster)
    {
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);
        var fullGoal = await cluster.Site.RefreshGoalAsync(run.Cancellation);
        if (SlotToRefresh is not null) return new(await GoalForNamedSlotsAsync(run, cluster, fullGoal));

        // An older IAM role may lack permission to read scheduled events. Continue without the events, so that such a role can still roll
        // out a new AMI.
        (IReadOnlyList<ScheduledEvent> Events, string? ReadError) eventLookup = await AwsFailures.OrElse(
            failure => ([], failure.Message),
            async () => (await ScheduledEvents.ReadAsync(run.Context.Aws.Ec2, fullGoal.ClusterName, run.Cancellation), (string?)null));

        var slots = fullGoal.Slots.Select(slot => slot with { Unwanted = InstanceToReplace(slot) });
        var bastion = await new BastionRefresh(run, cluster).FindInstanceToReplaceAsync(eventLookup.Events);
        return new(new(fullGoal.ClusterName, slots), bastion, eventLookup.ReadError);

        UnwantedInstance? InstanceToReplace(RollSlot slot) =>
            eventLookup.Events.FirstOrDefault(scheduled => scheduled.Slot == slot.Name) is { } found
                ? new(found.InstanceId, $"has {found.Code} scheduled for {ExpiringItem.FormatDate(found.At)}")
                : null;
    }

    /// <summary>
    /// Returns the target state for replacing the instances of the specified slots. The old instance ids are recorded, so that a resumed
    /// run does not replace the new instances too.
    /// </summary>
    private async Task<Goal> GoalForNamedSlotsAsync(CommandRun run, ProvisionedCluster cluster, Goal fullGoal)
    {
        var namedSlots = SlotListParser.Parse(fullGoal, nameof(SlotToRefresh), SlotToRefresh!);
        var instances = run.Work.Resumed?.Goal?.Split('+') ?? await InstancesOfAsync(run, cluster, fullGoal, namedSlots);
        await run.Work.RecordGoalAsync(string.Join('+', instances));

        var instancesToReplace = namedSlots.AsEnumerable().Zip(instances).ToDictionary();
        var slots = fullGoal.Slots.Select((slot, index) => instancesToReplace.TryGetValue(index, out var instance)
            ? slot with { Unwanted = new(instance, "was selected for replacement") }
            : slot with { Launch = null });
        return new(fullGoal.ClusterName, slots);
    }

    private static async Task<string[]> InstancesOfAsync(CommandRun run, ProvisionedCluster cluster, Goal fullGoal, SlotSet slots)
    {
        var instances = await AwsFailures.Explain(
            "The slots' instances could not be read",
            "ec2:DescribeInstances",
            () => cluster.Site.Instances.ReadAsync(fullGoal, run.Cancellation).AsTask());
        var ambiguousSlots = slots.Where(slot => instances.OnlyOf(slot) is not { From: not null });
        if (ambiguousSlots.IsEmpty) return [.. slots.AsEnumerable().Select(slot => instances.OnlyOf(slot)!.Id)];

        throw new StageException(
            $"Nothing was changed: Quorum cannot tell which instance of {fullGoal.Slots[ambiguousSlots.First].Name} to replace. "
                + "The slot has no instance, several instances, or an instance that its Auto Scaling group did not start.",
            Advice.Status);
    }

    /// <param name="BastionToReplace">The bastion's instance, when it is to be replaced.</param>
    /// <param name="EventsReadError">Null when EC2's scheduled events were read successfully or were not needed.</param>
    private sealed record RefreshSelection(Goal Goal, string? BastionToReplace = null, string? EventsReadError = null)
    {
        public StageOutcome WithEventsWarning(StageOutcome outcome) => EventsReadError is null
            ? outcome
            : outcome.Warn($"EC2's scheduled events could not be checked: {EventsReadError}");
    }
}
