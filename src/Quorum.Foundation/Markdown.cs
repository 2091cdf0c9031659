using System.Text.RegularExpressions;

namespace Quorum.Foundation;

/// <summary>Text for GitHub's step summary.</summary>
internal static class Markdown
{
    /// <summary>One line of plain text: nothing in it acts as Markdown or HTML.</summary>
    /// <remarks>Secrets are masked first, because they would not be recognised after escaping.</remarks>
    public static string Inline(string text) => Escape(Redaction.Shared.Apply(text));

    internal static string Escape(string text) => string.Concat(text.ReplaceLineEndings(" ").Select(character => character switch
    {
        '&' => "&amp;",
        '<' => "&lt;",
        '>' => "&gt;",
        // An unescaped @name would notify people.
        '@' => "&#64;",
        '|' or '`' or '*' or '[' or ']' or '\\' or '~' or '_' => $"\\{character}",
        _ => $"{character}",
    }));

    /// <summary>Lines as code. The fence is longer than any in the text, so that the text cannot close it.</summary>
    internal static string Block(string text, string language = "")
    {
        var longest = Regex.Matches(text, "`+").Select(run => run.Length).Append(2).Max();
        var fence = new string('`', longest + 1);
        return $"{fence}{language}\n{text.TrimEnd()}\n{fence}\n";
    }
}
