using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Reads the cluster's state and carries out the steps that add slots, remove slots or change their roles. It saves nothing, because a
/// later run can resume from what ECS and Elasticsearch report.
/// </summary>
internal sealed class ReshapeActions(Shape shape, RollWorld world, IReshapePort port, Policy policy)
{
    private readonly HashSet<ReshapeKind> _executedKinds = [];
    private readonly LeftoverShardFiles _leftoverFiles = new(shape.Staying - shape.Goal.Data);
    private readonly TransferTracker _transferTracker = new(world);
    private readonly RefusalTracker _refusalTracker = new(world.Elasticsearch, policy);
    private RollMemory _memory = new() { StartedAt = world.Clock.Now, LastActionAt = world.Clock.Now };
    private string? _bootstrapMarker;
    private bool _hasPassedPreflight;
    private (ReshapeKind, SlotSet) _lastAction;

    private RunningDrain? _drain;

    public DrainPace DrainRate { get; private set; }

    public TimeSpan TimeWaiting => world.Clock.Now - _memory.WaitingSince;

    public TimeSpan TimeSinceProgress => world.Clock.Now - _memory.LastActionAt;

    /// <summary>
    /// Returns true when the decision repeats the previous action, which means that the action has had no visible effect yet.
    /// </summary>
    public bool RepeatsLastAction(ReshapeDecision decision) => _lastAction == (decision.Kind, decision.Slots);

    public async ValueTask<ReshapeView> ObserveAsync(CancellationToken cancellation)
    {
        _bootstrapMarker ??= await world.Store.ReadBootstrappedAsync(cancellation);
        var ecs = await ReadEcsAsync(cancellation);
        var cluster = await world.Elasticsearch.ReadAsync(shape.Goal, ecs, cancellation);

        var now = world.Clock.Now;
        _memory = _memory with
        {
            UnreadSince = cluster.Unread is null ? null : _memory.UnreadSince ?? now,
            Resumed = _executedKinds.Count == 0 && !new RemovalMarks(cluster, shape.Goal).MarkedSlots.IsEmpty,
        };

        return new ReshapeView(shape, policy, now, ecs, cluster, _bootstrapMarker, _memory)
        {
            HasRolled = _executedKinds.Contains(ReshapeKind.Roll),
            HasRevived = _executedKinds.Contains(ReshapeKind.Revive),
            HasPassedPreflight = _hasPassedPreflight,
            WithLeftoverFiles = _leftoverFiles.Track(cluster),
        };
    }

    public void RecordDecision(ReshapeView view, ReshapeDecision decision)
    {
        var now = view.RollView.Now;
        if (decision.Key != _memory.Waiting) _memory = _memory with { Waiting = decision.Key, WaitingSince = now };

        // The last write has had its effect. Another one, after a shrink or a change by the team, is no repetition.
        var awaitsTheDrain = decision.Key.Rule is ReshapeReason.DrainingName or ReshapeReason.StalledName or ReshapeReason.ShrinkingName;
        if (awaitsTheDrain) _lastAction = default;

        // Copies may have returned to a slot while it had no filter, so the count begins again.
        if (decision.Kind == ReshapeKind.Drain && !RepeatsLastAction(decision) && _drain is not null)
            _drain = _drain with { Slots = _drain.Slots | decision.Slots, FewestCopies = int.MaxValue };

        var isDraining = decision.Kind == ReshapeKind.Drain || awaitsTheDrain;
        if (isDraining) _drain ??= new(decision.Slots, now, view.ShardLoadOf(decision.Slots).Bytes, int.MaxValue);

        if (view.RollView.ClusterRead && _drain is not null) RecordProgress(view, _drain);
    }

    public async ValueTask TrackProgressAsync(ReshapeView view, Finding? waitReason, CancellationToken cancellation)
    {
        var refusal = await _refusalTracker.TrackAsync(view.RollView.Observation, view.RollView.Goal, waitReason, cancellation);
        _memory = _memory with { Refusal = refusal };
        if (waitReason is { AwaitsWork: true })
            _memory = await _transferTracker.TrackAsync(waitReason, _memory, view.Cluster, cancellation);
    }

    public void RecordAction(ReshapeView view, ReshapeDecision decision)
    {
        if (!RepeatsLastAction(decision)) _memory = _memory with { LastActionAt = world.Clock.Now };

        if (decision.Kind == ReshapeKind.Revive)
        {
            // Forget this run's stop requests, because stopped slots have just been started again. The run would otherwise keep waiting for
            // ECS to show those slots as stopped.
            _memory = _memory with { Writes = [] };
        }
        else
        {
            _hasPassedPreflight |= view.RollView.ClusterRead;
        }

        _lastAction = (decision.Kind, decision.Slots);
        _executedKinds.Add(decision.Kind);
    }

    /// <summary>Carries out the decision. Every action is short, so none is cancelled half way.</summary>
    public async ValueTask ExecuteAsync(ReshapeView view, ReshapeDecision decision)
    {
        foreach (var call in CallsOf(view, decision))
        {
            ThrowIfStale(view);
            await call(CancellationToken.None);
        }

        RecordAction(view, decision);
    }

