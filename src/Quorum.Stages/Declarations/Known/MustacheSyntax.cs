namespace Quorum.Declarations.Known;

/// <summary>
/// Finds Mustache syntax errors in a search template. Elasticsearch stores such a template, but every search with it fails.
/// </summary>
internal static class MustacheSyntax
{
    private const string Open = "{{", Close = "}}";

    /// <param name="Tag">The text of the tag, or its beginning.</param>
    /// <param name="At">Where the tag begins in the template.</param>
    internal sealed record SyntaxError(string Tag, int At, string Problem, string Remedy);

    /// <returns>The first error, or null. Text after a tag that changes the delimiters is not checked.</returns>
    public static SyntaxError? Check(string template)
    {
        var sections = new Stack<(string Name, string Tag, int At)>();
        var end = 0;
        while (template.IndexOf(Open, end, StringComparison.Ordinal) is var at and >= 0)
        {
            var inside = at + Open.Length;
            var close = template.IndexOf(Close, inside, StringComparison.Ordinal);
            if (close < 0) return new(Open, at, "a tag is never closed", $"end it with {Close}");

            end = close + Close.Length;
            var tag = template[at..end];
            if (close == inside) return new(tag, at, "a tag is empty", "write a name between the braces");

            // A name cannot contain a brace, so this tag is unclosed and extends into the JSON after it.
            var name = template[(inside + 1)..close].Trim();
            if (template[inside] is not ('!' or '=') && name.AsSpan().ContainsAny('{', '}'))
            {
                var start = string.Concat(tag.TakeWhile((sign, place) => place <= Open.Length || !"{}\n".Contains(sign)));
                return new(start, at, $"the tag {start.TrimEnd()} is never closed", $"end it with {Close}");
            }

            switch (template[inside])
            {
                case '=':
                    return null;
                case '{' when !template.AsSpan(end).StartsWith('}'):
                    return new(tag, at, $"{tag} begins with three braces, and ends with two", "put a space after the JSON opening brace");
                case '#' or '^' or '?' or '<' or '$':
                    sections.Push((name, tag, at));
                    break;
                case '/':
                    if (!sections.TryPop(out var open)) return new(tag, at, $"{tag} closes no section", "delete it");
                    if (open.Name != name) return new(tag, at, $"{tag} does not close {open.Tag}", $"write {EndOf(open.Name)} first");
                    break;
            }
        }

        return sections.TryPop(out var left) ? new(left.Tag, left.At, $"{left.Tag} is never closed", $"add {EndOf(left.Name)}") : null;
    }

    private static string EndOf(string section) => $"{Open}/{section}{Close}";
}
