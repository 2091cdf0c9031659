using Nuke.Common.Execution;
using Quorum.Base.Running.Display;

namespace Quorum.Build.Engine;

/// <summary>Makes <c>--plan</c> print the order of the targets as text. By default, Nuke shows the order in a browser.</summary>
internal sealed class PlanAsTextAttribute : BuildExtensionAttributeBase, IOnBuildInitialized
{
    /// <summary>Runs this extension before Nuke's <c>--plan</c> handler, which has priority 10. Higher priorities run first.</summary>
    public override float Priority { get; set; } = 20;

    public void OnBuildInitialized(
        IReadOnlyCollection<ExecutableTarget> executableTargets, IReadOnlyCollection<ExecutableTarget> executionPlan)
    {
        if (!Build.Plan) return;

        var ownTargets = BuildMembers.CustomMembersOf(Build.GetType()).Targets;
        executionPlan = TypedOrder.Of(executionPlan, QuorumRun.Input(Build.GetType()).Targets, ownTargets);
        var width = executionPlan.Max(target => target.Name.Length);
        foreach (var (index, target) in executionPlan.Index())
        {
            var name = $"{index + 1,3}. {target.Name.PadRight(width)}  ";
            Console.WriteLine(DataOutput.Stdout.Wrap(name + target.Description, indent: name.Length));
        }

        Environment.Exit(0);
    }
}
