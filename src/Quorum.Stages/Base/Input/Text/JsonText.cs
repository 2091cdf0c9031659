using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Text;

/// <summary>
/// Parses the relaxed JSON that Kibana's Console accepts, with comments, trailing commas, triple quotes and a request line above the body.
/// Tracks the line number of each element.
/// </summary>
internal sealed partial class JsonText
{
    /// <summary>
    /// The maximum nesting depth of a user's JSON file, such as an index template. Elasticsearch adds a few levels when it returns the
    /// template, and Quorum can parse responses only up to 64 levels.
    /// </summary>
    public const int MaxDepth = 48;

    public const string EmptyFileMessage = "the file is empty";
    public const string DoubleBackslashHint = @"write each backslash between double quotes twice, as in ""C:\\Data""";

    private const int AccountDigits = 12;

    private readonly byte[] _bytes;
    private readonly List<int> _lineEnds = [];

    public JsonText(string text)
    {
        WithoutComments = Token().Replace(text, token => ToStandardJson(token, text));
        _bytes = Encoding.UTF8.GetBytes(WithoutComments);
        for (var index = 0; index < _bytes.Length; index++)
        {
            if (_bytes[index] == '\n') _lineEnds.Add(index);
        }

        Problem = string.IsNullOrWhiteSpace(WithoutComments) ? (1, EmptyFileMessage) : FirstProblem(text);

        // JsonDocument uses this byte array without copying it. LineOf relies on that to find an element's position in the text.
        if (Problem is null) Root = JsonDocument.Parse(_bytes, new() { AllowTrailingCommas = true }).RootElement;
    }

    /// <summary>The root element, with duplicate property names preserved. Undefined if there is a <see cref="Problem"/>.</summary>
    public JsonElement Root { get; }

    /// <summary>The first syntax error, or null. The message never quotes the JSON, which may contain a secret.</summary>
    public (int Line, string Why)? Problem { get; }

    /// <summary>The text as standard JSON with the same line numbers, except that it may have trailing commas.</summary>
    public string WithoutComments { get; }

    /// <summary>The request line above the body, if there is one. Its path has neither the first slash nor the query.</summary>
    public (int Line, string Path)? Request { get; private set; }

    public static string TooDeepMessage => $"nested more than {MaxDepth} levels deep";

    /// <summary>Returns whether a file that is not named .json holds a request, or the body of a script or a synonym set.</summary>
    public static bool IsPasted(string text) => PasteStart().IsMatch(text);

    /// <summary>Returns whether a YAML file holds a JSON object with Console's comments or triple quotes, which YAML lacks.</summary>
    public static bool IsConsoleObject(string text)
    {
        var start = ObjectStart().Match(text);
        if (!start.Success || start.Groups["slashes"].Success) return start.Success;

        var mayNeedConsole = text.Contains("//") || text.Contains("/*") || text.Contains("\"\"\"");
        return mayNeedConsole && new JsonText(text).Problem is null;
    }

    /// <summary>Returns <see cref="WithoutComments"/> of a file, for a serializer that allows trailing commas.</summary>
    /// <exception cref="JsonException">The file has a syntax error. The message has its line.</exception>
    public static string ReadFile(string path)
    {
        var json = new JsonText(TextFile.ReadAll(path));
        return json.Problem is var (line, why) ? throw new JsonException($"line {line}: {why}") : json.WithoutComments;
    }

    public int LineOf(JsonElement value) => LineOf(JsonMarshal.GetRawUtf8Value(value));

    // A property name that is empty ("") cannot be located in the text, so use the line of the property's value.
    public int LineOf(JsonProperty pair) =>
        pair.NameEquals("") ? LineOf(pair.Value) : LineOf(JsonMarshal.GetRawUtf8PropertyName(pair));

    private int LineOf(ReadOnlySpan<byte> part) => _bytes.AsSpan().Overlaps(part, out var offset) ? LineAt(offset) : 1;

    private int LineAt(long offset)
    {
        var index = _lineEnds.BinarySearch((int)offset);
        var linesBefore = index < 0 ? ~index : index;
        return linesBefore + 1;
    }

    /// <summary>Converts a token to standard JSON. Line breaks are preserved, so that line numbers stay correct.</summary>
    private string ToStandardJson(Match token, string text)
    {
        if (token.Groups["kept"].Success) return token.Value;

        if (token.Groups["path"] is { Success: true } path)
            Request ??= (text.AsSpan(0, token.Index).Count('\n') + 1, Uri.UnescapeDataString(path.Value.Split('?')[0]));

        var script = token.Groups["script"];
        var replacement = script.Success ? JsonSerializer.Serialize(script.Value) : " ";
        return replacement + new string('\n', token.ValueSpan.Count('\n'));
    }

    /// <summary>Finds a paste that is more than one definition. The parser would only report a symptom of it.</summary>
    private static (int Line, string Why)? ProblemWithPaste(string text)
    {
        var requests = RequestLine().Matches(text);
        if (requests is [] || (requests is [var only] && Token().Match(only.Value) is { Success: true, Index: 0 })) return null;

        var wrong = requests.Take(2).Last();
        var why = requests.Count > 1 ? "a second request begins here; keep one definition in each file"
            : "this is a curl command, or a request that stores no definition; keep only the JSON body, without quotes around it";
        return (text.AsSpan(0, wrong.Index).Count('\n') + 1, why);
    }

