using System.Diagnostics.CodeAnalysis;

namespace Quorum.Foundation;

/// <summary>
/// A command for the user to paste into a terminal. Put it into a message like any other value. The printer then writes it in the syntax of
/// the user's shell, and keeps it on one line.
/// </summary>
/// <param name="Words">The program and its arguments, without any quoting.</param>
internal sealed record ShellCommand(IReadOnlyList<string> Words)
{
    /// <summary>Environment variables that are set only while the command runs.</summary>
    public IReadOnlyList<(string Name, string Value)> Variables { get; init; } = [];

    /// <summary>A command that runs only if this one succeeds.</summary>
    public ShellCommand? Next { get; private init; }

    /// <summary>Returns the finished text for a shell. It is set only if the command is more than a list of words.</summary>
    public Func<ShellSyntax, string>? Verbatim { get; init; }

    public static ShellCommand Of([ConstantExpected] string phrase) => new(phrase.Split(' '));

    public static ShellCommand Of(CommandWords words) => new(words.ToList());

    /// <summary>Creates a command that needs a feature of the shell, such as a pipe or a wildcard.</summary>
    public static ShellCommand ForEachShell(string posix, string powerShell, string cmd) => new([])
    {
        Verbatim = shell => shell switch
        {
            PowerShellSyntax => powerShell,
            CmdSyntax => cmd,
            _ => posix,
        },
    };

    public static ShellCommand ForBashOnly(string text) => ForEachShell(text, text, text);

    public ShellCommand With(params IEnumerable<string> arguments) => this with { Words = [.. Words, .. arguments] };

    public ShellCommand Then(ShellCommand next) => this with { Next = Next?.Then(next) ?? next };

    /// <summary>
    /// Returns the command in the syntax of bash on every system, because messages are also stored and passed to teams' programs. The run
    /// keeps the command for the printer.
    /// </summary>
    public override string ToString()
    {
        var masked = WithoutSecrets();
        var text = ShellSyntax.Posix.Write(masked);
        Invocation.Current?.SuggestedCommands.Add(text, masked);
        return text;
    }

    // A secret must be masked before it is quoted, because the quoting may change it beyond recognition.
    private ShellCommand WithoutSecrets() => this with
    {
        Words = [.. Words.Select(Redaction.Shared.Apply)],
        Variables = [.. Variables.Select(variable => (variable.Name, Redaction.Shared.Apply(variable.Value)))],
        Next = Next?.WithoutSecrets(),
    };
}
