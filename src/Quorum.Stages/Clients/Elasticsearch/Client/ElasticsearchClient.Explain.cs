using System.Text.Json.Nodes;

namespace Quorum.Elasticsearch;

// This part explains why a copy of a shard has no node.
public sealed partial class ElasticsearchClient
{
    /// <returns>Whether no node has the shard's data, and Elasticsearch's most telling reason.</returns>
    internal async Task<(bool IsLost, string Why)> DiagnoseAsync(ShardCopy copy, CancellationToken cancellation)
    {
        var said = await ExplainAsync(copy.Index, copy.Shard, copy.Primary, cancellation);
        var canAllocate = $"{said["can_allocate"]}";

        // Every node that has a copy refuses a second one. That explains nothing, so it comes last.
        var refusals = from node in said["node_allocation_decisions"] as JsonArray ?? []
                       from decider in node["deciders"] as JsonArray ?? []
                       where canAllocate == "no" && $"{decider["decision"]}" == "NO"
                       orderby $"{decider["decider"]}" == "same_shard"
                       select decider["explanation"];
        var reason = refusals.FirstOrDefault() ?? said["allocate_explanation"] ?? "it is being assigned";
        var firstLine = $"{reason}".Split('\n')[0];

        return (IsLost: canAllocate == "no_valid_shard_copy", firstLine);
    }
}
