using System.Text.Json.Nodes;
using Quorum.Rollout.Observing;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part explains why a shard copy is unassigned.
internal sealed partial class ElasticsearchClient
{
    /// <summary>The deciders that refuse some nodes in a healthy cluster too. The last is the least likely to be the cause.</summary>
    private static readonly string[] RoutinelyRefusingDeciders = ["filter", "awareness", "same_shard", "data_tier"];

    internal async Task<CopyDiagnosis> DiagnoseAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(copy.Index, copy.Shard, copy.Primary, cancellation);
        var canAllocate = $"{explanation["can_allocate"]}";
        var nodes = DecisionsOf(explanation);

        // The node that comes closest to taking the copy shows the cause.
        var bestNodeRefusals = nodes.Select(RefusalsOf).Where(refusals => refusals is not []).MinBy(refusals => refusals.Max(Rank));
        var reasons = canAllocate == "no" && bestNodeRefusals is not null
            ? bestNodeRefusals.OrderByDescending(Rank).Select(refusal => refusal["explanation"])
            : [explanation["allocate_explanation"] ?? "it is being assigned"];
        var why = string.Join("; ", reasons.Select(reason => $"{reason}".Split('\n')[0]));

        var tierNodes = nodes.Where(node => !Refuses(node, "data_tier")).ToList();
        return new(
            IsLost: canAllocate == "no_valid_shard_copy",
            why,
            HasExhaustedRetries: nodes.Any(node => Refuses(node, "max_retry")),
            MaxCopies: tierNodes.Count > 0 && tierNodes.TrueForAll(node => Refuses(node, "same_shard")) ? tierNodes.Count : null);

        static int Rank(JsonNode refusal) => Array.IndexOf(RoutinelyRefusingDeciders, $"{refusal["decider"]}");

        static bool Refuses(JsonNode? node, string decider) => RefusalsOf(node).Exists(each => $"{each["decider"]}" == decider);
    }

    /// <returns>The decision on each data node about an unassigned copy of the shard. Empty if that copy has a node by now.</returns>
    internal async Task<NodeDecision[]> NodeDecisionsAsync(string index, int shard, bool primary, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(index, shard, primary, cancellation);
        if ($"{explanation["current_state"]}" != "unassigned") return [];

        var nodes =
            from node in DecisionsOf(explanation)
            let refusals = RefusalsOf(node).Select(each => (Decider: $"{each["decider"]}", $"{each["explanation"]}"))
            let isThrottled = $"{node["node_decision"]}" == "throttled"
            select new NodeDecision($"{node["node_name"]}", isThrottled, refusals.DistinctBy(each => each.Decider).ToDictionary());
        return [.. nodes];
    }

    /// <param name="currentNode">Selects the copy on this node.</param>
    private Task<JsonObject> ExplainAsync(string index, int shard, bool primary, CancellationToken cancellation, string? currentNode = null)
    {
        var body = new JsonObject { ["index"] = index, ["shard"] = shard, ["primary"] = primary };
        if (currentNode is not null) body["current_node"] = currentNode;
        var call = new ElasticsearchCall(HttpMethod.Post, "/_cluster/allocation/explain") { Body = Json(body) };
        return SendAsync<JsonObject>(call, cancellation);
    }

    private static JsonArray DecisionsOf(JsonObject explanation) => explanation["node_allocation_decisions"] as JsonArray ?? [];

    private static List<JsonNode> RefusalsOf(JsonNode? node) =>
        [.. (node?["deciders"] as JsonArray ?? []).OfType<JsonNode>().Where(each => $"{each["decision"]}" == "NO")];
}
