using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>The part of a restore that comes from one snapshot.</summary>
internal sealed record RestorePart(SnapshotContent Snapshot, RestoreRequest Request);

/// <summary>Assigns each requested index, data stream and feature state to the snapshot that it is restored from.</summary>
/// <param name="Parts">One entry for each snapshot that the restore uses. Feature states are restored from the first.</param>
/// <param name="NotInAnySnapshot">The requested indices and data streams of which no snapshot has a complete copy.</param>
/// <param name="Lines">The lines that explain the choice in the printed plan.</param>
internal sealed record SnapshotChoice(IReadOnlyList<RestorePart> Parts, string[] NotInAnySnapshot, string[] Lines)
{
    /// <summary>
    /// Chooses the snapshots to restore from. If no snapshot contains the requested data, chooses the closest match, so that the restore
    /// plan can report what is missing.
    /// </summary>
    /// <param name="oldestNodeVersion">Version of the cluster's oldest node.</param>
    /// <exception cref="StageException">There is no usable snapshot to choose from.</exception>
    public static SnapshotChoice For(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldestNodeVersion)
    {
        var patterns = RestoreSelection.Patterns(request);
        if (request.IsWholeCluster || patterns is []) return FromOneSnapshot(all, request, oldestNodeVersion);

        var candidates = RestoreSelection.Candidates(all, request, oldestNodeVersion);
        var names = patterns.SelectMany(pattern => NamesFor(pattern, candidates, all)).Distinct().ToList();

        // An exact name wins over the downsample that a wildcard has found for the same index.
        names.RemoveAll(name => IndexNameVariants.IsDownsampled(name) && patterns.Contains(IndexNameVariants.OriginalName(name)));
        var bySnapshot = names.ToLookup(name => BestAmong(candidates, name));

        var parts = candidates
            .Where(bySnapshot.Contains)
            .Select(snapshot => new RestorePart(
                snapshot, request with { Indices = [.. bySnapshot[snapshot]], Features = [] }))
            .ToList();
        if (parts.Count == 0) return FromOneSnapshot(all, request, oldestNodeVersion);
        if (request.Features.Length > 0) PutFeaturesFirst(parts, all, request, oldestNodeVersion);

        string[] missing = [.. bySnapshot[null]];
        if (missing is []) return new(parts, [], []);

        var subject = request.Snapshot is null ? "no snapshot" : $"no snapshot named {request.Snapshot}";
        return new(parts, missing, [$"  skip    {Words.ShortList(missing)}, because {subject} has a complete copy"]);
    }

    /// <summary>
    /// Returns true if the user requested all indices or a wildcard such as <c>logs-*</c>. To find the matching names, Quorum needs a
    /// snapshot that covers every index of the cluster.
    /// </summary>
    public static bool NeedsFullSnapshot(RestoreRequest request) =>
        RestoreSelection.Patterns(request).Any(pattern => pattern.Contains('*'));

    /// <summary>
    /// Returns true if the snapshots loaded so far together contain everything to restore, so that no more need to be loaded.
    /// </summary>
    public static bool HasLoadedEnough(List<SnapshotContent> loaded, IReadOnlyList<SnapshotContent> all, RestoreRequest request)
    {
        if (NeedsFullSnapshot(request) && !loaded.Exists(snapshot => FullSnapshots.IsFull(snapshot, all))) return false;
        if (request.IsWholeCluster) return true;

        var names = RestoreSelection.Patterns(request).SelectMany(pattern => NamesFor(pattern, loaded, all));
        return names.All(name => loaded.Exists(snapshot => HasAllDocuments(snapshot, name)))
            && (request.Features is [] || loaded.Exists(HasFeatures));

        bool HasFeatures(SnapshotContent snapshot) => snapshot.IsSuccessful
            && !FullSnapshots.IsScratch(snapshot.Snapshot)
            && !request.Features.Except(RestoreSelection.Features(snapshot)).Any();
    }

    /// <summary>Prefers an older snapshot with the raw documents to a newer one with only their downsample.</summary>
    private static SnapshotContent? BestAmong(List<SnapshotContent> candidates, string name) =>
        candidates.Find(snapshot => HasAllDocuments(snapshot, name))
        ?? candidates.Find(snapshot => HasCompleteCopy(snapshot, NameIn(snapshot, name)));

    private static bool HasAllDocuments(SnapshotContent snapshot, string name)
    {
        var variant = NameIn(snapshot, name);
        return HasCompleteCopy(snapshot, variant) && (variant == name || !IndexNameVariants.IsDownsampled(variant));
    }

    /// <summary>Returns the name under which the snapshot has the index, which ILM may have renamed.</summary>
    private static string NameIn(SnapshotContent snapshot, string name)
    {
        if (snapshot.DataStreams.Contains(name) || snapshot.Indices.Contains(name)) return name;

        var variantsOnly = snapshot with { Indices = [.. snapshot.Indices.Where(index => index.EndsWith(name, StringComparison.Ordinal))] };
        return IndexNameVariants.From(variantsOnly).VariantInUse(name) ?? name;
    }

