using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Operations.Rollback;

namespace Quorum.Scenarios.Operations.Rollback;

public sealed class RollbackGuardTests : LabScenario
{
    [Fact]
    public async Task Rejection_OfTheRollThatWasRolledBack_OutlastsAnOlderCommitWithOtherContent()
    {
        var older = Lab.Commit("Begin");
        Lab.ConfigureRecovery("70mb");
        var bad = Lab.Commit("Break the nodes");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");

        Lab.SwitchTo(older);
        await Lab.MustAsync("Deploy");
        Lab.SwitchTo(bad);

        Assert.Matches("RollService +Unchanged", (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Rollback_ToAnEarlierPatch_IsRefusedAndEvenWithConsentSparesAHealthyNode()
    {
        await Lab.MustAsync("Deploy --elasticsearch-version 8.17.3");

        var refused = await Lab.RunAsync("Rollback");
        var allowed = await Lab.RunAsync("Rollback --allow-versions downgrade");

        Assert.Contains("an older version cannot use its data path", refused.Output);
        Assert.Contains("no slot was restarted", allowed.Output);
    }

    [Fact]
    public async Task Rollback_InEffect_RefusesOneLeavingSlotAndOneNewSlot()
    {
        Lab.ConfigureRecovery("70mb");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Rollback");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var slots = PlannedNode.Of(Lab.Settings.Infra.Slots).ToList();

        Assert.Contains("new: slots es-c1 (removed)", await RefusalAsync([.. slots.Take(2)]));
        Assert.Contains("new: slots es-c2 (started)", await RefusalAsync([.. slots, slots[2] with { Slot = "es-c2" }]));

        async Task<string> RefusalAsync(IReadOnlyList<PlannedNode> plannedNodes)
        {
            var command = new HeldRollCommand(await NextDeployment.ReadAsync(context, "any-tag", plannedNodes, Lab.Cancellation));
            await using var runner = new CommandRunner(Lab.Settings, Lab.Clock, [command], new NoOutput());
            return (await Assert.ThrowsAsync<HeldBackException>(() => runner.RunAsync(command, Lab.Cancellation))).Message;
        }
    }

    private sealed record HeldRollCommand(NextDeployment Next) : Command
    {
        public override Effect Effect => Effect.ChangesCluster;

        public override bool IsRecorded => false;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) => throw new NotSupportedException();

        public override async Task<StageOutcome> RunAsync(CommandRun run) =>
            (await new RollbackInEffect(Next, await run.ClusterAsync()).RollAsync(run, Name)).Outcome;
    }
}
