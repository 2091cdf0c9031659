namespace Quorum.Models.Elasticsearch;

/// <summary>
/// The committed state of one cluster (one cluster UUID). Only an elected master that reaches a majority of the voting configuration
/// changes it, so that one object can stand for what every node of that majority has accepted. Only the model changes its lists.
/// </summary>
internal sealed class ClusterState
{
    internal ClusterState(string uuid, string name)
    {
        (Uuid, Name) = (uuid, name);
        Allocation = AllocationSettings.From(this);
    }

    public string Uuid { get; }
    public string Name { get; }
    public long Term { get; internal set; }
    public long Version { get; internal set; }
    public ElasticsearchNode? Master { get; internal set; }

    /// <summary>Last committed voting configuration: node ids.</summary>
    public IReadOnlyList<string> VotingConfiguration { get; internal set; } = [];

    /// <summary>The nodes of the last committed state; without a master this is history.</summary>
    public List<ElasticsearchNode> Nodes { get; } = [];
    public List<IndexState> Indices { get; } = [];
    public Dictionary<string, ShutdownRecord> Shutdowns { get; } = new(StringComparer.Ordinal);
    public SortedDictionary<string, string> Persistent { get; } = new(StringComparer.Ordinal);
    public SortedDictionary<string, string> Transient { get; } = new(StringComparer.Ordinal);
    public List<VotingExclusion> VotingExclusions { get; } = [];
    public Dictionary<string, SnapshotRepository> Repositories { get; } = new(StringComparer.Ordinal);
    public Dictionary<string, SlmPolicy> SlmPolicies { get; } = new(StringComparer.Ordinal);

    /// <summary>The shards of the running snapshots. Like a recovery under way, they are not saved.</summary>
    public List<ShardSnapshot> ShardSnapshots { get; } = [];

    /// <summary>Users and roles: what Elasticsearch keeps in its security index, by the documents' ids.</summary>
    public SortedDictionary<string, string> Security { get; } = new(StringComparer.Ordinal);

    /// <summary>Templates, lifecycle policies and ingest pipelines: JSON, by their REST paths.</summary>
    public SortedDictionary<string, string> Definitions { get; } = new(StringComparer.Ordinal);

    /// <summary>Queued cluster state updates a host wants seen (an overloaded master); 0 as a rule.</summary>
    public int PendingTasks { get; set; }

    /// <summary>Elections won so far.</summary>
    public int Elections { get; internal set; }

    /// <summary><c>RUNNING</c> or <c>STOPPED</c>.</summary>
    public string SlmMode { get; internal set; } = "RUNNING";

    public string IlmMode { get; internal set; } = "RUNNING";

    public IndexState? Index(string name)
    {
        foreach (var index in Indices) if (index.Name == name) return index;
        return null;
    }

    public ElasticsearchNode? NodeById(string id)
    {
        foreach (var node in Nodes) if (node.Id == id) return node;
        return null;
    }

    /// <summary>Transient wins over persistent; null when neither is set.</summary>
    public string? Setting(string key) => Transient.GetValueOrDefault(key) ?? Persistent.GetValueOrDefault(key);

    internal AllocationSettings Allocation { get; set; }
    internal IDisposable? DelayTimer { get; set; }
    internal bool RerouteQueued { get; set; }
    internal bool HasFailures { get; set; }
    internal IDisposable? SaveTimer { get; set; }

    /// <summary>Shards whose in-sync copies on disk are out of date.</summary>
    internal HashSet<ShardGroup> Unsaved { get; } = [];

    /// <summary>Number of zone values for awareness; 0 when it must be counted again.</summary>
    internal int Zones { get; set; }

    /// <summary>The roles of the nodes that make a tier count as present; null when they must be collected again.</summary>
    internal NodeRoles? Tiers { get; set; }

    /// <summary>Addresses of the master-eligible members; null when they must be collected again.</summary>
    internal string[]? MasterAddresses { get; set; }

    /// <summary>The share of a disk that somebody has set for each watermark, as far as it was looked up.</summary>
    internal Dictionary<Watermark, double?> Watermarks { get; } = new(ReferenceEqualityComparer.Instance);

    /// <summary>Some copy may be where it must not remain.</summary>
    internal bool MayBeMisplaced { get; set; } = true;

    /// <summary>Members, settings or shutdown records have changed: what was derived from them is void.</summary>
    internal void Reconsider()
    {
        (Zones, Tiers, MasterAddresses, MayBeMisplaced) = (0, null, null, true);
        Watermarks.Clear();
    }
}

/// <summary>A node kept out of the voting configuration; <c>_absent_</c> for an id that no node had when it was added.</summary>
internal sealed record VotingExclusion(string NodeId, string NodeName);

internal enum ShutdownType { Restart, Remove }

/// <summary>A record of the node shutdown API. It is never removed by itself.</summary>
internal sealed record ShutdownRecord(string NodeId, ShutdownType Type, string Reason, TimeSpan? AllocationDelay, TimeSpan StartedAt)
{
    /// <summary>The node has not been a member since the record was made.</summary>
    public bool NodeUnseen { get; init; }
}
