using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Roll.Back;
using Quorum.Rollout;
using Quorum.Running;

namespace Quorum.Stories.Guards;

public sealed class RollbackGuardTests : Story
{
    [Fact]
    public async Task Rejection_OfTheRollThatWasTakenBack_OutlastsAnOlderCommitWithOtherContent()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var store = context.Deployed;
        var older = Lab.Commit("Begin");
        Lab.Commit("Break the nodes");
        await store.NoteNodesAsync("bad", "roll-1", Lab.Cancellation);

        Assert.Null(await RejectedAfterAsync(store.NoteRollbackAsync("roll-12", Lab.Cancellation)));
        Assert.Equal("bad", await RejectedAfterAsync(store.NoteRollbackAsync("roll-1", Lab.Cancellation)));

        Lab.SwitchTo(older);
        Assert.Equal("bad", await RejectedAfterAsync(store.NoteNodesAsync("good", "roll-2", Lab.Cancellation)));
        Assert.Null(await RejectedAfterAsync(store.NoteNodesAsync("bad", "roll-3", Lab.Cancellation)));

        async Task<string?> RejectedAfterAsync(Task note)
        {
            await note;
            return (await store.ReadAsync(Lab.Cancellation)).Rejected?.Content;
        }
    }

    [Fact]
    public async Task Rollback_ToAnEarlierPatch_IsRefusedAndEvenWithConsentSparesAHealthyNode()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var site = (await context.ReadClusterAsync(Lab.Cancellation)).Site;
        var revisions = await site.CurrentAsync(Lab.Cancellation);
        var previous = new PreviousRevision(revisions["es-a1"], new(8, 19, 0));
        var record = new RollRecord { RollId = "roll-1", Fingerprint = "goal", End = RollEnd.Halted, Previous = [previous, null, null] };
        await site.Store.WriteRecordAsync(site.Present, record.Open(SlotSet.Of(0)), Lab.Cancellation);

        var refusal = await Assert.ThrowsAsync<StageException>(ReadGoalAsync);
        Lab.Set("AllowVersions", "downgrade");

        Assert.Contains("an older version cannot use its data path", refusal.Message);
        Assert.Null((await ReadGoalAsync()).Slots[0].Target);

        Task<Goal> ReadGoalAsync() => new EarlierGoal(site, context.EcsCluster, Lab.Settings).ReadAsync(Lab.Cancellation);
    }

    [Fact]
    public async Task Rollback_InEffect_RefusesOneLeavingSlotAndOneNewSlot()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var infra = (await context.ReadClusterAsync(Lab.Cancellation)).Infra;
        var command = new HeldRollCommand(StandingRollback.Against("bad", new() { Rejected = new("bad") }, context)!);

        foreach (var slot in new[] { infra.Slots[2] with { Leaving = true }, infra.Slots[2] with { Name = "es-c2" } })
        {
            var cluster = new ProvisionedCluster(context, infra with { Slots = [.. infra.Slots.Take(2), slot] });
            var refusal = await Assert.ThrowsAsync<StageException>(() => command.RunOnAsync(context, cluster));

            Assert.Contains("No slot was added or removed", refusal.Message);
        }
    }

    private sealed record HeldRollCommand(StandingRollback Rollback) : Command
    {
        public override Effect Effect => Effect.ChangesCluster;

        public override bool IsRecorded => false;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) => throw new NotSupportedException();

        public override async Task<StageOutcome> RunAsync(CommandRun run) =>
            (await Rollback.RollAsync(run, await run.ClusterAsync(), Name)).Outcome;
    }
}
