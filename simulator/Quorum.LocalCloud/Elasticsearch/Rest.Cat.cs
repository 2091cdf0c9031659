using System.Text.Json;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Tables for people: the real server's columns, in its order.
internal sealed partial class Rest
{
    private object CatNodes(RestCall call, ClusterState state)
    {
        // The load of a node that cannot be reached is not known.
        object? Load(ElasticsearchNode node, object load) => model.Reach(call.Node, node) ? load : null;
        return CatTable.Make(call, state.Nodes,
            new("id nodeId", n => call.Flag("full_id") ? n.Id : n.Id[..4], Hidden: true),
            new("ip i", n => n.Address),
            new("heap.percent hp heapPercent", n => Load(n, HeapPercent)),
            new("ram.percent rp", n => Load(n, 60)),
            new("cpu", n => Load(n, 1)),
            new("load_1m l", n => Load(n, 0.1)),
            new("load_5m", n => Load(n, 0.1)),
            new("load_15m", n => Load(n, 0.1)),
            new("node.role r role nodeRole", n => n.Roles.Letters()),
            new("master m", n => n == state.Master ? "*" : "-"),
            new("name n", n => n.Name),
            new("version v", n => $"{n.Version}", Hidden: true),
            new("http_address http", Http, Hidden: true),
            new("disk.total dt", n => new ByteSize(n.Volume.TotalBytes), Hidden: true),
            new("disk.used du", n => new ByteSize(n.Volume.UsedBytes), Hidden: true),
            new("disk.avail d da disk", n => new ByteSize(n.Volume.FreeBytes), Hidden: true),
            new("disk.used_percent dup", n => Math.Round(100.0 * n.Volume.UsedBytes / n.Volume.TotalBytes, 2), Hidden: true),
            new("uptime u", n => model.Now - n.StartedAt, Hidden: true));
    }

    private object CatShards(RestCall call, ClusterState state)
    {
        static object? Waiting(ShardCopy copy, object? value) => copy.Active ? null : value;
        // Before 8.3, Elasticsearch asks a hidden index for its numbers only when it is named.
        var skipsHidden = call.Node.Version is { Major: < 8 } or { Major: 8, Minor: < 3 } && call["index"] is null;
        bool IsSkipped(IndexState index) => index.Outline.IsClosed
            || (skipsHidden && index.Settings.GetValueOrDefault("index.hidden") == "true");
        object? LastWrite(ShardCopy copy) => copy.Active && !IsSkipped(copy.Group.Index) ? copy.Group.NextSequence - 1 : null;
        static object? Size(ShardCopy copy) => copy.Active ? new ByteSize(copy.Stored!.ReportedBytes) : null;
        return CatTable.Make(call, Copies(state, call),
            new("index i idx", c => c.Group.Index.Name),
            new("shard s sh", c => $"{c.Group.Number}"),
            new("prirep p pr primaryOrReplica", c => c.Primary ? "p" : "r"),
            new("state st", c => Upper(c.State)),
            new("docs d dc", c => c.Active ? c.Stored!.LiveCount : null),
            new("store sto", Size),
            new("dataset", Size),
            new("ip", c => c.Node?.Address),
            new("node n", c => c.Target is { } to ? $"{c.Node!.Name} -> {to.Address} {to.Id} {to.Name}" : c.Node?.Name),
            new("id", c => c.Node?.Id, Hidden: true),
            new("refresh.external_total", c => c.Active ? c.Stored!.Refreshes : null, Hidden: true),
            new("seq_no.max sqm maxSeqNo", LastWrite, Hidden: true),
            new("unassigned.reason ur", c => Waiting(c, Upper(c.Reason)), Hidden: true),
            new("unassigned.at ua", c => Waiting(c, Iso(c.UnassignedAt)), Hidden: true),
            new("unassigned.for uf", c => Waiting(c, model.Now - c.UnassignedAt), Hidden: true),
            new("unassigned.details ud", c => Waiting(c, c.Details), Hidden: true));
    }

