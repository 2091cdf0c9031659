using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>
/// Faults in which new nodes join but cannot hold their shards, because they lack a word list or have the wrong node attribute.
/// </summary>
internal sealed partial class Troubles
{
    private HashSet<string> _configFiles = [];
    private int _excludedAttributeValue;

    /// <summary>
    /// Applies an active fault to the configuration of a starting node. The fault affects either all slots or a single slot.
    /// </summary>
    public NodeStart NewNode(int slot, NodeStart start)
    {
        if (_active[(int)FaultKind.CannotTakeShards].Find(each => each.Slot == slot || each.Slot % 2 == 0) is not { } fault) return start;
        Hits[(int)fault.Kind]++;
        return fault.Amount < 0.5
            ? start with { ConfigFiles = _configFiles }
            : start with { Settings = new Dictionary<string, string> { ["node.attr.box"] = $"{_excludedAttributeValue}" } };
    }

    public bool IsExcludedByFilter(ElasticsearchNode? node) => node?.Attributes.GetValueOrDefault("box") == $"{_excludedAttributeValue}";

    public bool CannotHostShards(ElasticsearchNode? node) => node?.Start.ConfigFiles is { Count: 0 } || IsExcludedByFilter(node);

    /// <summary>
    /// Repairs the fault as an operator would: copies the word list to the running nodes, changes the indices' allocation filter and
    /// retries failed allocations.
    /// </summary>
    private void RepairMisconfiguredNodes()
    {
        _configFiles.Add(SimWorld.WordList);
        _configFiles = [];
        Disturb();
        if (_world.Search.Cluster is not { Master: { } master } state || _world.Search.RetryFailed(master) != UpdateOutcome.Done)
        {
            _world.Queue.After(TidyAgain, RepairMisconfiguredNodes);
            return;
        }
        var filter = new Dictionary<string, string?> { [SimWorld.BarredBox] = $"{++_excludedAttributeValue}" };
        foreach (var index in state.Indices.Where(index => index.Settings.ContainsKey(SimWorld.BarredBox)))
            _world.Search.PutIndexSettings(master, index, filter);
    }
}
