namespace Quorum.Foundation;

/// <summary>Writes a command as one line from which a shell passes exactly the command's arguments to the program.</summary>
internal abstract class ShellSyntax
{
    /// <summary>The environment variable in which the build scripts name the user's shell.</summary>
    public const string Variable = "QUORUM_SHELL";

    public static ShellSyntax Posix { get; } = new PosixSyntax();

    public static ShellSyntax PowerShell { get; } = new PowerShellSyntax();

    public static ShellSyntax Cmd { get; } = new CmdSyntax();

    public static ShellSyntax Current => Invocation.Current?.Shell ?? Posix;

    /// <summary>The script that starts the build in this shell.</summary>
    public string Script => ProgramFor(Invocation.Script);

    /// <param name="name">The value of <see cref="Variable"/>. It is null if no script started the build, for example in an IDE.</param>
    public static ShellSyntax FindByName(string? name) => name switch
    {
        "posix" => Posix,
        "powershell" => PowerShell,
        "cmd" => Cmd,
        _ => OperatingSystem.IsWindows() ? PowerShell : Posix,
    };

    public string Write(ShellCommand command)
    {
        var text = command.Verbatim?.Invoke(this) ?? FormatWords(command.Words);
        if (command.Variables.Count > 0) text = WithVariables(command.Variables, text);

        return command.Next is null ? text : Chain(text, Write(command.Next));
    }

    public abstract string Quote(string word);

    /// <summary>Returns what this shell calls a program, given its name in bash.</summary>
    protected abstract string ProgramFor(string program);

    protected abstract string WithVariables(IReadOnlyList<(string Name, string Value)> variables, string command);

    protected virtual string Chain(string first, string second) => $"{first} && {second}";

    private string FormatWords(IReadOnlyList<string> words) => string.Join(' ', [ProgramFor(words[0]), .. words.Skip(1).Select(Quote)]);
}
