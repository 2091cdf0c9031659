using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>Replaces the instances that are older than their launch template.</summary>
internal sealed record RefreshInstancesCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override async Task<StageOutcome> PreviewAsync(CommandRun run) =>
        await new RefreshInstances(run.Context, await run.ClusterAsync()).PreviewAsync(run.Cancellation);

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        run.Keep(await new RefreshInstances(run.Context, await run.ClusterAsync()).RunAsync(run.Progress, run.Cancellation));
}

/// <summary>
/// Puts every slot on an instance of its launch template's newest version, in the order of a roll and under the same rules and write proof.
/// Revisions stay.
/// </summary>
public sealed class RefreshInstances(StageContext context, ProvisionedCluster cluster)
{
    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var (goal, policy) = (await cluster.Site.RefreshGoalAsync(cancellation), RollPolicies.For(context.Settings));
        var run = await new ProvedRoll(context, cluster).RunAsync(nameof(RefreshInstances), goal, policy, progress, cancellation);
        var larger = await cluster.Site.WithSpareMemoryAsync(cancellation);
        return larger.Count == 0
            ? run
            : run.Advising($"{Advice.Deploy} gives {string.Join(", ", larger)} the memory of the larger instances");
    }

    /// <summary>What <see cref="RunAsync"/> would do; changes nothing.</summary>
    public async Task<StageOutcome> PreviewAsync(CancellationToken cancellation)
    {
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var goal = await cluster.Site.RefreshGoalAsync(cancellation);
        var plan = RefreshPlan.Of(
            await cluster.ObserveAsync(goal, ClusterUse.Deploy, cancellation), goal, RollPolicies.For(context.Settings));
        var text = $"{plan}".TrimEnd();
        return plan.Roll.NothingToDo
            ? StageOutcome.Unchanged(nameof(RefreshInstances), text)
            : StageOutcome.Planned(nameof(RefreshInstances), text);
    }
}
