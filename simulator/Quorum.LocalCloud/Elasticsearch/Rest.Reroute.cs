using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The _cluster/reroute commands: allocate an empty primary, allocate a stale primary, cancel an allocation, and move a shard copy.
internal sealed partial class Rest
{
    private const string EmptyPrimary = "allocate_empty_primary", StalePrimary = "allocate_stale_primary";
    private const string CancelCopy = "cancel", MoveCopy = "move";

    /// <summary>Validates all reroute commands first, and then runs them.</summary>
    private UpdateOutcome RunCommands(RestCall call, ClusterState state)
    {
        var commands = call.Json("commands")["commands"] as JsonArray ?? throw RestError.NotModelled(call);
        var steps = commands.Select(command => PrepareCommand(call, state, command)).ToList();
        return steps.TrueForAll(step => step() == UpdateOutcome.Done) ? UpdateOutcome.Done : UpdateOutcome.NoMaster;
    }

    private Func<UpdateOutcome> PrepareCommand(RestCall call, ClusterState state, JsonNode? commandJson)
    {
        if (commandJson is not JsonObject { Count: 1 } wrapper) throw RestError.NotModelled(call);

        var (kind, command) = wrapper.First();
        if (kind is not (EmptyPrimary or StalePrimary or CancelCopy or MoveCopy) || command is not JsonObject)
            throw RestError.NotModelled(call, kind);

        var name = $"{command[kind == MoveCopy ? "from_node" : "node"]}";
        var node = DataNode(state, name);
        var index = state.Index($"{command["index"]}") ?? throw RestError.IndexNotFound($"{command["index"]}");
        var shard = index.Shards.FirstOrDefault(each => $"{each.Number}" == $"{command["shard"]}")
            ?? throw new RestError(404, "shard_not_found_exception", "no such shard");
        if (kind == CancelCopy) return PrepareCancel(call, shard, node, allowsPrimary: $"{command["allow_primary"]}" == "true");
        if (kind == MoveCopy) return PrepareMove(call, state, shard, node, DataNode(state, $"{command["to_node"]}"));

        if (shard.Primary.State != CopyState.Unassigned)
            throw RestError.Argument($"[{kind}] primary {shard} is already assigned");
        if ($"{command["accept_data_loss"]}" != "true")
            throw RestError.Argument($"[{kind}] a new primary for {shard} loses data, and needs accept_data_loss");

        // The simulated master chooses the node itself. A real master allocates the shard to the requested node, and may move it later.
        if (kind == EmptyPrimary) return () => model.AllocateEmptyPrimary(call.Node, shard);

        var stored = node.Volume.Find(index.Uuid, shard.Number) ?? throw RestError.Argument(
            $"No data for shard [{shard.Number}] of index [{index.Name}] found on node [{name}]");
        return () => model.AllocateStalePrimary(call.Node, shard, stored);
    }

    private static ElasticsearchNode DataNode(ClusterState state, string name) =>
        state.Nodes.Find(each => each.Roles.HoldsData() && (each.Name == name || each.Id == name))
        ?? throw RestError.Argument($"failed to resolve [{name}], no matching nodes");

    private Func<UpdateOutcome> PrepareMove(
        RestCall call, ClusterState state, ShardGroup shard, ElasticsearchNode from, ElasticsearchNode to)
    {
        var copy = shard.Copies.Find(each => each.Node == from && each.State == CopyState.Started)
            ?? throw RestError.Argument($"[move_allocation] can't move {shard.Number}, it is not started on node {{{from.Name}}}");
        return model.Decide(state, copy, to, null) switch
        {
            AllocationVerdict.Yes => () => model.Move(call.Node, copy, to),
            AllocationVerdict.No => throw RestError.Argument($"[move_allocation] can't move {shard.Number}, since its not allowed"),
            _ => throw RestError.NotModelled(call, "a move that is throttled"),
        };
    }

    private Func<UpdateOutcome> PrepareCancel(RestCall call, ShardGroup shard, ElasticsearchNode node, bool allowsPrimary)
    {
        if (shard.Copies.Find(each => each.Target == node) is { } movingCopy) return () => model.CancelMove(call.Node, movingCopy);

        var copy = shard.Copies.Find(each => each.Node == node) ?? throw RestError.Argument(
            $"[cancel_allocation] can't cancel {shard.Number}, failed to find it on node {{{node.Name}}}");
        if (!copy.Primary) return () => model.CancelAllocation(call.Node, copy);

        throw allowsPrimary
            ? RestError.NotModelled(call, "cancelling a primary")
            : RestError.Argument($"[cancel_allocation] can't cancel {shard.Number} on node {{{node.Name}}}, shard is primary and started");
    }
}
