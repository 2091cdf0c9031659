using System.Collections.Immutable;
using Quorum.Foundation;
using Quorum.Roll.Points;
using Quorum.Rollout;
using Quorum.Rollout.Driving;

namespace Quorum.Tests.Running;

/// <summary>Tests which revision a rollback selects after rolls that stopped at any point. Revision 1 is the good revision.</summary>
public sealed class RollbackTargetTests
{
    private const int SlotCount = 4, GoodRevision = 1;

    [Fact]
    public void Rollback_AfterAnyUnfinishedDeploysAndRollbacks_GoesToTheGoodRevision()
    {
        var random = new Random(56);
        for (var round = 0; round < 500; round++)
        {
            int[] running = [GoodRevision, GoodRevision, GoodRevision, GoodRevision];
            var record = Roll(null, running, to: 2, slots: random.Next(1, SlotCount + 1), takesBack: false);
            for (var step = 0; step < 5; step++)
            {
                // Do not deploy after a completed roll, because the running revision would then become the new good revision.
                var deploys = record.End != RollEnd.Completed && random.Next(2) == 0;
                var to = deploys ? 3 + step : GoodRevision;
                record = Roll(record, running, to, slots: random.Next(1, SlotCount + 1), takesBack: !deploys);

                var slotsToRollBack = SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(running, Revision));
                var after = running.Select(
                    (now, slot) => slotsToRollBack.Contains(slot) ? record.PreviousOf(slot)!.TaskDefinition : Revision(now));
                Assert.All(after, revision => Assert.Equal(Revision(GoodRevision), revision));
            }
        }
    }

    [Fact]
    public void Rollback_AfterTheFinishedOneOfARelease_DoesNotBringTheRejectedRevisionBack()
    {
        int[] running = [2, 2, 2, 2];
        var record = Roll(null, running, to: GoodRevision, slots: SlotCount, takesBack: false);

        Assert.True(SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(running, Revision)).IsEmpty);
    }

    [Fact]
    public void Rollback_AfterTheInterruptedOneOfARelease_IsRefused()
    {
        int[] running = [2, 2, 2, 2];
        var record = Roll(null, running, to: GoodRevision, slots: 1, takesBack: false);

        var refusal = Assert.Throws<StageException>(() =>
            SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(running, Revision)));

        Assert.Contains("These slots were already rolled back: es-0.", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Moves the given number of outdated slots to the target revision, and returns the resulting roll record.</summary>
    private static RollRecord Roll(RollRecord? found, int[] running, int to, int slots, bool takesBack)
    {
        var goal = GoalOf(to);
        var outdated = Enumerable.Range(0, SlotCount).Where(slot => running[slot] != to).ToList();
        if (outdated is []) return found!;

        var ecs = EcsSnapshot.Unreadable("", SlotCount) with { Slots = Services(running) };
        var cluster = ClusterSnapshot.Unreachable(default, "not asked", SlotCount);
        var record = RollRecords.For(found, goal, ecs, cluster, default, chance: 0);
        if (takesBack && !RollRecords.GoesOn(found, goal)) record = RollbackRecord.Of(record, goal);

        foreach (var slot in outdated.Take(slots))
        {
            record = record.Open(SlotSet.Of(slot)).CloseSet(default);
            running[slot] = to;
        }

        return record with { End = slots >= outdated.Count ? RollEnd.Completed : RollEnd.Running };
    }

    private static string Revision(int number) => $"family:{number}";

    private static Goal GoalOf(int revision) => new(
        "prod",
        Enumerable.Range(0, SlotCount)
            .Select(slot => new RollSlot($"es-{slot}", "a", default, Revision(revision), "", default)));

    private static ImmutableArray<SlotService> Services(int[] running) =>
        [.. running.Select(revision => new SlotService { Exists = true, TaskDefinition = Revision(revision) })];
}
