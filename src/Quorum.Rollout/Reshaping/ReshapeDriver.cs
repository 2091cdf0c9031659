using System.Collections.Immutable;
using Quorum.Rollout.Driving;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Adds slots, removes slots and changes their roles until the cluster matches its configuration. If the slots and roles already match, it
/// only performs a roll. After a crash, the next run resumes from what ECS and Elasticsearch report, even if the configuration has changed.
/// Create a new driver for each run.
/// </summary>
internal sealed class ReshapeDriver(ReshapeWorld world, Policy policy)
{
    private const int MaxCleanupAttempts = 10;

    private readonly List<RollResult> _rolls = [];
    private RollWorld _ports = null!;
    private RollLock _lock = null!;
    private ReshapeActions _actions = null!;
    private string? _lastReported;
    private int _actionCount;
    private bool _hasCalledBeforeFirstStep;

    /// <summary>True once this run has found work that an ordinary roll cannot do, such as removing a slot or changing its roles.</summary>
    private bool _isReshaping;

    public async ValueTask<ReshapeResult> RunAsync(Shape shape, CancellationToken cancellation)
    {
        _ports = world.For(shape.Goal);
        _lock = new RollLock(_ports.Store, _ports.Owner, _ports.Clock, policy, _ports.Events);
        try
        {
            await _lock.TakeAsync(shape.Goal.ClusterName, cancellation);
            _actions = new ReshapeActions(shape, _ports, world.Port, policy);

            var result = await ReshapeAsync(cancellation);
            if (_isReshaping && result.End != RollEnd.Completed) await CleanUpAsync(result.Why);
            return result;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new RollCancelledException(
                _lastReported is null ? "cancelled before anything was done" : $"cancelled at this step: {_lastReported}");
        }
        finally
        {
            await _lock.ReleaseAsync();
        }
    }

