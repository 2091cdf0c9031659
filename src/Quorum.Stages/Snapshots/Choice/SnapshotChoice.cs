using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Snapshots.Choice;

/// <summary>What one snapshot gives to a restore.</summary>
internal sealed record RestorePart(SnapshotContent Snapshot, RestoreRequest Request);

/// <summary>Says which snapshot each thing of a request comes from.</summary>
/// <param name="Parts">At least one. The features are in the first.</param>
/// <param name="Unsaved">The indices and data streams that were asked for, and that no snapshot holds whole.</param>
/// <param name="Lines">What the plan says about the choice.</param>
internal sealed record SnapshotChoice(IReadOnlyList<RestorePart> Parts, string[] Unsaved, string[] Lines)
{
    /// <summary>When nothing can be restored, the only part is the closest snapshot, and its plan says why.</summary>
    /// <param name="oldest">Version of the cluster's oldest node.</param>
    /// <exception cref="StageException">No complete snapshot matches the request.</exception>
    public static SnapshotChoice For(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldest)
    {
        var patterns = RestoreSelection.Patterns(request);
        if (request.IsWholeCluster || patterns is []) return OfOneSnapshot(all, request, oldest);

        var candidates = RestoreSelection.Candidates(all, request, oldest);
        var names = patterns.SelectMany(pattern => NamesFor(pattern, candidates, all)).Distinct().ToList();
        var bySnapshot = names.ToLookup(name => candidates.Find(snapshot => HoldsWhole(snapshot, name)));

        var parts = candidates
            .Where(bySnapshot.Contains)
            .Select(snapshot => new RestorePart(
                snapshot, request with { Indices = [.. bySnapshot[snapshot]], Features = [] }))
            .ToList();
        if (parts.Count == 0) return OfOneSnapshot(all, request, oldest);
        if (request.Features.Length > 0) PutFeaturesFirst(parts, all, request, oldest);

        string[] unsaved = [.. bySnapshot[null]];
        if (unsaved is []) return new(parts, [], []);

        var which = request.Snapshot is null ? "no snapshot" : $"no snapshot named {request.Snapshot}";
        return new(parts, unsaved, [$"  skip    {RestoreSelection.Listed(unsaved)}, which {which} holds whole"]);
    }

    /// <summary>The whole cluster and a pattern mean what the newest whole snapshot holds.</summary>
    public static bool NeedsAWholeOne(RestoreRequest request) => RestoreSelection.Patterns(request).Any(pattern => pattern.Contains('*'));

    /// <summary>Returns true when the best candidates hold all that is asked for, so that no other can change the choice.</summary>
    public static bool IsSettled(List<SnapshotContent> best, IReadOnlyList<SnapshotContent> all, RestoreRequest request)
    {
        if (NeedsAWholeOne(request) && !best.Exists(snapshot => WholeSnapshots.IsWhole(snapshot, all))) return false;
        if (request.IsWholeCluster) return true;

        var names = RestoreSelection.Patterns(request).SelectMany(pattern => NamesFor(pattern, best, all));
        return names.All(name => best.Exists(snapshot => HoldsWhole(snapshot, name)))
            && (request.Features is [] || best.Exists(HasFeatures));

        bool HasFeatures(SnapshotContent snapshot) => snapshot.State == "SUCCESS"
            && !WholeSnapshots.IsScratch(snapshot.Snapshot)
            && !request.Features.Except(RestoreSelection.Features(snapshot)).Any();
    }

    /// <summary>Returns the newest snapshot that the nodes can read and that has all shards of it, or null.</summary>
    /// <param name="name">An index, a data stream, or one backing index.</param>
    public static SnapshotContent? Best(IReadOnlyList<SnapshotContent> all, string name, ElasticsearchVersion oldest) =>
        RestoreSelection.Candidates(all, Asking(name), oldest)
            .OrderBy(snapshot => ElasticsearchVersion.Parse(snapshot.Version) > oldest)
            .FirstOrDefault(snapshot => HoldsWhole(snapshot, name));

