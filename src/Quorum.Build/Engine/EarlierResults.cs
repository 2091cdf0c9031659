using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Local;
using Quorum.Foundation;
using Quorum.Hosting.Reports;

namespace Quorum.Build.Engine;

/// <summary>
/// Removes the files in <c>artifacts/</c> that a run would write, before it begins. A run that fails early would otherwise leave an earlier
/// run's success in their place.
/// </summary>
internal static class EarlierResults
{
    private const string Deploy = nameof(QuorumBuild.Deploy);

    public static void Remove(BuildInput input, IReadOnlyList<Command> plan)
    {
        var artifacts = new ArtifactStore(Path.Combine(input.Root, QuorumSettings.ArtifactsFolderName), Redaction.Shared);

        var given = Path.Combine(input.Root, input.Text(nameof(IStage.Since)) ?? "");
        var since = File.Exists(given) ? GitPaths.RealPath(given) : null;
        foreach (var name in plan.SelectMany(ResultsOf))
        {
            // Smoke.json and smoke.json are one file on Windows and on a Mac.
            var result = Path.Combine(artifacts.Folder, name);
            var isNeeded = since?.Equals(GitPaths.RealPath(result), StringComparison.OrdinalIgnoreCase) == true;
            if (!isNeeded) artifacts.Remove(name);
        }
    }

    public static bool IsInRepository(BuildInput input) => Directory.Exists(Path.Combine(input.Root, ".nuke"));

    /// <summary>Returns whether <c>--skip</c> omits the target. Without a value, it omits all that were not asked for by name.</summary>
    public static bool IsSkipped(BuildInput input, string target, bool isInvoked) =>
        input.Of(BuildShape.Skip).FirstOrDefault() is { } skip
        && (skip.Items is [] ? skip.Place == InputPlace.CommandLine && !isInvoked : skip.Items.Contains(target));

    /// <summary>Returns the commands of a run that is refused before Nuke has worked out which targets its targets depend on.</summary>
    /// <param name="teamTargets">The team's own targets. Any of them may depend on <c>Deploy</c>.</param>
    public static IReadOnlyList<Command> AssumedPlan(BuildInput input, IReadOnlyCollection<string> teamTargets)
    {
        var invoked = input.Targets.Select(target => teamTargets.Contains(target) ? Deploy : target).DefaultIfEmpty(Deploy).ToList();
        var targets = invoked.SelectMany(WithDependencies).Where(target => !IsSkipped(input, target, invoked.Contains(target)));
        return new TargetCommands(input).Of(targets);
    }

    /// <summary>Returns one of Quorum's targets, and the targets that run with it. A test compares this with Nuke's plan.</summary>
    public static IEnumerable<string> WithDependencies(string target)
    {
        string[] dependencies = target switch
        {
            Deploy => [nameof(ISmokeTestCluster.SmokeTestCluster)],
            nameof(ISmokeTestCluster.SmokeTestCluster) => [nameof(IRollService.RollService)],
            nameof(IRollService.RollService) => [nameof(IPushToEcr.PushToEcr), nameof(IProvisionInfra.ProvisionInfra)],
            nameof(IPushToEcr.PushToEcr) => [nameof(IBuildImage.BuildImage)],
            nameof(IBuildImage.BuildImage) => [nameof(ILocalCloud.LocalUp)],
            nameof(IOperate.Rollback) => [nameof(ISmokeTestCluster.Smoke)],
            _ => [],
        };
        return [.. dependencies.SelectMany(WithDependencies), target];
    }

    /// <summary><c>status.json</c> is not listed, because scripts read it as the last known status.</summary>
    private static IEnumerable<string> ResultsOf(Command command)
    {
        yield return RunJson.FileName;
        if (!command.IsView) yield return $"{command.Name}.json";
        if (command is { IsView: false } and not LocalUpCommand) yield return HtmlReport.FileName;
        if (command.RestartsNodes) yield return "roll.json";
        if (command.Effect == Effect.ChangesStack) yield return "pulumi.log";
        foreach (var name in command.ResultFiles) yield return name;
    }
}
