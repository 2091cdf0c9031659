using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Models.Elasticsearch;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Faults;

/// <summary>Settings that a person sets and forgets. Unlike other faults, they stay until somebody follows Quorum's advice.</summary>
internal sealed partial class Troubles
{
    private const string Cluster = "cluster.routing.allocation.", Index = "index.routing.allocation.";
    private const string ReplicasName = "index.number_of_replicas";

    private static readonly (string Name, string Value)[] ClusterLeftovers =
    [
        (Cluster + "enable", "all"), (Cluster + "enable", "none"), (Cluster + "enable", "new_primaries"),
        (Cluster + "node_concurrent_recoveries", "0"), (Cluster + "require.rack", "r1"), ("cluster.routing.rebalance.enable", "none"),
    ];

    private static readonly (string Name, string Value)[] IndexLeftovers =
    [
        (Index + "enable", "none"), (Index + "enable", "primaries"), (Index + "require.rack", "r1"),
        (Index + "total_shards_per_node", "1"), (ReplicasName, "more than there are nodes"),
    ];

    private readonly List<Action<ElasticsearchNode>> _leftoverResets = [];

    public bool HadLeftovers => _leftoverResets.Count > 0;

    /// <summary>Sends each request for settings that the advice has, exactly as it is printed.</summary>
    public void FollowAdvice(string advice)
    {
        if (!HadLeftovers || _world.Search.Cluster is not { Master: { } master } state) return;

        foreach (Match request in SettingsRequest().Matches(advice))
        {
            var body = JsonNode.Parse(request.Groups["body"].Value)!;
            if (state.Index(request.Groups["index"].Value) is { } index) _world.Search.PutIndexSettings(master, index, ValuesIn(body));
            else _world.Search.PutSettings(master, ValuesIn(body["persistent"]), ValuesIn(body["transient"]));
            _world.Trace?.Line($"the operator sends {request.Value}");
        }

        static Dictionary<string, string?> ValuesIn(JsonNode? settings) =>
            (settings as JsonObject ?? []).ToDictionary(setting => setting.Key, setting => setting.Value?.ToString());
    }

    /// <summary>Removes the leftovers that the roll has not met, so that the cluster can settle.</summary>
    public void ResetLeftovers()
    {
        if (_world.Search.Cluster is { Master: { } master } state && _world.Search.CanCommit(state))
            _leftoverResets.ForEach(reset => reset(master));
        else if (HadLeftovers) _world.Queue.After(TidyAgain, ResetLeftovers);
    }

    private bool LeaveBehind(Fault fault)
    {
        if (_world.Search.Cluster is not { Master: { } master } state) return false;

        var isOfAnIndex = fault.Kind == FaultKind.LeftoverIndexSetting;
        var leftovers = isOfAnIndex ? IndexLeftovers : ClusterLeftovers;
        var (name, value) = leftovers[Math.Min((int)(fault.Amount * leftovers.Length), leftovers.Length - 1)];
        var plan = _world.Scenario.Indices[fault.Slot % _world.Scenario.Indices.Length];
        var index = state.Index(plan.Name);
        if (isOfAnIndex && (index is null || plan.Replicas == 0)) return false;

        var isReplicas = name == ReplicasName;
        if (Put(master, isReplicas ? $"{_world.Scenario.Slots.Length}" : value) != UpdateOutcome.Done) return false;

        _world.Trace?.Line($"somebody sets {name} to {value}{(isOfAnIndex ? $" on {plan.Name}" : "")}");
        _leftoverResets.Add(via => Put(via, isReplicas ? $"{plan.Replicas}" : null));
        return Disturb();

        UpdateOutcome Put(ElasticsearchNode via, string? text)
        {
            var setting = new Dictionary<string, string?> { [name] = text };
            return fault.Kind switch
            {
                FaultKind.LeftoverIndexSetting => _world.Search.PutIndexSettings(via, index!, setting),
                FaultKind.LeftoverTransientSetting => _world.Search.PutSettings(via, persistent: null, setting),
                _ => _world.Search.PutSettings(via, setting),
            };
        }
    }

    [GeneratedRegex(@"PUT /(?<index>[^/]+)/_?settings (?<body>\{\S+\})")]
    private static partial Regex SettingsRequest();
}
