using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part explains why a shard copy is unassigned.
public sealed partial class ElasticsearchClient
{
    internal async Task<CopyDiagnosis> DiagnoseAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(copy.Index, copy.Shard, copy.Primary, cancellation);
        var canAllocate = $"{explanation["can_allocate"]}";
        var nodes = explanation["node_allocation_decisions"] as JsonArray ?? [];

        // The same_shard decider is sorted last. It rejects every node that already has a copy, so it rarely shows the real cause.
        var refusals = from node in nodes
                       from decider in node["deciders"] as JsonArray ?? []
                       where canAllocate == "no" && $"{decider["decision"]}" == "NO"
                       orderby $"{decider["decider"]}" == "same_shard"
                       select decider["explanation"];
        var reason = refusals.FirstOrDefault() ?? explanation["allocate_explanation"] ?? "it is being assigned";
        var firstLine = $"{reason}".Split('\n')[0];

        var inTier = nodes.Where(node => !Refuses(node, "data_tier")).ToList();
        return new(
            IsLost: canAllocate == "no_valid_shard_copy",
            firstLine,
            IsGivenUp: nodes.Any(node => Refuses(node, "max_retry")),
            MostCopies: inTier.Count > 0 && inTier.TrueForAll(node => Refuses(node, "same_shard")) ? inTier.Count : null);

        static bool Refuses(JsonNode? node, string decider) =>
            (node?["deciders"] as JsonArray ?? []).Any(each => $"{each?["decider"]}" == decider && $"{each?["decision"]}" == "NO");
    }
}
