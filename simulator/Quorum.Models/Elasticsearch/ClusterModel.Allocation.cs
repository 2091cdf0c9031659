namespace Quorum.Models.Elasticsearch;

internal sealed partial class ClusterModel
{
    /// <summary>Shards that start close to each other are worked off in one round, as the master batches them.</summary>
    private void QueueReroute(ClusterState state)
    {
        if (state.RerouteQueued) return;
        state.RerouteQueued = true;
        _queue.After(Options.Publication, () => { state.RerouteQueued = false; Reroute(state); });
    }

    /// <summary>What the master does after each change: primaries first, then replicas, then moves and balance.</summary>
    private void Reroute(ClusterState state)
    {
        state.DelayTimer?.Dispose();
        state.DelayTimer = null;
        if (state.Master is null) return;
        if (!CanCommit(state))
        {
            // A master that stalls does what was due when it goes on; one that is given up leaves it to the next.
            state.DelayTimer = _queue.After(NextTry, () => Reroute(state));
            return;
        }
        ShareRates();
        PauseOrResumeSnapshots(state);
        if (state.MayBeMisplaced && ExpandReplicas(state)) Commit(state, metadata: true);
        var changed = false;
        var nextDelay = TimeSpan.MaxValue;
        var returned = state.Nodes.FindAll(HasUnusedCopies);
        foreach (var index in state.Indices)
            foreach (var group in index.Shards)
            {
                var primary = group.Primary;
                if (primary.State == CopyState.Unassigned) changed |= AllocatePrimary(state, primary);
            }
        foreach (var index in state.Indices)
            foreach (var group in index.Shards)
                foreach (var copy in group.Copies)
                {
                    if (copy.Primary || copy.State != CopyState.Unassigned)
                    {
                        if (copy is { Primary: true, State: CopyState.Unassigned, Delayed: true }) CheckDelay(copy);
                        continue;
                    }
                    if (copy.Delayed) CheckDelay(copy);
                    if (group.Primary.Active) changed |= AllocateReplica(state, copy, returned);
                    if (copy is { Delayed: true, State: CopyState.Unassigned }) nextDelay = Min(nextDelay, RemainingDelay(state, copy));
                }
        changed |= MoveAndBalance(state);
        if (nextDelay != TimeSpan.MaxValue) state.DelayTimer = _queue.After(nextDelay, () => Reroute(state));
        if (changed) Commit(state, metadata: false);
        else Touch();

        void CheckDelay(ShardCopy copy) { if (RemainingDelay(state, copy) == TimeSpan.Zero) copy.Delayed = false; }
        static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;
    }

    private bool AllocatePrimary(ClusterState state, ShardCopy copy)
    {
        var group = copy.Group;
        if (copy.IsGivenUp) return false;
        if (group.InSync.Count == 0)
        {
            var chosen = BestNode(state, copy);
            copy.IsRefused = chosen is null;
            if (chosen is null) return false;
            Begin(state, copy, chosen, RecoveryKind.EmptyStore, null);
            return true;
        }
        // Only a copy that holds every acknowledged write may lead; a stale one stays where it is and the shard stays red.
        ElasticsearchNode? unfit = null;
        var waits = false;
        foreach (var node in state.Nodes)
        {
            if (node.Volume.Find(group.Index.Uuid, group.Number) is not { } stored || !group.InSync.Contains(stored.AllocationId)) continue;
            if (!Reach(state.Master!, node)) continue;
            var (at, verdict) = (new Placement(state, copy, node), Decide(state, copy, node, null));
            if (verdict == AllocationVerdict.Yes) return StartOn(node);
            waits |= verdict == AllocationVerdict.Throttle;
            if (!IsBusy(at)) unfit ??= node;
        }
        // Better on a node that it has to leave than nowhere.
        return !waits && unfit is not null && StartOn(unfit);

        bool StartOn(ElasticsearchNode node)
        {
            Begin(state, copy, node, RecoveryKind.ExistingStore, null);
            return true;
        }
    }

    /// <param name="returned">The nodes that may have an old copy.</param>
    private bool AllocateReplica(ClusterState state, ShardCopy copy, List<ElasticsearchNode> returned)
    {
        var group = copy.Group;
        var most = MostRecoveries(state);
        if (IsSourceBusy(state, copy)) return false;
        // The node that still has data gets it back, before the delay ends and before any other.
        foreach (var node in returned)
        {
            // A delayed copy waits in any case, so a busy node need not be searched.
            if (copy.Delayed && node.IncomingRecoveries >= most) continue;
            if (node.Volume.Find(group.Index.Uuid, group.Number) is not { AllocationId: not 0 } || HasCopy(group, node)) continue;
            var verdict = Decide(state, copy, node, null);
            if (verdict == AllocationVerdict.Throttle) return false;
            if (verdict != AllocationVerdict.Yes) continue;
            Begin(state, copy, node, RecoveryKind.Peer, group.Primary.Node);
            return true;
        }
        if (copy.Delayed) return false;
        if (BestNode(state, copy) is not { } best) return false;
        Begin(state, copy, best, RecoveryKind.Peer, group.Primary.Node);
        return true;
    }

