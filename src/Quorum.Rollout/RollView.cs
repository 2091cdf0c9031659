using Quorum.Rollout.Observing;

namespace Quorum.Rollout;

/// <summary>An observation seen against a goal: which state each slot is in. Made once for each decision.</summary>
internal sealed partial class RollView
{
    public Observation Observation { get; }

    public Goal Goal { get; }

    public Policy Policy { get; }

    public RollView(Observation observation, Goal goal, Policy policy)
    {
        (Observation, Goal, Policy) = (observation, goal, policy);
        _oursAreBack = AreOursBack();
        for (var slot = 0; slot < Ecs.Slots.Length; slot++) Sort(slot);
        foreach (var record in Cluster.ShutdownRecords)
        {
            if (!record.IsOurs) continue;
            HasOurRecords = true;
            if (record.Slot >= 0) OurRecords |= SlotSet.Of(record.Slot);
        }
    }

    public EcsSnapshot Ecs => Observation.Ecs;

    public ClusterSnapshot Cluster => Observation.Cluster;

    public RollRecord Record => Observation.Record;

    public RollMemory Memory => Observation.Memory;

    public DateTimeOffset Now => Observation.At;

    /// <summary>The cluster's uuid once it has formed, null before.</summary>
    public string? Bootstrapped => Observation.Bootstrapped;

    // ---- every slot is in one of these --------------------------------------------------------------------------------------------------

    /// <summary>No service.</summary>
    public SlotSet Missing { get; private set; }

    /// <summary>Desired 0 and a task that is not STOPPED yet.</summary>
    public SlotSet Stopping { get; private set; }

    /// <summary>Desired 0, every task STOPPED, and there is an instance to start on.</summary>
    public SlotSet Stopped { get; private set; }

    /// <summary>Desired 0, every task STOPPED, and the instance is behind its launch template.</summary>
    public SlotSet ToReplace { get; private set; }

    /// <summary>Desired 0, every task STOPPED, and the instance to start on has not come yet.</summary>
    public SlotSet AwaitingInstance { get; private set; }

    /// <summary>Desired 1 with another revision than the target, or in the cluster on an instance that is to be replaced.</summary>
    public SlotSet Outdated { get; private set; }

    /// <summary>Desired 1 with the target revision, but its node is not (yet) in the cluster with it.</summary>
    public SlotSet Starting { get; private set; }

    /// <summary>Runs the target revision and is in the cluster.</summary>
    public SlotSet Up { get; private set; }

    // ---- and perhaps in some of these ---------------------------------------------------------------------------------------------------

    /// <summary>Those of <see cref="Starting"/> that will not come by waiting.</summary>
    public SlotSet Failed { get; private set; }

    /// <summary>Those of <see cref="Outdated"/> whose node is certainly not in the cluster: a restart takes nothing away.</summary>
    public SlotSet OutOfCluster { get; private set; }

    /// <summary>Those of <see cref="Outdated"/> whose node only the end of its instance can stop.</summary>
    internal SlotSet WithoutAgent { get; private set; }

    /// <summary>Slots whose running task somebody else is stopping: perhaps still in the cluster, but about to leave it.</summary>
    public SlotSet Leaving { get; private set; }

    /// <summary>Slots that are in the cluster, but cannot take a shard that they should.</summary>
    internal SlotSet Unfit => _unfit ??= Rules.ShardRules.RejectingSlots(this);

    /// <summary>Why an outdated slot would be unfit with its next revision. Found once, because each set that is tried asks.</summary>
    internal Rules.Obstacle? WouldLose => (_wouldLose ??= [Rules.ShardRules.FindPlannedFilterMismatch(this)])[0];

    /// <summary>Why copies could not return to the outdated slots. It too is found once.</summary>
    internal Rules.Obstacle? CannotReturn => (_cannotReturn ??= [Rules.PlacementRules.CheckCopiesReassignable(this)])[0];

    /// <inheritdoc cref="Rules.IlmWork.SlotsBlockingShrinks"/>
    internal Dictionary<string, SlotSet> AwaitedByShrinks => field ??= Rules.IlmWork.SlotsBlockingShrinks(this);

    /// <summary>
    /// A rule may stop the roll for a slot whose turn has not come. Not so on the way back, where a halt would leave two revisions, and
    /// not while a slot is unfit, because its restart is the cure.
    /// </summary>
    internal bool CanBeRefusedWhole => Record.Direction == RollDirection.Forward && !Unfit.Overlaps(Outdated);

