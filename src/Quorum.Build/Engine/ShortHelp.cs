using Nuke.Common.Execution;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running.Display;
using Quorum.Foundation;

namespace Quorum.Build.Engine;

/// <summary>
/// Prints a one-screen <c>--help</c> with the everyday targets and the team's own targets. <c>--help all</c> lists everything.
/// </summary>
internal sealed class ShortHelp(Type build, BuildInput input) : IOnBuildInitialized
{
    private const int MinNameWidth = 14;

    private static readonly (string Name, string Text)[] CommonTargets =
    [
        (nameof(QuorumBuild.Deploy), "Deploys your changes, then tests the cluster"),
        (nameof(IPlan.Plan), "Shows what Deploy would do"),
        (nameof(IInspect.Status), "Shows health and nodes; accepts --watch or --json"),
        (nameof(IInspect.Logs), "Prints the newest log lines, e.g. Logs --logs-of es-a1"),
        (nameof(IInspect.Curl), "Reads from Elasticsearch: Curl /_cat/nodes"),
        (nameof(IOperate.Connect), "Opens a local port to the cluster, for your own tools"),
        (nameof(ISnapshots.Snapshot), "Takes a snapshot now"),
        (nameof(IOperate.Rollback), "Undoes the last deployment that changed the nodes"),
        (nameof(ILocalCloud.LocalDown), "Stops the local cluster; --forget deletes its data"),
        (nameof(IDocs.Docs), "Lists the manual's pages, or shows one: Docs runbooks"),
    ];

    private static readonly (string Name, string Text)[] Options =
    [
        ("--profile NAME", "Chooses the cluster, e.g. staging; the default is local"),
        ("--dry-run", "Shows what would happen and changes nothing"),
    ];

    private static readonly (string Name, string Text) HelpAll = ("--help all", "Lists all targets and parameters");

    /// <summary>The settings that users change most often. They apply to many targets, so their descriptions name none.</summary>
    private static readonly string[] CommonSettings =
    [
        "Kibana",
        nameof(IClusterParameters.ElasticsearchVersion),
        nameof(IClusterParameters.SlotsPerZone),
        nameof(IClusterParameters.SlotInstanceType),
        nameof(IClusterParameters.VolumeSize),
    ];

    /// <summary>Runs this extension before Nuke's help, which has priority 5.</summary>
    public float Priority => 6;

    public void OnBuildInitialized(
        IReadOnlyCollection<ExecutableTarget> executableTargets, IReadOnlyCollection<ExecutableTarget> executionPlan)
    {
        if (!input.IsOn(BuildShape.Help)) return;
        if (input.WantsAllHelp)
        {
            PrintAll(executableTargets);
            Environment.Exit(0);
        }

        var targets = executableTargets.Where(target => target.Listed).ToDictionary(target => target.Name);
        var customMembers = BuildMembers.CustomMembersOf(build);
        var defaultNames = executableTargets.Where(target => target.IsDefault).Select(target => target.Name);
        var defaults = string.Join(' ', defaultNames);
        var defaultNote = defaults.Length > 0 ? $"    The default target is {defaults}." : "";
        Console.WriteLine($"Usage: {ShellSyntax.Current.Script} [target] [options]{defaultNote}");

        if (input.Targets.Count > 0)
        {
            PrintSection("Targets", TargetRows(input.Targets));
            PrintSection("Options", [.. OptionsOfRequestedTargets(), HelpAll]);

            var commands = new TargetCommands(input).Of(input.Targets.Except(customMembers.Targets));
            foreach (var command in commands.Where(command => command.Example.Length > 0))
                Console.WriteLine($"\nExample: {ShellSyntax.Current.Script} {command.Name} {command.Example}");
        }
        else
        {
            PrintSection("Targets", CommonTargets.Where(row => targets.ContainsKey(row.Name) && !customMembers.Targets.Contains(row.Name)));
            PrintSection("Defined in this repository", [.. TargetRows(customMembers.Targets), .. ParameterRows(customMembers.Parameters)]);
            PrintSection("Options", [.. Options, HelpAll]);
        }

        Environment.Exit(0);

        IEnumerable<(string, string)> TargetRows(IEnumerable<string> names) =>
            names.Where(targets.ContainsKey).Select(name => (name, targets[name].Description ?? ""));
    }

    // Nuke's own help asks for the console's width, which fails on Windows when all streams are redirected, as in a CI job.
    private void PrintAll(IReadOnlyCollection<ExecutableTarget> targets)
    {
        Console.WriteLine("Targets (with their direct dependencies):\n");
        foreach (var target in targets.Where(target => target.Listed))
        {
            var name = target.IsDefault ? $"{target.Name} (default)" : target.Name;
            var dependencies = string.Join(", ", target.ExecutionDependencies.Select(dependency => dependency.Name));
            DataOutput.Stdout.Say(dependencies.Length > 0 ? $"  {name,-20} -> {dependencies}" : $"  {name}");
            if (target.Description is { } description) DataOutput.Stdout.Say($"    {description}");
        }

        var defaults = string.Join(", ", targets.Where(target => target.IsDefault).Select(target => target.Name));
        var parameters = BuildMembers.ShapeOf(build).Parameters
            .OrderBy(parameter => parameter.OfEngine)
            .ThenBy(parameter => parameter.Name, StringComparer.Ordinal)
            .Select(parameter => parameter with { Description = parameter.Description?.Replace("{default_target}", defaults) });
        PrintSection("Parameters", ParameterRows(parameters));
    }

    /// <summary>Returns the options in the order of their use. The options that only a deployment has are for rare cases.</summary>
    private IEnumerable<(string, string)> OptionsOfRequestedTargets()
    {
        var shape = BuildMembers.ShapeOf(build);
        var ownOptions = ParameterRows(shape.Parameters.Where(AppliesToRequestedTarget));
        if (!input.Targets.Any(target => target is nameof(QuorumBuild.Deploy) or nameof(IPlan.Plan))) return [.. ownOptions, .. Options];

        var settings = CommonSettings.Select(shape.FindParameter).OfType<BuildParameter>();
        return [.. Options, .. ParameterRows(settings), .. ownOptions];
    }

    // A parameter's description starts with the targets that it applies to: "Plan, Smoke: …".
    private bool AppliesToRequestedTarget(BuildParameter parameter) =>
        parameter.Description?.Split(':') is [var targets, _, ..] && targets.Split(", ").Intersect(input.Targets).Any();

    private static IEnumerable<(string, string)> ParameterRows(IEnumerable<BuildParameter> parameters) =>
        parameters
            .Where(each => each.IsListed)
            .Select(each => ($"--{InputProblem.Kebab(each.Name)}", each.Description ?? "<no description>"));

    private static void PrintSection(string title, IEnumerable<(string Name, string Text)> rows)
    {
        var all = rows.ToList();
        if (all is []) return;

        Console.WriteLine($"\n{title}:");
        var nameWidth = Math.Max(MinNameWidth, all.Max(row => row.Name.Length));
        foreach (var (name, text) in all)
        {
            var column = $"  {name.PadRight(nameWidth)}  ";
            DataOutput.Stdout.Print(WordWrap.Apply(column + text, DataOutput.Stdout.Profile.Width, indent: column.Length));
        }
    }
}
