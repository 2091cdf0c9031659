using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Rollout.Reshaping;

/// <summary>
/// Compares the running cluster with its configuration to find the slots to add, change and remove. It is rebuilt before each step.
/// </summary>
internal sealed class ReshapeView
{
    /// <summary>An empty placeholder. <c>RollView</c> requires a roll's saved progress, but this class uses it outside any roll.</summary>
    private static readonly RollRecord NoRecord = new() { RollId = "", Fingerprint = "" };

    public ReshapeView(
        Shape shape,
        Policy policy,
        DateTimeOffset now,
        EcsSnapshot ecs,
        ClusterSnapshot cluster,
        string? bootstrapMarker,
        RollMemory memory)
    {
        Shape = shape;
        RollView = new RollView(new Observation(now, ecs, cluster, NoRecord, bootstrapMarker, memory), Goal, policy);
        Marks = new RemovalMarks(cluster, Goal);
        Declared = RoleLayout.Of(Goal, slot => shape.Leaving.Contains(slot) ? SlotRoles.None : Goal.Slots[slot].Roles);
        Current = RoleLayout.Of(Goal, CurrentRolesOf);
        ChangingRoles = shape.Staying.Where(slot => Current[slot] != Declared[slot]);
        Shrinking = SlotSet.Of(IlmWork.Shrinks(cluster).Select(shrink => shrink.Slot));
    }

    /// <summary>
    /// True once this run has done its initial roll, which starts new slots and updates the slots whose roles do not change.
    /// </summary>
    public bool HasRolled { get; init; }

    public bool HasRevived { get; init; }

    /// <summary>True once the change of slots or roles has passed all of this run's preflight checks.</summary>
    public bool HasPassedPreflight { get; init; }

    /// <summary>
    /// The slots that cannot give up their data role yet, because they may still have shard files. Elasticsearch would refuse to start on
    /// such a slot. Each value is an example shard for the message.
    /// </summary>
    public Dictionary<int, ShardView> WithLeftoverFiles { get; init; } = [];

    public Shape Shape { get; }

    /// <summary>The state of each slot, as a roll classifies it.</summary>
    public RollView RollView { get; }

    public RemovalMarks Marks { get; }

    /// <summary>
    /// The current node roles of every slot, including slots being removed. A slot that does not exist yet is listed with its configured
    /// roles.
    /// </summary>
    public RoleLayout Current { get; }

    public RoleLayout Declared { get; }

    public Goal Goal => Shape.Goal;

    public Policy Policy => RollView.Policy;

    public ClusterSnapshot Cluster => RollView.Cluster;

    public SlotSet NewSlots => Shape.Staying & RollView.Missing;

    /// <summary>The slots that stay in the cluster, but whose master or data roles change.</summary>
    public SlotSet ChangingRoles { get; }

    /// <summary>
    /// The slots on which ILM is shrinking an index. They must not be drained: the new index can start only there, and would be red.
    /// </summary>
    public SlotSet Shrinking { get; }

    /// <summary>The slots that are being removed and are still running, or that ECS may start at any moment.</summary>
    public SlotSet ToStop => Shape.Leaving - RollView.Missing - RollView.Stopped - RollView.Stopping;

    /// <summary>Slots that were told to stop, and whose task or node is still there.</summary>
    public SlotSet ShuttingDown => RollView.Stopping | ((RollView.Missing | RollView.Stopped) & Cluster.Joined);

    public SlotSet LosingVote =>
        (Current.SlotsWithAnyRole(SlotRoles.Master) - Declared.SlotsWithAnyRole(SlotRoles.Master)) & (ChangingRoles | ToStop);

    /// <summary>True when slots leave or change their roles, which an ordinary roll cannot handle.</summary>
    public bool NeedsReshaping => !(ChangingRoles | Shape.Leaving).IsEmpty;