    private object CatIndices(RestCall call, ClusterState state)
    {
        static IEnumerable<StoredCopy> Stored(IndexState index, bool primaries) =>
            index.Shards.SelectMany(s => s.Copies).Where(c => c.Active && (c.Primary || !primaries)).Select(c => c.Stored!);
        static object? IfOpen(IndexState index, object value) => index.Outline.IsClosed ? null : value;
        return CatTable.Make(call, Find(state, call),
            new("health h", i => Lower(model.Health(state, [i]).Status)),
            new("status s", i => i.Outline.IsClosed ? "close" : "open"),
            new("index i idx", i => i.Name),
            new("uuid id", i => i.Uuid),
            new("pri p shards.primary", i => i.Shards.Length),
            new("rep r shards.replica", i => i.Replicas),
            new("docs.count dc", i => IfOpen(i, Stored(i, true).Sum(c => c.LiveCount))),
            new("docs.deleted dd", i => IfOpen(i, Stored(i, true).Sum(c => c.Documents.Count - c.LiveCount))),
            new("store.size ss", i => IfOpen(i, new ByteSize(Stored(i, false).Sum(c => c.ReportedBytes)))),
            new("pri.store.size", i => IfOpen(i, new ByteSize(Stored(i, true).Sum(c => c.ReportedBytes)))),
            new("dataset.size", i => IfOpen(i, new ByteSize(Stored(i, true).Sum(c => c.ReportedBytes)))));
    }

    private object CatRecovery(RestCall call, ClusterState state)
    {
        static object Files(ShardCopy copy) => copy.FileRecovery ? 1 : 0;
        object Percent(ShardCopy copy) => $"{model.Recovered(copy):0.0%}";
        static string? SnapshotOf(ShardCopy copy) => copy.Recovery == RecoveryKind.EmptyStore ? copy.Group.Index.RestoredFrom : null;
        // A restore copies exactly the bytes that the snapshot lists for the shard.
        static long Overhead(ShardCopy copy) => SnapshotOf(copy) is not null && copy.Group.Bytes > 0 ? StoredCopy.SegmentOverhead : 0;
        ByteSize Bytes(ShardCopy copy, double share) =>
            new(copy.FileRecovery || SnapshotOf(copy) is not null ? (long)((copy.Group.Bytes + Overhead(copy)) * share) : 0);
        var recovered = Copies(state, call).Where(c => c.Node is not null && c.RecoveryEnds > TimeSpan.Zero);
        return CatTable.Make(call, recovered.Where(copy => !call.Flag("active_only") || Recovers(copy)),
            new("index i idx", c => c.Group.Index.Name),
            new("shard s sh", c => $"{c.Group.Number}"),
            new("time t ti", c => (Recovers(c) ? model.Now : c.RecoveryEnds) - c.RecoveryStarted),
            new("type ty", c => SnapshotOf(c) is null ? Lower(c.Recovery) : "snapshot"),
            new("stage st", c => !Recovers(c) ? "done" : c.FileRecovery ? "index" : "translog"),
            new("source_host shost", c => c.RecoverySource?.Address ?? "n/a"),
            new("source_node snode", c => c.RecoverySource?.Name ?? "n/a"),
            new("target_host thost", c => (c.Target ?? c.Node)!.Address),
            new("target_node tnode", c => (c.Target ?? c.Node)!.Name),
            new("repository rep", _ => "n/a"),
            new("snapshot snap", c => SnapshotOf(c) ?? "n/a"),
            new("files f", Files),
            new("files_recovered fr", c => Recovers(c) ? 0 : Files(c)),
            new("files_percent fp", Percent),
            new("files_total tf", Files),
            new("bytes b", c => Bytes(c, 1)),
            new("bytes_recovered br", c => Bytes(c, model.Recovered(c))),
            new("bytes_percent bp", Percent),
            new("bytes_total tb", c => Bytes(c, 1)),
            new("translog_ops to", _ => 0),
            new("translog_ops_recovered tor", _ => 0),
            new("translog_ops_percent top", _ => "100.0%"));
    }