    /// <summary>Slots with a shutdown record of ours.</summary>
    public SlotSet OurRecords { get; private set; }

    /// <summary>Some shutdown record is ours, perhaps for a node that is away.</summary>
    public bool HasOurRecords { get; private set; }

    // ---- a slot that nothing can go on with; null when there is none --------------------------------------------------------------------

    /// <summary>What was read of it is older than our own last write to it.</summary>
    public int? ReadTooEarly { get; private set; }

    /// <summary>Its service is set to a revision that is neither the goal's nor the one before.</summary>
    public int? SetByOthers { get; private set; }

    /// <summary>It runs another image than the goal's, though its revision is the goal's.</summary>
    public int? WithWrongImage { get; private set; }

    /// <summary>This roll replaced its instance, and the one that came is behind too.</summary>
    public int? CameBehind { get; private set; }

    /// <summary>Slots of the goal whose node is not in the cluster now, or is leaving it.</summary>
    public SlotSet Away => (Goal.All - Cluster.Joined) | Leaving;

    public bool ClusterRead => Cluster.Unread is null;

    /// <summary>
    /// What ECS says of a node may be acted on. It may answer late, so while the cluster cannot be read it is believed only when that has
    /// lasted. Before the cluster was formed there is nothing to lose by it.
    /// </summary>
    public bool IsEcsBelieved => ClusterRead
        || Policy.EcsAlone
        || Bootstrapped is null
        || (Memory.UnreadSince is { } since && Now - since >= Policy.UnreadPatience);

    public bool IsFresh => Observation.EcsAge <= Policy.MaxReadAge && Observation.ClusterAge <= Policy.MaxReadAge;

    public bool IsFlushDue => Now - Memory.FlushedAt >= Policy.FlushLife;

    /// <summary>How long these slots must have had their restart records before their stop.</summary>
    public TimeSpan DrainOf(SlotSet set) => UsesRecords && !set.Where(HasClients).IsEmpty ? Policy.BalancerDrain : TimeSpan.Zero;

    /// <summary>A node that is about to give up its data roles still has them.</summary>
    private bool HasClients(int slot) =>
        Goal.Slots[slot].IsBalanced || Goal.Data.Contains(slot) || (Cluster.Nodes[slot]?.Roles & SlotRoles.AnyData) > 0;

    /// <summary>The roll's own restriction of allocation is stored, even if a transient value hides it.</summary>
    public bool AllocationIsOurs =>
        Record.AllocationSet && Cluster.Settings.Persistent.GetValueOrDefault(Rules.DisablingSettings.Enable) == "primaries";

    /// <summary>The disabling settings that others have set.</summary>
    internal List<Rules.DisablingSetting> Leftovers => field ??= Rules.DisablingSettings.InCluster(Cluster.Settings, NodeFiles, DataNodes)
        .FindAll(each => !(Record.AllocationSet && each.Setting == RollRecord.Restriction));

    internal IEnumerable<IReadOnlyDictionary<string, string>> NodeFiles => Cluster.Nodes.OfType<NodeView>().Select(node => node.Settings);

    /// <summary>The data nodes as they will be after the roll. Empty while one is away, because its attributes are unknown.</summary>
    internal IReadOnlyList<NodeAttributes> DataNodes => field ??= Goal.Data.Overlaps(Away)
        ? []
        : [.. Goal.Data.AsEnumerable().Select(slot => AllocationFilter.AttributesOf(Goal.Slots[slot], Cluster.Nodes[slot]))];

    /// <summary>Copies are kept in place by restart records, else by the allocation setting.</summary>
    public bool UsesRecords => Policy.Suppression == SuppressionMode.RestartRecord && Cluster.ShutdownRecordsUsable;

    /// <summary>A slot's name.</summary>
    public string NameOf(int slot) => slot >= 0 ? Goal.Slots[slot].Name : "a node that belongs to no slot";

    /// <summary>The version the slot runs, or ran before it was taken down.</summary>
    public ElasticsearchVersion RunningVersion(int slot) =>
        Cluster.Nodes[slot]?.Version ?? Record.PreviousOf(slot)?.Version ?? default;

    public bool IsVersionChange => Record.ChangesVersion(Goal);

    /// <summary>Every touched slot has run the version that it is rolled to. It is false when a slot's version is unknown.</summary>
    public bool MayGoBack => Record.TouchedSlots.All(slot =>
        Record.PreviousOf(slot) is not { } previous || (previous.Version.IsKnown && previous.Version == Goal.Slots[slot].Version));
}
