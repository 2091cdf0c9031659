namespace Quorum.Features.Declarations.Known;

/// <summary>
/// Finds Mustache syntax errors in a search template. Elasticsearch stores such a template, but every search with it fails.
/// </summary>
internal static class MustacheSyntax
{
    private const string Open = "{{", Close = "}}";

    /// <param name="Tag">The text of the tag, or its beginning.</param>
    /// <param name="Offset">Where the tag begins in the template.</param>
    internal sealed record SyntaxError(string Tag, int Offset, string Problem, string Remedy);

    /// <returns>The first error, or null. Text after a tag that changes the delimiters is not checked.</returns>
    public static SyntaxError? Check(string template)
    {
        var sections = new Stack<(string Name, string Tag, int Offset)>();
        var end = 0;
        while (template.IndexOf(Open, end, StringComparison.Ordinal) is var offset and >= 0)
        {
            var contentStart = offset + Open.Length;
            var close = template.IndexOf(Close, contentStart, StringComparison.Ordinal);
            if (close < 0) return new(Open, offset, "a tag is never closed", $"end it with {Close}");

            end = close + Close.Length;
            var tag = template[offset..end];
            if (close == contentStart) return new(tag, offset, "a tag is empty", "write a name between the braces");

            // A name cannot contain a brace, so this tag is unclosed and extends into the JSON after it.
            var name = template[(contentStart + 1)..close].Trim();
            if (template[contentStart] is not ('!' or '=') && name.AsSpan().ContainsAny('{', '}'))
            {
                var start = string.Concat(tag.TakeWhile((character, position) => position <= Open.Length || !"{}\n".Contains(character)));
                return new(start, offset, $"the tag {start.TrimEnd()} is never closed", $"end it with {Close}");
            }

            switch (template[contentStart])
            {
                case '=':
                    return null;
                case '{' when !template.AsSpan(end).StartsWith('}'):
                    return new(
                        tag, offset, $"{tag} begins with three braces, and ends with two", "put a space after the JSON opening brace");
                case '#' or '^' or '?' or '<' or '$':
                    sections.Push((name, tag, offset));
                    break;
                case '/':
                    if (!sections.TryPop(out var open)) return new(tag, offset, $"{tag} closes no section", "delete it");
                    if (open.Name != name)
                        return new(tag, offset, $"{tag} does not close {open.Tag}", $"write {ClosingTag(open.Name)} first");
                    break;
            }
        }

        return sections.TryPop(out var unclosed)
            ? new(unclosed.Tag, unclosed.Offset, $"{unclosed.Tag} is never closed", $"add {ClosingTag(unclosed.Name)}")
            : null;
    }

    private static string ClosingTag(string section) => $"{Open}/{section}{Close}";
}
