using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorum.Base.Input.Settings;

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

    private readonly byte[] _bytes;
    private readonly List<int> _lineEnds = [];

    public JsonText(string text)
    {
        var standardJson = Token().Replace(text, ToStandardJson);
        _bytes = Encoding.UTF8.GetBytes(standardJson);
        for (var index = 0; index < _bytes.Length; index++)
        {
            if (_bytes[index] == '\n') _lineEnds.Add(index);
        }

        Problem = string.IsNullOrWhiteSpace(standardJson) ? (1, EmptyFileMessage) : FirstProblem();

        // JsonDocument uses this byte array without copying it. LineOf relies on that to find an element's position in the text.
        if (Problem is null) Root = JsonDocument.Parse(_bytes, new() { AllowTrailingCommas = true }).RootElement;
    }

    /// <summary>The root element, with duplicate property names preserved. Undefined if there is a <see cref="Problem"/>.</summary>
    public JsonElement Root { get; }

    /// <summary>The first syntax error, or null. The message never quotes the JSON, which may contain a secret.</summary>
    public (int Line, string Why)? Problem { get; }

    public static string TooDeepMessage => $"nested more than {MaxDepth} levels deep";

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
    private static string ToStandardJson(Match token)
    {
        if (token.Groups["kept"].Success) return token.Value;

        var script = token.Groups["script"];
        var replacement = script.Success ? JsonSerializer.Serialize(script.Value) : " ";
        return replacement + new string('\n', token.ValueSpan.Count('\n'));
    }

    private (int Line, string Why)? FirstProblem()
    {
        var reader = new Utf8JsonReader(_bytes, new() { AllowTrailingCommas = true, MaxDepth = MaxDepth + 1 });
        try
        {
            while (reader.Read())
            {
                var opensLevel = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
                if (opensLevel && reader.CurrentDepth == MaxDepth) return (LineAt(reader.TokenStartIndex), TooDeepMessage);

                // Decode the string, because the reader does not detect an unpaired surrogate otherwise.
                if (reader.ValueIsEscaped) reader.GetString();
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
            var offset = lineStart + (int)error.BytePositionInLine.GetValueOrDefault();
            return (line + 1, $"not valid JSON: {SyntaxErrorCause(offset)}");
        }
    }

    private string SyntaxErrorCause(int offset) => _bytes.AsSpan(Math.Min(offset, _bytes.Length)) switch
    {
        [] => "the text ends before every bracket and quote is closed",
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
        | ^[ \t]*(?i:PUT|POST|GET)[ \t]+/?_\S+
        """",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex Token();
}
