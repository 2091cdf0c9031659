using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>The syntax of Windows' Command Prompt. It cannot pass a line break or a tab, so those become spaces.</summary>
internal sealed partial class CmdSyntax : ShellSyntax
{
    public override string Quote(string word)
    {
        if (word.Length == 0) return "\"\"";
        if (word.All(IsPlain)) return word;

        var oneLine = string.Concat(word.Select(character => Words.IsUnprintable(character) ? ' ' : character));

        // cmd expands %NAME% even between quotes. It leaves %"NAME"% alone, because no variable has quotes in its name.
        return string.Join('%', oneLine.Split('%').Select(InQuotes));
    }

    protected override string ProgramFor(string program) => program switch
    {
        Invocation.Script => @".\build.cmd",
        "cd" => "cd /d",
        "kill" => "taskkill /F /PID",
        "python3" => "python",
        "rm" => "del",
        _ => program,
    };

    // A second cmd sets the variables, so that they do not stay in the session.
    protected override string WithVariables(IReadOnlyList<(string Name, string Value)> variables, string command)
    {
        var assignments = variables.Select(variable => $"set \"{variable.Name}={variable.Value}\" ^&^& ");
        return $"cmd /c {string.Concat(assignments)}{command}";
    }

    private static bool IsPlain(char character) => char.IsAsciiLetterOrDigit(character) || @"_./\:=+,@-".Contains(character);

    // A program reads both \" and "" as a quote. After \", however, cmd would take the rest for unquoted text, and act on any & in it.
    private static string InQuotes(string text)
    {
        if (text.Length == 0) return "";

        var escaped = BackslashesBeforeAQuote().Replace(text, "$0$0").Replace("\"", "\"\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    [GeneratedRegex("""(?<!\\)\\+(?="|\z)""")]
    private static partial Regex BackslashesBeforeAQuote();
}