    private static bool HasCompleteCopy(SnapshotContent snapshot, string name)
    {
        var hasFailed = snapshot.Failures.Any(
            failure => failure.Index == name || RestoreSelection.StreamOf(failure.Index) == name);
        var isSystemIndex = snapshot.FeatureStates.Any(feature => feature.Indices.Contains(name));
        var isInSnapshot = snapshot.Indices.Contains(name) || snapshot.DataStreams.Contains(name);
        return isInSnapshot && !hasFailed && !isSystemIndex;
    }

    /// <summary>
    /// Returns the index names that match a pattern such as <c>logs-*</c>. Searches the newest full snapshot and the snapshots after it.
    /// Searches older snapshots only if that finds nothing, because they also contain indices that were deleted long ago.
    /// </summary>
    public static IEnumerable<string> NamesFor(
        string pattern, List<SnapshotContent> candidates, IReadOnlyList<SnapshotContent> all)
    {
        if (!pattern.Contains('*', StringComparison.Ordinal)) return [pattern];

        var full = candidates.Find(snapshot => FullSnapshots.IsFull(snapshot, all));
        var newerSnapshots = candidates
            .TakeWhile(snapshot => !ReferenceEquals(snapshot, full))
            .Where(snapshot => !FullSnapshots.IsScratch(snapshot.Snapshot))
            .DistinctBy(snapshot => FullSnapshots.PolicyOf(snapshot) ?? snapshot.Snapshot);
        var names = new List<string>();
        foreach (var snapshot in newerSnapshots.Append(full).OfType<SnapshotContent>())
        {
            // An older snapshot may have an earlier form of the same index.
            var alreadyFound = names.Where(IndexNameVariants.IsNumbered).Select(IndexNameVariants.OriginalName).ToHashSet();
            names.AddRange(MatchingNames(snapshot).Where(name => !alreadyFound.Contains(IndexNameVariants.OriginalName(name))));
        }

        if (names.Count > 0) return names;

        return candidates.Select(MatchingNames).FirstOrDefault(matching => matching.Count > 0) ?? [pattern];

        // If no shard of an index was saved, the snapshot lists the index only under its failures.
        List<string> MatchingNames(SnapshotContent snapshot)
        {
            var failed = snapshot.Failures.Select(failure => failure.Index).ToList();
            var failedStreams = failed.Select(RestoreSelection.StreamOf).OfType<string>();
            var selected = snapshot with
            {
                Indices = [.. snapshot.Indices.Union(failed)],
                DataStreams = [.. snapshot.DataStreams.Union(failedStreams)],
            };
            var variants = IndexNameVariants.From(snapshot);
            var matching = RestoreSelection.Indices(selected, RequestFor(pattern)).Select(RestoreSelection.NameOf);
            return [.. matching.Select(name => KeepsItsName(name) ? name : variants.ClientFacingName(name))];
        }

        // A downsample keeps its own name, so that a wildcard does not bring back all the raw documents from older snapshots.
        static bool KeepsItsName(string name) => IndexNameVariants.IsDownsampled(name) || !IndexNameVariants.IsNumbered(name);
    }

    private static void PutFeaturesFirst(
        List<RestorePart> parts,
        IReadOnlyList<SnapshotContent> all,
        RestoreRequest request,
        ElasticsearchVersion oldestNodeVersion)
    {
        var features = request with { Indices = [] };
        var snapshot = RestoreSelection.Choose(all, features, oldestNodeVersion);

        var existingPart = parts.Find(part => part.Snapshot.Snapshot == snapshot.Snapshot);
        if (existingPart is not null) parts.Remove(existingPart);
        parts.Insert(0, new(snapshot, features with { Indices = existingPart?.Request.Indices ?? [] }));
    }

    private static SnapshotChoice FromOneSnapshot(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldestNodeVersion)
    {
        var snapshot = RestoreSelection.Choose(all, request, oldestNodeVersion);
        string[] lines = request.IsWholeCluster ? [.. FullRestoreNotes(snapshot, all, request)] : [];
        return new([new(snapshot, request)], [], lines);
    }

    private static IEnumerable<string> FullRestoreNotes(
        SnapshotContent chosen, IReadOnlyList<SnapshotContent> all, RestoreRequest request)
    {
        if (!FullSnapshots.IsFull(chosen, all))
            yield return $"  note    snapshot {chosen.Snapshot} may lack some of the cluster's indices: "
                + "check that this plan lists every index you need";
        else if (!FullSnapshots.IsOwn(chosen))
            yield return $"  note    Quorum did not take snapshot {chosen.Snapshot}, and cannot be sure that it has all indices: "
                + "check that this plan lists every index you need";

        if (request.Snapshot is not null) yield break;

        var newer = all
            .Where(other => other.Started > chosen.Started && other.IsRestorable)
            .Where(other => !FullSnapshots.IsScratch(other.Snapshot));
        var names = FullSnapshots.UserIndexNames(newer.SelectMany(other => other.Indices));
        if (names.Count == 0) yield break;

        var listed = Words.ShortList(names.Order(StringComparer.Ordinal));
        yield return $"  note    more recent data for {listed} is in later snapshots, which were not chosen because they are incomplete";
        yield return "          to get that data, use --restore-indices, which takes each index from the newest snapshot that holds it";
    }

    private static RestoreRequest RequestFor(string name) => new(Snapshot: null, [name], [], Prefix: "", From: null);
}
