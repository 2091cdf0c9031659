namespace Quorum.Models.Elasticsearch;

/// <summary>
/// The cluster-wide allocation filters that one node obeys. When a filter changes, Elasticsearch rebuilds all filters of its kind from the
/// changed settings only (elasticsearch#55815). The unchanged ones are still reported, but have no effect.
/// </summary>
internal sealed class AppliedFilters
{
    private const string Prefix = "cluster.routing.allocation.";

    private readonly Dictionary<string, string> _nodeConfigFilters;
    private Dictionary<string, string> _lastMerged;
    private IReadOnlyDictionary<string, string>? _lastClusterFilters;
    private NodeFilters _filters;

    internal AppliedFilters(IEnumerable<KeyValuePair<string, string>> nodeSettings)
    {
        InEffect = _lastMerged = _nodeConfigFilters = FilterSettingsIn(nodeSettings);
        _filters = new(Prefix, InEffect);
    }

    public IReadOnlyDictionary<string, string> InEffect { get; private set; }

    internal static Dictionary<string, string> FilterSettingsIn(IEnumerable<KeyValuePair<string, string>> settings) =>
        settings.Where(setting => KindOf(setting.Key) is "require" or "include" or "exclude").ToDictionary();

    /// <param name="clusterFilters">The filters in the cluster state.</param>
    internal NodeFilters Apply(IReadOnlyDictionary<string, string> clusterFilters)
    {
        if (ReferenceEquals(clusterFilters, _lastClusterFilters)) return _filters;

        var merged = clusterFilters.UnionBy(_nodeConfigFilters, setting => setting.Key).ToDictionary();
        var edited = merged.Keys
            .Union(_lastMerged.Keys)
            .Where(name => merged.GetValueOrDefault(name) != _lastMerged.GetValueOrDefault(name));
        var rebuiltKinds = edited.Select(KindOf).ToHashSet();
        var kept = InEffect.Where(setting => !rebuiltKinds.Contains(KindOf(setting.Key)));
        var changed = merged.Where(setting => !Items(setting.Value).SequenceEqual(Items(_lastMerged.GetValueOrDefault(setting.Key, ""))));

        InEffect = kept.Concat(changed).ToDictionary();
        (_lastClusterFilters, _lastMerged) = (clusterFilters, merged);
        return _filters = new(Prefix, InEffect);
    }

    private static string? KindOf(string name) =>
        name.StartsWith(Prefix, StringComparison.Ordinal) ? name[Prefix.Length..].Split('.')[0] : null;

    private static string[] Items(string list) => list.Split(',', StringSplitOptions.TrimEntries);
}
