namespace Quorum.Rollout.Reshaping;

/// <summary>An observation seen against a shape: which slots come, change and go. Made once for each decision.</summary>
internal sealed class ReshapeView
{
    /// <summary>A reshaping keeps no record. Each roll in it has its own.</summary>
    private static readonly RollRecord NoRecord = new() { RollId = "", Fingerprint = "" };

    public ReshapeView(
        Shape shape, Policy policy, DateTimeOffset now, EcsSnapshot ecs, ClusterSnapshot cluster, string? bootstrapped, RollMemory memory)
    {
        Shape = shape;
        Slots = new RollView(new Observation(now, ecs, cluster, NoRecord, bootstrapped, memory), Goal, policy);
        Marks = new Marks(cluster, Goal);
        Declared = Layout.Of(Goal, slot => shape.Leaving.Contains(slot) ? SlotRoles.None : Goal.Slots[slot].Roles);
        Present = Layout.Of(Goal, PresentRoles);
        Changing = shape.Staying.Where(slot => Present[slot] != Declared[slot]);
    }

    /// <summary>This run has done the ordinary roll, which also finishes whatever roll a killed runner left.</summary>
    public bool HasRolled { get; init; }

    public bool HasRevived { get; init; }

    /// <summary>The refusals were asked in this run, and none applied.</summary>
    public bool HasPassedRefusals { get; init; }

    public Shape Shape { get; }

    /// <summary>The state of each slot, as a roll sorts them.</summary>
    public RollView Slots { get; }

    public Marks Marks { get; }

    /// <summary>As it is once the new slots have joined.</summary>
    public Layout Present { get; }

    public Layout Declared { get; }

    public Goal Goal => Shape.Goal;

    public Policy Policy => Slots.Policy;

    public ClusterSnapshot Cluster => Slots.Cluster;

    public SlotSet New => Shape.Staying & Slots.Missing;

    /// <summary>Slots that stay and get other master or data roles.</summary>
    public SlotSet Changing { get; }

    /// <summary>Leaving slots that run, or that ECS may start at any moment.</summary>
    public SlotSet ToStop => Shape.Leaving - Slots.Missing - Slots.Stopped - Slots.Stopping;

    /// <summary>Slots that were told to stop, and whose task or node is still there.</summary>
    public SlotSet Ending => Slots.Stopping | ((Slots.Missing | Slots.Stopped) & Cluster.Joined);

    public SlotSet LosingVote => (Present.Serving(SlotRoles.Master) - Declared.Serving(SlotRoles.Master)) & (Changing | ToStop);

    /// <summary>More is to be done than a roll can do.</summary>
    public bool Reshapes => !(Changing | Shape.Leaving).IsEmpty;

    /// <summary>
    /// Roles are gained before others are given up. A slot that was begun is finished, one that is down has least to lose, and the
    /// elected master gives up its vote last. Zone by zone, two groups can even swap their tiers.
    /// </summary>
    public IEnumerable<int> InOrder(SlotSet slots) => slots.AsEnumerable().OrderBy(slot => (
        (Present[slot] & ~Declared[slot]) != 0,
        (Declared[slot] & ~Present[slot] & SlotRoles.Master) == 0,
        !(Marks.Excluded | (Marks.Filtered & Changing)).Contains(slot),
        Cluster.Joined.Contains(slot),
        slot == Cluster.ElectedMaster && LosingVote.Contains(slot),
        Goal.ZoneOf(slot)));

    public SlotSet Next(SlotSet slots) => SlotSet.Of(InOrder(slots).Take(1));

    /// <summary>With its new roles the slot may hold no data, or not every shard that it may hold now.</summary>
    public bool MustBeEmptied(int slot)
    {
        var (had, keeps) = (Present[slot] & SlotRoles.AnyData, Declared[slot] & SlotRoles.AnyData);
        if ((had & ~keeps) == 0) return false;
        return keeps is SlotRoles.None or SlotRoles.Frozen
            || Cluster.Shards.Select(Present.TierOf).Any(tier => (tier & had) != 0 && (tier & keeps) == 0);
    }

    /// <summary>
    /// What is still to be set so that the slots drain. A record needs the node's id and would replace somebody else's. A slot that stays
    /// gets the filter, because the record of its restart would replace ours.
    /// </summary>
    public (SlotSet Record, SlotSet Filter) Unmarked(SlotSet slots)
    {
        var record = (Slots.UsesRecords ? slots & Shape.Leaving & Cluster.Joined : SlotSet.Empty)
            .Where(slot => Cluster.ShutdownRecords.All(each => each.NodeId != Cluster.Nodes[slot]!.Id));
        return (record, slots - record - Marks.Recorded - Marks.Filtered - Marks.FilteredByOthers);
    }

    public (int Copies, long Bytes) LoadOf(SlotSet slots) => (
        Cluster.Shards.Sum(shard => (shard.Placed & slots).Count),
        Cluster.Shards.Sum(shard => (shard.Placed & slots).Count * shard.Bytes));

    private SlotRoles PresentRoles(int slot)
    {
        var (service, planned) = (Slots.Ecs.Slots[slot], Goal.Slots[slot]);
        if (!service.Exists || service.TaskDefinition == planned.Target) return Declared[slot];
        return service.Roles ?? Cluster.Nodes[slot]?.Roles ?? planned.Roles;
    }
}
