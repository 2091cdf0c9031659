using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Reporting;

/// <summary>Makes suggested commands fit this run, so that they can be copied as they are.</summary>
public static partial class NextCommand
{
    private const string Default = "local";

    /// <summary>
    /// Names the profile, without which a command would apply to the cluster on the embedded AWS, and writes out
    /// <see cref="StageException.SameCommand"/>.
    /// </summary>
    /// <param name="text">Any text, with or without <c>./build.sh Target</c>.</param>
    /// <param name="profile">Profile of this run.</param>
    /// <param name="arguments">What this run was started with.</param>
    public static string For(string text, string profile, IEnumerable<string> arguments)
    {
        if (profile != Default) text = Target().Replace(text, match => $"{match.Value} --profile {profile}");
        return Same().Replace(text, match => Same(arguments, match.Groups["option"].Captures));
    }

    private static string Same(IEnumerable<string> arguments, CaptureCollection options)
    {
        var line = arguments.ToList();
        foreach (var option in options.Select(option => option.Value.Split(' ')))
        {
            var name = TypedText.Plain(option[0]);
            var at = line.FindIndex(argument => argument.StartsWith('-') && TypedText.Plain(argument) == name);
            if (at < 0) line.AddRange(option);
            else line[at + 1] = option[1];
        }
        return string.Join(' ', ["./build.sh", .. line.Select(Quoted)]);
    }

    /// <summary>The text in parts: what a person can copy into a terminal, and the words around it.</summary>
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

    private static string Quoted(string argument) =>
        Plain().IsMatch(argument) ? argument : $"'{argument.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    // Matches targets, unless the same command names a profile. The documentation is the same for all profiles.
    [GeneratedRegex(@"(?>\./build\.sh(?! Docs\b)(?: [A-Z][A-Za-z]+)+)(?![^,;()]*--profile)")]
    private static partial Regex Target();

    [GeneratedRegex(@"\./build\.sh \(again\)(?: (?<option>--[a-z-]+ [^\s,;]+))*")]
    private static partial Regex Same();

    // Targets, parameters with their values, the page of Docs and the path of Curl.
    [GeneratedRegex(
        @"\./build\.sh(?: (?:Docs [a-z][a-z-]*|[A-Z][A-Za-z]+\b|/[^\s,;]+|--[a-z-]+(?: (?:'[^']*'|[^\s,;'-][^\s,;']*))?))*"
        + @"|(?<=^|\s)(?:docker pull|curl) \S.*")]
    private static partial Regex Command();

    [GeneratedRegex(@"^[\w./:=+,@%-]+\z")]
    private static partial Regex Plain();
}
