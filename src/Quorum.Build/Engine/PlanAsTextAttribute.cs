using Nuke.Common.Execution;
using Quorum.Running.Display;

namespace Quorum.Build.Engine;

/// <summary>
/// Makes <c>--plan</c> print the order of the targets. The engine's own plan is a web page that it opens in a browser.
/// </summary>
internal sealed class PlanAsTextAttribute : BuildExtensionAttributeBase, IOnBuildInitialized
{
    /// <summary>The highest priority runs first, and the engine's own plan has 10.</summary>
    public override float Priority { get; set; } = 20;

    public void OnBuildInitialized(
        IReadOnlyCollection<ExecutableTarget> executableTargets, IReadOnlyCollection<ExecutableTarget> executionPlan)
    {
        if (!Build.Plan) return;

        var width = executionPlan.Max(target => target.Name.Length);
        foreach (var (index, target) in executionPlan.Index())
        {
            var name = $"{index + 1,3}. {target.Name.PadRight(width)}  ";
            Console.WriteLine(DataOutput.Screen.Fit(name + target.Description, indent: name.Length));
        }

        Environment.Exit(0);
    }
}
