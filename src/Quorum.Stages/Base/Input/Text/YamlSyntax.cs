using System.Text.RegularExpressions;
using YamlDotNet.Core;

namespace Quorum.Base.Input.Text;

/// <summary>Makes YamlDotNet accept what Elasticsearch accepts, and finds the line of a syntax error.</summary>
internal static partial class YamlSyntax
{
    public const string SyntaxHint =
        "write name: value, with a space after the colon; indent with spaces; put values such as * in quotes";

    /// <returns>A parser for the validated text, or null if the file is not valid YAML.</returns>
    public static Parser? Open(TextFile file, Findings findings)
    {
        var firstError = FirstError(file.Text);
        if (firstError is not { } first) return Parse(file.Text);

        if (first.Problem == JsonText.TooDeepMessage)
        {
            findings.Refuse(file.Path, (int)first.Line, first.Problem, first.Remedy);
            return null;
        }

        var indented = IndentEnclosedValues(file.Text);
        var remainingError = FirstError(indented);
        if (remainingError is not { } remaining) return Parse(indented);

        var (line, problem, remedy) = FirstPasteError(file) ?? remaining;
        findings.Refuse(file.Path, Math.Min((int)line, file.Lines.Count()), $"not valid YAML ({problem})", remedy);
        return null;
    }

    // Elasticsearch accepts any indentation on the later lines of a value in brackets or quotes. YamlDotNet does not.
    private static string IndentEnclosedValues(string text) =>
        EnclosedValue().Replace(text, found => found.Value.Replace("\n", $"\n{found.Groups["indent"]}  "));

    // YamlDotNet reports the wrong line for a misplaced tab or non-breaking space, so this method finds the correct line.
    private static SyntaxError? FirstPasteError(TextFile file)
    {
        foreach (var (number, text) in file.Lines)
        {
            if (text.StartsWith("```", StringComparison.Ordinal)) return new(number, "the fence of a Markdown code block", "delete it");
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

    internal sealed record SyntaxError(long Line, string Problem, string Remedy = SyntaxHint);
}
