using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorum.Input.Settings;

/// <summary>
/// Reads JSON as people write it and as Kibana's Console takes it: with comments, trailing commas, triple quotes and
/// the request above the body. It knows the line of each part.
/// </summary>
internal sealed partial class JsonText
{
    /// <summary>The cluster's answer adds a few levels to this, and may have at most 64.</summary>
    public const int MaxDepth = 48;

    public const string Empty = "the file is empty";

    private readonly byte[] _bytes;
    private readonly List<int> _lineEnds = [];

    public JsonText(string text)
    {
        var plain = Token().Replace(text, Plain);
        _bytes = Encoding.UTF8.GetBytes(plain);
        for (var index = 0; index < _bytes.Length; index++)
        {
            if (_bytes[index] == '\n') _lineEnds.Add(index);
        }

        Problem = string.IsNullOrWhiteSpace(plain) ? (1, Empty) : FirstProblem();

        // The document keeps these very bytes, so the position of an element tells its line.
        if (Problem is null) Root = JsonDocument.Parse(_bytes, new() { AllowTrailingCommas = true }).RootElement;
    }

    /// <summary>The root is undefined when there is a <see cref="Problem"/>. It keeps duplicate names.</summary>
    public JsonElement Root { get; }

    /// <summary>The reason never quotes the text, which may be a secret.</summary>
    public (int Line, string Why)? Problem { get; }

    public static string TooDeep => $"nested more than {MaxDepth} levels deep";

    public int LineOf(JsonElement value) => LineOf(JsonMarshal.GetRawUtf8Value(value));

    // An empty name has no position of its own.
    public int LineOf(JsonProperty pair) =>
        pair.NameEquals("") ? LineOf(pair.Value) : LineOf(JsonMarshal.GetRawUtf8PropertyName(pair));

    private int LineOf(ReadOnlySpan<byte> part) => _bytes.AsSpan().Overlaps(part, out var offset) ? LineAt(offset) : 1;

    private int LineAt(long offset)
    {
        var index = _lineEnds.BinarySearch((int)offset);
        var linesBefore = index < 0 ? ~index : index;
        return linesBefore + 1;
    }

    /// <summary>Returns what replaces a token in plain JSON. It keeps the line ends, so no later line moves.</summary>
    private static string Plain(Match token)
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
                if (opensLevel && reader.CurrentDepth == MaxDepth) return (LineAt(reader.TokenStartIndex), TooDeep);

                // The reader notices half a surrogate pair only when it decodes the text.
                if (reader.ValueIsEscaped) reader.GetString();
            }

            return null;
        }
        catch (InvalidOperationException)
        {
            return (LineAt(reader.TokenStartIndex), @"not valid JSON: a \u escape is half a character");
        }
        catch (JsonException error)
        {
            var line = (int)error.LineNumber.GetValueOrDefault();
            var lineStart = line == 0 ? 0 : _lineEnds[line - 1] + 1;
            var offset = lineStart + (int)error.BytePositionInLine.GetValueOrDefault();
            return (line + 1, $"not valid JSON: {Cause(offset)}");
        }
    }

    private string Cause(int offset) => _bytes.AsSpan(Math.Min(offset, _bytes.Length)) switch
    {
        [] => "it ends before every bracket and quote is closed",
        [> 127, ..] => "this line has a pasted character, such as a curly quote or a non-breaking space",
        [(byte)'\'', ..] => "names and text need double quotes",
        _ => "a comma, quote or bracket is missing or too many, here or just before",
    };

    // Strings are matched so that nothing in them counts as a comment.
    // A comment that is never closed is kept, and the parser refuses it.
    [GeneratedRegex(
        """"
        """(?<script>[\s\S]*?)""" | (?<kept>"(?>[^"\\\n]|\\.)*"?)
        | (?://|\#)[^\r\n]* | /\*[\s\S]*?\*/ | (?<kept>/\*[\s\S]*)
        | ^[ \t]*(?i:PUT|POST|GET)[ \t]+/?_\S+
        """",
        RegexOptions.IgnorePatternWhitespace | RegexOptions.Multiline)]
    private static partial Regex Token();
}
