using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Foundation;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorum.Features.Declarations;

/// <summary>Reads a file of <c>cluster/</c>, and remembers the line of each value.</summary>
internal sealed partial class SourceFile(TextFile file, Findings findings)
{
    private const string EmptyFileHint = "add the definition, or delete the file to remove the definition from the cluster";
    private const string QuoteHint = "put the value in quotes";
    private const string PastedSpaceProblem = "this line has a non-breaking space, which YAML reads as a letter";

    private readonly Dictionary<JsonNode, int> _lines = [];

    /// <summary>A placeholder that carries the line of each empty value. A list's first empty item has an empty name.</summary>
    private readonly Dictionary<(JsonNode Parent, string Name), JsonNode> _emptyValues = [];

    private readonly HashSet<JsonNode> _unquotedValues = [];

    private long? _lineWithPastedSpace;

    public bool IsRefused { get; private set; }

    /// <inheritdoc cref="JsonText.Request"/>
    public (int Line, string Path)? Request { get; private set; }

    /// <summary>Returns whether the value is YAML text without quotes.</summary>
    public bool IsUnquoted(JsonNode value) => _unquotedValues.Contains(value);

    /// <summary>Gives a value that replaces another the other's line.</summary>
    public JsonNode InPlaceOf(JsonNode original, JsonNode replacement) => RecordLine(LineOf(original)!.Value, replacement)!;

    /// <summary>Turns each of these fields into a list if it is a block of lines, which Elasticsearch would read as one item.</summary>
    public void ReadLinesAsItems(JsonNode? parent, params string[] fields)
    {
        foreach (var field in fields)
        {
            if (parent is JsonObject map && map[field] is JsonValue block && JsonTree.LinesOf(block) is { } lines)
                map[field] = InPlaceOf(block, new JsonArray([.. lines.Select(line => (JsonNode)line)]));
        }
    }

    public string LocationOf(JsonNode node) => findings.Place(file.Path, LineOf(node));

    /// <summary>Returns a node at which to report an empty value, because null has no line of its own.</summary>
    /// <param name="path">The value's name or dotted path below the parent. Leave it out for an item of a list.</param>
    public JsonNode PlaceOfEmpty(JsonNode parent, string path = "")
    {
        if (_emptyValues.TryGetValue((parent, path), out var place)) return place;

        var placesBelow =
            from pair in parent as JsonObject ?? []
            where pair.Value is JsonObject && path.StartsWith($"{pair.Key}.", StringComparison.Ordinal)
            select PlaceOfEmpty(pair.Value!, path[(pair.Key.Length + 1)..]);
        return placesBelow.FirstOrDefault(parent);
    }

    public void Refuse(JsonNode? node, string problem, Remedy remedy) => RefuseLine(LineOf(node), problem, remedy);

    /// <summary>Refuses each item of a list, or a single value, for which the function returns a problem.</summary>
    /// <param name="items">The items, if the caller has split the value in its own way.</param>
    public void RefuseEach(JsonNode? value, Func<string, Problem?> problemWith, IEnumerable<string>? items = null)
    {
        foreach (var problem in (items ?? JsonTree.Texts(value)).Select(problemWith).OfType<Problem>())
            Refuse(value, problem.What, problem.Remedy);
    }

    public void Warn(JsonNode node, string problem, Remedy remedy) =>
        findings.Warn(file.Path, LineOf(node), problem, remedy);

    /// <returns>Null if the file is invalid. The error is added to the findings.</returns>
    public JsonObject? Read()
    {
        var isYaml = Path.GetExtension(file.Path).ToLowerInvariant() is ".yml" or ".yaml";
        var root = !isYaml || JsonText.IsPasted(file.Text) || JsonText.IsConsoleObject(file.Text) ? ReadJson() : ReadYaml();
        if (!IsRefused && root is not JsonObject)
            Refuse(root, "the file does not contain an object", "write the body of the Elasticsearch PUT request");

        return IsRefused ? null : (JsonObject?)root;
    }