    /// <summary>Sorts slots into the order in which they change roles or are removed.</summary>
    /// <remarks>
    /// Slots that only gain roles go before slots that lose roles, so that a replacement is ready first. Ties are sorted by zone: if the
    /// hot and warm groups swap roles, changing one entire group first would leave a tier without nodes.
    /// </remarks>
    public IEnumerable<int> InOrder(SlotSet slots) => slots.AsEnumerable()
        .OrderBy(LosesRoles)
        .ThenByDescending(BecomesMaster)
        .ThenByDescending(HasBegunChange)
        .ThenBy(slot => Cluster.Joined.Contains(slot))
        .ThenBy(slot => slot == Cluster.ElectedMaster && LosingVote.Contains(slot))
        .ThenBy(slot => Goal.ZoneOf(slot));

    public SlotSet FirstInOrder(SlotSet slots) => SlotSet.Of(InOrder(slots).Take(1));

    /// <summary>Returns true when the slot loses all its data roles, or the role of a tier that holds shards.</summary>
    public bool MustBeEmptied(int slot)
    {
        var previousRoles = Current[slot] & SlotRoles.AnyData;
        var keptRoles = Declared[slot] & SlotRoles.AnyData;
        if ((previousRoles & ~keptRoles) == 0) return false;
        if (keptRoles is SlotRoles.None or SlotRoles.Frozen) return true;

        var tiersInUse = Cluster.Shards.Select(Current.TierOf);
        return tiersInUse.Any(tier => (tier & previousRoles) != 0 && (tier & keptRoles) == 0);
    }

    /// <summary>Returns the slots that hold a copy, or that a copy is moving to.</summary>
    public SlotSet WithCopies(SlotSet slots) => slots.Where(slot => Cluster.Shards.Any(shard => shard.Touches(SlotSet.Of(slot))));

    public SlotSet NeedingFilter(SlotSet slots)
    {
        var needingRepair = Cluster.ExclusionsNeedRepair ? slots & Marks.ExcludedByFilter : SlotSet.Empty;
        return (slots - Marks.ExcludedByFilter - Marks.FilteredByOthers) | needingRepair;
    }

    /// <summary>
    /// Returns the slots that Quorum should now register for removal with Elasticsearch's node shutdown API. A slot must hold no shards by
    /// then, because registering it would pause the snapshots of its shards.
    /// </summary>
    public SlotSet NeedingShutdownRecord(SlotSet slots)
    {
        if (!RollView.UsesRecords) return SlotSet.Empty;

        var withoutRecord = (slots & Shape.Leaving & Cluster.Joined).Where(slot => !HasShutdownRecord(slot));
        return withoutRecord - WithCopies(withoutRecord);
    }

    public (int Copies, long Bytes) ShardLoadOf(SlotSet slots)
    {
        return (Cluster.Shards.Sum(CopiesOf), Cluster.Shards.Sum(shard => CopiesOf(shard) * shard.Bytes));

        int CopiesOf(ShardView shard) => shard.Copies.Count(copy => copy.Touches(slots));
    }

    private bool LosesRoles(int slot) => (Current[slot] & ~Declared[slot]) != 0;

    private bool BecomesMaster(int slot) => (Declared[slot] & ~Current[slot] & SlotRoles.Master) != 0;

    private bool HasBegunChange(int slot) => (Marks.ExcludedFromVoting | (Marks.ExcludedByFilter & ChangingRoles)).Contains(slot);

    private bool HasShutdownRecord(int slot) =>
        Cluster.ShutdownRecords.Any(record => record.NodeId == Cluster.Nodes[slot]!.Id);

    private SlotRoles CurrentRolesOf(int slot)
    {
        var service = RollView.Ecs.Slots[slot];
        var planned = Goal.Slots[slot];
        if (!service.Exists || service.TaskDefinition == planned.Target) return Declared[slot];

        return service.Roles ?? Cluster.Nodes[slot]?.Roles ?? planned.Roles;
    }
}
