using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using static Quorum.Features.Snapshots.Choice.RestoreSelection;

namespace Quorum.Operations.Restore.Repair;

/// <summary>
/// The indices that the user passed to RestoreData, in two groups. Existing indices that have lost shards are repaired, which restores only
/// those shards. The rest get a normal restore.
/// </summary>
/// <param name="RemainingRequest">The request for the remaining indices and features, or null if there are none.</param>
internal sealed record RequestedIndices(IReadOnlyList<string> ToRepair, RestoreRequest? RemainingRequest)
{
    /// <summary>
    /// Returns true if RestoreData may restore the lost shards of existing indices. That requires <c>--restore-indices</c>, without
    /// <c>--restore-prefix</c> or <c>--restore-from</c>.
    /// </summary>
    public static bool MayRepair(RestoreRequest request) => request is { Prefix: "", Indices: not [], From: null };

    /// <summary>The requested names that are skipped because they exist in the cluster and are intact.</summary>
    public IReadOnlyList<string> Intact { get; init; } = [];

    /// <summary>Separates the requested indices that have lost shards from those that need a normal restore.</summary>
    /// <param name="savedRestore">The progress that an interrupted run saved, or null if it saved none.</param>
    /// <param name="isResuming">True if the same restore was started before, even if no progress is saved.</param>
    public static RequestedIndices Split(
        RestoreRequest request,
        RestoreSite target,
        RepairRecord record,
        IReadOnlyList<SnapshotContent> snapshots,
        RestoreRecord? savedRestore = null,
        bool isResuming = false)
    {
        var originalNames = target.Indices.Values.ToDictionary(index => index.Name, IndexNameVariants.OriginalName);

        // A system index can only be restored as part of its feature state.
        var systemIndices = snapshots.SelectMany(each => each.FeatureStates).SelectMany(feature => feature.Indices);
        var damaged = record.Open.Select(repair => repair.Index).Union(target.LostShardsByIndex.Keys).Except(systemIndices).ToList();
        var toRepair = damaged.FindAll(index => request.Indices.Any(pattern => Selects(pattern, index)));

        var intact = new List<string>();
        var stillPending = (savedRestore?.Indices ?? []).Where(name => !toRepair.Exists(index => Selects(name, index)));
        var rest = request.Indices.SelectMany(NamesToRestoreFor).Union(stillPending).ToArray();
        var hasRest = rest.Length > 0 || request.Features.Length > 0;
        return new(toRepair, hasRest ? request with { Indices = rest } : null) { Intact = [.. intact.Except(rest)] };

        bool Selects(string pattern, string index) =>
            SelectsName(pattern, index) || (originalNames.TryGetValue(index, out var originalName) && SelectsName(pattern, originalName));

        IEnumerable<string> NamesToRestoreFor(string pattern)
        {
            var matchesDamagedIndex = toRepair.Exists(index => Selects(pattern, index));
            if (!matchesDamagedIndex && !IsAlreadyIntact(pattern)) return [pattern];
            if (pattern.Contains('*', StringComparison.Ordinal)) return MissingNames(pattern, request, target, snapshots);

            if (!matchesDamagedIndex) intact.Add(pattern);
            return [];
        }

        // An earlier run may have repaired some of the indices. Skip those, so that repeating the command can handle the rest.
        bool IsAlreadyIntact(string pattern)
        {
            // If the interrupted restore did not record which indices are still pending, treat all requested indices as pending.
            if (savedRestore is { Indices: null }) return false;

            var existing = target.Indices.Values.Where(index => Selects(pattern, index.Name));
            return existing.Any(index => toRepair.Count > 0 || (isResuming && IsOlderThanASnapshot(index, snapshots)));
        }
    }

    /// <summary>Returns true if the pattern selects the index. A data stream's name also selects its backing and failure indices.</summary>
    public static bool SelectsName(string pattern, string index)
    {
        var member = $"{pattern}-????.??.??-??????";
        if (pattern == index || Matches($"*.ds-{member}", index) || Matches($".fs-{member}", index)) return true;

        return Matches(pattern, index) && (IsUserData(index) || pattern[0] == '.');
    }

    /// <summary>
    /// Returns true if the index is old enough to be in a snapshot. An index that is newer than all snapshots cannot have been restored
    /// from one, so a client must have created it.
    /// </summary>
    private static bool IsOlderThanASnapshot(IndexSettings index, IReadOnlyList<SnapshotContent> snapshots) =>
        long.TryParse(index["index.creation_date"], out var created)
        && snapshots.Any(snapshot => snapshot.EndTimeInMillis >= created);

    /// <summary>Returns the names in the snapshots that match a pattern and do not exist in the cluster.</summary>
    private static IEnumerable<string> MissingNames(
        string pattern, RestoreRequest request, RestoreSite target, IReadOnlyList<SnapshotContent> snapshots)
    {
        var candidates = Candidates(snapshots, request, target.Oldest);
        var names = SnapshotChoice.NamesFor(pattern, candidates, snapshots);
        var live = target.VariantsByOriginalName();
        return names.Where(name => name != pattern && !target.Names.Contains(name) && !live.Contains(IndexNameVariants.OriginalName(name)));
    }
}