    /// <summary>Reports an error in a substring of a multi-line value, at the substring's own line if that line can be found.</summary>
    /// <param name="occurrenceIndex">The number of earlier occurrences of the substring in the value.</param>
    public void RefuseSubstring(JsonNode text, string substring, int occurrenceIndex, string problem, Remedy remedy)
    {
        var lines = file.Lines.Skip(LineOf(text)!.Value - 1)
            .SelectMany(line => Enumerable.Repeat((int?)line.Number, line.Text.AsSpan().Count(substring)));
        RefuseLine(lines.ElementAtOrDefault(occurrenceIndex) ?? LineOf(text), problem, remedy);
    }

    /// <summary>Builds a request body from synonym rules in Solr format, or from a search template.</summary>
    /// <returns>Null if the file is invalid. The error is added to the findings.</returns>
    public JsonObject? ReadPlainText(Kind kind)
    {
        if (string.IsNullOrWhiteSpace(file.Text))
        {
            RefuseLine(1, JsonText.EmptyFileMessage, EmptyFileHint);
            return null;
        }

        new PlainTextReview(file.Path, file.Lines, findings).CheckMarkers();
        if (kind == Kind.Script) return new() { ["script"] = new JsonObject { ["lang"] = "mustache", ["source"] = file.Text } };

        var rules = from line in file.Lines
                    let rule = line.Text.Trim()
                    where rule is not ([] or ['#', ..])
                    select RecordLine(line.Number, new JsonObject { ["synonyms"] = rule });
        return new() { ["synonyms_set"] = new JsonArray([.. rules]) };
    }

    public void CheckSynonyms(IEnumerable<JsonNode> rules) =>
        new PlainTextReview(file.Path, rules.Select(rule => (LineOf(rule)!.Value, $"{rule["synonyms"]}")), findings).CheckSynonyms();

    /// <summary>Returns a value's line number. A value that was added after parsing gets its parent's line.</summary>
    private int? LineOf(JsonNode? node)
    {
        if (node is null) return null;

        return _lines.TryGetValue(node, out var line) ? line : LineOf(node.Parent) ?? 1;
    }

    public void RefuseLine(long? line, string problem, Remedy remedy)
    {
        // A pasted space changes the file's structure, so the other errors would only be its symptoms, often on other lines.
        if (_lineWithPastedSpace is null) findings.Refuse(file.Path, (int?)line, problem, $"{remedy}");
        else if (!IsRefused) findings.Refuse(file.Path, (int)_lineWithPastedSpace, PastedSpaceProblem, "replace it with a normal space");

        IsRefused = true;
    }

    private JsonNode? ReadJson()
    {
        var json = new JsonText(file.Text);
        Request = json.Request;
        if (json.Problem is null) return ReadJsonValue(json, json.Root);

        var (line, why) = json.Problem.Value;
        RefuseLine(line, why, why == JsonText.EmptyFileMessage ? EmptyFileHint : "correct it");
        return null;
    }

