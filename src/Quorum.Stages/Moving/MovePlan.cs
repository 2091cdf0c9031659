using System.Globalization;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>Decides which indices one round of a move restores, keeps and deletes. This class sends no requests.</summary>
/// <param name="Source">Identifies the repository in a <see cref="MoveMark"/>.</param>
/// <param name="Primaries">This cluster's primaries.</param>
internal sealed record MovePlan(
    MoveRequest Request, string Source, SnapshotContent Snapshot, RestoreSite Site, ILookup<string, ShardFacts> Primaries)
{
    /// <summary>
    /// How far a snapshot's recorded start time may lag behind the real time. Elasticsearch timestamps snapshots with a cached clock that
    /// it updates every 200 ms, whereas index creation times are exact. The value adds a margin of 800 ms for a busy node.
    /// </summary>
    private const long SnapshotClockLagMillis = 1000;

    /// <summary>
    /// The old cluster's state, or null if the user did not specify its address. The state is read from the running cluster, because the
    /// snapshot API does not return an index's settings, mappings or aliases.
    /// </summary>
    public OldState? Old { get; init; }

    /// <summary>This cluster's indices. They are read only for a comparison with <see cref="Old"/>.</summary>
    public IReadOnlyDictionary<string, IndexDescription> Here { get; init; } = new Dictionary<string, IndexDescription>();

    /// <summary>The indices that any snapshot of the repository holds.</summary>
    public IReadOnlySet<string> Saved { get; init; } = new HashSet<string>();

    /// <summary>
    /// The moved indices that this cluster will have after the round. Indices that were closed or deleted on the old cluster after the
    /// snapshot are skipped.
    /// </summary>
    public List<string> Indices => [.. Request.NamesIn(Snapshot).Except(Streams).Where(index => Old?.IsOpen(index) ?? true)];

    public List<string> Streams =>
        [.. Request.NamesIn(Snapshot).Except(Snapshot.Indices).Except(Snapshot.Failures.Select(failure => failure.Index))];

    /// <summary>The indices that the round restores.</summary>
    public List<string> Pending => Indices.FindAll(index => !IsKept(index));

    /// <summary>The indices that earlier rounds have restored.</summary>
    public List<string> Copies => [.. Site.Indices.Keys.Where(index => Request.Selects(index) && MarkOf(index) is not null)];

    /// <summary>
    /// The copied indices to delete because the old cluster no longer has their originals. A copy is deleted only if some snapshot could
    /// restore it. Until the last round, a copy is also kept while this round's snapshot contains the index: the original may only appear
    /// deleted because the user specified the wrong cluster's address.
    /// </summary>
    public List<string> Expired =>
    [
        .. Copies.Where(index => Old is not null && Old.HasLost(index) && Saved.Contains(index))
            .Except(Request.IsLast ? [] : Snapshot.Indices),
    ];

    /// <summary>The selected open indices of the old cluster, whether or not the snapshot contains them.</summary>
    public List<IndexDescription> Originals =>
        [.. Old?.Indices.Values.Where(index => Request.Selects(index.Name) && !index.Definition.IsClosed) ?? []];

    /// <summary>The selected indices that were created on the old cluster after the snapshot began.</summary>
    public List<string> NewerThanSnapshot => [.. Originals.Where(IsNewerThanSnapshot).Select(index => index.Name)];

    /// <summary>
    /// True when aliases are restored from the snapshot. They cannot be inspected before the restore, so this is done only if this cluster
    /// has no aliases that they could conflict with.
    /// </summary>
    public bool TakesSnapshotsAliases => Old is null && AliasesInUse.Count == 0;

    public List<string> AliasesInUse =>
    [
        .. Site.Aliases
            .Where(alias => RestoreSelection.IsUserData(alias.Key) && alias.Value.Any(index => MarkOf(index)?.HasAliases != true))
            .Select(alias => alias.Key),
    ];

    public MoveMark? MarkOf(string index) => MoveMark.Of(Site.Indices.GetValueOrDefault(index), Source);

    /// <summary>
    /// Returns true if the copy must stay read-only after the move: the original had a write block when it was first copied, and still has
    /// it. A block added later is not copied, because the user may have set it only to stop writes for the last round.
    /// </summary>
    public bool StaysReadOnly(string index) => IsBlocked(index) && (MarkOf(index)?.StaysReadOnly ?? !Request.IsLast);

    public bool IsBlocked(string index) => Old?.Indices.GetValueOrDefault(index)?.Settings is { } original
        && (original.IsOn(MoveMark.Block) || original.IsOn("index.blocks.read_only"));

    public IndexDetail DetailOf(string index) => Snapshot.IndexDetails.GetValueOrDefault(index) ?? new(0, 0);

    /// <summary>Returns whether the index has been fully restored from this round's snapshot.</summary>
    public bool IsRestored(string index) => MarkOf(index) is { Writes: not null } mark && mark.Taken == Snapshot.StartTimeInMillis;

    /// <summary>Returns whether the index has a different number of shards in the snapshot, which prevents restoring over it.</summary>
    public bool HasOtherShards(string index) => DetailOf(index).ShardCount is > 0 and var shards && shards != Primaries[index].Count();

    /// <returns>Null unless this cluster has a copy of one of the old cluster's indices under that name.</returns>
    public DefinitionGap? GapOf(string index) =>
        Here.TryGetValue(index, out var copy) && Old?.OriginalOf(copy.Settings) is { } original
            ? new(copy, original) { FittingReplicas = SurplusReplicas.Fitting(Site, original.Settings) }
            : null;

    /// <summary>
    /// Returns whether this round can skip restoring the index. If Quorum cannot query the old cluster, the last round skips no index,
    /// because a restore is then the only way to get an index's aliases and lifecycle policy.
    /// </summary>
    private bool IsKept(string index)
    {
        if (!Request.IsLast && IsRestored(index)) return true;
        if (GapOf(index) is not { NeedsRestore: false }) return false;

        return IsRestored(index) || HasTheSameDocuments(index);
    }

    /// <summary>
    /// Returns whether the copy has the same documents as the original. Equal sequence numbers are not enough, because a snapshot taken
    /// during indexing can contain the last write but miss an earlier write. A later snapshot that has the missed write is larger, so the
    /// index must also have the same size in this round's snapshot as in the snapshot that it was copied from.
    /// </summary>
    private bool HasTheSameDocuments(string index) =>
        MarkOf(index)?.Bytes == DetailOf(index).SizeInBytes && MoveProof.CompareWithOld(Site.Indices[index], Primaries, Old!) is null;

    /// <summary>
    /// Returns whether the old cluster's index was created after the snapshot began. If the two times are too close to decide, the last
    /// round assumes that the index is older and restores it. If that assumption is wrong, the later comparison of the copy with the
    /// original fails.
    /// </summary>
    private bool IsNewerThanSnapshot(IndexDescription original)
    {
        if (!long.TryParse(original.Definition[OldState.Created], CultureInfo.InvariantCulture, out var created)) return false;

        var later = created - Snapshot.StartTimeInMillis;
        if (later <= 0) return false;

        var isLeftToTheProof = later <= SnapshotClockLagMillis && Request.IsLast && Snapshot.Indices.Contains(original.Name);
        return !isLeftToTheProof;
    }
}
