using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Running.Display;

/// <summary>Finds build commands in text that this run did not write, so that they are shown like its own.</summary>
internal static partial class NextCommand
{
    /// <summary>
    /// Returns the build command that starts at a position of a text that this run did not write, such as a team's message or a stored
    /// description. Only the script's name is adapted to the user's shell, because the quoting is the author's.
    /// </summary>
    internal static MessagePart? ParseCommandAt(string text, int position)
    {
        if (FullCommandPattern().Match(text, position) is not { Success: true, Value: var commandText }) return null;

        var arguments = commandText[Invocation.Script.Length..];
        return new(commandText, new(commandText.Split(' ')) { Verbatim = shell => shell.Script + arguments });
    }

    // Matches a complete command: targets, options with their values, the page argument of Docs and the path argument of Curl.
    [GeneratedRegex(
        @"\G\./build\.sh(?: (?:Docs [a-z][a-z-]*|[A-Z][A-Za-z]+\b|'[^'\n]*'|(?:/|\w+[=/])[^\s,;]+"
        + @"|--[a-z-]+(?: [^\s,;'-](?:[^\s,;')]|,(?=\S))*)?))*")]
    private static partial Regex FullCommandPattern();
}
