using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorum.Base.Input.Text;

/// <summary>Makes YamlDotNet accept what Elasticsearch accepts, and finds the line of a syntax error.</summary>
internal static partial class YamlSyntax
{
    public const string SyntaxHint =
        "write name: value, with a space after the colon; indent with spaces; put values such as * in quotes";

    private const string SlashesProblem = "// does not begin a comment in YAML", SlashesHint = "begin a comment with #";

    /// <returns>A parser for the validated text, or null if the file is not valid YAML.</returns>
    public static Parser? Open(TextFile file, Findings findings)
    {
        var text = file.Text;
        var error = FirstError(text);
        if (error is not null && error.Problem != JsonText.TooDeepMessage)
        {
            text = IndentEnclosedValues(HarmlessTabs().Replace(text, found => found.Value.Replace("\t", "")));
            error = FirstError(text) is { } remaining ? Explain(remaining, file) : null;
        }

        if ((error ?? FirstSlashComment(text)) is not var (line, problem, remedy)) return Parse(text);

        findings.Refuse(file.Path, Math.Min((int)line, file.Lines.Count()), problem, remedy);
        return null;
    }

    private static SyntaxError Explain(SyntaxError error, TextFile file)
    {
        var cause = FirstPasteError(file, error.Line) ?? error;
        return cause with { Problem = $"not valid YAML ({cause.Problem})" };
    }

    /// <summary>Finds a comment that YAML reads as part of a name or a value. In a script, the slashes do begin a comment.</summary>
    private static SyntaxError? FirstSlashComment(string text)
    {
        if (!SlashComment().IsMatch(text)) return null;

        var parser = Parse(text);
        for (Scalar? previous = null; parser.MoveNext(); previous = parser.Current as Scalar)
        {
            var isScript = previous?.Value is "source" or "script" or "if";
            if (isScript || parser.Current is not Scalar { Style: ScalarStyle.Plain } scalar) continue;
            if (SlashComment().IsMatch(scalar.Value)) return new(scalar.Start.Line, SlashesProblem, $"{SlashesHint}, or quote the value");
        }

        return null;
    }

    // Elasticsearch accepts any indentation on the later lines of a value in brackets or quotes. YamlDotNet does not.
    private static string IndentEnclosedValues(string text) =>
        EnclosedValue().Replace(text, found => found.Value.Replace("\n", $"\n{found.Groups["indent"]}  "));

    // YamlDotNet reports the wrong line for a misplaced tab or non-breaking space, so this method finds the correct line.
    private static SyntaxError? FirstPasteError(TextFile file, long reportedLine)
    {
        foreach (var (number, text) in file.Lines)
        {
            if (text.StartsWith("```", StringComparison.Ordinal)) return new(number, "the fence of a Markdown code block", "delete it");

            // Slashes elsewhere in the file may be a script's comment.
            if (reportedLine - number is 0 or 1 && text.TrimStart() is ['/', '/', ..]) return new(number, SlashesProblem, SlashesHint);
            if (InvalidWhitespace().IsMatch(text))
                return new(number, "a tab or a non-breaking space is used instead of a normal space");
        }

        return null;
    }

    private static Parser Parse(string text) => new(new StringReader(text.EndsWith('\n') ? text : text + "\n"));

    /// <summary>
    /// Returns the first syntax error, or null. It stops as soon as the text is nested too deeply, because the parser
    /// gets slower with each level.
    /// </summary>
    public static SyntaxError? FirstError(string text)
    {
        var parser = Parse(text);
        try
        {
            var depth = 0;
            while (parser.MoveNext())
            {
                // Allow two extra levels, because YamlDotNet also counts the YAML stream and the document as nesting levels.
                depth += parser.Current!.NestingIncrease;
                if (depth > JsonText.MaxDepth + 2)
                    return new(parser.Current.Start.Line, JsonText.TooDeepMessage, "check that it is the file you meant");
            }

            return null;
        }
        catch (YamlException error)
        {
            var isEscape = error.Message.Contains("escape") || error.Message.Contains("hexadecimal");
            return new(error.Start.Line, error.Message.TrimEnd('.'), isEscape ? JsonText.DoubleBackslashHint : SyntaxHint);
        }
        catch (ArgumentException)
        {
            return new(
                parser.Current?.Start.Line ?? 1,
                @"a \u escape is only half of a surrogate pair",
                "replace the escape with the character itself");
        }
        catch (InvalidOperationException)
        {
            return new(parser.Current?.Start.Line ?? 1, "a closing bracket may be missing");
        }
    }

    [GeneratedRegex(
        """^(?<indent> {0,80})[\w.-]+: +([\[{](?>"[^"]*"|'[^']*'|\s#.*|[^][{}])*[]}]|"(\\[\s\S]|[^"\\])*"|'(''|[^'])*')""",
        RegexOptions.Multiline)]
    private static partial Regex EnclosedValue();

    [GeneratedRegex(@"^ *\t\s*[^\s#]|^[^#]*:\u00A0")]
    private static partial Regex InvalidWhitespace();

    // Matches the indentation of an empty line or of a comment, where a tab has no meaning.
    [GeneratedRegex(@"^[ \t]+(?=#|$)", RegexOptions.Multiline)]
    private static partial Regex HarmlessTabs();

    [GeneratedRegex(@"(\A|\s)//(\s|\z)|\s//\w")]
    private static partial Regex SlashComment();

    internal sealed record SyntaxError(long Line, string Problem, string Remedy = SyntaxHint);
}
