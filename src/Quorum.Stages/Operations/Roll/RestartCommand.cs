using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Secrets;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Roll;

/// <summary>
/// Restarts nodes with their current image and configuration, using the same order, safety rules and check for lost writes as any roll.
/// </summary>
/// <param name="SlotToRestart">Slot names joined by +, or null for all slots.</param>
internal sealed record RestartCommand(string? SlotToRestart = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override bool RestartsNodes => true;

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        await LostParameterAdvice.RequireCurrentRevisionParametersAsync(run.Context, run.Cancellation);
        await cluster.Renewal(run.Progress).RequireNoneExpiredAsync(run.Cancellation);
        var goal = await GoalAsync(run, cluster, register: true);

        // The previous revision has the same configuration, so an automatic rollback would only restart the slots again.
        var policy = RollPolicies.For(run.Settings) with { AutomaticRollback = false };
        var (outcome, rolled) = await ProvedRoll.RunStepAsync(run, cluster, Name, goal, policy);
        run.Results.Roll.Last = rolled;
        return outcome;
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var plan = await cluster.PlanAsync(await GoalAsync(run, cluster, register: false), ClusterUse.Deploy, run.Cancellation);
        return StageOutcome.Planned(Name, $"{plan}".TrimEnd());
    }

    private async Task<Goal> GoalAsync(CommandRun run, ProvisionedCluster cluster, bool register)
    {
        var currentGoal = cluster.PresentGoal;
        var slots = SlotToRestart is null ? currentGoal.All : SlotListParser.Parse(currentGoal, nameof(SlotToRestart), SlotToRestart);
        await new ShapeChange(run.Context, cluster).RequireFinishedAsync(run.Cancellation);

        // Use the time of the command's first run as the restart's ID. Each restarted slot has this ID in its task definition, so a resumed
        // run can skip those slots.
        var restartId = run.Work.Resumed?.Goal ?? $"{run.Context.Clock.Now.ToUnixTimeMilliseconds()}";
        await run.Work.RecordGoalAsync(restartId);
        return await cluster.Site.RestartGoalAsync(slots, restartId, register, run.Cancellation);
    }
}
