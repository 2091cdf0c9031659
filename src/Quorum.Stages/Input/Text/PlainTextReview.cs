using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Input.Text;

/// <summary>Warns of text that Elasticsearch would read as content, in a file without a syntax that could reveal the mistake.</summary>
internal static partial class PlainTextReview
{
    /// <param name="hasSynonyms">Whether the file has synonym rules in Solr's format.</param>
    public static void Check(TextFile file, bool hasSynonyms, Findings findings)
    {
        Warn(ConflictMarker(), "git's conflict marker is read as content", "finish the merge, and delete the markers");
        if (hasSynonyms) Warn(TrailingComment(), "a comment after a rule is read as part of it", "put the comment on a line of its own");

        // One warning stands for all lines of its kind, so that a long file does not crowd out other warnings.
        void Warn(Regex pattern, string problem, Remedy remedy)
        {
            var lines = file.Lines.Where(line => pattern.IsMatch(line.Text)).ToList();
            var others = lines.Count > 1 ? $" (and in {Words.Count(lines.Count - 1, "later line")})" : "";
            if (lines is [var first, ..]) findings.Warn(file.Path, first.Number, problem + others, remedy);
        }
    }

    [GeneratedRegex(@"^(<{7}|={7}|>{7}|\|{7})(\s|\z)")]
    private static partial Regex ConflictMarker();

    // A # may also belong to a term, as in "c#" or "hashtag, #tag".
    [GeneratedRegex(@"^\s*[^\s#].*(\s#\s|(?<![,>\s])\s+#|\s//\s)")]
    private static partial Regex TrailingComment();
}
