using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Finds the patterns that Elasticsearch accepts, although they match nothing.</summary>
internal static partial class IndexPattern
{
    public const string SeparateRemedy = "write each pattern as a separate list item";

    public static Problem? ProblemWith(string pattern)
    {
        if (PastedProblem(pattern) is { } pasted) return pasted;
        if (pattern.Contains(',')) return new($"the index pattern {pattern} has a comma", SeparateRemedy);
        if (SeparatorProblem(pattern, $"{SeparateRemedy}; if a name has that sign, write * in its place") is { } joined) return joined;

        return pattern.Contains(' ') ? new($"the index pattern \"{pattern}\" has a space, so it matches nothing", SeparateRemedy) : null;
    }

    /// <summary>Finds the separators of the command line's lists. A name such as c++docs, and date math, may have a plus sign.</summary>
    public static Problem? SeparatorProblem(string pattern, Remedy remedy) =>
        pattern is not ['<', ..] && Separator().Match(pattern) is { Success: true } separator
            ? new($"{pattern} is one index pattern, because {separator} separates nothing here", remedy)
            : null;

    /// <summary>Finds the quotes, dashes and invisible characters that a word processor or a chat program leaves in a pattern.</summary>
    public static Problem? PastedProblem(string pattern) => PastedCharacter().Match(pattern) is { Success: true } pasted
        ? new($"the pattern {pattern} has a pasted character ({pasted})", "type it again, with straight quotes and plain hyphens")
        : null;

    [GeneratedRegex(@"[\p{Pi}\p{Pf}„‚\u2010-\u2015\u2212\p{Cf}\p{Cc}\p{Z}-[ \n]]")]
    private static partial Regex PastedCharacter();

    [GeneratedRegex(@";|(?<!\+)\+(?!\+)")]
    private static partial Regex Separator();
}
