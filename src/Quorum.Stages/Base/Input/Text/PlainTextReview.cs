using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Input.Text;

/// <summary>Finds text that Elasticsearch would read as content, in a file without a syntax that could reveal the mistake.</summary>
internal static partial class PlainTextReview
{
    /// <param name="hasSynonyms">Whether the file has synonym rules in Solr's format.</param>
    public static void Check(string path, IEnumerable<(int Number, string Text)> lines, bool hasSynonyms, Findings findings)
    {
        if (Find(ConflictMarker(), lines) is { } marker)
        {
            var problem = $"git's conflict marker is read as content{marker.Others}";
            findings.Refuse(path, marker.Line, problem, "finish the merge, and delete the markers");
        }

        if (hasSynonyms && Find(TrailingComment(), lines) is { } comment)
        {
            var problem = $"a comment after a rule is read as part of it{comment.Others}";
            findings.Warn(path, comment.Line, problem, "put the comment on a line of its own");
        }
    }

    // The first line stands for all lines of its kind, so that a long file does not crowd out other findings.
    private static (int Line, string Others)? Find(Regex pattern, IEnumerable<(int Number, string Text)> lines)
    {
        var found = lines.Where(line => pattern.IsMatch(line.Text)).Select(line => line.Number).ToList();
        if (found is []) return null;

        return (found[0], found.Count > 1 ? $" (and in {Words.Count(found.Count - 1, "later line")})" : "");
    }

    [GeneratedRegex(@"^(<{7}|={7}|>{7}|\|{7})(\s|\z)")]
    private static partial Regex ConflictMarker();

    // A # may also belong to a term, as in "c#" or "hashtag, #tag".
    [GeneratedRegex(@"^\s*[^\s#].*(\s#\s|(?<![,>\s])\s+#|\s//\s)")]
    private static partial Regex TrailingComment();
}
