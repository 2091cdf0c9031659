using System.Globalization;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>Says which indices one round restores, keeps and deletes. It makes no call itself.</summary>
/// <param name="Source">Identifies the repository in a <see cref="MoveMark"/>.</param>
/// <param name="Primaries">This cluster's primaries.</param>
internal sealed record MovePlan(
    MoveRequest Request, string Source, SnapshotContent Snapshot, RestoreSite Site, ILookup<string, ShardFacts> Primaries)
{
    /// <summary>
    /// Elasticsearch dates a snapshot by a clock that it sets only every 200 ms, and an index by the exact one.
    /// The rest of this second is a margin for a busy node.
    /// </summary>
    private const long SnapshotClockLagMillis = 1000;

    /// <summary>Null without the old cluster's address. A snapshot does not show settings, mappings or aliases.</summary>
    public OldState? Old { get; init; }

    /// <summary>This cluster's indices. They are read only for a comparison with <see cref="Old"/>.</summary>
    public IReadOnlyDictionary<string, IndexDescription> Here { get; init; } = new Dictionary<string, IndexDescription>();

    /// <summary>The indices that any snapshot of the repository holds.</summary>
    public IReadOnlySet<string> Saved { get; init; } = new HashSet<string>();

    /// <summary>The indices that are here after the round. Those that the old cluster has closed or deleted since do not come.</summary>
    public List<string> Indices => [.. Request.NamesIn(Snapshot).Except(Streams).Where(index => Old?.IsOpen(index) ?? true)];

    public List<string> Streams =>
        [.. Request.NamesIn(Snapshot).Except(Snapshot.Indices).Except(Snapshot.Failures.Select(failure => failure.Index))];

    /// <summary>The indices that the round restores.</summary>
    public List<string> Pending => Indices.FindAll(index => !IsKept(index));

    /// <summary>The indices that earlier rounds have brought.</summary>
    public List<string> Copies => [.. Site.Indices.Keys.Where(index => Request.Means(index) && MarkOf(index) is not null)];

    /// <summary>
    /// The copies that go, because the old cluster has deleted their originals. A snapshot must be able to bring them back.
    /// Until a last round has proved that the address is the right one, the snapshot must lack them too.
    /// </summary>
    public List<string> Expired =>
    [
        .. Copies.Where(index => Old is not null && Old.HasLost(index) && Saved.Contains(index))
            .Except(Request.IsLast ? [] : Snapshot.Indices),
    ];

    /// <summary>The old cluster's open indices that are meant, whether the snapshot holds them or not.</summary>
    public List<IndexDescription> Originals =>
        [.. Old?.Indices.Values.Where(index => Request.Means(index.Name) && !index.Definition.IsClosed) ?? []];

    /// <summary>The originals that were made after the snapshot began.</summary>
    public List<string> Younger => [.. Originals.Where(IsYounger).Select(index => index.Name)];

    /// <summary>
    /// A snapshot shows its aliases only by putting them into effect, so they come only where they can disturb none.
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
    /// A block may also be how the writers were stopped for the last round, and that one must not outlive the move. So only a block
    /// counts that the original had at its first round, and still has.
    /// </summary>
    public bool StaysReadOnly(string index) => IsBlocked(index) && (MarkOf(index)?.StaysReadOnly ?? !Request.IsLast);

    public bool IsBlocked(string index) => Old?.Indices.GetValueOrDefault(index)?.Settings is { } original
        && (original.IsOn(MoveMark.Block) || original.IsOn("index.blocks.read_only"));

    public IndexDetail DetailOf(string index) => Snapshot.IndexDetails.GetValueOrDefault(index) ?? new(0, 0);

    /// <summary>The copy has arrived whole from this round's snapshot.</summary>
    public bool HasCome(string index) => MarkOf(index) is { Writes: not null } mark && mark.Taken == Snapshot.StartTimeInMillis;

    /// <summary>No snapshot can be restored over a copy with another number of shards.</summary>
    public bool HasOtherShards(string index) => DetailOf(index).ShardCount is > 0 and var shards && shards != Primaries[index].Count();

    /// <returns>Null unless this cluster has a copy of one of the old cluster's indices under that name.</returns>
    public DefinitionGap? GapOf(string index) =>
        Here.TryGetValue(index, out var copy) && Old?.OriginalOf(copy.Settings) is { } original
            ? new(copy, original) { FittingReplicas = SurplusReplicas.Fitting(Site, original.Settings) }
            : null;

    /// <summary>Without the old cluster, only a restore can bring aliases and lifecycle policies, so the last round keeps none.</summary>
    private bool IsKept(string index)
    {
        if (!Request.IsLast && HasCome(index)) return true;
        if (GapOf(index) is not { NeedsRestore: false }) return false;

        return HasCome(index) || HasTheSameDocuments(index);
    }

    /// <summary>
    /// The last write alone does not show it. A snapshot beside writers can hold that write and lack an earlier one,
    /// which then makes the next snapshot larger.
    /// </summary>
    private bool HasTheSameDocuments(string index) =>
        MarkOf(index)?.Bytes == DetailOf(index).SizeInBytes && MoveProof.AgainstOld(Site.Indices[index], Primaries, Old!) is null;

    /// <summary>
    /// Says whether the index was made after the snapshot. When the dates are too close to tell, the last round restores it.
    /// The comparison of the copy with the original then shows whether the snapshot held another index of that name.
    /// </summary>
    private bool IsYounger(IndexDescription original)
    {
        if (!long.TryParse(original.Definition[OldState.Created], CultureInfo.InvariantCulture, out var created)) return false;

        var later = created - Snapshot.StartTimeInMillis;
        if (later <= 0) return false;

        var isLeftToTheProof = later <= SnapshotClockLagMillis && Request.IsLast && Snapshot.Indices.Contains(original.Name);
        return !isLeftToTheProof;
    }
}