    private static bool Recovers(ShardCopy copy) => copy.State is CopyState.Initializing or CopyState.Relocating;

    private object CatHealth(RestCall call, ClusterState state) => CatTable.Make(call, [model.Health(state)],
        new("epoch t time", _ => world.UtcNow.ToUnixTimeSeconds()),
        new("timestamp ts hms hhmmss", _ => $"{world.UtcNow.UtcDateTime:HH:mm:ss}"),
        new("cluster cl", _ => state.Name),
        new("status st", h => Lower(h.Status)),
        new("node.total nt nodeTotal", h => h.Nodes),
        new("node.data nd nodeData", h => h.DataNodes),
        new("shards sh shards.total", h => h.Active),
        new("pri p shards.primary", h => h.ActivePrimaries),
        new("relo r shards.relocating", h => h.Relocating),
        new("init i shards.initializing", h => h.Initializing),
        new("unassign u shards.unassigned", h => h.Unassigned),
        new("unassign.pri up", h => h.UnassignedPrimaries),
        new("pending_tasks pt", h => h.PendingTasks),
        new("max_task_wait_time mtwt", _ => "-"),
        new("active_shards_percent asp", h => $"{h.ActivePercent:0.0}%"));

    private object CatMaster(RestCall call, ClusterState state) => CatTable.Make(call, [state.Master!],
        new("id", n => n.Id),
        new("host h", n => n.Address),
        new("ip", n => n.Address),
        new("node n", n => n.Name));

    private object CatAllocation(RestCall call, ClusterState state)
    {
        var unassigned = Copies(state.Indices).Count(copy => copy.Node is null);
        IEnumerable<ElasticsearchNode?> rows = state.Nodes.Where(n => n.Roles.HoldsData());
        return CatTable.Make(call, unassigned > 0 ? rows.Append(null) : rows,
            new("shards s", n => n?.Copies ?? unassigned),
            new("shards.undesired", n => n is null ? null : 0),
            new("disk.indices di", n => n is null ? null : new ByteSize(n.Volume.Copies.Sum(copy => copy.Bytes))),
            new("disk.used du", n => n is null ? null : new ByteSize(n.Volume.UsedBytes)),
            new("disk.avail da", n => n is null ? null : new ByteSize(n.Volume.FreeBytes)),
            new("disk.total dt", n => n is null ? null : new ByteSize(n.Volume.TotalBytes)),
            new("disk.percent dp", n => n is null ? null : 100 * n.Volume.UsedBytes / n.Volume.TotalBytes),
            new("host h", n => n?.Address),
            new("ip", n => n?.Address),
            new("node n", n => n?.Name ?? "UNASSIGNED"),
            new("node.role r role nodeRole", n => n?.Roles.Letters()));
    }

    // The model's master works off its queue at once.
    private static object CatPendingTasks(RestCall call, ClusterState state) => CatTable.Make(call, Array.Empty<object?>(),
        new("insertOrder o", task => task),
        new("timeInQueue t", task => task),
        new("priority p", task => task),
        new("source s", task => task));

    private object CatAttributes(RestCall call, ClusterState state) => CatTable.Make(
        call,
        state.Nodes.SelectMany(node => node.Attributes, (node, attribute) => (Node: node, attribute.Key, attribute.Value)),
        new("node", a => a.Node.Name),
        new("host h", a => a.Node.Address),
        new("ip i", a => a.Node.Address),
        new("attr", a => a.Key),
        new("value", a => a.Value));

    // "EmptyStore" is "empty_store" or "EMPTY_STORE" on the wire.
    private static string Lower<T>(T name) where T : struct, Enum => JsonNamingPolicy.SnakeCaseLower.ConvertName($"{name}");

    private static string Upper<T>(T name) where T : struct, Enum => JsonNamingPolicy.SnakeCaseUpper.ConvertName($"{name}");

    private static T? Named<T>(string? text) where T : struct, Enum =>
        Enum.GetValues<T>().Where(name => Lower(name) == text).Cast<T?>().FirstOrDefault();
}
