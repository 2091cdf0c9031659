using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The commands of a reroute: giving up a lost shard, taking its outdated copy, and stopping a replica.
public sealed partial class Rest
{
    private const string EmptyPrimary = "allocate_empty_primary", StalePrimary = "allocate_stale_primary";
    private const string CancelCopy = "cancel";

    /// <summary>All commands are checked before the first is carried out.</summary>
    private UpdateOutcome RunCommands(RestCall call, ClusterState state)
    {
        var commands = call.Json("commands")["commands"] as JsonArray ?? throw RestError.NotModelled(call);
        var steps = commands.Select(command => StepOf(call, state, command)).ToList();
        return steps.TrueForAll(step => step() == UpdateOutcome.Done) ? UpdateOutcome.Done : UpdateOutcome.NoMaster;
    }

    private Func<UpdateOutcome> StepOf(RestCall call, ClusterState state, JsonNode? given)
    {
        if (given is not JsonObject { Count: 1 } one) throw RestError.NotModelled(call);

        var (kind, command) = one.First();
        if (kind is not (EmptyPrimary or StalePrimary or CancelCopy) || command is not JsonObject)
            throw RestError.NotModelled(call, kind);

        var name = $"{command["node"]}";
        var node = state.Nodes.Find(each => each.Roles.HoldsData() && (each.Name == name || each.Id == name))
            ?? throw RestError.Argument($"failed to resolve [{name}], no matching nodes");
        var index = state.Index($"{command["index"]}") ?? throw RestError.IndexNotFound($"{command["index"]}");
        var shard = index.Shards.FirstOrDefault(each => $"{each.Number}" == $"{command["shard"]}")
            ?? throw new RestError(404, "shard_not_found_exception", "no such shard");
        if (kind == CancelCopy) return CancelStep(call, shard, node);

        if (shard.Primary.State != CopyState.Unassigned)
            throw RestError.Argument($"[{kind}] primary {shard} is already assigned");
        if ($"{command["accept_data_loss"]}" != "true")
            throw RestError.Argument($"[{kind}] a new primary for {shard} loses data, and needs accept_data_loss");

        // The master chooses the node itself. A real one begins on the named node, and may move the shard later.
        if (kind == EmptyPrimary) return () => model.GiveUp(call.Node, shard);

        var stored = node.Volume.Find(index.Uuid, shard.Number) ?? throw RestError.Argument(
            $"No data for shard [{shard.Number}] of index [{index.Name}] found on node [{name}]");
        return () => model.TakeOutdated(call.Node, shard, stored);
    }

    private Func<UpdateOutcome> CancelStep(RestCall call, ShardGroup shard, ElasticsearchNode node)
    {
        var copy = shard.Copies.Find(each => each.Node == node) ?? throw RestError.Argument(
            $"[cancel_allocation] can't cancel {shard.Number}, failed to find it on node {{{node.Name}}}");
        return copy.Primary
            ? throw RestError.NotModelled(call, "cancelling a primary")
            : () => model.Cancel(call.Node, copy);
    }
}
