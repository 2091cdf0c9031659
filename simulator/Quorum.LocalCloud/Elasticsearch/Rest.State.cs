using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// _cluster/state, and _cluster/allocation/explain.
internal sealed partial class Rest
{
    private static readonly string[] StateMetrics = ["master_node", "version", "nodes", "metadata", "routing_table", "customs"];

    /// <summary>From this version on no node asks the master for the state: github.com/elastic/elasticsearch/pull/129872.</summary>
    private static readonly ElasticsearchVersion FirstWithOwnState = new(9, 2, 0);

    private Task<RestReply> StateAsync(RestCall call) => !call.Flag("local") && call.Node.Version < FirstWithOwnState
        ? FromState(State)(call)
        : Here(own => own.Node.Cluster is { } view ? State(own, view) : StateBeforeJoining(own))(call);

    /// <summary>A node that has not joined since its start knows only itself.</summary>
    private static object StateBeforeJoining(RestCall call) => new
    {
        cluster_name = call.Node.Start.ClusterName,
        cluster_uuid = call.Node.Volume.ClusterUuid ?? "_na_",
        nodes = Wanted(call, call["metric"], StateMetrics)("nodes")
            ? new[] { call.Node }.ToDictionary(node => node.Id, node => new { name = node.Name })
            : null,
    };

    private object State(RestCall call, ClusterState state)
    {
        var wants = Wanted(call, call["metric"], StateMetrics);
        // The state leaves out a name that it does not have. Without any name it has the hidden indices too.
        // With any name it leaves out the failure indices, even if the name is theirs.
        IndexState[] indices = call["index"] is null or "_all"
            ? [.. state.Indices]
            : [.. new IndexExpression(call, call.Route!).Of(state).Where(index => FailureStreamOf(index) is null)];
        return new
        {
            cluster_name = state.Name,
            cluster_uuid = state.Uuid,
            version = wants("version") ? state.Version : (long?)null,
            state_uuid = wants("version") ? StateUuid(state) : null,
            master_node = wants("master_node") && model.HasMaster(call.Node) ? state.Master!.Id : null,
            nodes = wants("nodes")
                ? state.Nodes.ToDictionary(node => node.Id, node => new
                {
                    name = node.Name,
                    ephemeral_id = node.EphemeralId,
                    transport_address = Transport(node),
                    attributes = node.Attributes,
                    roles = node.Roles.Names(),
                    version = $"{node.Version}",
                })
                : null,
            metadata = wants("metadata") ? Metadata(call, state, indices) : null,
            routing_table = wants("routing_table")
                ? new { indices = indices.ToDictionary(i => i.Name, i => new { shards = ByShard(i, s => s.Copies.Select(Routing)) }) }
                : null,
            snapshots = wants("customs") ? new { snapshots = SnapshotsInState(state) } : null,
        };
    }

    private string StateUuid(ClusterState state)
    {
        var steps = state.Indices.Sum(index => index.LifecycleStepChanges);
        return Identifiers.Base64Url((ulong)(world.Epoch.UtcTicks + steps), (ulong)model.Revision);
    }

    private IEnumerable<object> SnapshotsInState(ClusterState state) =>
        from repository in state.Repositories.Values
        from snapshot in repository.Snapshots
        where snapshot.EndedAt is null
        select new
        {
            repository = repository.Name,
            snapshot = snapshot.Name,
            shards = state.ShardSnapshots.Where(each => each.Snapshot == snapshot).Select(each => new
            {
                index = new { index_name = each.Shard.Index.Name, index_uuid = each.Shard.Index.Uuid },
                shard = each.Shard.Number,
                state = each.HasFailed ? "FAILED" : each.Done(model.Now) < 1 ? "INIT" : "SUCCESS",
            }),
        };

    private static Dictionary<string, T> ByShard<T>(IndexState index, Func<ShardGroup, T> value) =>
        index.Shards.ToDictionary(group => $"{group.Number}", value);

