using System.Globalization;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;

namespace Quorum.Base.Clients.Elasticsearch;

/// <summary>
/// Computes a setting's value as Elasticsearch does: a transient value comes first, then a persistent one, then the node's own, and then
/// the default. Names are full names, and lists are joined by commas.
/// </summary>
/// <param name="Defaults">As reported, which mixes the built-in defaults with the settings of whichever node responded.</param>
internal sealed record ClusterSettings(
    IReadOnlyDictionary<string, string> Persistent,
    IReadOnlyDictionary<string, string> Transient,
    IReadOnlyDictionary<string, string> Defaults)
{
    private const string AllocationPrefix = "cluster.routing.allocation.";

    internal SettingLayers Layers =>
        new() { Transient = Transient, Persistent = Persistent, File = Node?.Settings ?? SettingLayers.Empty.File };

    internal (int Incoming, int Outgoing) RecoveryLimits => (RecoveryLimit("incoming"), RecoveryLimit("outgoing"));

    /// <summary>The allocation filters in the cluster settings, as <c>name=value</c>.</summary>
    internal IEnumerable<string> ApiFilters => Filters(ApiSettingNames);

    /// <summary>The node's own allocation filters that no cluster setting overrides.</summary>
    internal IEnumerable<string> NodeConfigFilters => Filters(Node?.Settings.Keys.Except(ApiSettingNames) ?? []);

    /// <summary>Includes what any master-eligible node excludes, because each may be elected during a drain.</summary>
    internal Exclusions Exclusions
    {
        get
        {
            var configured =
                from node in Nodes
                where node.MasterEligible
                from setting in node.Settings
                where IsExclusion(setting.Key)
                from item in NodeNames.Items(setting.Value)
                group item by setting.Key;
            return new(
                ApiSettingNames.Where(IsExclusion).ToDictionary(name => name, name => Given(name)!),
                configured.ToDictionary(items => items.Key, items => string.Join(',', items.Distinct())));
        }
    }

    internal IReadOnlyList<NodeInfo> Nodes { get; private init; } = [];

    private NodeInfo? Node { get; init; }

    private IEnumerable<string> ApiSettingNames => Persistent.Keys.Union(Transient.Keys);

    /// <summary>What somebody set through the API: transient before persistent; null when nobody did.</summary>
    public string? Given(string name) => Layers.Find(name) is { Source: > SettingSource.File } given ? given.Value : null;

    /// <summary>The value in force. It is null when there is none, or when another node's value may be hiding the default.</summary>
    public string? Effective(string name) => Find(name)?.Value;

    /// <summary>Returns the value of <see cref="Effective"/> with its source.</summary>
    internal SettingValue? Find(string name)
    {
        if (Layers.Find(name) is { } value) return value;

        var isSetOnOtherNode = Node is not null && Nodes.Any(node => node.Settings.ContainsKey(name));
        return !isSetOnOtherNode && Defaults.TryGetValue(name, out var reported) ? new(name, reported, SettingSource.Default) : null;
    }

    /// <summary>Returns the settings as one node applies them. The elected master's decide where shards go.</summary>
    /// <param name="name">The node's name, or null if it is not known.</param>
    internal ClusterSettings ForNode(IReadOnlyList<NodeInfo> nodes, string? name) =>
        this with { Nodes = nodes, Node = nodes.FirstOrDefault(node => node.Name == name) };

    internal ClusterSettings ForNode(NodeInfo node) => this with { Node = node };

    /// <summary>
    /// Returns the value that somebody has set anywhere. Use it for a setting whose default depends on another setting, because
    /// Elasticsearch can report such a default wrongly.
    /// </summary>
    internal string? Explicit(string name) => Layers.Find(name)?.Value;

    /// <summary>Returns what <see cref="Explicit(string)"/> will be once the persistent value is replaced, or removed by a null.</summary>
    internal string? ExplicitWith(string name, string? persistent) =>
        Transient.GetValueOrDefault(name) ?? persistent ?? Node?.Settings.GetValueOrDefault(name);

    /// <summary>While the node is not known, a reported default that is not the built-in one must be a node's own value.</summary>
    internal string? Explicit(string name, string builtIn)
    {
        var reported = Node is null ? Defaults.GetValueOrDefault(name) : null;
        return Explicit(name) ?? (builtIn.Equals(reported, StringComparison.OrdinalIgnoreCase) ? null : reported);
    }

    /// <param name="slots">The number of slots. While a node is missing, no filter or limit is judged against the rest.</param>
    internal List<DisablingSetting> FindDisabling(int slots)
    {
        var dataNodes =
            from node in Nodes
            where node.HoldsData && Nodes.Count >= slots
            select AllocationFilter.AttributesOf(new(node.Id, node.Name, node.Ip, default, default, 0) { Attributes = node.Attributes });
        return DisablingSettings.InCluster(Layers, Nodes.Select(node => node.Settings), [.. dataNodes]);
    }

    private int RecoveryLimit(string direction)
    {
        var text = Explicit($"{AllocationPrefix}node_concurrent_{direction}_recoveries")
            ?? Effective($"{AllocationPrefix}node_concurrent_recoveries");
        return int.TryParse(text, CultureInfo.InvariantCulture, out var limit) ? limit : ClusterSnapshot.DefaultRecoveries;
    }

    private IEnumerable<string> Filters(IEnumerable<string> names) =>
        from name in names
        where name.Split('.') is ["cluster", "routing", "allocation", "require" or "include" or "exclude", ..]
        let value = Exclusions.WithoutStamp(Explicit(name)!)
        where value.Length > 0
        select $"{name}={value}";

    // Elasticsearch 7 applies exclude._tier separately, and accepts only the names of tiers for it.
    private bool IsExclusion(string name) => name == Exclusions.Prefix + "_tier"
        ? Nodes.All(node => ElasticsearchVersion.Parse(node.Version).Major > 7)
        : Exclusions.Includes(name);
}
