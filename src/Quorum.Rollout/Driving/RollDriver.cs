using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>What a driver works with. A rehearsal gives it models and a virtual clock.</summary>
/// <param name="Chance">0 (included) to 1 (excluded): jitter and roll ids.</param>
internal sealed record RollWorld(
    IEcsPort Ecs,
    IElasticsearchPort Elasticsearch,
    IRollStore Store,
    IClock Clock,
    Func<double> Chance,
    IRollEvents Events,
    LockOwner Owner)
{
    /// <summary>
    /// Called under the lock and right before the first running node is touched, so in a cluster that the rules have found whole. Called
    /// again after a <see cref="TransientPortException"/>: the roll does not begin without it. On the way back it gets that goal.
    /// </summary>
    public Func<Goal, CancellationToken, Task>? BeforeFirstSet { get; init; }

    /// <summary>For a goal that replaces instances.</summary>
    public IInstancePort? Instances { get; init; }
}

/// <summary>
/// Observe, decide, act, wait, until the goal holds or the roll ends otherwise. The driver keeps nothing that matters: whatever kills it,
/// the next run reads ECS, Elasticsearch and the roll's record and goes on. Every action may be repeated; a failed call is cured by looking
/// again. One instance is for one run.
/// </summary>
internal sealed class RollDriver(RollWorld world, Policy policy)
{
    private const int CleaningTries = 10;

    private readonly RollActions _actions = new(world, policy);
    private readonly RollLock _lock = new(world.Store, world.Owner, world.Clock, policy, world.Events);
    private readonly bool _isLockLent;
    private Observation _last = null!;
    private Decision? _lastTold;
    private int _errorsInARow;
    private bool _isReady;

    /// <summary>For a roll that is one step of something larger, which holds the lock and frees it.</summary>
    internal RollDriver(RollWorld world, Policy policy, RollLock held) : this(world, policy) => (_lock, _isLockLent) = (held, true);

    /// <summary>What was just read through the same ports, under the lock. It saves the roll its first read.</summary>
    internal Observation? FirstLook { get; init; }

    /// <summary>One more condition, asked right before slots are stopped. The roll halts with what it finds.</summary>
    internal Func<Observation, SlotSet, Finding?>? AgainstStop { get; init; }

    public async ValueTask<RollResult> RunAsync(Goal goal, CancellationToken cancellation)
    {
        var begun = world.Clock.Now;
        try
        {
            if (!_isLockLent) await _lock.TakeAsync(goal.ClusterName, cancellation);
            await _actions.LoadAsync(goal, cancellation);
            var end = await RollAsync(cancellation);
            var took = world.Clock.Now - begun;
            return new RollResult(RollActions.EndOf(end), end, _last, _actions.Goal, policy, _actions.Created, took);
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            if (_last is null) throw new RollCancelledException("cancelled before anything was done");
            await PutBackAfterCancelAsync();
            _last = await _actions.ObserveAsync(Reads.Both, CancellationToken.None);
            throw new RollCancelledException(WhereItStands.Say(_last, _actions.Goal, policy));
        }
        finally
        {
            if (!_isLockLent) await _lock.ReleaseAsync();
        }
    }

