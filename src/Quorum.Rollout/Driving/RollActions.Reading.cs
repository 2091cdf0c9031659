using System.Collections.Immutable;
using Quorum.Foundation;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout.Driving;

/// <summary>What is read before a decision.</summary>
internal sealed partial class RollActions
{
    private EcsSnapshot _ecs = null!;
    private ClusterSnapshot _cluster = null!;
    private InstanceSnapshot? _instances;

    /// <summary>By slot: the node that was last seen there. One that is away must come back too.</summary>
    private ImmutableArray<NodeView?> _nodes = [];

    /// <summary>The slots that ran and were in the cluster at the last look.</summary>
    private SlotSet _present;

    /// <summary>Reads the record of the last roll and gets ready for the first look.</summary>
    public async ValueTask LoadAsync(Goal goal, CancellationToken cancellation)
    {
        (_forward, Goal) = (goal, goal);
        _ecs = EcsSnapshot.Unreadable("not read yet", goal.Slots.Length);
        await ReadStoreAsync(goal, cancellation);
        var now = world.Clock.Now;
        var resumed = RollRecords.GoesOn(_stored, goal) && _stored!.End == RollEnd.Running;
        Memory = new RollMemory { StartedAt = now, LastActionAt = now, Resumed = resumed };
    }

    /// <summary>Takes over what somebody else has just read.</summary>
    public void Adopt(Observation seen) => (_ecs, _cluster, _nodes) = (seen.Ecs, seen.Cluster, seen.Cluster.Nodes);

    public async ValueTask<Observation> ObserveAsync(Reads reads, CancellationToken cancellation)
    {
        if ((reads & Reads.Ecs) != 0) await ReadEcsAsync(cancellation);
        if ((reads & Reads.Cluster) != 0)
        {
            var former = _nodes.IsEmpty ? [] : _cluster.Nodes;
            _cluster = await world.Elasticsearch.ReadAsync(Goal, _ecs, cancellation);
            if (_cluster.Nodes != former) _nodes = [.. _cluster.Nodes.Select((node, slot) => node ?? LastSeen(slot))];
        }
        var now = world.Clock.Now;
        DateTimeOffset? unread = _cluster.Unread is null ? null : Memory.UnreadSince ?? now;
        var stuck = StuckSince(now);
        if ((unread, stuck) != (Memory.UnreadSince, Memory.StuckSince)) Memory = Memory with { UnreadSince = unread, StuckSince = stuck };
        NoteWhoLeft(now);
        if (_record is null && _ecs.Unread is null)
        {
            _record = RollRecords.For(_stored, Goal, _ecs, _cluster, now, world.Chance());
            if (policy.TakesBack && !RollRecords.GoesOn(_stored, Goal)) _record = RollbackRecord.Of(_record, Goal);
            if (_record.Direction == RollDirection.Back) Goal = _forward.Back(_record);
        }
        var record = _record ?? _stored ?? new RollRecord { RollId = "", Fingerprint = "" };
        return new Observation(now, _ecs, _cluster, record, _bootstrapped, Memory) { Instances = _instances };
    }

    /// <summary>
    /// A poll fails when any of its reads does, and then shows no restart records. They are read separately in that case,
    /// because a record that stays keeps its node out of the load balancer.
    /// </summary>
    public async ValueTask<Observation> ObserveForCleanUpAsync()
    {
        var observed = await ObserveAsync(Reads.Both, CancellationToken.None);
        if (observed.Cluster.Unread is null) return observed;

        var withAllocation = observed.Record.AllocationSet;
        var cluster = await world.Elasticsearch.ReadSuppressionAsync(Goal, observed.Cluster, withAllocation, CancellationToken.None);
        return observed with { Cluster = cluster };
    }

    /// <summary>A standstill outlasts the preparation of a set, but none begins while copies are held back on purpose.</summary>
    private DateTimeOffset? StuckSince(DateTimeOffset now)
    {
        if (_cluster is not { Health: HealthStatus.Yellow, IsStill: true } || _cluster.Joined != Goal.All) return null;
        var isRestricted = _cluster.Settings.Find(RollRecord.Restriction.Name)?.Value.ToLowerInvariant() is not (null or "all");
        var isHeldBack = isRestricted || _cluster.ShutdownRecords.Any(record => record.IsOurs);
        if (!isHeldBack) return Memory.StuckSince ?? now;
        return now - Memory.StuckSince >= policy.StaleReadWindow ? Memory.StuckSince : null;
    }

    /// <summary>Either ECS or the cluster may be the first to notice a crash.</summary>
    private void NoteWhoLeft(DateTimeOffset now)
    {
        if (_cluster.Unread is not null || _ecs.Unread is not null) return;

        var present = _cluster.Joined.Where(slot => _ecs.Slots[slot].Task is { Phase: TaskPhase.Running });
        foreach (var slot in _present - present) Memory = Memory with { LeftAt = Memory.LeftAt.SetItem(slot, now) };
        _present = present;
    }

    private NodeView? LastSeen(int slot) => slot < _nodes.Length ? _nodes[slot] : null;

    private async ValueTask ReadStoreAsync(Goal goal, CancellationToken cancellation)
    {
        for (var triesLeft = policy.MaxErrorsInARow; ; triesLeft--)
        {
            try
            {
                _stored = await world.Store.ReadRecordAsync(goal, cancellation);
                _bootstrapped = await world.Store.ReadBootstrappedAsync(cancellation);
                return;
            }
            catch (TransientPortException trouble) when (triesLeft > 0)
            {
                world.Events.Troubled(world.Clock.Now, trouble.Message);
                await world.Clock.Delay(policy.Poll.Shortest, cancellation);
            }
            catch (Exception trouble) when (trouble.IsPortFailure)
            {
                throw new StageException(
                    $"the roll's saved progress cannot be read from SSM: {trouble.Message}",
                    "check your permissions (ssm:GetParameter) and run again",
                    trouble);
            }
        }
    }

    private async ValueTask ReadEcsAsync(CancellationToken cancellation)
    {
        try
        {
            _ecs = await world.Ecs.ReadAsync(Goal, cancellation);
        }
        catch (Exception trouble) when (trouble.IsPortFailure)
        {
            _ecs = _ecs with { Unread = trouble.Message };
        }
        if (!Goal.Refreshes) return;
        try
        {
            _instances = await world.Instances!.ReadAsync(Goal, cancellation);
        }
        catch (Exception trouble) when (trouble.IsPortFailure)
        {
            _instances = InstanceSnapshot.Unreadable(trouble.Message, Goal.Slots.Length);
        }
    }
}
