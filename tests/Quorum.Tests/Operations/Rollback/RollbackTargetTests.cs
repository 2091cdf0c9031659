using System.Collections.Immutable;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Operations.Rollback;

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
            int[] revisions = [GoodRevision, GoodRevision, GoodRevision, GoodRevision];
            var record = Roll(null, revisions, targetRevision: 2, slotsToRoll: random.Next(1, SlotCount + 1), isRollback: false);
            for (var step = 0; step < 5; step++)
            {
                // Do not deploy after a completed roll, because the running revision would then become the new good revision.
                var deploys = record.End != RollEnd.Completed && random.Next(2) == 0;
                var targetRevision = deploys ? 3 + step : GoodRevision;
                record = Roll(record, revisions, targetRevision, slotsToRoll: random.Next(1, SlotCount + 1), isRollback: !deploys);

                var slotsToRollBack = SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(revisions, Revision));
                var after = revisions.Select(
                    (current, slot) => slotsToRollBack.Contains(slot) ? record.PreviousOf(slot)!.TaskDefinition : Revision(current));
                Assert.All(after, revision => Assert.Equal(Revision(GoodRevision), revision));
            }
        }
    }

    [Fact]
    public void Rollback_OfASlotThatWasStoppedOnItsOldRevision_IncludesThatSlot()
    {
        int[] revisions = [GoodRevision, GoodRevision, GoodRevision, GoodRevision];
        var record = Roll(null, [.. revisions], targetRevision: 2, slotsToRoll: 1, isRollback: false);

        Assert.Equal(SlotSet.Of(0), SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(revisions, Revision)));
    }

    [Fact]
    public void Rollback_AfterTheFinishedOneOfARelease_DoesNotBringTheRejectedRevisionBack()
    {
        int[] revisions = [2, 2, 2, 2];
        var record = Roll(null, revisions, targetRevision: GoodRevision, slotsToRoll: SlotCount, isRollback: false);

        Assert.True(SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(revisions, Revision)).IsEmpty);
    }

    [Fact]
    public void Rollback_AfterTheInterruptedOneOfARelease_IsRefused()
    {
        int[] revisions = [2, 2, 2, 2];
        var record = Roll(null, revisions, targetRevision: GoodRevision, slotsToRoll: 1, isRollback: false);

        var refusal = Assert.Throws<StageException>(() =>
            SlotsToRollBack.Of(record, GoalOf(GoodRevision), Array.ConvertAll(revisions, Revision)));

        Assert.Contains("These slots were already rolled back: es-0.", refusal.Message, StringComparison.Ordinal);
    }

    /// <summary>Moves the given number of outdated slots to the target revision, and returns the resulting roll record.</summary>
    private static RollRecord Roll(RollRecord? previousRecord, int[] revisions, int targetRevision, int slotsToRoll, bool isRollback)
    {
        var goal = GoalOf(targetRevision);
        var outdated = Enumerable.Range(0, SlotCount).Where(slot => revisions[slot] != targetRevision).ToList();
        if (outdated is []) return previousRecord!;

        var ecs = EcsSnapshot.Unreadable("", SlotCount) with { Slots = Services(revisions) };
        var cluster = ClusterSnapshot.Unreachable(default, "not asked", SlotCount);
        var record = RollRecords.For(previousRecord, goal, ecs, cluster, default, chance: 0);
        if (isRollback && !RollRecords.GoesOn(previousRecord, goal)) record = RollbackRecord.Of(record, goal);

        foreach (var slot in outdated.Take(slotsToRoll))
        {
            record = record.Open(SlotSet.Of(slot)).CloseSet(default);
            revisions[slot] = targetRevision;
        }

        return record with { End = slotsToRoll >= outdated.Count ? RollEnd.Completed : RollEnd.Running };
    }

    private static string Revision(int number) => $"family:{number}";

    private static Goal GoalOf(int revision) => new(
        "prod",
        Enumerable.Range(0, SlotCount)
            .Select(slot => new RollSlot($"es-{slot}", "a", default, Revision(revision), "", default)));

    private static ImmutableArray<SlotService> Services(int[] revisions) =>
        [.. revisions.Select(revision => new SlotService { Exists = true, TaskDefinition = Revision(revision) })];
}
