using System.Globalization;
using Quorum.Base.Input.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Quorum.Features.Images.Config;

/// <summary>
/// Converts Kibana's YAML into the subset of YAML that Elasticsearch accepts, so that one reader can handle both. Aliases are expanded,
/// empty values become empty strings, and a list of maps becomes a map with numeric keys.
/// </summary>
internal sealed class PlainYaml : IParser
{
    /// <summary>Limits on alias expansion, because aliases can make a short file expand without bound.</summary>
    private const int MaxExpansionSteps = 20_000, MaxDepth = 100;

    private readonly Queue<ParsingEvent> _events = new();
    private int _expansionSteps;

    private PlainYaml(IParser parser)
    {
        var documents = new YamlStream();
        documents.Load(parser);

        _events.Enqueue(new StreamStart());
        foreach (var root in documents.Select(document => document.RootNode))
        {
            _events.Enqueue(new DocumentStart(null, null, isImplicit: true, root.Start, root.Start));
            if (root is YamlMappingNode map) AddMap(map, Entries(map, depth: 0), depth: 0);
            else AddText(root is YamlScalarNode scalar ? scalar.Value : "a list", root);
            _events.Enqueue(new DocumentEnd(isImplicit: true));
        }

        _events.Enqueue(new StreamEnd());
    }

    public ParsingEvent? Current { get; private set; }

    /// <returns>A parser for the file, or null if its YAML is invalid or unsupported. The error is then added to the findings.</returns>
    public static IParser? Open(TextFile file, Findings findings)
    {
        var parser = YamlSyntax.Open(file, findings);
        if (parser is null) return null;

        try
        {
            return new PlainYaml(parser);
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            var line = (error as YamlException)?.Start.Line ?? parser.Current?.Start.Line ?? 1;
            var problem = $"not valid YAML ({error.Message.TrimEnd('.')})";
            findings.Refuse(file.Path, (int)line, problem, "rewrite this part as plain \"name: value\" lines, one for each setting");
            return null;
        }
    }

    public bool MoveNext()
    {
        Current = _events.Count > 0 ? _events.Dequeue() : null;
        return Current is not null;
    }

    private void Add(YamlNode node, int depth)
    {
        switch (node)
        {
            case YamlMappingNode { Children.Count: > 0 } map:
                AddMap(map, Entries(map, depth), depth);
                break;
            case YamlSequenceNode list when list.All(item => item is YamlScalarNode):
                _events.Enqueue(new SequenceStart(default, default, true, SequenceStyle.Flow, list.Start, list.Start));
                foreach (var item in list) Add(item, depth + 1);
                _events.Enqueue(new SequenceEnd());
                break;
            case YamlSequenceNode list:
                AddMap(list, list.Select(IndexedEntry), depth);
                break;
            default:
                AddText((node as YamlScalarNode)?.Value, node);
                break;
        }

        static Entry IndexedEntry(YamlNode item, int index) =>
            new(index.ToString(CultureInfo.InvariantCulture), item, item);
    }

    private void AddMap(YamlNode node, IEnumerable<Entry> entries, int depth)
    {
        RequireWithinLimits(node, depth);
        _events.Enqueue(new MappingStart(default, default, true, MappingStyle.Block, node.Start, node.Start));
        foreach (var entry in entries)
        {
            AddText(entry.Name, entry.Location);
            Add(entry.Value, depth + 1);
        }

        _events.Enqueue(new MappingEnd());
    }

    private void AddText(string? text, YamlNode location)
    {
        RequireWithinLimits(location, depth: 0);
        const ScalarStyle quoted = ScalarStyle.DoubleQuoted;
        _events.Enqueue(new Scalar(default, default, text ?? "", quoted, false, true, location.Start, location.Start));
    }

    /// <summary>Returns the map's own entries, and those that it takes from other maps with a merge key.</summary>
    private List<Entry> Entries(YamlMappingNode map, int depth)
    {
        RequireWithinLimits(map, depth);
        var entriesByIsMerge = map.Select(pair => new Entry(NameOf(pair.Key), pair.Key, pair.Value)).ToLookup(IsMerge);
        var merged = entriesByIsMerge[true]
            .SelectMany(entry => (entry.Value as YamlSequenceNode)?.Children ?? [entry.Value])
            .OfType<YamlMappingNode>()
            .SelectMany(other => Entries(other, depth + 1));
        return [.. entriesByIsMerge[false].Concat(merged).DistinctBy(entry => entry.Name)];

        static bool IsMerge(Entry entry) => entry.Name == "<<";
    }

    private static string NameOf(YamlNode key) =>
        (key as YamlScalarNode)?.Value ?? throw new YamlException(key.Start, key.End, "A key cannot be a list or a map");

    private void RequireWithinLimits(YamlNode node, int depth)
    {
        _expansionSteps++;
        if (_expansionSteps > MaxExpansionSteps || depth > MaxDepth)
            throw new YamlException(node.Start, node.End, "The file is too large after its aliases are expanded");
    }

    /// <param name="Location">The YAML node that provides the entry's line number.</param>
    private sealed record Entry(string Name, YamlNode Location, YamlNode Value);
}
