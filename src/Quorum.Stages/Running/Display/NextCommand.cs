using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Input.Settings;

namespace Quorum.Reporting;

/// <summary>Adds this run's profile and options to suggested commands, so that the user can copy them without editing.</summary>
public static partial class NextCommand
{
    /// <summary>
    /// Adds this run's profile and command-line settings to each command in a text, so that the commands address the same cluster. Also
    /// replaces the placeholder <see cref="StageException.SameCommand"/> with this run's command line. This method is for external callers;
    /// Quorum's own code uses <see cref="Advice"/>.
    /// </summary>
    /// <param name="text">Any text, with or without <c>./build.sh Target</c>.</param>
    /// <param name="profile">Profile of this run.</param>
    /// <param name="arguments">The command-line arguments of this run.</param>
    public static string For(string text, string profile, IEnumerable<string> arguments)
    {
        var run = Invocations.Of(profile, arguments.ToList());
        text = BuildCommandPattern().Replace(text, WithPropagatedOptions);
        return RerunPattern().Replace(text, match => run.Format(ParseAdvice(Advice.Rerun.Target, match)));

        string WithPropagatedOptions(Match command)
        {
            var propagated = run.PropagatedArguments(ParseAdvice(command.Groups["target"].Value, command));
            return string.Join(' ', [command.Value, .. propagated.Select(ShellSyntax.Posix.Quote)]);
        }
    }

    private static Advice ParseAdvice(string target, Match command) => command.Groups["option"].Captures
        .Select(option => option.Value.Split(' ', 2))
        .Aggregate(Advice.To(target), (advice, words) => advice.With(words[0], words.ElementAtOrDefault(1)));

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

    // Matches the start of a command, such as "./build.sh Curl /_cat/nodes". A lookahead captures the options that follow. "./build.sh
    // Docs" is not matched, because it needs no profile.
    [GeneratedRegex(
        @"\./build\.sh(?! Docs\b)(?: (?<target>[A-Z][A-Za-z]+))+(?: '?/[^\s,;]+)?"
        + @"(?=(?: (?<option>--[a-z-]+(?: (?:'[^']*'|[^\s,;'-][^\s,;')]*))?))*)")]
    private static partial Regex BuildCommandPattern();

    [GeneratedRegex(@"\./build\.sh \(again\)(?: (?<option>--[a-z-]+ [^\s,;]+))*")]
    private static partial Regex RerunPattern();

    // Matches a complete command: targets, options with their values, the page argument of Docs and the path argument of Curl.
    [GeneratedRegex(
        @"\G\./build\.sh(?: (?:Docs [a-z][a-z-]*|[A-Z][A-Za-z]+\b|'[^'\n]*'|(?:/|\w+[=/])[^\s,;]+"
        + @"|--[a-z-]+(?: [^\s,;'-](?:[^\s,;')]|,(?=\S))*)?))*")]
    private static partial Regex FullCommandPattern();
}
