using Nuke.Common;
using Quorum.Build.Targets;
using Quorum.Settings;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>Keeps the standard output for the result of a command that programs read.</summary>
internal static class DataOutput
{
    private static TextWriter? _reserved;

    /// <summary>The standard output.</summary>
    public static TextWriter Writer => _reserved ?? Console.Out;

    /// <summary>The standard output with a layout.</summary>
    public static IAnsiConsole Screen =>
        Reporting.Terminal.Create(Writer, Console.IsOutputRedirected, Environment.GetEnvironmentVariable);

    /// <summary>
    /// If the run asks for data, all else goes to the error output from now on. Actions reads its commands there too.
    /// </summary>
    public static void ReserveFor(BuildInput input)
    {
        if (input.IsOn(BuildShape.Help) || input.IsOn(nameof(NukeBuild.Plan))) return;

        var commands = new TargetCommands(input).Of(input.Targets);
        var printsData = input.Targets.Contains(nameof(IDocs.Docs)) || commands.Any(command => command.PrintsData);
        if (!printsData) return;

        _reserved = Console.Out;
        Console.SetOut(Console.Error);
    }
}
