using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;

namespace Quorum.Features.Snapshots.Unfinished;

/// <summary>Lists the indices whose repair is unfinished. It has its own SSM parameter, so no other restore overwrites it.</summary>
/// <param name="Cluster">The UUID of the cluster that has these indices.</param>
internal sealed record RepairRecord(string Cluster, IReadOnlyList<UnfinishedRepair> Open)
{
    private static readonly JsonSerializerOptions Strict = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Parses a record. Returns an empty record if the text is invalid or belongs to another cluster.</summary>
    public static RepairRecord Parse(string? text, string cluster)
    {
        var record = RecordStore.Parse<RepairRecord>(text, Strict);
        var isOurs = record?.Cluster == cluster && record.Open.All(repair => repair is not null);
        return isOurs ? record! : new(cluster, []);
    }

    public UnfinishedRepair? Of(string index) => Open.FirstOrDefault(repair => repair.Index == index);

    public RepairRecord With(UnfinishedRepair repair) => this with { Open = [.. Without(repair.Index).Open, repair] };

    public RepairRecord Without(string index) => this with { Open = [.. Open.Where(repair => repair.Index != index)] };

    public override string ToString() => Open.Count == 0 ? RestoreRecord.None : JsonSerializer.Serialize(this);
}

/// <summary>The state that is needed to resume a repair and cannot be read from the cluster.</summary>
/// <param name="Snapshot">The snapshot that has the lost shards.</param>
/// <param name="Lost">The shards to refill from the snapshot.</param>
internal sealed record UnfinishedRepair(string Index, string Snapshot, int[] Lost)
{
    public const string CopyPrefix = "quorum-refill-";

    /// <summary>
    /// The shards that an interrupted repair by an older Quorum release left incomplete. Those releases recreated a lost shard empty, and
    /// then copied its documents back into it.
    /// </summary>
    public int[] Emptied { get; init; } = [];

    /// <summary>
    /// The index's state before the repair. Null until the repair starts to change the index, or if an earlier Quorum release recorded the
    /// repair.
    /// </summary>
    public OriginalIndexState? Before { get; init; }

    /// <summary>The rebuilt copy to restore over the damaged index. It is null until the repair has built and verified that copy.</summary>
    public Replacement? Replacement { get; init; }

    /// <summary>True once the repaired index needs no more verification, so that only the cleanup is left.</summary>
    public bool IsProved { get; init; }

    /// <summary>Returns true once Elasticsearch has accepted the restore onto the index.</summary>
    public bool HasReplaced(IndexDefinition current) =>
        Replacement is not null && current.Uuid == Before?.Uuid && current.History != Before?.History;

    /// <summary>Returns the temporary name under which a damaged index is restored from its snapshot.</summary>
    public static string RestoredCopyOf(string index) => CopyPrefix + index;

    public static string Label(string index, IEnumerable<int> shards) => $"{index}[{string.Join(',', shards)}]";

    public override string ToString() => Label(Index, Lost);
}

/// <summary>The state of an index before its repair began.</summary>
internal sealed record OriginalIndexState(string? Uuid, string? History, bool WasClosed, bool RefusedWrites);

/// <summary>
/// The data with which a repair overwrites a damaged index. The repair builds a complete temporary index, and then restores a snapshot with
/// that data under the damaged index's name.
/// </summary>
/// <param name="Name">The name of the index to restore from <paramref name="Snapshot"/>.</param>
/// <param name="Copy">The name of the temporary index. The result of the restore is verified against it.</param>
internal sealed record Replacement(string Snapshot, string Name, string Copy);