    private object Metadata(RestCall call, ClusterState state, IndexState[] indices) => new
    {
        cluster_uuid = state.Uuid,
        cluster_uuid_committed = true,
        cluster_coordination = new
        {
            term = state.Term,
            last_committed_config = state.VotingConfiguration,
            last_accepted_config = state.VotingConfiguration,
            voting_config_exclusions = state.VotingExclusions.Select(each => new { node_id = each.NodeId, node_name = each.NodeName }),
        },
        data_stream = new { data_stream = StreamsInState(state, indices) },
        stored_scripts = Definitions.Of(state, Definitions.Script) is { Count: > 0 } scripts ? scripts : null,
        indices = indices.ToDictionary(index => index.Name, index => new
        {
            state = index.Outline.IsClosed ? "close" : "open",
            aliases = index.Outline.Aliases.Keys,
            settings = call.Nest(AllSettings(index)),
            ilm = LifecycleInState(index),
            rollover_info = index.Outline.Rollovers?.ToDictionary(each => each.Key, each => new { time = each.Value }),
            primary_terms = ByShard(index, group => group.PrimaryTerm),
            in_sync_allocations = ByShard(index, group => group.InSync.Select(Identifiers.Allocation)),
        }),
    };

    private object Routing(ShardCopy copy) => new
    {
        state = Upper(copy.State),
        primary = copy.Primary,
        node = copy.Node?.Id,
        relocating_node = copy.Target?.Id,
        shard = copy.Group.Number,
        index = copy.Group.Index.Name,
        allocation_id = copy.Stored is { } stored ? new { id = Identifiers.Allocation(stored.AllocationId) } : null,
        recovery_source = copy.Active ? null : new { type = !copy.Primary ? "PEER" : SourceOfPrimary(copy) },
        unassigned_info = copy.Active ? null : Unassigned(copy, AllocationStatus(copy)),
    };

    private static string AllocationStatus(ShardCopy copy) => copy switch
    {
        { IsRefused: true } or { Primary: true, IsGivenUp: true } => "deciders_no",
        { Primary: true, IsNew: false, Node: null } => "no_valid_shard_copy",
        _ => "no_attempt",
    };

    private static string SourceOfPrimary(ShardCopy copy) =>
        !copy.IsNew ? "EXISTING_STORE" : copy.Reason == UnassignedReason.NewIndexRestored ? "SNAPSHOT" : "EMPTY_STORE";

    private object Unassigned(ShardCopy copy, string? status = null) => new
    {
        reason = Upper(copy.Reason),
        at = Iso(copy.UnassignedAt),
        delayed = copy.Delayed,
        last_node = copy.LastNodeId,
        details = copy.Details,
        failed_attempts = copy.FailedAttempts > 0 ? copy.FailedAttempts : (int?)null,
        failed_nodes = copy.FailedNodes.Count > 0 ? copy.FailedNodes : null,
        allocation_status = status,
    };

    private object Explain(RestCall call, ClusterState state)
    {
        var json = call.Json("index", "shard", "primary", "current_node");
        ShardCopy? copy;
        if (json["index"] is { } named)
        {
            var shard = (int)(json["shard"] ?? throw RestError.Argument("shard must be specified"))!;
            var primary = (bool)(json["primary"] ?? throw RestError.Argument("primary must be specified"))!;
            var on = (string?)json["current_node"];
            copy = Copies(Find(state, $"{named}")).Where(c => c.Group.Number == shard && c.Primary == primary)
                .Where(c => on is null || on == c.Node?.Name || on == c.Node?.Id).MinBy(c => c.Node is null ? 0 : 1)
                ?? throw RestError.Argument($"No shard routing found for [{named}][{shard}]");
        }
        else
            copy = Copies(state.Indices).Where(c => c.Node is null).MinBy(c => c.Primary ? 0 : 1)
                ?? throw RestError.Argument(
                    "No shard was specified in the request which means the response should explain a randomly-chosen unassigned shard, "
                        + "but there are no unassigned shards in this cluster. To explain the allocation of an assigned shard you must "
                        + "specify the target shard in the request.");

