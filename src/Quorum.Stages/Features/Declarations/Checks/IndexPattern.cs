using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Finds the patterns that Elasticsearch accepts, although they match nothing.</summary>
internal static partial class IndexPattern
{
    private const string SeparateRemedy = "write each pattern as a separate list item";

    public static Problem? ProblemWith(string pattern)
    {
        if (PastedProblem(pattern) is { } pasted) return pasted;
        if (pattern.Contains(',')) return new($"the index pattern {pattern} has a comma", SeparateRemedy);

        return pattern.Contains(' ') ? new($"the index pattern \"{pattern}\" has a space, so it matches nothing", SeparateRemedy) : null;
    }

    /// <summary>Finds the quotes, dashes and invisible characters that a word processor or a chat program leaves in a pattern.</summary>
    public static Problem? PastedProblem(string pattern) => PastedCharacter().Match(pattern) is { Success: true } pasted
        ? new($"the pattern {pattern} has a pasted character ({pasted})", "type it again, with straight quotes and plain hyphens")
        : null;

    [GeneratedRegex(@"[\p{Pi}\p{Pf}„‚\u2010-\u2015\u2212\p{Cf}\p{Z}-[ ]]")]
    private static partial Regex PastedCharacter();
}
