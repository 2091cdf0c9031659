using System.Globalization;

namespace Quorum.Models.Elasticsearch;

public sealed partial class ClusterModel
{
    /// <summary>
    /// Creates an index; <paramref name="settings"/> are flat names with or without <c>index.</c>. Null with the reason when it cannot.
    /// </summary>
    public IndexState? CreateIndex(
        ElasticsearchNode via,
        string name,
        int shards = 1,
        int replicas = 1,
        IReadOnlyDictionary<string, string>? settings = null,
        long bytesPerShard = 0,
        IReadOnlyList<IReadOnlyList<Document>>? seed = null)
    {
        if (!HasMaster(via) || !CanCommit(via.Cluster!) || via.Cluster!.Index(name) is not null) return null;
        var state = via.Cluster;
        var index = new IndexState(name, NewId(), shards, replicas, Now);
        index.Settings["index.routing.allocation.include._tier_preference"] = "data_content";
        var oldest = state.Nodes.Min(node => node.Version);
        index.Settings[IndexState.CreatedSetting] = oldest.IndexVersion.ToString(CultureInfo.InvariantCulture);
        foreach (var (key, value) in settings ?? new Dictionary<string, string>())
            index.Settings[key.StartsWith("index.", StringComparison.Ordinal) ? key : "index." + key] = value;
        Parse(index);
        foreach (var group in index.Shards)
        {
            group.Bytes = bytesPerShard;
            if (seed is not null) Plant(group, seed[group.Number]);
            AddCopies(group, UnassignedReason.IndexCreated);
        }
        state.Indices.Add(index);
        Commit(state, metadata: true);
        Reroute(state);
        return index;
    }

    // Sequence numbers go on after the restored ones, so that no later write gets one twice.
    private static void Plant(ShardGroup group, IReadOnlyList<Document> documents)
    {
        group.Seed = documents;
        group.NextSequence = group.Acknowledged = documents.Count == 0 ? 0 : documents.Max(document => document.SequenceNumber) + 1;
        group.Bytes = documents.Sum(document => (long)document.Source.Length + DocumentOverhead);
    }

    public UpdateOutcome DeleteIndex(ElasticsearchNode via, string name)
    {
        if (via.Cluster?.Index(name) is not { } index) return UpdateOutcome.Refused;
        return Update(via, reroute: true, change: state =>
        {
            foreach (var group in index.Shards)
            {
                foreach (var copy in group.Copies)
                    if (copy.State != CopyState.Unassigned) Unassign(copy, UnassignedReason.ManualAllocation, null);
                foreach (var node in state.Nodes) node.Volume.Remove(index.Uuid, group.Number);
            }
            state.Indices.Remove(index);
        });
    }

    /// <summary>Sets or (null) resets dynamic index settings; a changed number of replicas adds or drops copies.</summary>
    public UpdateOutcome PutIndexSettings(ElasticsearchNode via, IndexState index, IReadOnlyDictionary<string, string?> changes) =>
        Update(via, reroute: true, change: _ =>
        {
            foreach (var (key, value) in changes)
            {
                if (key == "index.number_of_replicas") SetReplicas(index, int.Parse(value ?? "1", CultureInfo.InvariantCulture));
                else if (value is null) index.Settings.Remove(key);
                else index.Settings[key] = value;
            }
            Parse(index);
        });

    private void SetReplicas(IndexState index, int replicas)
    {
        index.Replicas = replicas;
        foreach (var group in index.Shards)
        {
            AddCopies(group, UnassignedReason.ReplicaAdded);
            while (group.Copies.Count > replicas + 1)
            {
                var drop = group.Copies.Find(c => !c.Primary && c.State == CopyState.Unassigned) ?? group.Copies.FindLast(c => !c.Primary)!;
                if (drop.Stored is { } stored)
                {
                    var volume = stored.Volume;
                    Unassign(drop, UnassignedReason.ManualAllocation, null);
                    volume.Remove(index.Uuid, group.Number);
                }
                group.Copies.Remove(drop);
            }
        }
    }

