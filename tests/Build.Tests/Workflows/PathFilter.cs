using System.Text.RegularExpressions;

namespace Build.Tests.Workflows;

/// <summary>Decides as GitHub does whether the filters <c>paths</c> and <c>paths-ignore</c> of an event let a workflow start.</summary>
internal static class PathFilter
{
    /// <summary>GitHub ignores the rest of a longer diff.</summary>
    public const int MaxFiles = 3000;

    /// <param name="trigger">The event's entry below <c>on</c>.</param>
    /// <param name="changedFiles">The paths from the repository's root. Under a filter, a push without any starts nothing.</param>
    public static bool Starts(Yaml trigger, params IEnumerable<string> changedFiles)
    {
        var (included, ignored) = (PatternsOf(trigger["paths"]), PatternsOf(trigger["paths-ignore"]));
        Assert.False(included is [_, ..] && ignored is [_, ..], "GitHub refuses paths and paths-ignore on one event");
        Assert.False(included is [_, ..] && included.TrueForAll(IsNegated), "GitHub needs a path without !");
        Assert.False(ignored.Exists(IsNegated), "GitHub documents ! only for paths");
        if (included is [] && ignored is []) return true;

        var files = changedFiles.Order(StringComparer.Ordinal).Take(MaxFiles);
        return files.Any(file => included is [] ? !Selects(ignored, file) : Selects(included, file));
    }

    private static List<string> PatternsOf(Yaml filter) => filter.Text is { } only ? [only] : [.. filter.Items.Select(item => item.Text!)];

    private static bool IsNegated(string pattern) => pattern.StartsWith('!');

    /// <summary>The last pattern that matches decides.</summary>
    private static bool Selects(List<string> patterns, string file) =>
        patterns.FindLast(pattern => Matches(pattern.TrimStart('!'), file)) is { } last && !IsNegated(last);

    /// <summary>Unlike in .gitignore, a pattern must match the whole path, so a bare file name matches only at the root.</summary>
    private static bool Matches(string pattern, string file)
    {
        Assert.False(pattern.AsSpan().ContainsAny(@"?+[\"), $"the tests do not model the pattern {pattern}");
        var expression = Regex.Escape(pattern).Replace(@"\*\*/", "(.*/)?").Replace(@"\*\*", ".*").Replace(@"\*", "[^/]*");
        return Regex.IsMatch(file, $"^{expression}$");
    }
}
