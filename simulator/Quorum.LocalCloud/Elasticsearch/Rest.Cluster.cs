using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Health, settings, voting exclusions and shutdown records.
internal sealed partial class Rest
{
    private (ClusterState? State, long Revision, ClusterHealth Health) _counted;

    private async Task<RestReply> HealthAsync(RestCall call)
    {
        if (call.Query("wait_for_status") is { } status && Named<HealthStatus>(status) is null)
            throw RestError.Argument($"unknown cluster health status [{status}]");
        if (call.Flag("local") && call.Node.Cluster is { } view) return world.Do(() => Health(call, view, timedOut: false));
        var timeout = call.Time("timeout", DefaultTimeout);
        var patience = call.Time("master_timeout", timeout);
        await WithMasterAsync(call, state => state.Version, patience);
        return await UntilAsync(
                call,
                () => model.HasMaster(call.Node) && Satisfied(call, call.Node.Cluster!) ? Health(call, call.Node.Cluster!, false) : null,
                timeout)
            ?? await WithMasterAsync(call, state => Health(call, state, timedOut: true), patience);
    }

    private bool Satisfied(RestCall call, ClusterState state)
    {
        var health = Count(call, state, out var missing);
        var wanted = Named<HealthStatus>(call.Query("wait_for_status")) ?? HealthStatus.Red;
        return !missing
            && health.Status <= wanted
            && !(call.Flag("wait_for_no_initializing_shards") && health.Initializing > 0)
            && !(call.Flag("wait_for_no_relocating_shards") && health.Relocating > 0)
            && !(call.Query("wait_for_events") is not null && health.PendingTasks > 0)
            && (call.Query("wait_for_nodes") is not { } nodes || HasNodes(call, nodes, health.Nodes));
    }

    private static bool HasNodes(RestCall call, string wanted, int nodes) =>
        !int.TryParse(wanted.TrimStart('>', '='), out var count) ? throw RestError.NotModelled(call, $"wait_for_nodes={wanted}")
        : wanted.StartsWith(">=", StringComparison.Ordinal) ? nodes >= count
        : nodes == count;

    // Health does not fail for an index that is not there: it is red, and may be waited for.
    private ClusterHealth Count(RestCall call, ClusterState state, out bool missing)
    {
        var choice = new IndexExpression(call, call.Route!);
        missing = choice.ExplicitNames.Any(name => !IsNameInUse(state, name));
        if (call["index"] is not null) return model.Health(state, [.. choice.Of(state)]);
        // During a roll every node is asked several times a second.
        if (_counted.State != state || _counted.Revision != model.Revision) _counted = (state, model.Revision, model.Health(state));
        return _counted.Health with { PendingTasks = state.PendingTasks };
    }

    private RestReply Health(RestCall call, ClusterState state, bool timedOut)
    {
        var health = Count(call, state, out var missing);
        return RestReply.Of(
            new
            {
                cluster_name = state.Name,
                status = missing || !model.HasMaster(call.Node) ? "red" : Lower(health.Status),
                timed_out = timedOut,
                number_of_nodes = health.Nodes,
                number_of_data_nodes = health.DataNodes,
                active_primary_shards = health.ActivePrimaries,
                active_shards = health.Active,
                relocating_shards = health.Relocating,
                initializing_shards = health.Initializing,
                unassigned_shards = health.Unassigned,
                unassigned_primary_shards = health.UnassignedPrimaries,
                delayed_unassigned_shards = health.DelayedUnassigned,
                number_of_pending_tasks = health.PendingTasks,
                number_of_in_flight_fetch = 0,
                task_max_waiting_in_queue_millis = 0,
                active_shards_percent_as_number = health.ActivePercent,
            },
            timedOut ? 408 : 200);
    }

    private static object Settings(RestCall call, ClusterState state) => new
    {
        persistent = call.Nest(state.Persistent),
        transient = call.Nest(state.Transient),
        // The node's own settings come before the built-in ones.
        defaults = call.Flag("include_defaults")
            ? call.Nest(call.Node.Start.Settings
                .UnionBy(ClusterSettings.Defaults.Concat(ClusterSettings.Headrooms(call.Node, state)), setting => setting.Key)
                .Where(setting => state.Setting(setting.Key) is null))
            : null,
    };

