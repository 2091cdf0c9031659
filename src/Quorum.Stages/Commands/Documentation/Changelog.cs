using System.Text.RegularExpressions;

namespace Quorum.Commands.Documentation;

/// <summary>Quorum's changelog. It travels in the packages, because a team's repository lacks the file.</summary>
internal sealed partial class Changelog(string text)
{
    public const string FileName = "CHANGELOG.md";

    private const string StepsHeading = "### Do this once after the update";

    public static Changelog Packaged
    {
        get
        {
            using var reader = new StreamReader(typeof(Changelog).Assembly.GetManifestResourceStream(FileName)!);
            return new(reader.ReadToEnd());
        }
    }

    public string Text => text;

    /// <summary>Returns what a team must do for the releases after one and up to another, the oldest first.</summary>
    public IEnumerable<string> Steps(Version after, Version upTo) =>
        from section in text.ReplaceLineEndings("\n").Split("\n## ")
        let release = ReleaseOf(section)
        where release > after && release <= upTo
        orderby release
        from step in StepsIn(section)
        select $"for {release}: {step}";

    private static Version? ReleaseOf(string section) =>
        Version.TryParse(section.Split(' ', '\n')[0], out var release) ? release : null;

    private static IEnumerable<string> StepsIn(string section)
    {
        var steps = section.Split(StepsHeading).ElementAtOrDefault(1)?.Split("\n### ")[0] ?? "";
        return Step().Matches(steps).Select(step => Plain(step.Groups["text"].Value));
    }

    private static string Plain(string markdown) =>
        Link().Replace(Spaces().Replace(markdown, " "), "${text}").Replace("`", "", StringComparison.Ordinal);

    // An indented line continues the step before it.
    [GeneratedRegex(@"(?m)^\d+\. (?<text>.+(\n +.+)*)")]
    private static partial Regex Step();

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\([^)]+\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
