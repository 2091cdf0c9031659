using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Reflection;
using Nuke.Common;
using Nuke.Common.Execution;
using Quorum.Base.Input.Settings;
using Quorum.Build;
using Quorum.Build.Engine;

namespace Quorum.Testing;

/// <summary>Asks Nuke in which order the build runs its targets. Nuke has no public API for this.</summary>
internal static class TargetOrder
{
    private static readonly ConcurrentDictionary<string, string[]> Orders = [];
    private static readonly Lazy<object> AllTargets = new(CreateTargets);

    public static string[] Of(IReadOnlyList<string> invoked) => Orders.GetOrAdd(string.Join(' ', invoked), _ =>
    {
        lock (AllTargets)
        {
            var plan = Call("ExecutionPlanner", "GetExecutionPlan").Invoke(null, [AllTargets.Value, invoked.ToArray()]);
            return [.. TypedOrder.Of((IReadOnlyCollection<ExecutableTarget>)plan!, invoked, ownTargets: []).Select(target => target.Name)];
        }
    });

    private static object CreateTargets()
    {
        StartNuke();
        var create = Call("ExecutableTargetFactory", "CreateAll").MakeGenericMethod(typeof(LabBuild));
        return create.Invoke(null, [new LabBuild(), Array.Empty<Expression<Func<LabBuild, Target>>>()])!;
    }

    private static void StartNuke()
    {
        // Nuke refuses to start in a program that declares no build, but it accepts an unknown program.
        var program = Assembly.GetEntryAssembly();
        Assembly.SetEntryAssembly(null);

        // Nuke would otherwise read the test runner's arguments as its own.
        EngineInput.PassToNuke(new BuildInput(ProcessRun.Repository, [], new Dictionary<string, string>(), []));
        Assembly.SetEntryAssembly(program);
    }

    private static MethodInfo Call(string type, string method) =>
        typeof(NukeBuild).Assembly.GetType($"Nuke.Common.Execution.{type}")!.GetMethod(method)!;

    private sealed class LabBuild : QuorumBuild, ILocalCloud
    {
        /// <summary>The real definition has no dependencies either, but would take over this process as a build.</summary>
        public Target LocalUp => definition => definition;
    }
}
