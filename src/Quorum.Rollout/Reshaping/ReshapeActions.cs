namespace Quorum.Rollout.Reshaping;

/// <summary>Reads, carries decisions out, and keeps the little that one run remembers. Safety depends on none of it.</summary>
internal sealed class ReshapeActions(Shape shape, RollWorld world, IReshapePort port, Policy policy)
{
    private readonly HashSet<ReshapeKind> _done = [];
    private RollMemory _memory = new() { StartedAt = world.Clock.Now, LastActionAt = world.Clock.Now };
    private string? _bootstrapped;
    private bool _hasPassedRefusals;
    private (ReshapeKind, SlotSet) _lastAction;

    /// <summary>The drain that is under way: when it was first seen, with how many bytes, and the fewest copies since.</summary>
    private (SlotSet Slots, DateTimeOffset Since, long Bytes, int Copies)? _drain;

    public DrainPace Pace { get; private set; }

    public TimeSpan Waited => world.Clock.Now - _memory.WaitingSince;

    public TimeSpan SinceProgress => world.Clock.Now - _memory.LastActionAt;

    /// <summary>The action is the one done last: it did not take effect, or its effect is not visible yet.</summary>
    public bool Repeats(ReshapeDecision decision) => _lastAction == (decision.Kind, decision.Slots);

    public async ValueTask<ReshapeView> ObserveAsync(CancellationToken cancellation)
    {
        _bootstrapped ??= await world.Store.ReadBootstrappedAsync(cancellation);
        var ecs = await ReadEcsAsync(cancellation);
        var cluster = await world.Elasticsearch.ReadAsync(shape.Goal, ecs, cancellation);
        var now = world.Clock.Now;
        _memory = _memory with
        {
            UnreadSince = cluster.Unread is null ? null : _memory.UnreadSince ?? now,
            Resumed = _done.Count == 0 && !new Marks(cluster, shape.Goal).All.IsEmpty,
        };
        return new ReshapeView(shape, policy, now, ecs, cluster, _bootstrapped, _memory)
        {
            HasRolled = _done.Contains(ReshapeKind.Roll),
            HasRevived = _done.Contains(ReshapeKind.Revive),
            HasPassedRefusals = _hasPassedRefusals,
        };
    }

    /// <summary>Each copy that leaves is progress, so a drain may take as long as it needs.</summary>
    public void Decided(ReshapeView view, ReshapeDecision decision)
    {
        var now = view.Slots.Now;
        if (decision.Key != _memory.Waiting) _memory = _memory with { Waiting = decision.Key, WaitingSince = now };
        if (decision.Kind == ReshapeKind.Drain || decision.Key.Rule is ReshapeReason.DrainingName or ReshapeReason.StalledName)
            _drain ??= (decision.Slots, now, view.LoadOf(decision.Slots).Bytes, int.MaxValue);
        if (!view.Slots.ClusterRead || _drain is not { } drain) return;
        var copies = view.LoadOf(drain.Slots).Copies;
        if (copies >= drain.Copies) return;
        _memory = _memory with { LastActionAt = now, WaitingSince = now };
        _drain = copies > 0 ? drain with { Copies = copies } : null;
        if (copies == 0) Pace = new(Pace.Bytes + drain.Bytes, Pace.Took + (now - drain.Since));
    }

    public void Did(ReshapeView view, ReshapeDecision decision)
    {
        if (!Repeats(decision)) _memory = _memory with { LastActionAt = world.Clock.Now };
        // The roll has written to the services since.
        if (decision.Kind == ReshapeKind.Revive) _memory = _memory with { Writes = [] };
        else _hasPassedRefusals |= view.Slots.ClusterRead;
        _lastAction = (decision.Kind, decision.Slots);
        _done.Add(decision.Kind);
    }

    /// <summary>Actions are not cancelled half way: each is short.</summary>
    public async ValueTask DoAsync(ReshapeView view, ReshapeDecision decision)
    {
        foreach (var call in CallsOf(view, decision))
        {
            // A process that stood still must look again: another runner may hold the lock by now.
            var age = world.Clock.Now - view.Slots.Ecs.At;
            if (age > policy.MaxReadAge || world.Clock.Now - view.Slots.Now > policy.Lock.Expiry / 2)
                throw new TransientPortException($"{age.TotalSeconds:0} s passed between the look and its call: looking again");
            await call(CancellationToken.None);
        }
        Did(view, decision);
    }

    private IEnumerable<Func<CancellationToken, ValueTask>> CallsOf(ReshapeView view, ReshapeDecision decision)
    {
        var (slots, marks) = (decision.Slots, view.Marks);
        switch (decision.Kind)
        {
            case ReshapeKind.Drain:
                var (record, filter) = view.Unmarked(slots);
                if (!filter.IsEmpty) yield return token => port.SetExcludedNamesAsync(marks.FilterOf(marks.Filtered | filter), token);
                foreach (var slot in record) yield return token => PutRecordAsync(view.Cluster.Nodes[slot]!, token);
                break;
            case ReshapeKind.EndDrain:
                if (marks.FiltersBeyond(slots))
                    yield return token => port.SetExcludedNamesAsync(marks.FilterOf(marks.Filtered & slots), token);
                foreach (var stray in marks.RecordsBeyond(slots & (shape.Leaving | view.Ending)))
                    yield return token => world.Elasticsearch.DeleteShutdownRecordAsync(stray.NodeId, token);
                break;
            case ReshapeKind.LeaveVoting:
                yield return token => port.ExcludeFromVotingAsync(Marks.Signed(shape.Goal.Names(slots)), token);
                break;
            case ReshapeKind.ClearVotingExclusions:
                yield return port.ClearVotingExclusionsAsync;
                break;
            case ReshapeKind.Stop:
                foreach (var slot in slots) yield return token => StopAsync(slot, token);
                break;
            case ReshapeKind.Remove:
                _memory = _memory with { Writes = [] };
                foreach (var name in shape.Goal.NamesOf(slots)) yield return token => port.DeleteServiceAsync(name, token);
                break;
            default:
                throw new InvalidOperationException($"{decision.Kind} is not an action");
        }
    }

    private async ValueTask PutRecordAsync(NodeView node, CancellationToken cancellation)
    {
        try
        {
            await port.PutRemoveRecordAsync(node.Id, Marks.Reason(node.Name), cancellation);
        }
        finally
        {
            // A record may be made although its answer is lost.
            _memory = _memory with { PreparedAt = world.Clock.Now };
        }
    }

    private async ValueTask StopAsync(int slot, CancellationToken cancellation)
    {
        var writes = _memory.Writes.IsEmpty ? [.. new ServiceWrite?[shape.Goal.Slots.Length]] : _memory.Writes;
        _memory = _memory with { Writes = writes.SetItem(slot, await world.Ecs.StopAsync(slot, cancellation)) };
    }

    private async ValueTask<EcsSnapshot> ReadEcsAsync(CancellationToken cancellation)
    {
        try
        {
            return await world.Ecs.ReadAsync(shape.Goal, cancellation);
        }
        catch (Exception trouble) when (trouble is TransientPortException or RefusedPortException)
        {
            return EcsSnapshot.Unreadable(trouble.Message, shape.Goal.Slots.Length);
        }
    }
}