    private Task<RestReply> PutSettingsAsync(RestCall call)
    {
        var json = call.Json("persistent", "transient");
        var (persistent, transient) = (RestCall.Flatten(json["persistent"]), RestCall.Flatten(json["transient"]));
        if (persistent.Count + transient.Count == 0) throw RestError.Invalid("no settings to update");
        foreach (var (key, value) in transient) ClusterSettings.Check(call, "transient", key, value);
        foreach (var (key, value) in persistent) ClusterSettings.Check(call, "persistent", key, value);
        return UpdateAsync(
            call,
            state => model.PutSettings(call.Node, WithUnknownArchived(call, state, persistent), transient),
            _ => new { acknowledged = true, persistent = Set(persistent), transient = Set(transient) });

        JsonObject Set(Dictionary<string, string?> changes) =>
            call.Nest(changes.Where(c => c.Value is not null).Select(c => KeyValuePair.Create(c.Key, c.Value!)));
    }

    private async Task<RestReply> ExcludeAsync(RestCall call)
    {
        var (names, ids) = (Split("node_names"), Split("node_ids"));
        if (names.Length == 0 == (ids.Length == 0)) throw RestError.Argument("You must set [node_names] or [node_ids] but not both");
        await UpdateAsync(call, _ =>
        {
            var outcome = model.AddVotingExclusions(call.Node, names, ids, out var problem);
            return problem is null ? outcome : throw RestError.Argument(problem);
        });
        return await UntilAsync(
                call,
                () => model.HasMaster(call.Node) && model.ExclusionsTookEffect(call.Node.Cluster!) ? RestReply.Empty() : null,
                call.Time("timeout", DefaultTimeout))
            ?? throw new RestError(
                429,
                "timeout_exception",
                $"timed out waiting for voting config exclusions [{string.Join(", ", names.Concat(ids))}] to take effect");

        string[] Split(string name) =>
            (call.Query(name) ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
    }

    private async Task<RestReply> ClearExclusionsAsync(RestCall call)
    {
        if (call.Flag("wait_for_removal", true))
            _ = await UntilAsync(
                    call,
                    () => model.HasMaster(call.Node) && model.ExcludedNodesLeft(call.Node.Cluster!) ? "left" : null,
                    DefaultTimeout)
                ?? throw new RestError(
                    429,
                    "timeout_exception",
                    "timed out waiting for removal of nodes; if nodes should not be removed, set ?wait_for_removal=false.");
        return await UpdateAsync(call, _ => model.ClearVotingExclusions(call.Node), _ => RestReply.Empty());
    }

    private object Shutdowns(RestCall call, ClusterState state) => new
    {
        nodes =
            from record in state.Shutdowns.Values
            where call["node"] is null || call["node"]!.Split(',').Contains(record.NodeId)
            let moves = model.Migration(state, record)
            let restarts = record.Type == ShutdownType.Restart
            select new
            {
                node_id = record.NodeId,
                type = Upper(record.Type),
                reason = record.Reason,
                allocation_delay = restarts ? TimeValue.Format(record.AllocationDelay ?? model.Options.RestartDelay) : null,
                shutdown_startedmillis = Millis(record.StartedAt),
                status = moves.Status,
                shard_migration = new
                {
                    status = moves.Status,
                    shard_migrations_remaining = moves.Remaining,
                    explanation = moves.Explanation,
                },
                persistent_tasks = new { status = "COMPLETE" },
                plugins = new { status = "COMPLETE" },
            },
    };

    private Task<RestReply> PutShutdownAsync(RestCall call)
    {
        var json = call.Json("type", "reason", "allocation_delay");
        var type = $"{json["type"] ?? throw RestError.Argument("Required [type]")}";
        var reason = $"{json["reason"] ?? throw RestError.Argument("Required [reason]")}";
        var parsed = Named<ShutdownType>(type.ToLowerInvariant()) ?? throw RestError.NotModelled(call, $"type {type}");
        TimeSpan? delay = json["allocation_delay"] is { } text ? RestCall.Time("allocation_delay", $"{text}") : null;
        if (delay is not null && parsed != ShutdownType.Restart)
            throw RestError.Argument("shard allocation delay is only valid for RESTART-type shutdowns");
        return UpdateAsync(call, _ => model.PutShutdown(call.Node, call["node"]!, parsed, reason, delay));
    }

    private UpdateOutcome DeleteShutdown(RestCall call, ClusterState state) => state.Shutdowns.ContainsKey(call["node"]!)
        ? model.DeleteShutdown(call.Node, call["node"]!)
        : throw RestError.Missing($"node [{call["node"]}] is not currently shutting down");

    // Status and symptom, without details. Only SLM has a diagnosis.
    private object HealthReport(RestCall call)
    {
        var state = model.HasMaster(call.Node) ? call.Node.Cluster : null;
        // A node fetches the disks' state with the caller's rights, and hides a refusal.
        var seesDisks = call.Caller?.May("cluster:monitor/fetch/health/info") ?? true;
        var indicators = new Dictionary<string, (string Status, string Symptom)>
        {
            ["master_is_stable"] = state is null
                ? ("red", "No master node observed in the last 30s, and the master eligible nodes are unable to form a quorum")
                : ("green", "The cluster has a stable master node"),
            ["shards_availability"] = state is null ? Unknown : Availability(state),
            ["disk"] = state is null || !seesDisks ? Unknown : Disks(state),
            ["slm"] = state is null ? Unknown : SlmHealth(state),
        };
        string[] order = ["green", "unknown", "yellow", "red"];
        var asked = call["indicator"];
        var isVerbose = call.Flag("verbose", otherwise: true);
        if (asked is not null && !indicators.ContainsKey(asked)) throw RestError.Missing($"Did not find indicator {asked}");
        return new
        {
            status = asked is null ? indicators.Values.MaxBy(each => Array.IndexOf(order, each.Status)).Status : null,
            cluster_name = call.Node.Start.ClusterName,
            indicators = indicators
                .Where(each => asked is null || each.Key == asked)
                .ToDictionary(each => each.Key, each => new
                {
                    status = each.Value.Status,
                    symptom = each.Value.Symptom,
                    diagnosis = isVerbose && each is { Key: "slm", Value.Status: "yellow" } ? SlmDiagnosis(state!) : null,
                }),
        };
    }

    private static readonly (string, string) Unknown = ("unknown", "Could not determine health status.");

    private (string, string) Availability(ClusterState state)
    {
        var health = model.Health(state);
        // A replica that waits for a node marked as restarting is expected to be missing, so it does not turn the indicator yellow.
        var waiting = Copies(state.Indices).Count(copy =>
            copy is { Primary: false, Node: null, Reason: UnassignedReason.NodeRestarting, Delayed: true });
        var missing = health.Unassigned + health.Initializing - waiting;
        return health.Status == HealthStatus.Green
            ? ("green", "This cluster has all shards available.")
            : (health.Status == HealthStatus.Red ? "red" : missing > 0 ? "yellow" : "green",
                $"This cluster has {health.UnassignedPrimaries} unavailable primary shards, {missing - health.UnassignedPrimaries} "
                    + $"unavailable replica shards, {waiting} replica shards unavailable as their node is restarting.");
    }

    private static (string, string) Disks(ClusterState state)
    {
        var blocked = state.Indices.Count(index => index.ReadOnlyAllowDelete);
        var full = state.Nodes.Count(node => Watermark.High.IsExceeded(state, node.Volume));
        return blocked > 0 ? ("red", $"{blocked} indices are not allowed to be updated.")
            : full > 0 ? ("yellow", $"{full} nodes with data role are out of disk space or running low on disk space.")
            : ("green", "The cluster has enough available disk space.");
    }
}
