using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Reshaping;

namespace Quorum.Rehearsal.Running;

/// <summary>The simulated operator's actions during a reshaping.</summary>
internal sealed partial class Operator
{
    /// <summary>
    /// A delay that is long enough for a killed runner's last call to arrive, but too short for another runner to acquire the lock.
    /// </summary>
    private static readonly TimeSpan InFlightCallDelay = TimeSpan.FromSeconds(5);

    private Shape _shape = null!;
    private int _targetRevision = SimWorld.NewRevision;

    /// <summary>
    /// Whether the operator is following a halted run's advice to deploy the other cluster shape before the desired shape.
    /// </summary>
    private bool _isFollowingAdvice;

    private void Prepare(Reshaping plan)
    {
        var poll = TimeSpan.FromSeconds(plan.PollSeconds);
        _policy = _policy with { Poll = new() { Shortest = poll / 2, Longest = poll } };
        DeclareShape(followsAdvice: false);
        if (plan.HasTeamFilter) _watched.Trouble.SetTeamFilter();
        // Add the allocation filter just after the first run's initial checks, which would otherwise refuse the reshaping.
        if (plan.IsPinned) Schedule(1, () => ExcludeIndexFromSlots(string.Join(',', plan.New)));
        if (plan.DeadSlot is { } slot) Schedule(plan.DiesAt, () => _watched.Trouble.LoseForGood(slot));
        if (plan.TakenBackAt is { } at) Schedule(at, RevertShape);
    }

    private void DeclareShape(bool followsAdvice)
    {
        var otherRevision = _targetRevision == SimWorld.NewRevision ? SimWorld.OldRevision : SimWorld.NewRevision;
        (_shape, _isFollowingAdvice) = (_world.Shape(followsAdvice ? otherRevision : _targetRevision), followsAdvice);
        _watched.Checks.DeclareShape(_shape);
    }

    /// <summary>
    /// Returns whether the failed slot has shard data but no data role. An operator would learn this from the slot's log.
    /// </summary>
    private bool HasShardsWithoutDataRole(RollResult haltedRoll)
    {
        var slot = haltedRoll.Goal.Slots[haltedRoll.Decision.Slots.First];
        var volume = _world.Nodes.Volumes[_world.SlotOf(slot.Name)];
        return (slot.Roles & SlotRoles.AnyData) == 0
            && _world.Search.Cluster!.Indices.Any(index => index.Shards.Any(shard => volume.Find(index.Uuid, shard.Number) is not null));
    }

    private void Schedule(double seconds, Action action) => _world.Queue.After(TimeSpan.FromSeconds(seconds), () =>
    {
        if (End is null) action();
    });

    private void RevertShape()
    {
        _world.Trace?.Line("the operator reverts to the previous cluster shape");
        (_shape, _targetRevision, _isFollowingAdvice) = (_world.Shape(SimWorld.OldRevision), SimWorld.OldRevision, false);
        var isRunActive = _world.Store.Owner is not null && _alive.Count > 0;
        _alive.ToList().ForEach(runner => runner.Kill());
        _world.Queue.After(isRunActive ? InFlightCallDelay : TimeSpan.Zero, () => _watched.Checks.DeclareShape(_shape));
    }

    private async Task ReshapeAsync(SimRunner runner)
    {
        var driver = new ReshapeDriver(SimReshapePort.CreatePorts(_watched, runner), runner.Hooks.Policy(_policy));
        var result = await driver.RunAsync(_shape, runner.Cancellation);
        Ended(runner);
        var why = result.Why.FirstOrDefault() ?? (result.End == RollEnd.Completed ? null : result.Rolls[^1].Decision.Why);
        _world.Trace?.Line($"{runner.Owner.Name} ends: {result.End} {why?.Name}: {why?.Text}");
        _watched.Checks.CheckResult(result, _shape);
        Ends.Add(why is null ? $"{result.End}" : $"{result.End}: {why.Name}");
        if (_alive.Count > 0) return;
        if (result.End == RollEnd.Completed && _isFollowingAdvice) DeclareShape(followsAdvice: false);
        else if (result.End == RollEnd.Completed) End = RehearsalEnd.Completed;
        else if (result.Why.Any(refusal => refusal.Name == _world.Scenario.Reshaping!.Refusal)) End = RehearsalEnd.Refused;
        else if (why?.Name == "drain-stalled" && why.Text.Contains("filter", StringComparison.Ordinal)) ExcludeIndexFromSlots(null);
        else if (why?.Name == "allocation-filter") ExcludeIndexFromSlots(null);
        else if (why?.Name == "roles-cannot-go-back" && HasShardsWithoutDataRole(result.Rolls[^1]))
            DeclareShape(followsAdvice: !_isFollowingAdvice);
        else if (_world.DeadSlot is { } deadSlot && (_isFollowingAdvice || _watched.Checks.MustRestoreSlot(deadSlot)))
            _watched.Trouble.BringBack(deadSlot);
        Again("");
    }

    private void ExcludeIndexFromSlots(string? slots)
    {
        if (_world.Search.Cluster is not { Master: { } master } state) return;
        var setting = new Dictionary<string, string?> { ["index.routing.allocation.exclude._name"] = slots };
        _world.Search.PutIndexSettings(master, state.Indices[0], setting);
    }
}
