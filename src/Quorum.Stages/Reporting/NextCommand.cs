using System.Text.RegularExpressions;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Reporting;

/// <summary>Makes suggested commands fit this run, so that they can be copied as they are.</summary>
public static partial class NextCommand
{
    private const string Default = "local";

    /// <summary>Without these, a command would go to another cluster, or not reach this one.</summary>
    private static readonly string[] Address =
        ["--cloud", "--cluster-name", "--deploy-region", "--deploy-account", "--local-port", "--cluster-access", "--infra-options"];

    /// <summary>Without these, a command that applies the settings would undo what this run asked for.</summary>
    private static readonly string[] Shape =
    [
        "--local-runtime", "--zone-count", "--slots-per-zone", "--slot-instance-type", "--volume-size", "--vpc-cidr", "--repository-name",
        "--elasticsearch-version", "--base-image", "--image-platform", "--cluster-security", "--node-groups",
    ];

    private static readonly string[] NeedNoShape = ["Status", "Logs", "Curl", "Snapshot", "Rollback", "LocalDown"];

    /// <summary>Advice adds to these lists. If it replaced them, the earlier refusal would come back.</summary>
    private static readonly string[] Growing = ["--skip-rules", "--allow"];

    /// <summary>
    /// Adds this run's profile and the settings of its command line, so that each command means the same cluster. Writes out
    /// <see cref="StageException.SameCommand"/>.
    /// </summary>
    /// <param name="text">Any text, with or without <c>./build.sh Target</c>.</param>
    /// <param name="profile">Profile of this run.</param>
    /// <param name="arguments">What this run was started with.</param>
    public static string For(string text, string profile, IEnumerable<string> arguments)
    {
        var typed = arguments.ToList();
        text = Target().Replace(text, match => string.Join(' ', [match.Value, .. Missing(match, profile, typed).Select(Quoted)]));
        return Same().Replace(text, match => Same(typed, match.Groups["option"].Captures));
    }

    private static List<string> Missing(Match command, string profile, List<string> typed)
    {
        // A command that names another profile means another cluster.
        if (command.Groups["profile"] is { Success: true } own && own.Value != profile) return [];
        var named = command.Groups["named"].Captures.Select(option => option.Value).ToList();
        List<string> missing = profile == Default || named.Contains("--profile") ? [] : ["--profile", profile];
        var options = NeedNoShape.Contains(command.Groups["target"].Value) ? Address : [.. Address, .. Shape];
        foreach (var option in options.Except(named))
        {
            if (ValueAt(typed, option) is { } at)
                missing.AddRange([option, typed[at], .. typed.Skip(at + 1).TakeWhile(word => PairOrPlatform().IsMatch(word))]);
        }
        return missing;
    }

    private static int? ValueAt(List<string> line, string option)
    {
        var at = line.FindIndex(word => word.StartsWith('-') && TypedText.Plain(word) == TypedText.Plain(option)) + 1;
        return at > 0 && at < line.Count ? at : null;
    }

    private static string Same(IEnumerable<string> arguments, CaptureCollection options)
    {
        var line = arguments.ToList();
        foreach (var option in options.Select(option => option.Value.Split(' ')))
        {
            if (ValueAt(line, option[0]) is not { } at) line.AddRange(option);
            else line[at] = Growing.Contains(option[0]) ? $"{line[at]}+{option[1]}" : option[1];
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

    // Targets and the path of Curl; looks ahead for the command's own options. The documentation is the same for all clusters.
    [GeneratedRegex(
        @"\./build\.sh(?! Docs\b)(?: (?<target>[A-Z][A-Za-z]+))+(?: /[^\s,;]+)?"
        + @"(?=(?: (?<named>--profile) (?<profile>[^\s,;)]+)| (?<named>--[a-z-]+)(?: (?:'[^']*'|[^\s,;'-][^\s,;']*))?)*)")]
    private static partial Regex Target();

    [GeneratedRegex(@"^\w+[=/]")]
    private static partial Regex PairOrPlatform();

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
