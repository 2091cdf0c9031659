using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorum.Features.Declarations.Checks;

/// <summary>
/// Converts the syntax of Kibana's Console in a search template. <c>JsonText</c> cannot do that, because a template is JSON only
/// after its Mustache tags have been filled in.
/// </summary>
internal static partial class SearchTemplateText
{
    private const string Tag = @"\{\{!(?>[\s\S]*?(\}\}|\z))|\{\{[^{}]*\}\}";
    private const string SpaceOrComment = @"\s|(//|\#).*|/\*[\s\S]*?\*/";

    /// <summary>
    /// Removes # comments and trailing commas, and converts triple quotes and no-break spaces. Comments with slashes stay, because
    /// Elasticsearch accepts them.
    /// </summary>
    /// <returns>The same text if the template is not a JSON object, or if it has its own delimiters for tags.</returns>
    public static string ToJson(string template) =>
        ObjectStart().IsMatch(template) && !template.Contains("{{=") ? Token().Replace(template, Convert) : template;

    private static string Convert(Match token)
    {
        if (token.Groups["kept"].Success) return token.Value;
        if (token.Groups["space"].Success) return " ";

        var text = token.Groups["text"];
        return text.Success ? $"\"{TagOrSpecialCharacter().Replace(text.Value, Escape)}\"" : "";
    }

    private static string Escape(Match found) =>
        found.Length == 1 ? $"{JsonEncodedText.Encode(found.Value, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}" : found.Value;

    [GeneratedRegex($@"\A(?>({SpaceOrComment}|{Tag})*)\{{(?!\{{)")]
    private static partial Regex ObjectStart();

    // Tags, strings and comments with slashes are matched only so that nothing inside them is changed.
    [GeneratedRegex(
        $$""""
        """(?<text>[\s\S]*?)""" | (?<kept>{{Tag}} | "(?>{{Tag}}|[^"\\\n]|\\.)*"? | //.* | /\*[\s\S]*?(\*/|\z))
        | (?<space>[\u00A0\u2007\u202F]) | \#.* | ,(?=(?>({{SpaceOrComment}})*)[}\]])
        """",
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Token();

    [GeneratedRegex($@"{Tag}|[""\\\p{{Cc}}]")]
    private static partial Regex TagOrSpecialCharacter();
}