    private (int Line, string Why)? FirstProblem(string text)
    {
        var reader = new Utf8JsonReader(_bytes, new() { AllowTrailingCommas = true, MaxDepth = MaxDepth + 1 });
        var validBytes = 0;
        try
        {
            while (reader.Read())
            {
                var opensLevel = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
                if (opensLevel && reader.CurrentDepth == MaxDepth) return (LineAt(reader.TokenStartIndex), TooDeepMessage);

                // Decode the string, because the reader does not detect an unpaired surrogate otherwise.
                if (reader.ValueIsEscaped) reader.GetString();
                validBytes = (int)reader.BytesConsumed;
            }

            return null;
        }
        catch (InvalidOperationException)
        {
            return (LineAt(reader.TokenStartIndex), @"not valid JSON: a \u escape is only half of a surrogate pair");
        }
        catch (JsonException error)
        {
            var line = (int)error.LineNumber.GetValueOrDefault();
            var lineStart = line == 0 ? 0 : _lineEnds[line - 1] + 1;
            var offset = Math.Min(lineStart + (int)error.BytePositionInLine.GetValueOrDefault(), _bytes.Length);
            var nextWord = BareWord().Match(Encoding.UTF8.GetString(_bytes.AsSpan(validBytes))).Groups["word"].Value;
            var cause = ProblemWithWord(nextWord) ?? SyntaxErrorCause(offset, reader.CurrentDepth);
            return ProblemWithPaste(text) ?? (line + 1, $"not valid JSON: {cause}");
        }
    }

    /// <summary>Explains a word without quotes. It is named only if it cannot be a secret.</summary>
    private static string? ProblemWithWord(string word) => word.ToLowerInvariant() switch
    {
        _ when word is "true" or "false" or "null" => null,
        "true" or "false" or "null" or "none" or "undefined" => $"JSON does not know {word}; write true, false or null, in lower case",
        "nan" or "infinity" or "-infinity" => $"{word} is not a number in JSON; put it in double quotes",
        "http/1.0" or "http/1.1" or "http/2" => $"{word} belongs to neither the request's path nor its body; delete it",
        ['0', >= '0' and <= '9', ..] when word.All(char.IsAsciiDigit) =>
            $"{(word.Length == AccountDigits ? word : "a number")} begins with 0; put it in double quotes, or delete that zero",
        [>= 'a' and <= 'z', ..] => "a word is not in double quotes, or a quote is missing just before it",
        _ => null,
    };

    private string SyntaxErrorCause(int offset, int depth) => _bytes.AsSpan(offset) switch
    {
        [] => "the text ends before every bracket and quote is closed",
        _ when OpenEscape().IsMatch(Encoding.UTF8.GetString(_bytes, 0, offset)) => DoubleBackslashHint,
        [(byte)'\n' or (byte)'\r' or (byte)'\t', ..] => "a string is not closed, or needs triple quotes for its line break or tab",
        [(byte)'{', ..] when depth == 0 => "a second object begins here; keep one in each file",
        [(byte)'`', ..] => "this is the fence of a Markdown code block; delete it",
        [(byte)'<', (byte)'<', ..] => "this is git's conflict marker; finish the merge",
        [> 127, ..] => "this line has a pasted character, such as a curly quote or a non-breaking space",
        [(byte)'\'', ..] => "names and strings need double quotes",
        _ => "there is a missing or extra comma, quote or bracket, here or just before",
    };

    // The pattern also matches JSON strings, so that // inside a string is not removed as a comment. An unclosed /* comment is left in the
    // text, where it causes a syntax error.
    [GeneratedRegex(
        """"
        """(?<script>[\s\S]*?)""" | (?<kept>"(?>[^"\\\n]|\\.)*"?)
        | (?://|\#)[^\r\n]* | /\*[\s\S]*?\*/ | (?<kept>/\*[\s\S]*)
        | ^[ \t]*(?i:PUT|POST|GET)[ \t]+/?(?<path>_\S+) | ^[ \t]*(PUT|GET)[ \t]+/?(?<path>[^\s/{]+)(?![^\s{])
        """",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex Token();

    [GeneratedRegex(@"^[ \t$]*(PUT|POST|GET|DELETE|HEAD|curl(\.exe)?)[ \t]+\S+", RegexOptions.Multiline)]
    private static partial Regex RequestLine();

    // Comments may come first. A request line has nothing after its path, unlike the synonym rule "get _all, everything".
    [GeneratedRegex("""
        \A(?>(\s|(//|\#).*|/\*[\s\S]*?\*/)*)((?i:PUT|POST|GET|DELETE)[ \t]+/?([^\s/]+/)*_[^\s,]+[ \t]*(\n|\{|\#|//|HTTP/|\z)
        | (PUT|GET)[ \t]+[^\s,{]+\s*\{
        | (\$[ ])?curl(\.exe)?[ \t]+(-|["']|\S+:) | \{\s*"(script|_id|synonyms_set|count)"\s*:)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex PasteStart();

    [GeneratedRegex(@"\\(u[0-9a-fA-F]{0,3})?\z", RegexOptions.RightToLeft)]
    private static partial Regex OpenEscape();

    [GeneratedRegex(@"\A(?>(\s|#.*|(?<slashes>//.*|/\*[\s\S]*?\*/))*)\{")]
    private static partial Regex ObjectStart();

    [GeneratedRegex(@"\A[\s,:]*(?<word>[\w./-]+)")]
    private static partial Regex BareWord();
}
