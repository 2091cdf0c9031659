using System.Collections.Immutable;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Observe, decide, act, wait, until the cluster has its declared shape. Nothing is stored: whatever kills the driver, the next run reads
/// ECS and Elasticsearch and goes on, also towards another shape. With nothing to reshape it is a plain roll. One instance is for one run.
/// </summary>
public sealed class ReshapeDriver(ReshapeWorld world, Policy policy)
{
    private const int CleaningTries = 10;

    private readonly List<RollResult> _rolls = [];
    private RollWorld _ports = null!;
    private RollLock _lock = null!;
    private ReshapeActions _actions = null!;
    private string? _lastTold;
    private int _count;
    private bool _isReady;

    /// <summary>This run has seen more to do than a plain roll.</summary>
    private bool _reshapes;

    public async ValueTask<ReshapeResult> RunAsync(Shape shape, CancellationToken cancellation)
    {
        _ports = world.For(shape.Goal);
        _lock = new RollLock(_ports.Store, _ports.Owner, _ports.Clock, policy, _ports.Events);
        try
        {
            await _lock.TakeAsync(shape.Goal.ClusterName, cancellation);
            _actions = new ReshapeActions(shape, _ports, world.Port, policy);
            var result = await ReshapeAsync(cancellation);
            if (_reshapes && result.End != RollEnd.Completed) await CleanUpAsync();
            return result;
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            throw new RollCancelledException(_lastTold is null ? "cancelled before anything was done" : $"cancelled at: {_lastTold}");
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
                if (await StepAsync(await _actions.ObserveAsync(cancellation), cancellation) is { } result) return result;
                errorsInARow = 0;
            }
            catch (TransientPortException trouble) when (++errorsInARow <= policy.MaxErrorsInARow)
            {
                _ports.Events.Troubled(_ports.Clock.Now, trouble.Message);
                await PauseAsync(policy.Poll.Shortest * errorsInARow / policy.Poll.Share, cancellation);
            }
            catch (Exception trouble) when (trouble is TransientPortException or RefusedPortException)
            {
                return End(RollEnd.Halted, HaltReason.Refused(trouble.Message));
            }
        }
    }

    /// <returns>Null while it goes on.</returns>
    private async ValueTask<ReshapeResult?> StepAsync(ReshapeView view, CancellationToken cancellation)
    {
        var decision = ReshapeDecider.Decide(view);
        _reshapes |= view.Reshapes || !view.Marks.All.IsEmpty;
        if (await _lock.FindOtherHolderAsync(now: _reshapes && decision.Kind != ReshapeKind.Wait) is { } holder)
            return End(RollEnd.Superseded, HaltReason.LockLost(holder));
        if (!_isReady && decision.Kind is ReshapeKind.Drain or ReshapeKind.LeaveVoting or ReshapeKind.Stop)
        {
            await _lock.KeepDuringAsync(world.BeforeFirstStep?.Invoke(cancellation) ?? Task.CompletedTask);
            _isReady = true;
            return null;
        }
        Tell(view, decision);
        switch (decision.Kind)
        {
            case ReshapeKind.Complete:
                return End(RollEnd.Completed) with { Removed = view.Goal.NamesOf(decision.Slots) };
            case ReshapeKind.Halt:
                return End(RollEnd.Halted, await ExplainAsync(view, decision, cancellation));
            case ReshapeKind.Wait:
                await PauseAsync(_actions.Waited, cancellation);
                return null;
            default:
                return await ActAsync(view, decision, cancellation);
        }
    }

    private async ValueTask<ReshapeResult?> ActAsync(ReshapeView view, ReshapeDecision decision, CancellationToken cancellation)
    {
        if (++_count > policy.MaxActions) return End(RollEnd.Halted, HaltReason.TooManyActions(policy.MaxActions));
        var repeats = _actions.Repeats(decision);
        if (repeats && _actions.SinceProgress > policy.ShortBudget)
            return End(RollEnd.Halted, HaltReason.NoEffect(decision.Explain(view.Shape), policy.ShortBudget));
        if (repeats) await PauseAsync(_actions.SinceProgress, cancellation);
        if (decision.Kind is ReshapeKind.Roll or ReshapeKind.Revive or ReshapeKind.ChangeRoles)
            return await RollAsync(view, decision, cancellation);
        await _actions.DoAsync(view, decision);
        return null;
    }

    private async ValueTask<ReshapeResult?> RollAsync(ReshapeView view, ReshapeDecision decision, CancellationToken cancellation)
    {
        if (decision.Kind == ReshapeKind.ChangeRoles && InnerRoll.BadStopIn(_rolls[^1]) is { } killed) return End(RollEnd.Halted, killed);
        var last = view.Changing.IsWithin(view.Cluster.Joined) ? null : await _ports.Store.ReadRecordAsync(view.Goal, cancellation);
        var goal = InnerRoll.GoalOf(view, decision, last);
        var driver = new RollDriver(InnerRoll.WithoutMarks(_reshapes ? world.For(goal) : _ports, view.Shape), policy, _lock)
        {
            FirstLook = _reshapes || goal.Refreshes ? null : view.Slots.Observation,
            AgainstStop = (now, set) => InnerRoll.AgainstStop(view, goal, now, set),
        };
        var roll = await driver.RunAsync(goal, cancellation);
        _rolls.Add(roll);
        _actions.Did(view, decision);
        // A cluster that could not be read before the roll may still have marks of ours.
        var isAllDone = !_reshapes && (view.Slots.ClusterRead || view.Slots.Bootstrapped is null);
        // After a revival that failed, the next decision says what the cluster lacks.
        return isAllDone || (roll.End != RollEnd.Completed && decision.Kind != ReshapeKind.Revive) ? End(roll.End) : null;
    }

    /// <summary>Asks Elasticsearch why a drain stalls, while the marks still stand.</summary>
    private async ValueTask<ImmutableArray<Finding>> ExplainAsync(ReshapeView view, ReshapeDecision halt, CancellationToken cancellation)
    {
        if (halt.Why is not [{ Name: ReshapeReason.StalledName } stalled]) return halt.Why;
        var (shard, copy) = ReshapeReason.FirstCopyOn(view, halt.Slots);
        try
        {
            var why = await world.Port.ExplainAsync(shard, copy.Primary, view.Slots.NameOf(copy.Slot), cancellation);
            return [stalled with { Text = $"{stalled.Text}: {why}" }];
        }
        catch (Exception trouble) when (trouble is TransientPortException or RefusedPortException)
        {
            _ports.Events.Troubled(_ports.Clock.Now, trouble.Message);
            return halt.Why;
        }
    }

    /// <summary>Takes our marks back as far as that can be done. What is left, the next run finds.</summary>
    private async ValueTask CleanUpAsync()
    {
        for (var tries = 0; tries < CleaningTries; tries++)
        {
            try
            {
                var view = await _actions.ObserveAsync(CancellationToken.None);
                if (view.Slots is not { Ecs.Unread: null, ReadTooEarly: null }) return;
                if (Tidying.AfterAHalt(view) is not { Why.IsEmpty: true } cleaning) return;
                if (await _lock.FindOtherHolderAsync(now: true) is not null) return;
                await _actions.DoAsync(view, cleaning);
            }
            catch (Exception trouble) when (trouble is TransientPortException or RefusedPortException)
            {
                _ports.Events.Troubled(_ports.Clock.Now, trouble.Message);
                await PauseAsync(TimeSpan.Zero, CancellationToken.None);
            }
        }
    }

    private void Tell(ReshapeView view, ReshapeDecision decision)
    {
        _actions.Decided(view, decision);
        if (!_reshapes && decision.Kind != ReshapeKind.Wait) return;
        var text = decision.Explain(view.Shape);
        if (text != _lastTold) world.Decided?.Invoke(decision, text);
        _lastTold = text;
    }

    private Task PauseAsync(TimeSpan waited, CancellationToken cancellation) =>
        _ports.Clock.Delay(policy.Poll.After(waited, _ports.Chance()), cancellation);

    private ReshapeResult End(RollEnd end, params ImmutableArray<Finding> why) => new(end, why, [.. _rolls], [], _actions.Pace);
}
