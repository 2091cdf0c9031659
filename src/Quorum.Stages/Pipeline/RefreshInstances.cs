using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Pipeline;

/// <summary>
/// Puts every slot on an instance of its launch template's newest version, in the order of a roll and under the same rules and write proof.
/// Revisions stay.
/// </summary>
public sealed class RefreshInstances(StageContext context, ProvisionedCluster cluster)
{
    public async Task<StageRun<RolledCluster>> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        await new ShapeChange(context, cluster).RequireFinishedAsync(cancellation);
        var (goal, policy) = (await cluster.Site.RefreshGoalAsync(cancellation), RollPolicies.For(context.Settings));
        var run = await new ProvedRoll(context, cluster).RunAsync(nameof(RefreshInstances), goal, policy, progress, cancellation);
        var larger = await cluster.Site.WithSpareMemoryAsync(cancellation);
        if (larger.Count == 0) return run;
        var next = $"./build.sh Deploy gives {string.Join(", ", larger)} the memory of the larger instances";
        return run with { Outcome = run.Outcome with { Next = [next] } };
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
