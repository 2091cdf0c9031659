using System.Text.Json;
using Quorum.Clients.Elasticsearch;
using Quorum.Running;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// Lists the indices whose mending is unfinished. It has a parameter of its own, so no other restore overwrites it.
/// </summary>
/// <param name="Cluster">The UUID of the cluster that has these indices.</param>
internal sealed record MendRecord(string Cluster, IReadOnlyList<OpenMend> Open)
{
    private static readonly JsonSerializerOptions Strict = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>Returns an empty record for a text that is none, or that belongs to another cluster.</summary>
    public static MendRecord Parse(string? text, string cluster)
    {
        var record = RecordStore.Parse<MendRecord>(text, Strict);
        var isOurs = record?.Cluster == cluster && record.Open.All(mend => mend is not null);
        return isOurs ? record! : new(cluster, []);
    }

    public OpenMend? Of(string index) => Open.FirstOrDefault(mend => mend.Index == index);

    public MendRecord With(OpenMend mend) => this with { Open = [.. Without(mend.Index).Open, mend] };

    public MendRecord Without(string index) => this with { Open = [.. Open.Where(mend => mend.Index != index)] };

    public override string ToString() => Open.Count == 0 ? RestoreRecord.None : JsonSerializer.Serialize(this);
}

/// <summary>Holds what a run that continues a mending cannot read back from the cluster.</summary>
/// <param name="Snapshot">The snapshot that has the lost shards.</param>
/// <param name="Lost">The shards that get its documents.</param>
internal sealed record OpenMend(string Index, string Snapshot, int[] Lost)
{
    /// <inheritdoc cref="DamagedIndex.Emptied"/>
    public int[] Emptied { get; init; } = [];

    /// <summary>Null until this release has touched the index.</summary>
    public IndexBefore? Before { get; init; }

    /// <summary>Null until the index's replacement is proved.</summary>
    public Replacement? Replacement { get; init; }

    /// <summary>The index was replaced and compared. Only tidying up is left.</summary>
    public bool IsProved { get; init; }

    /// <summary>Returns true once Elasticsearch has accepted the restore onto the index.</summary>
    public bool HasReplaced(IndexDefinition today) =>
        Replacement is not null && today.Uuid == Before?.Uuid && today.History != Before?.History;

    public override string ToString() => DamagedIndex.Label(Index, Lost);
}

/// <summary>How an index was before its mending began.</summary>
internal sealed record IndexBefore(string? Uuid, string? History, bool WasClosed, bool RefusedWrites);

/// <summary>What is restored onto a damaged index.</summary>
/// <param name="Name">Its name in <paramref name="Snapshot"/>.</param>
/// <param name="Copy">The proved index in the cluster that has the same content.</param>
internal sealed record Replacement(string Snapshot, string Name, string Copy);
