using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>The syntax that Windows PowerShell 5.1 and PowerShell 7 have in common.</summary>
internal sealed partial class PowerShellSyntax : ShellSyntax
{
    // PowerShell treats typographic quotes like plain ones.
    private const string SingleQuotes = "'\u2018\u2019\u201a\u201b", DoubleQuotes = "\"\u201c\u201d\u201e";

    public override string Quote(string word)
    {
        // PowerShell stops parsing after --%, even if it is quoted.
        if (word == "--%") return "('--%')";

        return PlainWord().IsMatch(word) ? word : StringLiteral(word);
    }

    protected override string ProgramFor(string program) => program switch
    {
        Invocation.Script => @".\build.ps1",
        "cd" => "cd -LiteralPath",

        // In Windows PowerShell, curl is an alias of Invoke-WebRequest.
        "curl" when OperatingSystem.IsWindows() => "curl.exe",
        "python3" when OperatingSystem.IsWindows() => "python",
        _ => program,
    };

    // A variable would otherwise stay in the session, and send later commands to another account or backend.
    protected override string WithVariables(IReadOnlyList<(string Name, string Value)> variables, string command)
    {
        var names = string.Join(", ", variables.Select(variable => $"$env:{variable.Name}"));
        var values = string.Join(", ", variables.Select(variable => StringLiteral(variable.Value)));
        return $"$previous = {names}; {names} = {values}; try {{ {command} }} finally {{ {names} = $previous }}";
    }

    // Windows PowerShell has no &&.
    protected override string Chain(string first, string second) => $"{first}; if ($?) {{ {second} }}";

    private static string StringLiteral(string text) => text.Any(Words.IsUnprintable)
        ? $"\"{string.Concat(text.Select(EscapeInDoubleQuotes))}\""
        : $"'{string.Concat(text.Select(EscapeInSingleQuotes))}'";

    private static string EscapeInSingleQuotes(char character) => new(character, SingleQuotes.Contains(character) ? 2 : 1);

    private static string EscapeInDoubleQuotes(char character)
    {
        if (Words.IsUnprintable(character)) return $"$([char]{(int)character})";

        return character is '$' or '`' || DoubleQuotes.Contains(character) ? $"`{character}" : $"{character}";
    }

    // Matches a name, an option or a small integer. PowerShell would convert or split other words, such as 1.10, 5gb, a,b and -a.b.
    [GeneratedRegex(@"\A(?:[A-Za-z_/][A-Za-z0-9_./:=+-]*|--?[A-Za-z][A-Za-z-]*|0|[1-9][0-9]{0,8})\z")]
    private static partial Regex PlainWord();
}