    private static void Parse(IndexState index)
    {
        index.DelayedTimeout = TimeValue.Parse(index.Settings.GetValueOrDefault("index.unassigned.node_left.delayed_timeout"));
        var wait = index.Settings.GetValueOrDefault("index.write.wait_for_active_shards") ?? "1";
        index.WaitForActiveShards = wait == "all" ? IndexState.AllShards : int.Parse(wait, CultureInfo.InvariantCulture);
        index.ExcludedNames = index.Settings.GetValueOrDefault("index.routing.allocation.exclude._name") is { Length: > 0 } names
            ? names
            : null;
        index.Enable = AllocationSettings.ParseEnable(index.Settings.GetValueOrDefault("index.routing.allocation.enable"));
        var tiers = index.Settings.GetValueOrDefault("index.routing.allocation.include._tier_preference");
        index.Tiers = string.IsNullOrEmpty(tiers)
            ? []
            : tiers.Split(',').Select(t => NodeRolesText.Parse(t, out _) ?? NodeRoles.None).Where(t => t != NodeRoles.None).ToArray();
    }

    /// <summary>Sets or (null) resets cluster settings; validation of names is the caller's.</summary>
    public UpdateOutcome PutSettings(
        ElasticsearchNode via,
        IReadOnlyDictionary<string, string?>? persistent,
        IReadOnlyDictionary<string, string?>? transient = null)
    {
        return Update(via, reroute: true, change: state =>
        {
            Apply(state.Persistent, persistent);
            Apply(state.Transient, transient);
            state.Allocation = AllocationSettings.From(state);
            state.AwarenessChanged = true;
            QueueReconfigure(state);
        });

        static void Apply(SortedDictionary<string, string> map, IReadOnlyDictionary<string, string?>? changes)
        {
            foreach (var (key, value) in changes ?? new Dictionary<string, string?>())
            {
                if (value is not null) map[key] = value;
                // "a.*" resets all below a.
                else foreach (var name in map.Keys.Where(name => MatchesAny(key, name)).ToArray()) map.Remove(name);
            }
        }
    }

    /// <summary>Keeps or (null) removes a template, lifecycle policy or ingest pipeline.</summary>
    public UpdateOutcome PutDefinition(ElasticsearchNode via, string path, string? json) => Update(via, state =>
    {
        if (json is null) state.Definitions.Remove(path);
        else state.Definitions[path] = json;
    });

    /// <summary>Adds or replaces a node shutdown record; the id is not validated, as in life.</summary>
    public UpdateOutcome PutShutdown(
        ElasticsearchNode via, string nodeId, ShutdownType type, string reason, TimeSpan? allocationDelay = null) =>
        Update(via, reroute: true, change: state =>
            state.Shutdowns[nodeId] = new ShutdownRecord(nodeId, type, reason, allocationDelay, Now));

    public UpdateOutcome DeleteShutdown(ElasticsearchNode via, string nodeId) =>
        via.Cluster?.Shutdowns.ContainsKey(nodeId) is not true
            ? UpdateOutcome.Refused
            : Update(via, reroute: true, change: state => state.Shutdowns.Remove(nodeId));

    /// <summary>
    /// COMPLETE, IN_PROGRESS or STALLED. A restart needs no move and so is COMPLETE at once: no sign that stopping is safe.
    /// </summary>
    public string ShutdownStatus(ClusterState state, ShutdownRecord record)
    {
        if (record.Type is ShutdownType.Restart || state.NodeById(record.NodeId) is not { Copies: > 0 } node) return "COMPLETE";
        foreach (var index in state.Indices)
            foreach (var group in index.Shards)
                foreach (var copy in group.Copies)
                    if (copy.Node == node && (copy.State == CopyState.Relocating || BestNode(state, copy) is not null))
                        return "IN_PROGRESS";
        return "STALLED";
    }
}
