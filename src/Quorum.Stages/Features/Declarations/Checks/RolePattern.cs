using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Validates an index pattern in a role. The rules differ from those for index patterns in a search.</summary>
internal static partial class RolePattern
{
    public static bool IsRegex(string pattern) => pattern.StartsWith('/');

    public static Problem? ProblemWith(string pattern)
    {
        if (IsRegex(pattern))
            return IsWellFormed(pattern) ? null : new($"{pattern} is not a valid regular expression", "write a pattern such as /a.*/");

        // Elasticsearch accepts a pattern with a leading minus, but still grants access to the indices that it was meant to exclude.
        if (pattern.StartsWith('-'))
            return new(
                $"{pattern} excludes nothing: in a role, a minus sign is an ordinary character",
                $"list the wanted indices, or write one pattern such as {ExclusionExample(pattern[1..])}");

        // A wildcard in place of the sign would grant access to other indices too.
        Remedy separateRemedy = $"{IndexPattern.SeparateRemedy}; if it is one name, write /{AsRegex(pattern).Replace("+", "[+]")}/";
        if ((IndexPattern.SeparatorProblem(pattern, separateRemedy) ?? IndexPattern.ProblemWith(pattern)) is { } problem) return problem;

        var hasSelector = pattern.Contains("::", StringComparison.Ordinal);
        return hasSelector ? new($"{pattern} contains a :: selector, which a role does not allow", "write only the index name") : null;
    }

    /// <summary>
    /// Returns an example for an error message: a regular expression that excludes some indices from a role. The example assumes that the
    /// role should cover the name's prefix, so <c>logs-secret</c> gives "all of <c>logs-*</c> except <c>logs-secret</c>".
    /// </summary>
    private static string ExclusionExample(string excluded)
    {
        var namePrefix = excluded[..(excluded.IndexOf('-') + 1)];
        return $"/{AsRegex(namePrefix)}.*&~({AsRegex(excluded)})/";
    }

    private static string AsRegex(string pattern) =>
        pattern.Replace(".", "[.]", StringComparison.Ordinal).Replace("*", ".*", StringComparison.Ordinal);

    private static bool IsWellFormed(string regex)
    {
        if (regex.Length < 2 || !regex.EndsWith('/')) return false;

        var structure = Literal().Replace(regex[1..^1], "");
        return !structure.Contains('[') && structure.Count('(') == structure.Count(')');
    }

    /// <summary>Matches an escaped character, a quoted string or a character class.</summary>
    [GeneratedRegex("""\\.|"[^"]*"|\[(\\.|[^\]\\])+\]""")]
    private static partial Regex Literal();
}
