using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Planning;

/// <summary>
/// Plays a roll through on one observation, with the very choice that the roll itself makes. It assumes that each set comes back as it was.
/// </summary>
internal sealed class Planner
{
    private readonly RollView _view;
    private readonly List<PlannedStep> _steps = [];
    private Finding? _halt;

    private Planner(RollView view) => _view = view;

    public static RollPlan PlanRoll(Observation observation, Goal goal, Policy policy)
    {
        if (observation.Record.Direction == RollDirection.Back) goal = goal.Back(observation.Record);
        var planner = new Planner(new RollView(observation, goal, policy));
        planner.Plan();
        // A slot that is down is no set to come: it is the one that is under way, or nobody knows since when it is down.
        var setsToCome = planner._steps
            .Where(step => step.What is not (PlannedAction.Start or PlannedAction.Await or PlannedAction.Replace or PlannedAction.Tidy))
            .ToList();
        return new RollPlan([.. planner._steps], [.. policy.SkipRules.Order(StringComparer.Ordinal)])
        {
            Forecast = Forecast.Of(setsToCome, observation, goal, policy),
            Halt = planner._halt,
            Leftovers = [.. planner._view.Leftovers.Select(planner.Describe)],
            Refusal = planner._view.WouldLose is null ? null : AllRules.KeepsShards.Check(planner._view, SlotSet.Empty),
        };
    }

    private void Plan()
    {
        var isFormed = _view.Bootstrapped is not null;
        var withoutInstance = _view.ToReplace | _view.AwaitingInstance;
        if (isFormed)
        {
            // What somebody stopped is set to the target revision already, so nothing else in the plan would name it.
            Add(PlannedAction.Start, _view.Stopped,
                "the slot is stopped (the desired count is 0 and no task runs), so the roll starts it first, with the target revision");
            Add(PlannedAction.Start, _view.Stopping,
                "ECS is already stopping the slot (the desired count is 0); "
                    + "the roll waits for the task to stop, then starts the slot with the target revision");
            Add(PlannedAction.Await, _view.Starting.Where(slot => _view.Ecs.Slots[slot].LiveTasks == 0),
                "no task runs although the desired count is 1; ECS starts a task, and the roll continues when the node has rejoined");
        }
        Add(PlannedAction.Replace, withoutInstance,
            "the slot is already stopped, so the roll replaces its instance before starting it");
        if (!isFormed) Add(PlannedAction.Create, _view.Missing, "first deployment: there is no data yet, so all slots start at once");
        if (isFormed && !_view.IsVersionChange) AddNewSlots();
        if (isFormed) AddRestarts(areSomeStartedFirst: !(_view.Stopped | withoutInstance).IsEmpty);
        if (isFormed && _view.IsVersionChange) AddNewSlots();
        if (_steps.Count > 0) return;
        var held = _view.AllocationIsOurs ? _view.Goal.Data : _view.OurRecords;
        Add(PlannedAction.Tidy, held,
            "remove the allocation restrictions that an interrupted roll left on these slots; nothing is restarted");
    }

    private string Describe(DisablingSetting leftover) =>
        leftover is { BlocksRolls: true, Setting.Source: SettingSource.File } && !_view.Outdated.IsEmpty
            ? $"{leftover}. The roll first overrides it with a persistent value, and clears that when no node has the file any more"
            : $"{leftover}, and the smoke test fails. To reset it: {leftover.ResetRequest}";

    private void AddNewSlots() => Add(PlannedAction.Create, _view.Missing, "new slots: they hold no data yet");

    private void AddRestarts(bool areSomeStartedFirst)
    {
        var (goal, policy, record) = (_view.Goal, _view.Policy, _view.Record);
        var repair = _view.Outdated & _view.OutOfCluster;
        Add(PlannedAction.Repair, repair,
            "the slot's node has dropped out of the cluster, so the roll restarts it first, which adds no risk");
        // What is brought back first takes the canary's place.
        if (!repair.IsEmpty || areSomeStartedFirst) record = record with { SetsDone = Math.Max(1, record.SetsDone) };
        // For the plan only: a blocked step is shown with its reason, and the plan goes on behind it.
        var withoutRules = policy with { SkipRules = [.. AllRules.InOrder.Select(rule => rule.Name)] };
        var remaining = _view.Outdated - repair;
        if (!remaining.IsEmpty) _halt = FindHalt(_view.Observation with { Record = record }, remaining);

        while (!remaining.IsEmpty)
        {
            var imagined = _view.Observation with { Record = record };
            var choice = SetChooser.Choose(new RollView(imagined, goal, policy), remaining);
            var blocked = StuckClusterCheck.FindHaltReason(choice.Why, _view) ?? choice.Why;
            if (blocked is not null) choice = SetChooser.Choose(new RollView(imagined, goal, withoutRules), remaining);
            var set = choice.Why is null ? choice.Slots : SlotSet.Of(choice.Slots.First);
            var isCanary = record.SetsDone == 0 && set.Count == 1 && remaining.Count > 1 && policy.Canary;
            Add(isCanary ? PlannedAction.Canary : PlannedAction.Restart, set, DecisionText.ReasonForSet(set, imagined, goal), blocked);
            remaining -= set;
            record = record with { SetsDone = record.SetsDone + 1 };
        }
    }

    /// <summary>Asks the rules for the first set, as if everything that the roll can wait for had happened.</summary>
    private Finding? FindHalt(Observation imagined, SlotSet outdated)
    {
        var policy = _view.Policy;
        while (_view.Cluster.Unread is null)
        {
            var view = new RollView(imagined, _view.Goal, policy);
            var blocked = SetChooser.Choose(view, outdated).Why;
            if (blocked is null || policy.SkipRules.Contains(blocked.Name)) break;
            if (blocked.Patience <= TimeSpan.Zero) return blocked;
            if (StuckClusterCheck.FindHaltReason(blocked, view) is { } hopeless)
                return hopeless.Patience > TimeSpan.Zero ? null : hopeless;

            policy = policy with { SkipRules = policy.SkipRules.Add(blocked.Name) };
        }

        return null;
    }

    private void Add(string what, SlotSet slots, string why, Finding? blocked = null)
    {
        if (slots.IsEmpty) return;
        _steps.Add(new PlannedStep(what, [.. _view.Goal.NamesOf(slots)], why, slots.Overlaps(_view.Goal.Data), blocked));
    }
}
