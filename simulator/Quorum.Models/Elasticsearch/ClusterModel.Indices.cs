using System.Globalization;
using System.IO.Enumeration;

namespace Quorum.Models.Elasticsearch;

internal sealed partial class ClusterModel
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
        IReadOnlyList<IReadOnlyList<Document>>? seed = null,
        IndexOutline? outline = null,
        string? uuid = null)
    {
        if (!HasMaster(via) || !CanCommit(via.Cluster!) || via.Cluster!.Index(name) is not null) return null;
        var state = via.Cluster;
        var index =
            new IndexState(name, uuid ?? NewId(), shards, replicas, Now) { Outline = outline ?? IndexOutline.None };
        index.Settings[IndexState.TierSetting] = "data_content";
        var oldest = state.Nodes.Min(node => node.Version);
        index.Settings[IndexState.CreatedSetting] = oldest.IndexVersion.ToString(CultureInfo.InvariantCulture);
        foreach (var (key, value) in settings ?? new Dictionary<string, string>())
            index.Settings[key.Split('.')[0] is "index" or "archived" ? key : "index." + key] = value;
        Parse(index);
        index.Replicas = WantedReplicas(state, index);
        foreach (var group in index.Shards)
        {
            group.Bytes = bytesPerShard;
            if (seed is not null) Plant(group, seed[group.Number]);
            AddCopies(group, seed is null ? UnassignedReason.IndexCreated : UnassignedReason.NewIndexRestored);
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
        Update(via, reroute: true, change: state =>
        {
            foreach (var (key, value) in changes)
            {
                if (key == "index.number_of_replicas") SetReplicas(state, index, int.Parse(value ?? "1", CultureInfo.InvariantCulture));
                else if (value is null) index.Settings.Remove(key);
                else index.Settings[key] = value;
            }
            Parse(index);
            state.Reconsider();
        });

    private bool ExpandReplicas(ClusterState state)
    {
        var changed = false;
        foreach (var index in state.Indices)
        {
            var wanted = WantedReplicas(state, index);
            if (wanted == index.Replicas) continue;
            SetReplicas(state, index, wanted);
            changed = true;
        }
        return changed;
    }

    private static int WantedReplicas(ClusterState state, IndexState index)
    {
        if (index.AutoExpand is not { } range) return index.Replicas;
        var nodes = 0;
        foreach (var node in state.Nodes) if (MayHold(state, index, node)) nodes++;
        return Math.Clamp(nodes - 1, range.Least, range.Most);
    }

    private void SetReplicas(ClusterState state, IndexState index, int replicas)
    {
        index.Replicas = replicas;
        foreach (var group in index.Shards)
        {
            AddCopies(group, UnassignedReason.ReplicaAdded);
            while (group.Copies.Count > replicas + 1)
            {
                var drop = group.Copies.Find(c => !c.Primary && c.State == CopyState.Unassigned) ?? group.Copies.FindLast(c => !c.Primary)!;
                Unassign(drop, UnassignedReason.ManualAllocation, null);
                group.Copies.Remove(drop);
            }
            DeleteUnusedCopies(group, state.Nodes);
        }
    }

    private static void Parse(IndexState index)
    {
        index.DelayedTimeout = TimeValue.Parse(index.Settings.GetValueOrDefault("index.unassigned.node_left.delayed_timeout"));
        var wait = index.Settings.GetValueOrDefault("index.write.wait_for_active_shards") ?? "1";
        index.WaitForActiveShards = wait == "all" ? IndexState.AllShards : int.Parse(wait, CultureInfo.InvariantCulture);
        index.Filters = new NodeFilters("index.routing.allocation.", index.Settings);
        index.AutoExpand = ReplicaRange.Parse(index.Settings.GetValueOrDefault(ReplicaRange.Setting));
        var limit = index.Settings.GetValueOrDefault(IndexState.MostPerNodeSetting);
        index.MostPerNode = int.TryParse(limit, CultureInfo.InvariantCulture, out var most) && most > 0 ? most : null;
        index.Enable = AllocationSettings.ParseEnable(index.Settings.GetValueOrDefault("index.routing.allocation.enable"));
        var tiers = index.Settings.GetValueOrDefault(IndexState.TierSetting);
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
            state.Reconsider();
            QueueReconfigure(state);
        });

        static void Apply(SortedDictionary<string, string> map, IReadOnlyDictionary<string, string?>? changes)
        {
            foreach (var (key, value) in changes ?? new Dictionary<string, string?>())
            {
                if (value is not null) map[key] = value;
                // "a.*" resets all below a.
                else
                    foreach (var name in map.Keys.ToArray())
                        if (FileSystemName.MatchesSimpleExpression(key, name, ignoreCase: false)) map.Remove(name);
            }
        }
    }

    /// <summary>Sets the mode of ILM to <c>RUNNING</c>, <c>STOPPING</c> or <c>STOPPED</c>.</summary>
    public UpdateOutcome SetIlmMode(ElasticsearchNode via, string mode) => Update(via, state => state.IlmMode = mode);

    /// <param name="progress">Null removes the index's progress.</param>
    public UpdateOutcome PutLifecycle(ElasticsearchNode via, IndexState index, LifecycleProgress? progress) =>
        Update(via, _ => index.Outline = index.Outline with { Lifecycle = progress });

    /// <summary>Keeps or (null) removes a template, lifecycle policy or ingest pipeline.</summary>
    public UpdateOutcome PutDefinition(ElasticsearchNode via, string path, string? json) => Update(via, state =>
    {
        if (json is null) state.Definitions.Remove(path);
        else state.Definitions[path] = json;
    });
}