    /// <summary>Records progress whenever a shard copy leaves the drained slots, so that a slow drain does not time out.</summary>
    private void RecordProgress(ReshapeView view, RunningDrain drain)
    {
        var copies = view.ShardLoadOf(drain.Slots).Copies;
        if (copies >= drain.FewestCopies) return;

        var now = view.RollView.Now;
        _memory = _memory with { LastActionAt = now, WaitingSince = now };
        if (drain.FewestCopies != int.MaxValue) _memory = _memory with { ProgressAt = now };

        _drain = copies > 0 ? drain with { FewestCopies = copies } : null;
        if (copies == 0) DrainRate = new(DrainRate.Bytes + drain.Bytes, DrainRate.Took + (now - drain.Since));
    }

    /// <summary>Throws if the observation is too old. The process may have been paused, and another run may have taken the lock.</summary>
    private void ThrowIfStale(ReshapeView view)
    {
        var age = world.Clock.Now - view.RollView.Ecs.At;
        if (age > policy.MaxReadAge || world.Clock.Now - view.RollView.Now > policy.Lock.Expiry / 2)
        {
            throw new TransientPortException(
                $"the cluster state was read {age.TotalSeconds:0} s ago and may be outdated: reading it again");
        }
    }

    private IEnumerable<Func<CancellationToken, ValueTask>> CallsOf(ReshapeView view, ReshapeDecision decision)
    {
        var slots = decision.Slots;
        var marks = view.Marks;
        switch (decision.Kind)
        {
            case ReshapeKind.Drain:
                // Set the allocation filter before deleting a shutdown record, so that no shard moves back to the slot in between.
                var slotsToFilter = view.NeedingFilter(slots);
                if (!slotsToFilter.IsEmpty)
                    yield return token => port.SetExcludedNamesAsync(marks.ExcludedNamesFor(marks.ExcludedByFilter | slotsToFilter), token);
                foreach (var record in marks.RecordsOf(view.WithCopies(slots)))
                    yield return token => world.Elasticsearch.DeleteShutdownRecordAsync(record.NodeId, token);
                break;

            case ReshapeKind.MarkForRemoval:
                foreach (var slot in slots)
                    yield return token => PutRecordAsync(view.Cluster.Nodes[slot]!, token);
                break;

            case ReshapeKind.EndDrain:
                if (marks.HasFiltersExcept(slots))
                    yield return token => port.SetExcludedNamesAsync(marks.ExcludedNamesFor(marks.ExcludedByFilter & slots), token);
                foreach (var obsoleteRecord in marks.RecordsExcept(slots & (shape.Leaving | view.ShuttingDown)))
                    yield return token => world.Elasticsearch.DeleteShutdownRecordAsync(obsoleteRecord.NodeId, token);
                break;

            case ReshapeKind.LeaveVoting:
                yield return token => port.ExcludeFromVotingAsync(NodeNames.WithOwnerMarker(shape.Goal.Names(slots)), token);
                break;

            case ReshapeKind.ClearVotingExclusions:
                yield return port.ClearVotingExclusionsAsync;
                break;

            case ReshapeKind.Stop:
                foreach (var slot in slots)
                    yield return token => StopAsync(slot, token);
                break;

            case ReshapeKind.Remove:
                _memory = _memory with { Writes = [] };
                foreach (var name in shape.Goal.NamesOf(slots))
                    yield return token => port.DeleteServiceAsync(name, token);
                break;

            default:
                throw new InvalidOperationException($"{decision.Kind} is not an action");
        }
    }

    private async ValueTask PutRecordAsync(NodeView node, CancellationToken cancellation)
    {
        try
        {
            await port.PutRemoveRecordAsync(node.Id, RemovalMarks.ShutdownReasonFor(node.Name), cancellation);
        }
        finally
        {
            // The shutdown record may have been created even if the response was lost.
            _memory = _memory with { PreparedAt = world.Clock.Now };
        }
    }

    private async ValueTask StopAsync(int slot, CancellationToken cancellation)
    {
        var writes = _memory.Writes.IsEmpty ? [.. new ServiceWrite?[shape.Goal.Slots.Length]] : _memory.Writes;
        var write = await world.Ecs.StopAsync(slot, cancellation);
        _memory = _memory with { Writes = writes.SetItem(slot, write) };
    }

    private async ValueTask<EcsSnapshot> ReadEcsAsync(CancellationToken cancellation)
    {
        try
        {
            return await world.Ecs.ReadAsync(shape.Goal, cancellation);
        }
        catch (Exception failure) when (failure.IsPortFailure)
        {
            return EcsSnapshot.Unreadable(failure.Message, shape.Goal.Slots.Length);
        }
    }

    /// <param name="Since">When the drain was first seen.</param>
    /// <param name="Bytes">How many bytes the slots held when the drain was first seen.</param>
    /// <param name="FewestCopies">The lowest number of shard copies on the slots during the drain so far.</param>
    private sealed record RunningDrain(SlotSet Slots, DateTimeOffset Since, long Bytes, int FewestCopies);
}
