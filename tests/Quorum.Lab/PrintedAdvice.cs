using System.Text.RegularExpressions;

namespace Quorum.Testing;

/// <summary>A line of advice as a person reads it: the edits that it names, its first command, and those after a "then".</summary>
/// <param name="Commands">Without <c>./build.sh</c>.</param>
internal sealed partial record PrintedAdvice(string Line, IReadOnlyList<string> Commands)
{
    /// <returns>The first line behind an arrow that has a command; null when there is none. Showing a page does not count.</returns>
    /// <param name="passedOver">A line with any of these words does not count either.</param>
    public static PrintedAdvice? First(string printed, params string[] passedOver) => printed.Split('\n')
        .Where(line => line.TrimStart().StartsWith('→'))
        .Where(line => !passedOver.Any(words => line.Contains(words, StringComparison.Ordinal)))
        .Select(line => new PrintedAdvice(line,
        [
            .. Command.Matches(line).Where((match, place) => place == 0 || match.Groups["then"].Success)
                .Select(Typed),
        ]))
        .FirstOrDefault(advice => advice.Commands.Count > 0);

    /// <summary>Returns the words of each command in a text, wherever it stands.</summary>
    public static IReadOnlyList<string[]> AllCommands(string text) => [.. Command.Matches(text).Select(Typed).Select(Words)];

    /// <summary>As a shell splits them.</summary>
    public static string[] Words(string command) => [.. Word.Matches(command).Select(match => match.Value.Trim('\''))];

    /// <summary>Does what "git switch", "copy A to B", "set NAME to VALUE in FILE" and "put KEY=VALUE into InfraOptions" say.</summary>
    public void Edit(Lab lab)
    {
        if (Switch.Match(Line) is { Success: true } switched) lab.Git("switch", "--detach", switched.Groups["commit"].Value);
        foreach (Match copy in Copy.Matches(Line)) File.Copy(lab.At(copy.Groups["from"].Value), lab.At(copy.Groups["to"].Value));
        foreach (Match set in Set.Matches(Line)) lab.Set(set.Groups["name"].Value, set.Groups["value"].Value, set.Groups["file"].Value);
        foreach (Match put in Put.Matches(Line)) lab.PutOption(put.Groups["key"].Value, put.Groups["value"].Value);
    }

    private static string Typed(Match command) => command.Groups["words"].Value.Trim().TrimEnd('.', ':');

    [GeneratedRegex(
        @"(?<then>then:? )?(git switch --detach \w+ && )?\./build\.sh(?! Docs)(?<words>( ([A-Z][A-Za-z]+\b|'?/[^\s,;]+"
        + @"|--[a-z-]+( (?!finishes it)('[^']*'|[^\s,;'-][^\s,;)]*(?<!:)))?))+)")]
    private static partial Regex Command { get; }

    [GeneratedRegex(@"'[^']*'|\S+")]
    private static partial Regex Word { get; }

    [GeneratedRegex(@"git switch --detach (?<commit>[0-9a-f]+) && ")]
    private static partial Regex Switch { get; }

    [GeneratedRegex(@"copy (?<from>\.nuke/\S+\.json) to (?<to>\.nuke/\S+\.json)")]
    private static partial Regex Copy { get; }

    [GeneratedRegex(@"set (?<name>[A-Z]\w+) to (?<value>\S+) in (?<file>\.nuke/\S+\.json)")]
    private static partial Regex Set { get; }

    [GeneratedRegex(@"put (?<key>\w+)=(?<value>\S+) into InfraOptions in \.nuke/")]
    private static partial Regex Put { get; }
}
