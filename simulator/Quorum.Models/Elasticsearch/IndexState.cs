using System.Globalization;

namespace Quorum.Models.Elasticsearch;

/// <summary>One index: settings (flat names with <c>index.</c>) and its shards.</summary>
internal sealed class IndexState
{
    internal IndexState(string name, string uuid, int shards, int replicas, TimeSpan createdAt)
    {
        (Name, Uuid, Replicas, CreatedAt) = (name, uuid, replicas, createdAt);
        Shards = new ShardGroup[shards];
        for (var number = 0; number < shards; number++) Shards[number] = new ShardGroup(this, number);
    }

    public string Name { get; }
    public string Uuid { get; }
    public int Replicas { get; internal set; }
    public TimeSpan CreatedAt { get; }
    public ShardGroup[] Shards { get; }

    /// <summary>Settings given beyond the numbers of shards and replicas.</summary>
    public SortedDictionary<string, string> Settings { get; } = new(StringComparer.Ordinal);

    public IndexOutline Outline { get; internal set; } = IndexOutline.None;

    /// <summary>The step that a <see cref="LifecycleAction"/> has reached. It is not saved.</summary>
    public (string Action, string Name)? LifecycleStep
    {
        get;
        set
        {
            if (field != value) LifecycleStepChanges++;
            field = value;
        }
    }

    /// <summary>How often <see cref="LifecycleStep"/> has changed. Clients must see each change as a new cluster state.</summary>
    public int LifecycleStepChanges { get; private set; }

    /// <summary>The snapshot that it was restored from. Like the rest of a recovery's report, it is not saved.</summary>
    public string? RestoredFrom { get; set; }

    /// <summary>Set by the flood-stage watermark, cleared by it in turn.</summary>
    public bool ReadOnlyAllowDelete => Settings.GetValueOrDefault(BlockSetting) == "true";

    /// <summary>Returns true if a block rejects the operation. A full disk still allows deletions.</summary>
    public bool Blocks(WriteOperation operation) =>
        (ReadOnlyAllowDelete && operation != WriteOperation.Delete) || Settings.GetValueOrDefault(WriteBlockSetting) == "true";

    public const string BlockSetting = "index.blocks.read_only_allow_delete";

    /// <summary>Number of the version that created it; its millions are the major.</summary>
    public const string CreatedSetting = "index.version.created";

    public const string WriteBlockSetting = "index.blocks.write";

    /// <summary>Set by the write block's own API, which waits for writes under way; the setting alone does not count.</summary>
    public const string VerifiedSetting = "index.verified_read_only";

    /// <summary>Is <c>snapshot</c> for an index that is mounted from one.</summary>
    public const string StoreSetting = "index.store.type";

    internal int CreatedMajor => int.Parse(Settings[CreatedSetting], CultureInfo.InvariantCulture) / 1_000_000;

    /// <summary>A version takes what its own major and the last one made; from 9.0 on also what is a major older and read-only.</summary>
    public bool IsCompatibleWith(ElasticsearchVersion version) =>
        CreatedMajor >= version.Major - 1
        || (version.Major >= 9 && CreatedMajor == version.Major - 2
            && Settings.GetValueOrDefault(WriteBlockSetting) == "true"
            && (Settings.GetValueOrDefault(VerifiedSetting) == "true" || Settings.GetValueOrDefault(StoreSetting) == "snapshot"));

    /// <summary><c>index.unassigned.node_left.delayed_timeout</c>; null: the default.</summary>
    public TimeSpan? DelayedTimeout { get; internal set; }

    /// <summary><c>index.write.wait_for_active_shards</c>; <see cref="AllShards"/> for <c>all</c>.</summary>
    public int WaitForActiveShards { get; internal set; } = 1;

    public const int AllShards = -1;

    /// <summary>
    /// Tier the copies must be on, from <c>_tier_preference</c>: the first with nodes; empty: any data node.
    /// </summary>
    public NodeRoles[] Tiers { get; internal set; } = [];

    public const string TierSetting = "index.routing.allocation.include._tier_preference";
    public const string MostPerNodeSetting = "index.routing.allocation.total_shards_per_node";

    internal NodeFilters Filters { get; set; } = NodeFilters.None;
    public ReplicaRange? AutoExpand { get; internal set; }
    public int? MostPerNode { get; internal set; }
    internal AllocationEnable? Enable { get; set; }

