using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Features.Documentation;

/// <summary>A numbered step of the changelog, which a team takes once when it updates to <paramref name="Release"/>.</summary>
internal sealed record UpdateStep(Version Release, string Heading, string Text)
{
    /// <summary>True if only some teams need the step. Its heading says which, as in "If you use Kibana".</summary>
    public bool IsConditional => Heading.StartsWith("If ", StringComparison.Ordinal);
}

/// <summary>Quorum's changelog. It is embedded in the packages, because a team's repository does not have the file.</summary>
internal sealed partial class Changelog(string text)
{
    public const string FileName = "CHANGELOG.md";

    /// <summary>
    /// The headings of the steps that every team must take. If an update spans several releases, every release's "Do this first" steps are
    /// printed first, because they must be done before any step that deploys.
    /// </summary>
    private static readonly string[] HeadingsForEveryTeam = ["Do this first", "Do this once after the update"];

    public static Changelog Packaged => new(typeof(Changelog).Assembly.ReadText(FileName));

    public string Text => text;

    /// <summary>Returns the steps of an update from one release to another. Those that every team must take come first.</summary>
    public IEnumerable<UpdateStep> Steps(Version after, Version upTo)
    {
        var steps = AllSteps().Where(step => step.Release > after && step.Release <= upTo).OrderBy(step => step.Release).ToList();
        var conditions = steps.Where(step => step.IsConditional).Select(step => step.Heading);
        return HeadingsForEveryTeam.Union(conditions).SelectMany(heading => steps.Where(step => step.Heading == heading));
    }

    private IEnumerable<UpdateStep> AllSteps() =>
        from section in text.ReplaceLineEndings("\n").Split("\n## ")
        let release = ReleaseOf(section)
        where release is not null
        from part in section.Split("\n### ")
        let heading = ToPlainText(part.Split('\n')[0])
        from step in Step().Matches(part)
        select new UpdateStep(release, heading, ToPlainText(step.Groups["text"].Value));

    private static Version? ReleaseOf(string section) =>
        Version.TryParse(section.Split(' ', '\n')[0], out var release) ? release : null;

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
