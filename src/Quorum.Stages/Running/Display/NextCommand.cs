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
        var run = Setting.Run(profile, [.. arguments]);
        text = Target().Replace(text, match => string.Join(' ', [match.Value, .. run.Carried(Read(match.Groups["target"].Value, match))]));
        return Same().Replace(text, match => run.Write(Read(Advice.Again.Target, match)));
    }

    private static Advice Read(string target, Match command) => command.Groups["option"].Captures
        .Select(option => option.Value.Split(' ', 2))
        .Aggregate(Advice.To(target), (advice, words) => advice.With(words[0], words.ElementAtOrDefault(1)));

    /// <summary>
    /// Splits one step of an error's advice into commands and prose. For example, "then run ./build.sh Deploy" becomes the prose "then run
    /// " and the command "./build.sh Deploy".
    /// </summary>
    internal static IEnumerable<(bool IsCommand, string Text)> Parts(RemedyStep step) =>
        from part in step.Parts
        let text = part.ToString()
        let isOneCommand = part.Command is not null && !text.Contains(DeployedCheckout.DryRunFirst, StringComparison.Ordinal)
        from piece in isOneCommand ? [(true, text)] : Parts(text)
        select piece;

    /// <summary>Splits a text into commands that a user can copy into a terminal, and the prose around them.</summary>
    internal static IEnumerable<(bool IsCommand, string Text)> Parts(string text)
    {
        var at = 0;
        foreach (Match command in Command().Matches(text))
        {
            if (command.Index > at) yield return (false, text[at..command.Index]);
            yield return (true, command.Value);
            at = command.Index + command.Length;
        }
        if (at < text.Length) yield return (false, text[at..]);
    }

    // Matches the start of a command, such as "./build.sh Curl /_cat/nodes". A lookahead captures the options that follow. "./build.sh
    // Docs" is not matched, because it needs no profile.
    [GeneratedRegex(
        @"\./build\.sh(?! Docs\b)(?: (?<target>[A-Z][A-Za-z]+))+(?: '?/[^\s,;]+)?"
        + @"(?=(?: (?<option>--[a-z-]+(?: (?:'[^']*'|[^\s,;'-][^\s,;')]*))?))*)")]
    private static partial Regex Target();

    [GeneratedRegex(@"\./build\.sh \(again\)(?: (?<option>--[a-z-]+ [^\s,;]+))*")]
    private static partial Regex Same();

    // Matches a complete command: targets, options with their values, the page argument of Docs and the path argument of Curl.
    [GeneratedRegex(
        @"(?:git switch --detach [0-9a-f]+ && )?"
        + @"\./build\.sh(?: (?:Docs [a-z][a-z-]*|[A-Z][A-Za-z]+\b|'?/[^\s,;]+|--[a-z-]+(?: (?:'[^']*'|[^\s,;'-][^\s,;']*))?))*"
        + @"|(?<=^|\s)(?:docker pull|curl) \S.*")]
    private static partial Regex Command();
}
