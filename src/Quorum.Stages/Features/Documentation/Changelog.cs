using System.Text.RegularExpressions;

namespace Quorum.Features.Documentation;

/// <summary>Quorum's changelog. It is embedded in the packages, because a team's repository does not have the file.</summary>
internal sealed partial class Changelog(string text)
{
    public const string FileName = "CHANGELOG.md";

    /// <summary>
    /// The changelog headings that list a team's steps after a Quorum update. If an update spans several releases, every release's "Do this
    /// first" steps are printed first, because they must be done before any step that deploys.
    /// </summary>
    private static readonly string[] StepsHeadings = ["### Do this first", "### Do this once after the update"];

    public static Changelog Packaged
    {
        get
        {
            using var reader = new StreamReader(typeof(Changelog).Assembly.GetManifestResourceStream(FileName)!);
            return new(reader.ReadToEnd());
        }
    }

    public string Text => text;

    /// <summary>Returns the steps that a team must take to update from one release to another, in order.</summary>
    public IEnumerable<string> Steps(Version after, Version upTo) =>
        StepsHeadings.SelectMany(heading => StepsUnder(heading, after, upTo));

    private IEnumerable<string> StepsUnder(string heading, Version after, Version upTo) =>
        from section in text.ReplaceLineEndings("\n").Split("\n## ")
        let release = ReleaseOf(section)
        where release > after && release <= upTo
        orderby release
        from step in StepsIn(section, heading)
        select $"for {release}: {step}";

    private static Version? ReleaseOf(string section) =>
        Version.TryParse(section.Split(' ', '\n')[0], out var release) ? release : null;

    private static IEnumerable<string> StepsIn(string section, string heading)
    {
        var steps = section.Split(heading).ElementAtOrDefault(1)?.Split("\n### ")[0] ?? "";
        return Step().Matches(steps).Select(step => ToPlainText(step.Groups["text"].Value));
    }

    private static string ToPlainText(string markdown) =>
        Link().Replace(Spaces().Replace(markdown, " "), "${text}").Replace("`", "", StringComparison.Ordinal);

    // An indented line continues the step before it.
    [GeneratedRegex(@"(?m)^\d+\. (?<text>.+(\n +.+)*)")]
    private static partial Regex Step();

    [GeneratedRegex(@"\[(?<text>[^\]]+)\]\([^)]+\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();
}
