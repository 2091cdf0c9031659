using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Declarations.Checks;

/// <summary>An index pattern in a role. It follows other rules than a pattern in a search.</summary>
internal static partial class RolePattern
{
    public static bool IsRegex(string pattern) => pattern.StartsWith('/');

    public static Problem? ProblemWith(string pattern)
    {
        if (IsRegex(pattern))
            return IsWellFormed(pattern) ? null : new($"{pattern} is no regular expression", "write one such as /a.*/");

        // Elasticsearch takes such a role, and then grants the indices that people meant to hide.
        if (pattern.StartsWith('-'))
            return new(
                $"{pattern} excludes nothing: in a role, a minus is only a letter",
                $"list the wanted indices, or write one pattern such as {Without(pattern[1..])}");

        if (pattern.Contains(',')) return new($"{pattern} has a comma", "give each pattern its own place in the list");

        var hasSelector = pattern.Contains("::", StringComparison.Ordinal);
        return hasSelector ? new($"{pattern} has ::", "name only the index") : null;
    }

    /// <summary>
    /// Returns a regular expression for the indices that begin like the excluded ones, but are not those.
    /// </summary>
    private static string Without(string excluded)
    {
        var family = excluded[..(excluded.IndexOf('-') + 1)];
        return $"/{AsRegex(family)}.*&~({AsRegex(excluded)})/";
    }

    private static string AsRegex(string pattern) =>
        pattern.Replace(".", "[.]", StringComparison.Ordinal).Replace("*", ".*", StringComparison.Ordinal);

    private static bool IsWellFormed(string regex)
    {
        if (regex.Length < 2 || !regex.EndsWith('/')) return false;

        var structure = Literal().Replace(regex[1..^1], "");
        return !structure.Contains('[') && structure.Count('(') == structure.Count(')');
    }

    /// <summary>Matches an escaped character, a quoted text or a class of characters.</summary>
    [GeneratedRegex("""\\.|"[^"]*"|\[(\\.|[^\]\\])+\]""")]
    private static partial Regex Literal();
}