    private ElasticsearchNode? BestNode(ClusterState state, ShardCopy copy)
    {
        ElasticsearchNode? best = null;
        var bestWeight = double.MaxValue;
        var most = MostRecoveries(state);
        CountCopies(state, copy.Group.Index);
        foreach (var node in state.Nodes)
        {
            if (!copy.Primary && node.IncomingRecoveries >= most) continue;
            // cluster.routing.allocation.balance.shard and .index
            var weight = 0.45 * node.Copies + 0.55 * node.CopiesOfIndex;
            if (weight < bestWeight && Decide(state, copy, node, null) == AllocationVerdict.Yes) (best, bestWeight) = (node, weight);
        }
        return best;
    }

    /// <summary>For all nodes at once: one by one it was most of the time that a large cluster takes to form.</summary>
    private static void CountCopies(ClusterState state, IndexState index)
    {
        foreach (var node in state.Nodes) node.CopiesOfIndex = 0;
        foreach (var group in index.Shards)
            foreach (var copy in group.Copies)
            {
                if (copy.Node is not null) copy.Node.CopiesOfIndex++;
                if (copy.Target is not null) copy.Target.CopiesOfIndex++;
            }
    }

    private bool MoveAndBalance(ClusterState state)
    {
        var changed = false;
        var relocating = 0;
        var settled = true;
        var (restless, misplaced) = (MayHaveToMove(state), false);
        foreach (var index in state.Indices)
            foreach (var group in index.Shards)
                foreach (var copy in group.Copies)
                {
                    if (copy.State == CopyState.Relocating) { relocating++; continue; }
                    if (copy.State != CopyState.Started) { settled = false; continue; }
                    if (!restless || CanRemain(state, copy)) continue;
                    misplaced = true;
                    if (IsSourceBusy(state, copy) || BestNode(state, copy) is not { } target) continue;
                    Relocate(state, copy, target);
                    relocating++;
                    changed = true;
                }
        state.MayBeMisplaced = misplaced;
        if (!settled || !state.Allocation.RebalanceEnabled) return changed;
        while (relocating < Options.ClusterConcurrentRebalance && BalanceOnce(state)) { relocating++; changed = true; }
        return changed;
    }

    // Looking at every copy after every change is most of a large cluster's cost, and as a rule nothing asks any copy to leave.
    private static bool MayHaveToMove(ClusterState state)
    {
        if (state.MayBeMisplaced) return true;
        foreach (var node in state.Nodes) if (IsOverfull(state, node)) return true;
        return false;
    }

    private bool BalanceOnce(ClusterState state)
    {
        ElasticsearchNode? full = null, free = null;
        foreach (var node in state.Nodes)
        {
            if (!node.Roles.HoldsData()) continue;
            if (full is null || node.Copies > full.Copies) full = node;
            if (free is null || node.Copies < free.Copies) free = node;
        }
        if (full is null || full.Copies - free!.Copies < 2) return false;
        ShardCopy? pick = null;
        ElasticsearchNode? to = null;
        var gap = 1;
        foreach (var index in state.Indices)
        {
            // Tiers differ in their numbers of copies for good: only the nodes that may hold this index are compared.
            var places = state.Nodes.FindAll(node => full.Copies - node.Copies > gap && MayHold(state, index, node));
            if (places.Count == 0) continue;
            var fewest = places.Min(node => node.Copies);
            foreach (var group in index.Shards)
                foreach (var copy in group.Copies)
                {
                    if (copy is not { State: CopyState.Started, Node: { } from } || from.Copies - fewest <= gap) continue;
                    foreach (var node in places)
                        if (from.Copies - node.Copies > gap && Decide(state, copy, node, null) == AllocationVerdict.Yes)
                            (pick, to, gap) = (copy, node, from.Copies - node.Copies);
                }
        }
        if (pick is null) return false;
        Relocate(state, pick, to!);
        return true;
    }

    private static bool HasCopy(ShardGroup group, ElasticsearchNode node)
    {
        foreach (var copy in group.Copies) if (copy.Node == node || copy.Target == node) return true;
        return false;
    }
}
