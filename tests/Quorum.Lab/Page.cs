using System.Text.RegularExpressions;

namespace Quorum.Testing;

/// <summary>A document and the commands of this repository in it, as a person would copy them.</summary>
internal sealed partial class Page
{
    private readonly HashSet<string> _ran = new(StringComparer.Ordinal);

    /// <param name="parts">A file, or sections that read as one page: <c>docs/guides/restore.md#Give up a shard</c>.</param>
    public Page(params string[] parts)
    {
        Name = string.Join(", ", parts);
        Text = string.Concat(parts.Select(Read));
        // In code only: a sentence may say a name as well.
        Commands = [.. Code().Matches(Text).Select(
            match => match.Groups["inline"].Success ? match.Groups["inline"].Value : match.Groups["block"].Value)
            .Select(code => Trailing().Replace(code, "").Trim()).Where(
                code => code.StartsWith("./build.", StringComparison.Ordinal)).Distinct()];
    }

    public string Name { get; }

    public string Text { get; }

    public IReadOnlyList<string> Commands { get; }

    /// <summary>The blocks of code that stand below a file's path.</summary>
    public IReadOnlyDictionary<string, string> Files =>
        NamedBlock().Matches(Text).ToDictionary(match => match.Groups["path"].Value, match => match.Groups["text"].Value);

    /// <summary>Returns the page's only block of code in this language.</summary>
    public string Block(string language) => Regex.Matches(Text, $"(?s)```{language}\n(.*?)```").Single().Groups[1].Value;

    public IEnumerable<string> NotRun => Commands.Where(command => !_ran.Contains(command)).Select(command => $"{Name}: {command}");

    /// <summary>The arguments of a command of the page, for the embedded default: without its profile.</summary>
    public string[] Take(string command)
    {
        Assert.Contains(command, Commands);
        _ran.Add(command);
        return Arguments(Profile().Replace(command, ""));
    }

    /// <summary>Words behind <c>./build.sh</c>, as a shell splits them.</summary>
    public static string[] Arguments(string command) =>
        [.. Word().Matches(command).Select(match => match.Groups[1].Success ? match.Groups[1].Value : match.Value).Skip(1)];

    /// <summary>A parameter's value among the arguments of a command; null when it is not there.</summary>
    public static string? Given(string[] arguments, string name)
    {
        bool Names(string word) => word.Replace("-", "", StringComparison.Ordinal).Equals(name, StringComparison.OrdinalIgnoreCase);
        return Array.FindIndex(
            arguments,
            word => word.StartsWith("--", StringComparison.Ordinal) && Names(word)) is var at and >= 0 ? arguments[at + 1] : null;
    }

    public static IReadOnlyList<Page> All { get; } =
        [.. Directory.EnumerateFiles(ProcessRun.Repository, "*.md").Concat(
            Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "docs"), "*.md", SearchOption.AllDirectories))
            .Select(
                file => Path.GetRelativePath(ProcessRun.Repository, file)
                    .Replace('\\', '/')).Order(StringComparer.Ordinal).Select(file => new Page(file))];

    private static string Read(string part)
    {
        var text = File.ReadAllText(Path.Combine(ProcessRun.Repository, part.Split('#')[0])).ReplaceLineEndings("\n");
        return part.Split('#') is [_, var heading] ? text.Split("\n## ").Single(section => section.StartsWith($"{heading}\n")) : text;
    }

    [GeneratedRegex(@"(?m)^(?:    |\t)+(?<block>\./build\.[^\n]*)$|(?<!`)`(?<inline>\./build\.[^`\n]*)`|(?m)^(?<block>\./build\.[^\n]*)$")]
    private static partial Regex Code();

    [GeneratedRegex(@"(?m)^`(?<path>[^`\s]+)`\n\n```\w+\n(?<text>[^`]*)```")]
    private static partial Regex NamedBlock();

    // A remark after the command, or a column of one.
    [GeneratedRegex(@"\s+#.*$|\s{2,}.*$")]
    private static partial Regex Trailing();

    [GeneratedRegex(@" --profile (prod|staging)\b")]
    private static partial Regex Profile();

    [GeneratedRegex("\"([^\"]*)\"|\\S+")]
    private static partial Regex Word();
}
