using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>
/// The roll record of release 1.6.0 lacks the intended revisions. The first deployment after an update adds them, and restarts no node.
/// </summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class RewrittenRecordTests : IncidentScenario
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rollback_AfterAnUpdate_UndoesAndRejectsTheLastChangeOfTheNodes(bool isUpdatedByRelease200)
    {
        var badCommit = Team.Head[..8];
        await UpdateAsync(isUpdatedByRelease200);

        var rollback = await OutputOfAsync("Rollback");

        Assert.Matches($@"\n4 [^\n]* UTC [^\n]*{badCommit}", rollback);
        Assert.Contains("rollback of deployment 4", await OutputOfAsync("History"));
        Assert.Contains($"rolled back from commit {badCommit}", await DeployAsync());
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    private async Task UpdateAsync(bool isUpdatedByRelease200)
    {
        var point = await Lab.OnClusterAsync(async cluster =>
        {
            var (store, goal) = (cluster.Site.Store, cluster.PresentGoal);
            var roll = (await store.ReadRecordAsync(goal, Lab.Cancellation))!;
            await store.WriteRecordAsync(goal, roll with { Intended = [] }, Lab.Cancellation);
            var revisions = goal.Slots.Zip(roll.Previous).ToDictionary(slot => slot.First.Name, slot => slot.Second!.TaskDefinition);
            return new RollbackPoint(roll.RollId, revisions);
        });

        Assert.Matches("RollService +Unchanged", await DeployAsync());

        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var records = new DeploymentRecords(context.Records);
        var stored = await records.ReadAsync(Lab.Cancellation);
        var history = stored.Record.History;
        var update = history.Entries[^1];
        Assert.Null(update.StepOf(StepKind.Nodes)!.Point);
        if (!isUpdatedByRelease200) return;

        // That release stored the finished roll's point in the update's entry, and derived roll/deployed from it.
        update = update.With(update.StepOf(StepKind.Nodes)! with { Point = point, Changes = [] }) with { Number = stored.NextNumber };
        var deployed = stored.Record.Deployed with { LastChange = new() { State = NodeChangeState.Finished, Roll = point.Roll } };
        history = history with { Entries = [.. history.Entries.SkipLast(1), update] };
        await records.WriteAsync(stored, new(deployed, history), Lab.Cancellation);
    }
}