    /// <summary>The default of <c>index.allocation.max_retries</c>.</summary>
    internal const int MostRetries = 5;
}

/// <summary>All copies of one shard.</summary>
internal sealed class ShardGroup(IndexState index, int number)
{
    public IndexState Index { get; } = index;
    public int Number { get; } = number;
    public long PrimaryTerm { get; internal set; } = 1;

    /// <summary>Allocation ids of the copies that hold every acknowledged write.</summary>
    public List<long> InSync { get; } = [];

    /// <summary>1 + replicas routing entries; exactly one is the primary.</summary>
    public List<ShardCopy> Copies { get; } = [];

    /// <summary>Operations ever acknowledged to a client.</summary>
    public long Acknowledged { get; internal set; }

    /// <summary>Next sequence number.</summary>
    public long NextSequence { get; internal set; }

    public long Bytes { get; internal set; }

    /// <summary>Documents from a snapshot that the first primary starts with; null once it has them.</summary>
    internal IReadOnlyList<Document>? Seed { get; set; }

    public ShardCopy Primary
    {
        get
        {
            foreach (var copy in Copies) if (copy.Primary) return copy;
            throw new InvalidOperationException($"[{Index.Name}][{Number}] has no primary entry");
        }
    }

    public int ActiveCopies
    {
        get
        {
            var active = 0;
            foreach (var copy in Copies) if (copy.Active) active++;
            return active;
        }
    }

    public override string ToString() => $"[{Index.Name}][{Number}]";
}

internal enum CopyState { Unassigned, Initializing, Started, Relocating }

/// <summary>Why a copy is unassigned, by Elasticsearch's own names.</summary>
internal enum UnassignedReason
{
    IndexCreated,
    ClusterRecovered,
    NodeLeft,
    NodeRestarting,
    ReplicaAdded,
    PrimaryFailed,
    ManualAllocation,
    NewIndexRestored,
    AllocationFailed,
    RerouteCancelled,
}

internal enum RecoveryKind { EmptyStore, ExistingStore, Peer }

/// <summary>One entry of the routing table.</summary>
internal sealed class ShardCopy(ShardGroup group)
{
    public ShardGroup Group { get; } = group;
    public bool Primary { get; internal set; }
    public CopyState State { get; internal set; }

    /// <summary>Null while unassigned.</summary>
    public ElasticsearchNode? Node { get; internal set; }
    public StoredCopy? Stored { get; internal set; }

    /// <summary>Where it moves to while <see cref="CopyState.Relocating"/>.</summary>
    public ElasticsearchNode? Target { get; internal set; }
    internal StoredCopy? TargetStored { get; set; }

    public UnassignedReason Reason { get; internal set; }
    public TimeSpan UnassignedAt { get; internal set; }
    public string? Details { get; internal set; }

    /// <summary>Of a shard that has never started.</summary>
    public bool IsNew => Group.InSync.Count == 0 && Reason is UnassignedReason.IndexCreated or UnassignedReason.NewIndexRestored;

    /// <summary>A new primary that no node was allowed to take at the last attempt.</summary>
    public bool IsRefused { get; internal set; }

    /// <summary>Failed starts or moves in a row. After too many, nothing is tried any more.</summary>
    public int FailedAttempts { get; internal set; }

    /// <summary>Ids of the nodes on which it failed to start.</summary>
    public IReadOnlyList<string> FailedNodes { get; internal set; } = [];

    public bool IsGivenUp => FailedAttempts >= IndexState.MostRetries;

    /// <summary>Waiting for the node that left; counted in <c>delayed_unassigned_shards</c>.</summary>
    public bool Delayed { get; internal set; }
    internal TimeSpan DelayStart { get; set; }

    /// <summary>Node id it was last started on.</summary>
    public string? LastNodeId { get; internal set; }

    public RecoveryKind Recovery { get; internal set; }
    public ElasticsearchNode? RecoverySource { get; internal set; }
    public TimeSpan RecoveryStarted { get; internal set; }
    public TimeSpan RecoveryEnds { get; internal set; }
    public bool FileRecovery { get; internal set; }
    internal IDisposable? RecoveryEvent { get; set; }
    internal Transfer? Transfer { get; set; }

    /// <summary>STARTED, or RELOCATING and still serving.</summary>
    public bool Active => State is CopyState.Started or CopyState.Relocating;

    public override string ToString() => $"{Group}{(Primary ? "p" : "r")} {State} {Node?.Name}";
}
