using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Images.Config;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorum.Declarations;

/// <summary>Reads a JSON or YAML file, and remembers the line of each value.</summary>
internal sealed partial class SourceFile(TextFile file, Findings findings)
{
    /// <summary>The cluster's answer adds a few levels, and may have 64.</summary>
    private const int MaxDepth = 48;

    private readonly Dictionary<JsonNode, int> _lines = [];

    public bool IsRefused { get; private set; }

    public string PlaceOf(JsonNode node) => findings.Place(file.Path, LineOf(node));

    public void Refuse(JsonNode? at, string problem, string remedy) => RefuseLine(LineOf(at), problem, remedy);

    /// <returns>Null when the file is refused.</returns>
    public JsonObject? Read()
    {
        var root = file.Path.EndsWith(".json", StringComparison.Ordinal) ? ReadJson() : ReadYaml();
        if (!IsRefused && root is not JsonObject) Refuse(root, "the file holds no object", "write the body of the request");
        return IsRefused ? null : (JsonObject?)root;
    }

    private int? LineOf(JsonNode? node) => node is null ? null : _lines.GetValueOrDefault(node, 1);

    private void RefuseLine(long? line, string problem, string remedy)
    {
        IsRefused = true;
        findings.Refuse(file.Path, (int?)line, problem, remedy);
    }

    private JsonNode? ReadJson()
    {
        // Elasticsearch's documentation has the request above the body, and scripts in triple quotes. No later line moves.
        var text = TripleQuoted().Replace(
            RequestLine().Replace(file.Text, "$1"),
            found => JsonSerializer.Serialize(found.Groups[1].Value) + new string('\n', found.ValueSpan.Count('\n')));
        var bytes = Encoding.UTF8.GetBytes(text);
        var json = new Utf8JsonReader(bytes, new() { CommentHandling = JsonCommentHandling.Skip, MaxDepth = MaxDepth });
        try
        {
            json.Read();
            var root = Value(ref json);
            json.Read();
            return root;
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // The parser's own message quotes the text, which may be a secret.
            var problem = json.CurrentDepth >= MaxDepth - 1 ? $"nested more than {MaxDepth} levels deep" : "not valid JSON";
            RefuseLine((error as JsonException)?.LineNumber + 1 ?? Line(json), problem, "check commas, quotes and brackets up to here");
            return null;
        }

        int Line(Utf8JsonReader reader) => bytes.AsSpan(0, (int)reader.TokenStartIndex).Count((byte)'\n') + 1;

        JsonNode? Value(ref Utf8JsonReader reader)
        {
            var line = Line(reader);
            switch (reader.TokenType)
            {
                case JsonTokenType.StartObject:
                    var map = new JsonObject();
                    while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
                    {
                        var (name, at) = (reader.GetString()!, Line(reader));
                        reader.Read();
                        Add(map, name, at, Value(ref reader));
                    }
                    return At(line, map);
                case JsonTokenType.StartArray:
                    var list = new JsonArray();
                    while (reader.Read() && reader.TokenType != JsonTokenType.EndArray) list.Add(Value(ref reader));
                    return At(line, list);
                default:
                    return At(line, reader.TokenType == JsonTokenType.String ? reader.GetString() : JsonNode.Parse(reader.ValueSpan));
            }
        }
    }

    private JsonNode? ReadYaml()
    {
        if (YamlSyntax.Open(file, findings) is not { } parser)
        {
            IsRefused = true;
            return null;
        }
        parser.Consume<StreamStart>();
        if (!parser.TryConsume<DocumentStart>(out _)) return new JsonObject();
        var root = Value(1);
        if (parser.TryConsume<DocumentEnd>(out _) && parser.Accept<DocumentStart>(out var second))
            RefuseLine(second.Start.Line, "a second document begins", "keep one in each file");
        return root;

        JsonNode? Value(int depth)
        {
            var start = parser.Consume<ParsingEvent>();
            var line = start.Start.Line;
            switch (start)
            {
                case Scalar { Style: ScalarStyle.Plain, Value: "" or "~" or "null" }:
                    return null;
                case Scalar scalar:
                    var isLiteral = scalar.Style == ScalarStyle.Plain && Literal().IsMatch(scalar.Value);
                    return At(line, isLiteral ? JsonNode.Parse(scalar.Value) : scalar.Value);
                case MappingStart when depth <= MaxDepth:
                    var map = new JsonObject();
                    while (!IsRefused && parser.TryConsume<Scalar>(out var name)) Add(map, name.Value, name.Start.Line, Value(depth + 1));
                    if (!IsRefused && !parser.TryConsume<MappingEnd>(out _))
                        RefuseLine(parser.Current?.Start.Line, "a name is not plain text", "put values such as {{field}} in quotes");
                    return At(line, map);
                case SequenceStart when depth <= MaxDepth:
                    var list = new JsonArray();
                    while (!IsRefused && !parser.TryConsume<SequenceEnd>(out _)) list.Add(Value(depth + 1));
                    return At(line, list);
                default:
                    var problem = start is AnchorAlias ? "aliases are not supported" : $"nested more than {MaxDepth} levels deep";
                    RefuseLine(line, problem, YamlSyntax.Form);
                    return null;
            }
        }
    }

    private void Add(JsonObject map, string name, long line, JsonNode? value)
    {
        if (!map.TryAdd(name, At(line, value))) RefuseLine(line, $"{name} is given twice", "keep one");
    }

    private JsonNode? At(long line, JsonNode? node)
    {
        if (node is not null) _lines[node] = (int)line;
        return node;
    }

    [GeneratedRegex(@"\A(\s*)(?:PUT|POST) +/?_\S+")]
    private static partial Regex RequestLine();

    [GeneratedRegex("\"\"\"(.*?)\"\"\"", RegexOptions.Singleline)]
    private static partial Regex TripleQuoted();

    [GeneratedRegex(@"\A(true|false|-?(0|[1-9][0-9]*)(\.[0-9]+)?)\z")]
    private static partial Regex Literal();
}
