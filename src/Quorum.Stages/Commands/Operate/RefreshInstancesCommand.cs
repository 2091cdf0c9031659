using Quorum.Cluster;
using Quorum.Cluster.Losses;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Commands.Operate;

/// <summary>
/// Puts every slot on an instance of its launch template's newest version. It has the order, the rules and the write
/// proof of a roll, and the revisions stay.
/// </summary>
internal sealed record RefreshInstancesCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LossAdvice.RequireNoneOfSlotsAsync(run.Context, run.Cancellation);
        var goal = await GoalAsync(run, cluster);

        var roll = new ProvedRoll(run.Context, cluster);
        var policies = RollPolicies.For(run.Settings);
        var (outcome, rolled) = await roll.RunAsync(Name, goal, policies, run.Progress, run.Cancellation);

        var larger = await cluster.Site.WithSpareMemoryAsync(run.Cancellation);
        run.Results.Rolled = rolled;
        if (larger.Count == 0) return outcome;

        Remedy remedy = $"{Advice.Deploy} gives {Words.List(larger)} the memory of the larger instances";
        return outcome with { Next = remedy };
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var goal = await GoalAsync(run, cluster);
        var seen = await cluster.ObserveAsync(goal, ClusterUse.Deploy, run.Cancellation);

        var plan = RefreshPlan.Of(seen, goal, RollPolicies.For(run.Settings));
        var text = $"{plan}".TrimEnd();
        return plan.Roll.NothingToDo ? StageOutcome.Unchanged(Name, text) : StageOutcome.Planned(Name, text);
    }

    private static async Task<Goal> GoalAsync(CommandRun run, ProvisionedCluster cluster)
    {
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);
        return await cluster.Site.RefreshGoalAsync(run.Cancellation);
    }
}
