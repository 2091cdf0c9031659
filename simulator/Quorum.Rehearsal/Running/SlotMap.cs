using System.Collections.Immutable;
using Quorum.Rehearsal.World;
using Quorum.Rollout;
using Quorum.Rollout.Observing;

namespace Quorum.Rehearsal.Running;

/// <summary>
/// Translates slot numbers by matching slot names, as the real adapters do. The simulation numbers all slots, but a roll during a reshaping
/// may include only some of them.
/// </summary>
internal sealed class SlotMap(int[] sourceByTarget, int[] targetBySource)
{
    /// <summary>Returns the map from the simulation's slot numbers to the goal's slot numbers, or null if they are the same.</summary>
    public static SlotMap? Of(SimWorld world, Goal? goal) => goal is null || goal.Slots.Length == world.Scenario.Slots.Length ? null : new(
        [.. goal.Slots.Select(slot => world.SlotOf(slot.Name))],
        [.. world.Scenario.Slots.Select(slot => goal.IndexOf(slot.Name) is >= 0 and var index ? index : ClusterSnapshot.Foreign)]);

    public SlotMap Inverse => new(targetBySource, sourceByTarget);

    public int Map(int slot) => slot < 0 ? slot : targetBySource[slot];

    public EcsSnapshot Map(EcsSnapshot ecs) => ecs with { Slots = [.. sourceByTarget.Select(slot => ecs.Slots[slot])] };

    public ClusterSnapshot Map(ClusterSnapshot cluster) => cluster with
    {
        Nodes = Map(cluster.Nodes),
        Joined = Map(cluster.Joined),
        ElectedMaster = Map(cluster.ElectedMaster),
        Voters = Map(cluster.Voters),
        ForeignVoters = cluster.ForeignVoters + (cluster.Voters & cluster.Joined).Where(slot => Map(slot) < 0).Count,
        AbsentVoters = cluster.AbsentVoters + (cluster.Voters - cluster.Joined).Where(slot => Map(slot) < 0).Count,
        ShutdownRecords = [.. cluster.ShutdownRecords.Select(record => record with { Slot = Map(record.Slot) })],
        Shards = [.. cluster.Shards.Select(Map)],
    };

    public RollRecord Map(RollRecord record) => record with
    {
        Previous = Map(record.Previous),
        Nodes = Map(record.Nodes),
        Held = Map(record.Held),
        Touched = [.. record.Touched.Select(touch => touch with { Slot = Map(touch.Slot) }).Where(touch => touch.Slot >= 0)],
        OpenSet = Map(record.OpenSet),
    };

    private ShardView Map(ShardView shard) =>
        new(shard.Index, shard.Number, [.. shard.Copies.Select(Map)], shard.WaitForActive)
        {
            Filter = shard.Filter,
            Failure = shard.Failure is { } failure ? failure with { FailedSlots = Map(failure.FailedSlots) } : null,
        };

    private CopyView Map(CopyView copy) => copy with { Slot = Map(copy.Slot), Target = copy.Target is { } target ? Map(target) : null };

    private SlotSet Map(SlotSet slots) => SlotSet.Of(slots.AsEnumerable().Select(Map).Where(slot => slot >= 0));

    private ImmutableArray<T?> Map<T>(ImmutableArray<T?> bySlot) where T : class =>
        [.. sourceByTarget.Select(slot => bySlot.ElementAtOrDefault(slot))];
}
