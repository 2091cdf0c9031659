using System.Text.RegularExpressions;

namespace Quorum.Testing;

/// <summary>
/// A line of Quorum's advice, parsed into the steps that a user would follow: its file edits, its first command, and each command after
/// "then" or "then run".
/// </summary>
/// <param name="Commands">The command lines, without <c>./build.sh</c>.</param>
internal sealed partial record PrintedAdvice(string Line, IReadOnlyList<string> Commands)
{
    /// <returns>The first line that starts with an arrow and contains a command other than Docs, or null if there is none.</returns>
    /// <param name="skipPhrases">Lines that contain any of these phrases are skipped.</param>
    public static PrintedAdvice? First(string printed, params string[] skipPhrases) => printed.Split('\n')
        .Where(line => line.TrimStart().StartsWith('→'))
        .Where(line => !skipPhrases.Any(phrase => line.Contains(phrase, StringComparison.Ordinal)))
        .Select(line => new PrintedAdvice(line,
        [
            .. CommandPattern.Matches(line).Where((match, position) => position == 0 || match.Groups["then"].Success)
                .Select(CommandText),
        ]))
        .FirstOrDefault(advice => advice.Commands.Count > 0);

    /// <summary>Returns the arguments of every command that appears anywhere in a text.</summary>
    public static IReadOnlyList<string[]> AllCommands(string text) =>
        [.. CommandPattern.Matches(text).Select(CommandText).Select(SplitArguments)];

    /// <summary>Splits a command line into arguments, as a shell does.</summary>
    public static string[] SplitArguments(string command) => [.. ArgumentPattern.Matches(command).Select(match => match.Value.Trim('\''))];

    /// <summary>
    /// Applies the edits that the advice describes: <c>git switch</c>, <c>copy A to B</c>, <c>set NAME to VALUE in FILE</c> and <c>set
    /// "key": ["a", "b"] in InfraOptions in FILE</c>.
    /// </summary>
    public void ApplyEdits(Lab lab)
    {
        if (GitSwitchPattern.Match(Line) is { Success: true } gitSwitch) lab.Git("switch", "--detach", gitSwitch.Groups["commit"].Value);
        foreach (Match copy in CopyPattern.Matches(Line))
            File.Copy(lab.PathOf(copy.Groups["from"].Value), lab.PathOf(copy.Groups["to"].Value));
        foreach (Match set in SetParameterPattern.Matches(Line))
            lab.Set(set.Groups["name"].Value, set.Groups["value"].Value, set.Groups["file"].Value);
        foreach (Match option in SetInfraOptionPattern.Matches(Line))
            lab.SetInfraOption(option.Groups["key"].Value, string.Join(',', option.Groups["item"].Captures.Select(item => item.Value)));
    }

    private static string CommandText(Match command) => command.Groups["words"].Value.Trim().TrimEnd('.', ':');

    [GeneratedRegex(
        @"(?<then>then:? (run )?)?(git switch --detach \w+ && )?\./build\.sh(?! Docs)(?<words>( ([A-Z][A-Za-z]+\b|'?/[^\s,;]+"
        + @"|--[a-z-]+( (?!finishes |continues )('[^']*'|[^\s,;'-][^\s,;)]*(?<!:)))?))+)")]
    private static partial Regex CommandPattern { get; }

    [GeneratedRegex(@"'[^']*'|\S+")]
    private static partial Regex ArgumentPattern { get; }

    [GeneratedRegex(@"git switch --detach (?<commit>[0-9a-f]+) && ")]
    private static partial Regex GitSwitchPattern { get; }

    [GeneratedRegex(@"copy (?<from>\.nuke/\S+\.json) to (?<to>\.nuke/\S+\.json)")]
    private static partial Regex CopyPattern { get; }

    [GeneratedRegex(@"set (?<name>[A-Z]\w+) to (?<value>\S+) in (?<file>\.nuke/\S+\.json)")]
    private static partial Regex SetParameterPattern { get; }

    [GeneratedRegex("""set "(?<key>\w+)": \["(?<item>[^"]+)"(, "(?<item>[^"]+)")*\] in InfraOptions in \.nuke/""")]
    private static partial Regex SetInfraOptionPattern { get; }
}