        var decisions = state.Nodes
            .Where(node => node.Roles.HoldsData() && node != copy.Node)
            .Select(node => (Node: node, Answer: DecideOn(state, copy, node)))
            .ToArray();
        var best = decisions.Select(each => each.Answer.Verdict).DefaultIfEmpty(AllocationVerdict.No).Min();
        var delay = model.RemainingDelay(state, copy);
        // Nobody here has what was acknowledged, so no node may take the shard.
        var lost = copy.Primary && copy.Group.InSync.Count > 0 && !state.Nodes.Any(node => HoldsInSync(copy, node));
        var (can, why) = (best, lost) switch
        {
            (_, true) => ("no_valid_shard_copy", "Elasticsearch can't allocate this shard because there are no copies of its data in the "
                + "cluster. Elasticsearch will allocate this shard when a node holding a good copy of its data joins the cluster. If no "
                + "such node is available, restore this index from a recent snapshot."),
            (AllocationVerdict.Yes, _) when delay > TimeSpan.Zero => ("allocation_delayed", "The node containing this shard copy recently "
                + $"left the cluster. Elasticsearch is waiting for it to return. If the node does not return within "
                + $"[{TimeValue.Format(delay)}] then Elasticsearch will allocate this shard to another node. Please wait."),
            (AllocationVerdict.Yes, _) => ("yes", "Elasticsearch can allocate the shard."),
            (AllocationVerdict.Throttle, _) => ("throttled", "Elasticsearch is currently busy with other activities. It expects to be able "
                + "to allocate this shard when those activities finish. Please wait."),
            _ => ("no", "Elasticsearch isn't allowed to allocate this shard to any of the nodes in the cluster. Choose a node to which you "
                + "expect this shard to be allocated, find this node in the node-by-node explanation, and address the reasons which "
                + "prevent Elasticsearch from allocating this shard there."),
        };
        var remains = copy.State != CopyState.Started ? null : ClusterModel.CanRemain(state, copy) ? "yes" : "no";
        return new
        {
            index = copy.Group.Index.Name,
            shard = copy.Group.Number,
            primary = copy.Primary,
            current_state = Lower(copy.State),
            current_node = copy.Node is { } at
                ? new
                {
                    id = at.Id,
                    name = at.Name,
                    transport_address = Transport(at),
                    attributes = at.Attributes,
                    roles = at.Roles.Names(),
                }
                : null,
            unassigned_info = copy.Node is null ? Unassigned(copy) : null,
            can_allocate = copy.Node is null ? can : null,
            allocate_explanation = copy.Node is null ? why : null,
            can_remain_on_current_node = remains,
            can_move_to_other_node = remains == "no" ? can : null,
            node_allocation_decisions = decisions.Select(each => new
            {
                node_id = each.Node.Id,
                node_name = each.Node.Name,
                transport_address = Transport(each.Node),
                node_attributes = each.Node.Attributes,
                roles = each.Node.Roles.Names(),
                node_decision = each.Answer.Verdict switch
                {
                    AllocationVerdict.Yes => copy.Node is null || remains == "no" ? "yes" : "worse_balance",
                    AllocationVerdict.Throttle => "throttled",
                    _ => "no",
                },
                store = copy is { Primary: true, Node: null, IsNew: false } ? StoreOn(copy, each.Node) : null,
                deciders = each.Answer.Words.Count == 0 ? null : each.Answer.Words.Select(word => new
                {
                    decider = word.Decider,
                    decision = Upper(word.Verdict),
                    explanation = word.Explanation,
                }),
            }),
        };
    }

    private (AllocationVerdict Verdict, List<DeciderWord> Words) DecideOn(ClusterState state, ShardCopy copy, ElasticsearchNode node)
    {
        var words = new List<DeciderWord>();
        var verdict = model.Decide(state, copy, node, words);
        var stale = copy is { Primary: true, Node: null, Group.InSync.Count: > 0 } && !HoldsInSync(copy, node);
        return (stale ? AllocationVerdict.No : verdict, words);
    }

    private static object StoreOn(ShardCopy copy, ElasticsearchNode node) =>
        node.Volume.Find(copy.Group.Index.Uuid, copy.Group.Number) is { AllocationId: not 0 } stored
            ? new { in_sync = HoldsInSync(copy, node), allocation_id = Identifiers.Allocation(stored.AllocationId) }
            : new { found = false };

    private static bool HoldsInSync(ShardCopy copy, ElasticsearchNode node) =>
        node.Volume.Find(copy.Group.Index.Uuid, copy.Group.Number) is { } stored && copy.Group.InSync.Contains(stored.AllocationId);
}
