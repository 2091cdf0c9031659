using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Spectre.Console;

namespace Quorum.Build.Engine;

/// <summary>Reserves standard output for a command's machine-readable result.</summary>
internal static class DataOutput
{
    private static TextWriter? _dataWriter, _documentWriter, _reserved;

    /// <summary>The standard output.</summary>
    public static TextWriter Writer => _reserved ?? Console.Out;

    /// <summary>The standard output, even if other text is being sent to standard error.</summary>
    public static TextWriter Original => _dataWriter ?? Console.Out;

    /// <summary>The standard output as a console that can render tables and colours.</summary>
    public static IAnsiConsole Stdout =>
        Quorum.Base.Running.Display.Terminal.Create(Writer, Console.IsOutputRedirected, RunEnvironment.Get);

    /// <summary>The standard output for a user's documents. Only the secrets that Quorum knows are masked in it.</summary>
    public static IAnsiConsole Documents =>
        Quorum.Base.Running.Display.Terminal.Create(_documentWriter ?? Writer, Console.IsOutputRedirected, RunEnvironment.Get);

    /// <summary>The standard error as a console, for warnings and refusals.</summary>
    public static IAnsiConsole Stderr =>
        Quorum.Base.Running.Display.Terminal.Create(Console.Error, Console.IsErrorRedirected, RunEnvironment.Get);

    public static bool IsNeededBy(BuildInput input, IEnumerable<Command> commands) =>
        input.Targets.Contains(nameof(IDocs.Docs)) || commands.Any(command => command.PrintsData);

    /// <summary>Makes the writer the standard output, with secrets masked.</summary>
    public static void Install(TextWriter output)
    {
        Console.SetOut(new RedactingWriter(output, Redaction.Shared));
        _dataWriter = WriterWith(Redaction.Shared.ApplyToData);
        _documentWriter = WriterWith(Redaction.Shared.MaskRegistered);

        TextWriter WriterWith(Func<string, string> mask) =>
            TextWriter.Synchronized(new RedactingWriter(output, Redaction.Shared) { Masked = mask });
    }

    /// <summary>
    /// Reserves standard output for the result of a command such as <c>Status --json</c>, and sends all other output to standard error.
    /// GitHub Actions reads both streams, so annotations such as <c>::error::</c> still work.
    /// </summary>
    public static void ReserveFor(BuildInput input)
    {
        if (input.IsOn(BuildShape.Help) || input.IsOn(nameof(NukeBuild.Plan))) return;

        if (!IsNeededBy(input, new TargetCommands(input).Of(input.Targets))) return;

        _reserved = Original;
        Console.SetOut(Console.Error);
    }
}