    private static bool HoldsWhole(SnapshotContent snapshot, string name)
    {
        var hasFailed = snapshot.Failures.Any(
            failure => failure.Index == name || RestoreSelection.StreamOf(failure.Index) == name);
        var isSystemIndex = snapshot.FeatureStates.Any(feature => feature.Indices.Contains(name));
        var isThere = snapshot.Indices.Contains(name) || snapshot.DataStreams.Contains(name);
        return isThere && !hasFailed && !isSystemIndex;
    }

    /// <summary>
    /// A pattern means what the newest whole snapshot holds, and what newer snapshots of a part add. Older snapshots
    /// would bring back every index that was ever deleted, so they count only when nothing else matches.
    /// </summary>
    public static IEnumerable<string> NamesFor(
        string pattern, List<SnapshotContent> candidates, IReadOnlyList<SnapshotContent> all)
    {
        if (!pattern.Contains('*', StringComparison.Ordinal)) return [pattern];

        var whole = candidates.Find(snapshot => WholeSnapshots.IsWhole(snapshot, all));
        var newerParts = candidates
            .TakeWhile(snapshot => !ReferenceEquals(snapshot, whole))
            .Where(snapshot => !WholeSnapshots.IsScratch(snapshot.Snapshot))
            .DistinctBy(snapshot => WholeSnapshots.PolicyOf(snapshot) ?? snapshot.Snapshot);
        var names = newerParts.Append(whole).OfType<SnapshotContent>().SelectMany(Matching).ToList();
        if (names.Count > 0) return names;

        return candidates.Select(Matching).FirstOrDefault(matching => matching.Count > 0) ?? [pattern];

        // An index of which no shard was saved is only among the snapshot's failures.
        List<string> Matching(SnapshotContent snapshot)
        {
            var failed = snapshot.Failures.Select(failure => failure.Index).ToList();
            var failedStreams = failed.Select(RestoreSelection.StreamOf).OfType<string>();
            var meant = snapshot with
            {
                Indices = [.. snapshot.Indices.Union(failed)],
                DataStreams = [.. snapshot.DataStreams.Union(failedStreams)],
            };
            return [.. RestoreSelection.Indices(meant, Asking(pattern)).Select(RestoreSelection.NameOf)];
        }
    }

    private static void PutFeaturesFirst(
        List<RestorePart> parts,
        IReadOnlyList<SnapshotContent> all,
        RestoreRequest request,
        ElasticsearchVersion oldest)
    {
        var features = request with { Indices = [] };
        var snapshot = RestoreSelection.Choose(all, features, oldest);

        var same = parts.Find(part => part.Snapshot.Snapshot == snapshot.Snapshot);
        if (same is not null) parts.Remove(same);
        parts.Insert(0, new(snapshot, features with { Indices = same?.Request.Indices ?? [] }));
    }

    private static SnapshotChoice OfOneSnapshot(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldest)
    {
        var snapshot = RestoreSelection.Choose(all, request, oldest);
        string[] lines = request.IsWholeCluster ? [.. WholeClusterNotes(snapshot, all, request)] : [];
        return new([new(snapshot, request)], [], lines);
    }

    private static IEnumerable<string> WholeClusterNotes(
        SnapshotContent chosen, IReadOnlyList<SnapshotContent> all, RestoreRequest request)
    {
        if (!WholeSnapshots.IsWhole(chosen, all))
            yield return $"  note    {chosen.Snapshot} may hold only a part of the cluster: nothing else comes back";
        else if (!WholeSnapshots.IsOwn(chosen))
            yield return $"  note    Quorum did not take {chosen.Snapshot}: check that this plan lacks no index";

        if (request.Snapshot is not null) yield break;

        var newer = all
            .Where(other => other.Started > chosen.Started && other.State is "SUCCESS" or "PARTIAL")
            .Where(other => !WholeSnapshots.IsScratch(other.Snapshot));
        var names = WholeSnapshots.UserNames(newer.SelectMany(other => other.Indices));
        if (names.Count == 0) yield break;

        var listed = RestoreSelection.Listed(names.Order(StringComparer.Ordinal));
        yield return $"  note    newer snapshots are not of the whole cluster, but have a later state of {listed}";
        yield return "          --restore-indices takes each index from the newest snapshot that holds it";
    }

    private static RestoreRequest Asking(string name) => new(Snapshot: null, [name], [], Prefix: "", From: null);
}