    private JsonNode? ReadJsonValue(JsonText json, JsonElement element)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                var map = new JsonObject();
                foreach (var pair in element.EnumerateObject())
                    Add(map, pair.Name, json.LineOf(pair), ReadJsonValue(json, pair.Value));
                return RecordLine(json.LineOf(element), map);
            case JsonValueKind.Array:
                var items = element.EnumerateArray().Select(item => ReadJsonValue(json, item));
                return RecordLine(json.LineOf(element), new JsonArray([.. items]));
            default:
                return RecordLine(json.LineOf(element), JsonValue.Create(element));
        }
    }

    private JsonNode? ReadYaml()
    {
        var parser = YamlSyntax.Open(file, findings);
        if (parser is null)
        {
            IsRefused = true;
            return null;
        }

        parser.Consume<StreamStart>();
        JsonNode? root = null;
        while (!IsRefused && parser.TryConsume<DocumentStart>(out var document))
        {
            // A --- line before or after the content starts an empty YAML document, which is allowed.
            if (root is null || IsAtEmptyValue(parser)) root = ReadYamlValue(parser) ?? root;
            else RefuseLine(document.Start.Line, "a second YAML document begins here", "keep one document in each file");

            parser.TryConsume<DocumentEnd>(out _);
        }

        if (!IsRefused && root is null) RefuseLine(1, JsonText.EmptyFileMessage, EmptyFileHint);
        return root;
    }

    private static bool IsAtEmptyValue(IParser parser) => parser.Accept<Scalar>(out var scalar) && scalar.Value == "";

    private JsonNode? ReadYamlValue(IParser parser)
    {
        var start = parser.Consume<ParsingEvent>();
        var line = start.Start.Line;
        NotePastedSpace(start);
        switch (start)
        {
            case Scalar scalar when YamlScalar.TryRead(scalar, out var value):
                if (scalar is { Style: ScalarStyle.Plain, Tag.IsEmpty: true } && value is not null) _unquotedValues.Add(value);
                if (YamlScalar.HasLeadingZero(scalar)) RefuseLeadingZeros(line);
                if (scalar is { Style: ScalarStyle.Plain, Value: ['“' or '„' or '‘' or '«', _, .., '”' or '“' or '’' or '‘' or '»'] })
                    RefuseLine(line, "YAML reads curly quotes as part of the value", "write straight quotes");
                return RecordLine(line, value);
            case NodeEvent node when HasUnusableTag(node):
                RefuseLine(
                    line, "YAML reads a leading ! as a tag, and this tag is unknown or does not match the value", QuoteHint);
                return null;
            case MappingStart:
                return RecordLine(line, ReadYamlMapping(parser));
            case SequenceStart:
                return RecordLine(line, ReadYamlSequence(parser));
            case AnchorAlias:
                RefuseLine(
                    line,
                    "YAML aliases are not supported",
                    "write the value out instead of the alias; if you meant a pattern that begins with *, put it in quotes");
                return null;
            default:
                RefuseLine(line, "this value cannot be converted to JSON", QuoteHint);
                return null;
        }
    }

    private void NotePastedSpace(ParsingEvent token)
    {
        if (token is Scalar { Style: ScalarStyle.Plain } scalar && PastedSpace().IsMatch(scalar.Value))
            _lineWithPastedSpace ??= scalar.Start.Line;
    }

    private static bool HasUnusableTag(NodeEvent node) =>
        !node.Tag.IsEmpty && node.Tag.Value is not (YamlScalar.TagPrefix + "map" or YamlScalar.TagPrefix + "seq");

    private void RefuseLeadingZeros(long line) =>
        findings.Refuse(
            file.Path, (int)line, "this value is read as a number, and loses its leading zeros", $"delete the zeros, or {QuoteHint}");

    private JsonObject ReadYamlMapping(IParser parser)
    {
        var map = new JsonObject();
        while (!IsRefused && parser.TryConsume<Scalar>(out var name))
        {
            NotePastedSpace(name);
            Add(map, name.Value, name.Start.Line, ReadYamlValue(parser));
        }

        if (IsRefused || parser.TryConsume<MappingEnd>(out _)) return map;

        RefuseLine(
            parser.Current?.Start.Line,
            "YAML reads part of this line as a key that is not plain text",
            "if a value begins with braces, such as {{field}}, put it in quotes");
        return map;
    }

    private JsonArray ReadYamlSequence(IParser parser)
    {
        var list = new JsonArray();
        while (!IsRefused && !parser.TryConsume<SequenceEnd>(out _))
        {
            parser.Accept<ParsingEvent>(out var item);
            list.Add(ReadYamlValue(parser));
            if (list[^1] is null) RecordEmptyValue(list, "", item!.Start.Line);
        }

        return list;
    }

    private void Add(JsonObject map, string name, long line, JsonNode? value)
    {
        if (!map.TryAdd(name, RecordLine(line, value))) RefuseLine(line, $"{name} is given twice", "keep one");
        if (value is null) RecordEmptyValue(map, name, line);
    }

    private void RecordEmptyValue(JsonNode parent, string name, long line) =>
        _emptyValues.TryAdd((parent, name), RecordLine(line, new JsonObject())!);

    private JsonNode? RecordLine(long line, JsonNode? node)
    {
        if (node is not null) _lines[node] = (int)line;
        return node;
    }

    // Matches a non-breaking space that is meant as indentation, or as the space after a colon or a dash.
    [GeneratedRegex(@"^(-|[\w.@""'-]+:)?[\u00A0\u2007\u202F]")]
    private static partial Regex PastedSpace();
}