    private async ValueTask<ReshapeResult> ReshapeAsync(CancellationToken cancellation)
    {
        var errorsInARow = 0;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                var view = await _actions.ObserveAsync(cancellation);
                var result = await StepAsync(view, cancellation);
                if (result is not null) return result;

                errorsInARow = 0;
            }
            catch (TransientPortException failure) when (++errorsInARow <= policy.MaxErrorsInARow)
            {
                _ports.Events.Troubled(_ports.Clock.Now, failure.Message);
                await PauseAsync(policy.Poll.Shortest * errorsInARow / policy.Poll.Share, cancellation);
            }
            catch (Exception failure) when (failure.IsPortFailure)
            {
                return CreateResult(RollEnd.Halted, HaltReason.Refused(failure.Message));
            }
        }
    }

    /// <returns>The result once the change has finished or halted, or null while steps remain.</returns>
    private async ValueTask<ReshapeResult?> StepAsync(ReshapeView view, CancellationToken cancellation)
    {
        var decision = ReshapeDecider.Decide(view);
        _isReshaping |= view.NeedsReshaping || !view.Marks.MarkedSlots.IsEmpty;

        var holder = await _lock.FindOtherHolderAsync(now: _isReshaping && decision.Kind != ReshapeKind.Wait);
        if (holder is not null) return CreateResult(RollEnd.Superseded, HaltReason.LockLost(holder));

        var reducesCapacity = decision.Kind
            is ReshapeKind.Drain or ReshapeKind.MarkForRemoval or ReshapeKind.LeaveVoting or ReshapeKind.Stop;
        if (reducesCapacity && !_hasCalledBeforeFirstStep)
        {
            await _lock.KeepDuringAsync(world.BeforeFirstStep?.Invoke(cancellation) ?? Task.CompletedTask);
            _hasCalledBeforeFirstStep = true;
            return null;
        }

        Report(view, decision);
        switch (decision.Kind)
        {
            case ReshapeKind.Complete:
                return CreateResult(RollEnd.Completed) with { Removed = view.Goal.NamesOf(decision.Slots) };
            case ReshapeKind.Halt:
                return CreateResult(RollEnd.Halted, await ExplainStalledDrainAsync(view, decision, cancellation));
            case ReshapeKind.Wait:
                await _actions.TrackProgressAsync(view, decision.Why.FirstOrDefault(), cancellation);
                await PauseAsync(_actions.TimeWaiting, cancellation);
                return null;
            default:
                return await ActAsync(view, decision, cancellation);
        }
    }

    private async ValueTask<ReshapeResult?> ActAsync(
        ReshapeView view, ReshapeDecision decision, CancellationToken cancellation)
    {
        _actionCount++;
        if (_actionCount > policy.MaxActions) return CreateResult(RollEnd.Halted, HaltReason.TooManyActions(policy.MaxActions));

        if (_actions.RepeatsLastAction(decision))
        {
            if (_actions.TimeSinceProgress > policy.ShortBudget)
                return CreateResult(RollEnd.Halted, HaltReason.NoEffect(decision.Explain(view.Shape), policy.ShortBudget));

            await PauseAsync(_actions.TimeSinceProgress, cancellation);
        }

        if (decision.Kind is ReshapeKind.Roll or ReshapeKind.Revive or ReshapeKind.ChangeRoles)
            return await RollAsync(view, decision, cancellation);

        await _actions.ExecuteAsync(view, decision);
        return null;
    }

    private async ValueTask<ReshapeResult?> RollAsync(
        ReshapeView view, ReshapeDecision decision, CancellationToken cancellation)
    {
        var uncleanStop = decision.Kind == ReshapeKind.ChangeRoles ? InnerRoll.FindUncleanStop(_rolls[^1]) : null;
        if (uncleanStop is not null) return CreateResult(RollEnd.Halted, uncleanStop);

        var isChangingSlotDown = !view.ChangingRoles.IsWithin(view.Cluster.Joined);
        var lastRecord = isChangingSlotDown ? await _ports.Store.ReadRecordAsync(view.Goal, cancellation) : null;
        var goal = InnerRoll.GoalOf(view, decision, lastRecord);

        var roll = await DriverFor(view, goal).RunAsync(goal, cancellation);
        _rolls.Add(roll);
        _actions.RecordAction(view, decision);

        // An ordinary deployment is done after one roll. But if Elasticsearch was unreachable before the roll, Quorum could not check for
        // an earlier run's allocation filters and voting exclusions, and must do so now.
        var isAllDone = !_isReshaping && (view.RollView.ClusterRead || view.RollView.Bootstrapped is null);
        if (isAllDone) return CreateResult(roll.End);

        // Continue even if a stopped slot could not be started again, because the cluster may not need that slot. Later safety checks halt
        // the run if the cluster does lack a master or a shard.
        var continues = roll.End == RollEnd.Completed || decision.Kind == ReshapeKind.Revive;
        return continues ? null : CreateResult(roll.End);
    }

    private RollDriver DriverFor(ReshapeView view, Goal goal)
    {
        var ports = _isReshaping ? world.For(goal) : _ports;
        return new RollDriver(InnerRoll.HideRemovalMarks(ports, view.Shape), policy, _lock)
        {
            FirstLook = _isReshaping || goal.Refreshes ? null : view.RollView.Observation,
            AgainstStop = (observation, set) => InnerRoll.CheckStop(view, goal, observation, set),
        };
    }

    /// <summary>Requests Elasticsearch's explanation of a stalled drain, before the allocation filter is removed.</summary>
    private async ValueTask<ImmutableArray<Finding>> ExplainStalledDrainAsync(
        ReshapeView view, ReshapeDecision halt, CancellationToken cancellation)
    {
        if (halt.Why is not [{ Name: ReshapeReason.StalledName } stalled]) return halt.Why;

        var (shard, copy) = ReshapeReason.FirstCopyOn(view, halt.Slots);
        try
        {
            var explanation = await world.Port.ExplainAsync(shard, copy.Primary, view.RollView.NameOf(copy.Slot), cancellation);
            return [stalled with { Text = $"{stalled.Text}: {explanation}" }];
        }
        catch (Exception failure) when (failure.IsPortFailure)
        {
            _ports.Events.Troubled(_ports.Clock.Now, failure.Message);
            return halt.Why;
        }
    }

    /// <summary>
    /// Tries to remove the filters, shutdown records and exclusions that must not outlast this run. The next run finds any that remain.
    /// </summary>
    private async ValueTask CleanUpAsync(ImmutableArray<Finding> haltReasons)
    {
        for (var attempts = 0; attempts < MaxCleanupAttempts; attempts++)
        {
            try
            {
                var view = await _actions.ObserveAsync(CancellationToken.None);
                if (view.RollView is not { Ecs.Unread: null, ReadTooEarly: null }) return;

                var cleanupStep = DecommissionCleanup.NextStepAfterHalt(view, haltReasons);
                if (cleanupStep is null || !cleanupStep.Why.IsEmpty) return;

                var holder = await _lock.FindOtherHolderAsync(now: true);
                if (holder is not null) return;

                await _actions.ExecuteAsync(view, cleanupStep);
            }
            catch (Exception failure) when (failure.IsPortFailure)
            {
                _ports.Events.Troubled(_ports.Clock.Now, failure.Message);
                await PauseAsync(TimeSpan.Zero, CancellationToken.None);
            }
        }
    }

    private void Report(ReshapeView view, ReshapeDecision decision)
    {
        _actions.RecordDecision(view, decision);
        if (!_isReshaping && decision.Kind != ReshapeKind.Wait) return;

        var text = decision.Explain(view.Shape);
        if (text != _lastReported) world.Decided?.Invoke(decision, text);
        _lastReported = text;
    }

    private Task PauseAsync(TimeSpan waited, CancellationToken cancellation) =>
        _ports.Clock.Delay(policy.Poll.After(waited, _ports.Chance()), cancellation);

    private ReshapeResult CreateResult(RollEnd end, params ImmutableArray<Finding> reasons) =>
        new(end, reasons, [.. _rolls], [], _actions.DrainRate);
}
