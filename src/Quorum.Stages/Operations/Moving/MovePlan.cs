using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;

namespace Quorum.Operations.Moving;

/// <summary>Decides which indices a MoveIn run restores, keeps and deletes. This class sends no requests.</summary>
/// <param name="Source">Identifies the old cluster's snapshot repository.</param>
/// <param name="Primaries">This cluster's primary shards.</param>
internal sealed record MovePlan(
    MoveRequest Request, string Source, SnapshotContent Snapshot, RestoreSite Target, ILookup<string, ShardStatistics> Primaries)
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
    public OldState? OldCluster { get; init; }

    /// <summary>The settings, mappings and aliases of this cluster's indices. Empty unless <c>--move-old-cluster</c> is set.</summary>
    public IReadOnlyDictionary<string, IndexDescription> LocalIndices { get; init; } = new Dictionary<string, IndexDescription>();

    /// <summary>The indices that any snapshot of the repository holds.</summary>
    public IReadOnlySet<string> IndicesInAnySnapshot { get; init; } = new HashSet<string>();

    /// <summary>The empty declared indices that the move replaces. <see cref="Target"/> treats them as absent.</summary>
    public UnwrittenIndices Unwritten { get; init; } = UnwrittenIndices.None;

    /// <summary>The snapshot that was taken before the selected one, or null.</summary>
    public SnapshotContent? Previous { get; init; }

    /// <summary>
    /// A warning if the last round misses indices of the previous snapshot. With the old cluster's address, that is an obstacle instead.
    /// </summary>
    public IEnumerable<Problem> Gaps
    {
        get
        {
            if (Previous is null || OldCluster is not null || !Request.IsFinalRound) return [];

            var missing = SnapshotGap.Find(Request.NamesIn(Previous).Intersect(Previous.Indices), Indices, Target.Indices.Keys);
            var command = Advice.Rerun.With("--move-indices", JoinedNames.Join(missing)).With("--move-snapshot", Previous.Snapshot);
            return missing is [] ? [] : [SnapshotGap.Warning(Snapshot, Previous, missing, command)];
        }
    }

    /// <summary>The selected indices in the snapshot, except those that have since been closed or deleted on the old cluster.</summary>
    public List<string> Indices => [.. Request.NamesIn(Snapshot).Except(Streams).Where(index => OldCluster?.IsOpen(index) ?? true)];

    public List<string> Streams =>
        [.. Request.NamesIn(Snapshot).Except(Snapshot.Indices).Except(Snapshot.Failures.Select(failure => failure.Index))];

    /// <summary>The indices that this MoveIn run must restore.</summary>
    public List<string> IndicesToRestore => Indices.FindAll(index => !IsUpToDate(index));

    /// <summary>The indices that earlier MoveIn runs have restored.</summary>
    public List<string> Copies => [.. Target.Indices.Keys.Where(index => Request.Selects(index) && MarkOf(index) is not null)];

    /// <summary>The copied indices to delete, because their originals were deleted on the old cluster.</summary>
    /// <remarks>
    /// A copy is deleted only if one of the old cluster's snapshots still has the data. Before the final MoveIn run, the selected snapshot
    /// must also confirm the deletion by lacking the index, in case <c>--move-old-cluster</c> is the wrong address.
    /// </remarks>
    public List<string> DeletedAtSource =>
    [
        .. Copies.Where(index => OldCluster is not null && OldCluster.LacksIndex(index) && IndicesInAnySnapshot.Contains(index))
            .Except(Request.IsFinalRound ? [] : Snapshot.Indices),
    ];

    /// <summary>The selected open indices of the old cluster, whether or not the snapshot contains them.</summary>
    public List<IndexDescription> Originals
    {
        get
        {
            if (OldCluster is null) return [];

            var variants = new IndexNameVariants(OldCluster.Indices.Keys, index => OldCluster.Primaries[index].Count());
            var selected = OldCluster.Indices.Values
                .Where(index => Request.Selects(index.Name) && !Request.IsDuplicate(index.Name, variants));
            return [.. selected.Where(index => !index.Definition.IsClosed)];
        }
    }

    /// <summary>The selected indices that were created on the old cluster after the snapshot began.</summary>
    public List<string> NewerThanSnapshot => [.. Originals.Where(IsNewerThanSnapshot).Select(index => index.Name)];

    /// <summary>
    /// True when aliases are restored from the snapshot. They cannot be inspected before the restore, so this is done only if this cluster
    /// has no aliases that they could conflict with.
    /// </summary>
    public bool RestoresAliases => OldCluster is null && AliasesInUse.Count == 0;

    public List<string> AliasesInUse =>
    [
        .. Target.Aliases
            .Where(alias => RestoreSelection.IsUserData(alias.Key) && alias.Value.Any(index => MarkOf(index)?.HasAliases != true))
            .Select(alias => alias.Key),
    ];

    /// <summary>
    /// Without the old cluster's address, its aliases are unknown, so a move of everything replaces every unwritten index.
    /// </summary>
    public MovePlan Replacing(UnwrittenIndices unwritten)
    {
        var aliases = Originals.SelectMany(index => index.Aliases).Select(alias => alias.Key).Where(alias => !Request.ExcludesAlias(alias));
        var replaced = OldCluster is null && Request.Indices is ["*"] ? unwritten : unwritten.ReplacedBy([.. Indices, .. aliases]);
        return this with
        {
            Unwritten = replaced,
            Target = Target.Without(replaced.Names),
            Primaries = Primaries.ExceptBy(replaced.Names, index => index.Key).SelectMany(index => index).ToLookup(shard => shard.Index),
            LocalIndices = LocalIndices.ExceptBy(replaced.Names, index => index.Key).ToDictionary(),
        };
    }

    public MoveMark? MarkOf(string index) => MoveMark.Of(Target.Indices.GetValueOrDefault(index), Source);

    /// <summary>
    /// Returns true if the copied index must stay read-only after the migration. This applies if the original was already read-only when it
    /// was first copied, and still is. A write block added later is ignored, because its purpose may only be to stop writes for the
    /// cutover.
    /// </summary>
    public bool StaysReadOnly(string index) => IsOriginalReadOnly(index) && (MarkOf(index)?.StaysReadOnly ?? !Request.IsFinalRound);

    public bool IsOriginalReadOnly(string index) => OldCluster?.Indices.GetValueOrDefault(index)?.Settings is { } original
        && (original.IsOn(MoveMark.BlockSetting) || original.IsOn("index.blocks.read_only"));

    public IndexDetail DetailOf(string index) => Snapshot.IndexDetails.GetValueOrDefault(index) ?? new(0, 0);

    /// <summary>Returns whether the index has already been fully restored from the selected snapshot.</summary>
    public bool IsRestored(string index) =>
        MarkOf(index) is { WriteCount: not null } mark && mark.SnapshotStartMillis == Snapshot.StartTimeInMillis;

    /// <summary>Returns whether the index has a different number of shards in the snapshot, which prevents restoring over it.</summary>
    public bool ShardCountDiffers(string index) => DetailOf(index).ShardCount is > 0 and var shards && shards != Primaries[index].Count();

    /// <summary>Returns how a copied index's settings and mappings differ from its original on the old cluster.</summary>
    /// <returns>Null if the copy or the original is not found.</returns>
    public DefinitionDiff? DiffOf(string index) =>
        LocalIndices.TryGetValue(index, out var copy) && OldCluster?.OriginalOf(copy.Settings) is { } original
            ? new(copy, original) { ReducedReplicas = SurplusReplicas.ReducedCount(Target, original.Settings) }
            : null;

    /// <summary>
    /// Returns true if the copied index is up to date and need not be restored again. Always false in a final MoveIn run without
    /// <c>--move-old-cluster</c>: that run must restore the aliases and lifecycle settings, which earlier runs leave out.
    /// </summary>
    private bool IsUpToDate(string index)
    {
        if (!Request.IsFinalRound && IsRestored(index)) return true;
        if (DiffOf(index) is not { NeedsRestore: false }) return false;

        return IsRestored(index) || HasTheSameDocuments(index);
    }

    /// <summary>Returns whether the copied index has the same documents as its original on the old cluster.</summary>
    /// <remarks>
    /// Equal sequence numbers are not enough: the copy may come from a snapshot that caught write 100 but missed write 99. The index must
    /// therefore also have the same size in that snapshot and in the snapshot that is selected now.
    /// </remarks>
    private bool HasTheSameDocuments(string index) =>
        MarkOf(index)?.Bytes == DetailOf(index).SizeInBytes
        && MoveVerification.CompareWithOld(Target.Indices[index], Primaries, OldCluster!) is null;

    /// <summary>
    /// Returns whether the old cluster's index was created after the snapshot began. The snapshot's start time is inexact, so the final
    /// MoveIn run tolerates a difference of one second. This is safe, because that run later verifies each copy against its original.
    /// </summary>
    private bool IsNewerThanSnapshot(IndexDescription original)
    {
        if (!long.TryParse(original.Definition[OldState.CreationDateSetting], CultureInfo.InvariantCulture, out var created)) return false;

        var millisAfterStart = created - Snapshot.StartTimeInMillis;
        if (millisAfterStart <= 0) return false;

        var isVerifiedLater = millisAfterStart <= SnapshotClockLagMillis
            && Request.IsFinalRound
            && Snapshot.Indices.Contains(original.Name);
        return !isVerifiedLater;
    }
}
