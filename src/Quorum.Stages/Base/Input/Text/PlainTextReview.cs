using System.Text.RegularExpressions;
using Quorum.Foundation;

namespace Quorum.Base.Input.Text;

/// <summary>Finds text that Elasticsearch would read as content, in a file without a syntax that could reveal the mistake.</summary>
internal sealed partial class PlainTextReview(string path, IEnumerable<(int Number, string Text)> lines, Findings findings)
{
    /// <summary>Refuses the lines that git or a Markdown page has added around the content.</summary>
    public void CheckMarkers()
    {
        Refuse(ConflictMarker(), "git's conflict marker is read as content", "finish the merge, and delete the markers");
        Refuse(Fence(), "the fence of a Markdown code block is read as content", "delete it");
    }

    /// <summary>Refuses the rules in Solr's format that Elasticsearch accepts, but that do not have the intended effect.</summary>
    public void CheckSynonyms()
    {
        Refuse(ForeignComment(), "this line looks like a comment, but is read as a rule", "begin a comment with #");
        Refuse(TrailingComment(), "a comment after a rule is read as part of it", "put the comment on a line of its own");
        Refuse(WrongSeparator(), "only a comma separates terms", @"write commas, as in ""couch, sofa""; write \; for a term's semicolon");
        Refuse(WrongArrow(), "only => replaces a term with another", "write the rule as in \"tee shirt => t-shirt\"");
    }

    // The first line stands for all lines of its kind, so that a long file does not crowd out other findings.
    private void Refuse(Regex mistake, string problem, Remedy remedy)
    {
        var found = lines.Where(line => !line.Text.TrimStart().StartsWith('#') && mistake.IsMatch(line.Text)).ToList();
        var others = found.Count > 1 ? $" (and in {Words.Count(found.Count - 1, "later line")})" : "";
        if (found is [var first, ..]) findings.Refuse(path, first.Number, problem + others, remedy);
    }

    [GeneratedRegex(@"^(<{7}|={7}|>{7}|\|{7})(\s|\z)")]
    private static partial Regex ConflictMarker();

    [GeneratedRegex(@"^\s*(```|~~~)\w*\s*\z")]
    private static partial Regex Fence();

    [GeneratedRegex(@"^\s*(//|/\*|<!--|(--|;)\s)")]
    private static partial Regex ForeignComment();

    // A # may also belong to a term, as in "c#" or "hashtag, #tag".
    [GeneratedRegex(@"^\s*[^\s#].*(\s#\s|(?<![,>\s])\s+(#|//|/\*)|\s//\s)")]
    private static partial Regex TrailingComment();

    // A semicolon may also end an HTML entity. The other signs count only in a rule that has no real separator.
    [GeneratedRegex(@"\w(?<!&#?\w{1,8})""? *(;|\t)\s*""?\w|^(?!.*(,|=>)).*\w\s*[|，、；]\s*\w")]
    private static partial Regex WrongSeparator();

    [GeneratedRegex(@"^(?!.*=>).*\w\s*(<?[-–—]+>|[→⇒]|=\s+>)\s*\w|^(?!.*(,|=>)).*\w\s*=\s*\w")]
    private static partial Regex WrongArrow();
}