    private async ValueTask<Decision> RollAsync(CancellationToken cancellation)
    {
        if (FirstLook is not null) _actions.Adopt(FirstLook);
        var reads = FirstLook is null ? Reads.Both : Reads.None;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            try
            {
                _last = await _actions.ObserveAsync(reads, cancellation);
                var decision = Decider.Decide(_last, _actions.Goal, policy);
                if (decision.Kind == DecisionKind.Stop && AgainstStop?.Invoke(_last, decision.Slots) is { } against)
                    decision = Decider.Halt(against, decision.Slots);
                if (await FindLockLostAsync(decision) is { } lost) decision = lost;
                if (!_isReady && TouchesRunningNodes(decision) && world.BeforeFirstSet is { } getReady)
                {
                    await _lock.KeepDuringAsync(getReady(_actions.Goal, cancellation));
                    (_isReady, reads) = (true, Reads.Both);
                    continue;
                }
                Tell(decision);
                if (decision.IsEnd) return await EndAsync(decision);
                reads = decision.Next;
                if (decision.Kind == DecisionKind.Wait) await WaitAsync(decision, cancellation);
                else if (await ActAsync(decision, cancellation) is { } end) return await EndAsync(end);
                // A read that worked ends a row of errors; ECS that cannot be read is a row of its own.
                _errorsInARow = 0;
            }
            catch (TransientPortException trouble)
            {
                world.Events.Troubled(world.Clock.Now, trouble.Message);
                if (++_errorsInARow > policy.MaxErrorsInARow) return await EndAsync(Decider.Halt(HaltReason.Refused(trouble.Message)));
                reads = Reads.Both;
                await world.Clock.Delay(GrowingDelay(policy.Poll.Shortest * _errorsInARow / policy.Poll.Share), cancellation);
            }
            catch (RefusedPortException refusal)
            {
                return await EndAsync(Decider.Halt(HaltReason.Refused(refusal.Message)));
            }
        }
    }

    /// <returns>Why the roll ends instead; null when the action was carried out.</returns>
    private async ValueTask<Decision?> ActAsync(Decision decision, CancellationToken cancellation)
    {
        if (_actions.Count >= policy.MaxActions) return Decider.Halt(HaltReason.TooManyActions(_actions.Count));
        if (_actions.Repeats(decision))
        {
            var sinceProgress = _last.At - _last.Memory.LastActionAt;
            if (sinceProgress > policy.ShortBudget)
            {
                var why = HaltReason.NoEffect(decision.Explain(_last, _actions.Goal, policy), policy.ShortBudget);
                return Decider.Halt(why, decision.Slots);
            }
            await world.Clock.Delay(GrowingDelay(sinceProgress), cancellation);
        }
        await _actions.DoAsync(_last, decision);
        return null;
    }

    private bool TouchesRunningNodes(Decision decision) =>
        decision.Kind is DecisionKind.OpenSet or DecisionKind.Prepare && decision.Slots.Overlaps(_last.Cluster.Joined);

    /// <summary>Reports a decision that differs from the one before.</summary>
    private void Tell(Decision decision)
    {
        if (decision.Key != _actions.Memory.Waiting) _actions.WaitsFor(decision.Key, _last.At);
        if (decision.SaysSameAs(_lastTold)) return;
        _lastTold = decision;
        world.Events.Decided(_last, _actions.Goal, policy, decision);
    }

    /// <summary>Takes back what is left of ours, as far as that can be done, and notes the end.</summary>
    private async ValueTask<Decision> EndAsync(Decision end)
    {
        // Whoever took the lock cleans up with everything else.
        var cleansUp = end.Why?.Name != HaltReason.LockLostName && !FoundNothingToDo(end);
        if (cleansUp && await CleanUpAsync() is { } lost) return lost;

        _last = await _actions.NoteEndAsync(_last, end);
        return end;
    }

    /// <summary>Running nodes must not stay out of the load balancer until somebody runs the command again.</summary>
    private async ValueTask PutBackAfterCancelAsync()
    {
        var mayBePrepared = !_actions.Memory.DrainedEarly.IsEmpty || !_last.Record.OpenSet.IsEmpty;
        if (mayBePrepared) await CleanUpAsync(isCancelled: true);
    }

    /// <returns>The end of a run that has lost its lock; otherwise null.</returns>
    private async ValueTask<Decision?> CleanUpAsync(bool isCancelled = false)
    {
        for (var triesLeft = CleaningTries; triesLeft > 0; triesLeft--)
        {
            try
            {
                var observed = await _actions.ObserveForCleanUpAsync();
                if (isCancelled) observed = WithoutRestartsUnderWay(observed);
                if (Decider.CleanUp(observed, _actions.Goal, policy) is not { } cleaning) break;

                // A poll that times out can outlast the lock, and the records may be another runner's by then.
                if ((isCancelled || observed.Cluster.Unread is not null) && await FindLockLostAsync(cleaning) is { } lost) return lost;

                await _actions.DoAsync(observed, cleaning);
            }
            catch (TransientPortException trouble)
            {
                world.Events.Troubled(world.Clock.Now, trouble.Message);
                await world.Clock.Delay(policy.Poll.Shortest, CancellationToken.None);
            }
            catch (RefusedPortException refusal)
            {
                world.Events.Troubled(world.Clock.Now, refusal.Message);
                break;
            }
        }
        return null;
    }

    /// <summary>Hides from the clean-up what still keeps the copies of a stopped node from being rebuilt elsewhere.</summary>
    private static Observation WithoutRestartsUnderWay(Observation observed)
    {
        var cluster = observed.Cluster;
        var down = observed.Record.OpenSet.Where(IsDown);
        if (down.IsEmpty) return observed;

        var ofRunningNodes = cluster.ShutdownRecords.RemoveAll(record => record.Slot < 0 || down.Contains(record.Slot));
        var unrestricted = observed.Record with { AllocationSet = false };
        return observed with { Cluster = cluster with { ShutdownRecords = ofRunningNodes }, Record = unrestricted };

        bool IsDown(int slot)
        {
            // ECS may not show this run's last write yet.
            var write = observed.Memory.WriteOf(slot);
            var isStopped = (write?.Desired ?? observed.Ecs.Slots[slot].Desired) == 0;
            return isStopped || (cluster.Unread is null ? !cluster.Joined.Contains(slot) : write is not null);
        }
    }

    /// <summary>Such a roll has just observed the cluster, and has changed nothing since.</summary>
    private bool FoundNothingToDo(Decision end) =>
        end.Kind == DecisionKind.Complete && _actions.Count == 0 && Decider.CleanUp(_last, _actions.Goal, policy) is null;

    /// <summary>
    /// The lock is proven before anything that cannot be undone, and before any action after failed heartbeats. Otherwise it is proven
    /// whenever a heartbeat is due.
    /// </summary>
    private async ValueTask<Decision?> FindLockLostAsync(Decision decision)
    {
        var cannotBeUndone = decision.Kind is DecisionKind.Stop or DecisionKind.Replace or DecisionKind.TurnBack;
        var actsInDoubt = decision.Kind != DecisionKind.Wait && _lock.IsInDoubt;
        return await _lock.FindOtherHolderAsync(now: cannotBeUndone || actsInDoubt) is { } holder
            ? new Decision(DecisionKind.Superseded, SlotSet.Empty, Why: HaltReason.LockLost(holder))
            : null;
    }

    // ---- waiting ------------------------------------------------------------------------------------------------------------------------

    private async Task WaitAsync(Decision decision, CancellationToken cancellation)
    {
        await _actions.TrackProgressAsync(_last, decision, cancellation);

        // A whole poll makes every node work. So it waits for a new cluster state, but no longer than the lock and ECS allow.
        var pollBy = AwaitsANewState(decision) ? _last.At + policy.Poll.Watching : DateTimeOffset.MinValue;
        do await world.Clock.Delay(PauseOf(decision), cancellation);
        while (world.Clock.Now < pollBy && await world.Elasticsearch.IsUnchangedAsync(cancellation));
    }

    private bool AwaitsANewState(Decision wait)
    {
        var isLong = _last.At - _actions.Memory.WaitingSince > policy.Poll.Longest * 2;
        var hasMovesToJudge = _actions.Memory.Recoveries is not null;
        if (!isLong || hasMovesToJudge || _last.Cluster is not { Unread: null, InFlightFetches: 0 }) return false;

        return wait.For == WaitFor.Join ? !wait.Slots.IsWithin(_last.Cluster.Joined) : wait.Why is { AwaitsWork: true };
    }

    private TimeSpan PauseOf(Decision wait)
    {
        if (wait.Until is not { } until) return GrowingDelay(_last.At - _actions.Memory.WaitingSince);
        var left = until - _last.At;
        return left < policy.Poll.Watching ? left : policy.Poll.Watching;
    }

    private TimeSpan GrowingDelay(TimeSpan waited) => policy.Poll.After(waited, world.Chance());
}
