using System.Security.Cryptography;
using System.Text;

namespace Quorum.Rollout.Observing;

/// <summary>The <c>node.attr</c> settings that a slot will have with its next task definition.</summary>
/// <param name="Values">The attribute values by name. A value is null if it is only known once the node runs.</param>
/// <param name="IsComplete">True if the list is complete, because nothing else in the image can set an attribute.</param>
internal sealed record PlannedAttributes(IReadOnlyDictionary<string, string?> Values, bool IsComplete)
{
    /// <summary>Adds a node group's <c>node.attr</c> values, which override those in <c>elasticsearch.yml</c>.</summary>
    public PlannedAttributes With(IReadOnlyDictionary<string, string> groupAttributes)
    {
        var values = Values.ToDictionary();
        foreach (var (name, value) in groupAttributes) values[name] = value;
        return this with { Values = values };
    }
}

/// <summary>Returns a node's attribute: an empty string if the node lacks it, and null if its value is not known.</summary>
internal delegate string? NodeAttributes(string name);

/// <summary>The <c>require</c>, <c>include</c> and <c>exclude</c> settings of an index or of the cluster.</summary>
internal sealed class AllocationFilter
{
    private const string Infix = ".routing.allocation.";
    private const int KeyBytes = 3;

    private readonly List<Rule> _rules;

    private AllocationFilter(List<Rule> rules) => _rules = rules;

    /// <summary>
    /// Identifies the allocation filter in a roll's saved progress. The key omits node names, because draining a node changes the names in
    /// the filter.
    /// </summary>
    public string Key => field ??= ComputeKey();

    /// <summary>The id of the node that <c>require._id</c> names, as ILM sets it for a shrink.</summary>
    public string? RequiredId => _rules.Find(rule => rule is { Kind: "require", Attribute: "_id" })?.Patterns[0];

    public IEnumerable<string> SettingNames => _rules.Select(rule => rule.Text.Split('=')[0]);

    /// <param name="settings">The settings, each written as <c>name=value</c>.</param>
    /// <returns>Null when none of the settings is a filter. Tier settings do not count as filters.</returns>
    public static AllocationFilter? Of(IEnumerable<string> settings)
    {
        var rules = settings.Order(StringComparer.Ordinal).Select(ParseRule).OfType<Rule>().ToList();
        return rules.Count == 0 ? null : new(rules);
    }

    /// <summary>Matches as Elasticsearch does, whose only wildcard is the asterisk. An empty value is a missing attribute.</summary>
    public static bool Matches(string pattern, string value)
    {
        var parts = pattern.Split('*');
        if (parts.Length == 1) return pattern == value;
        if (value.Length == 0 || !value.StartsWith(parts[0], StringComparison.Ordinal)) return false;

        var rest = value.AsSpan(parts[0].Length);
        foreach (var part in parts[1..^1])
        {
            var start = rest.IndexOf(part, StringComparison.Ordinal);
            if (start < 0) return false;

            rest = rest[(start + part.Length)..];
        }

        return rest.EndsWith(parts[^1], StringComparison.Ordinal);
    }

    public static NodeAttributes AttributesOf(NodeView node) => attribute => ValueOf(node, attribute);

    public bool Admits(NodeView node) => Admits(AttributesOf(node));

    /// <summary>Returns whether the allocation filter allows shards on the node, ignoring conditions on node names.</summary>
    public bool AdmitsAttributesOf(NodeView node) =>
        Admits(attribute => attribute == "_name" ? null : ValueOf(node, attribute));

    /// <summary>
    /// Returns whether the allocation filter will allow shards on the slot once it runs its next task definition. A condition on an
    /// attribute whose value is not known yet is assumed to be met.
    /// </summary>
    /// <param name="node">Null while the slot has no node.</param>
    public bool Admits(RollSlot slot, NodeView? node) => Admits(AttributesOf(slot, node));

    public static NodeAttributes AttributesOf(RollSlot slot, NodeView? node) => attribute => attribute switch
    {
        "_name" => slot.Name,
        "zone" => slot.Zone,
        _ when slot.Attributes?.Value is { } planned && planned.Values.TryGetValue(attribute, out var value) => value,
        _ when slot.Attributes?.Value.IsComplete == true && !IsBuiltIn(attribute) => "",
        _ when node is not null => ValueOf(node, attribute),
        "_id" => "new",
        _ => null,
    };

    public bool Admits(NodeAttributes valueOf)
    {
        var includes = _rules.FindAll(rule => rule.Kind == "include");
        return _rules.Except(includes).All(IsSatisfied) && (includes.Count == 0 || includes.Exists(IsSatisfied));

        bool IsSatisfied(Rule rule) => valueOf(rule.Attribute) is not { } value || rule.Admits(value);
    }

    public override string ToString() => string.Join(" and ", _rules.Select(rule => rule.Text));

    private static Rule? ParseRule(string text)
    {
        var setting = text.Split('=', 2);
        var name = setting[0].Split(Infix, 2)[^1].Split('.', 2);
        if (name is not ["require" or "include" or "exclude", not ("_tier" or "_tier_preference")]) return null;

        var patterns = setting[^1].Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return patterns.Length > 0 ? new Rule(text, Kind: name[0], Attribute: name[1], patterns) : null;
    }

    /// <summary>Elasticsearch's own attributes begin with an underscore or contain a dot.</summary>
    private static bool IsBuiltIn(string attribute) => attribute is ['_', ..] || attribute.Contains('.');

    private static string ValueOf(NodeView node, string attribute) => attribute switch
    {
        "_name" => node.Name,
        "_id" => node.Id,
        "_ip" or "_host" or "_host_ip" or "_publish_ip" => node.Address,
        _ => node.Attributes?.GetValueOrDefault(attribute) ?? "",
    };

    private string ComputeKey()
    {
        var texts = _rules.Where(rule => rule.Attribute != "_name").Select(rule => rule.Text);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', texts)));
        return Convert.ToHexStringLower(hash.AsSpan(0, KeyBytes));
    }

    private sealed record Rule(string Text, string Kind, string Attribute, string[] Patterns)
    {
        public bool Admits(string value)
        {
            var matchCount = Patterns.Count(pattern => Matches(pattern, value));
            return Kind switch
            {
                "require" => matchCount == Patterns.Length,
                "include" => matchCount > 0,
                _ => matchCount == 0,
            };
        }
    }
}
