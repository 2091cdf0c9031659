using System.IO.Enumeration;
using Quorum.Elasticsearch;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots.Repair;

/// <summary>Splits a request into the indices that are repaired in place, and the rest, which is restored.</summary>
/// <param name="Rest">The request for the remaining indices and features, or null if there are none.</param>
internal sealed record AskedIndices(IReadOnlyList<string> ToMend, RestoreRequest? Rest)
{
    /// <summary>
    /// Returns true if the request allows repairs in place: it must list indices, use no prefix, and restore from this cluster's own
    /// snapshots.
    /// </summary>
    public static bool MayMend(RestoreRequest request) => request is { Prefix: "", Indices: not [], From: null };

    /// <summary>The requested names that are skipped because they exist in the cluster and are intact.</summary>
    public IReadOnlyList<string> Whole { get; init; } = [];

    /// <param name="open">The record of an interrupted run of the same request, or null.</param>
    /// <param name="resumes">True if this run resumes an earlier run, which may already have done all the work.</param>
    public static AskedIndices Split(
        RestoreRequest request,
        RestoreSite site,
        MendRecord record,
        IReadOnlyList<SnapshotContent> snapshots,
        RestoreRecord? open = null,
        bool resumes = false)
    {
        // A system index can only be restored as part of its feature state.
        var ofFeatures = snapshots.SelectMany(each => each.FeatureStates).SelectMany(feature => feature.Indices);
        var damaged = record.Open.Select(mend => mend.Index).Union(site.Lost.Keys).Except(ofFeatures).ToList();
        var toMend = damaged.FindAll(index => request.Indices.Any(pattern => Means(pattern, index)));

        var whole = new List<string>();
        var awaited = (open?.Indices ?? []).Where(name => !toMend.Exists(index => Means(name, index)));
        var rest = request.Indices.SelectMany(RestOf).Union(awaited).ToArray();
        var hasRest = rest.Length > 0 || request.Features.Length > 0;
        return new(toMend, hasRest ? request with { Indices = rest } : null) { Whole = [.. whole.Except(rest)] };

        IEnumerable<string> RestOf(string pattern)
        {
            var isAboutDamage = toMend.Exists(index => Means(pattern, index));
            if (!isAboutDamage && !NeedsNothing(pattern)) return [pattern];
            if (pattern.Contains('*', StringComparison.Ordinal)) return Missing(pattern, request, site, snapshots);

            if (!isAboutDamage) whole.Add(pattern);
            return [];
        }

        // An earlier run may have repaired some of the indices. Skip those, so that repeating the command can handle the rest.
        bool NeedsNothing(string pattern)
        {
            // A restore record without an index list means that the entire request is still pending.
            if (open is { Indices: null }) return false;

            var present = site.Indices.Values.Where(index => Means(pattern, index.Name));
            return present.Any(index => toMend.Count > 0 || (resumes && IsOlderThanASnapshot(index, snapshots)));
        }
    }

    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    /// <summary>Returns true if the pattern selects the index. A data stream's name also selects its backing indices.</summary>
    private static bool Means(string pattern, string index)
    {
        if (pattern == index || Matches($"*.ds-{pattern}-????.??.??-??????", index)) return true;

        return Matches(pattern, index) && (RestoreSelection.IsUserData(index) || pattern[0] == '.');
    }

    /// <summary>
    /// Returns true if the index was created before some snapshot. An index that a client has recreated since is newer than all snapshots.
    /// </summary>
    private static bool IsOlderThanASnapshot(IndexSettings index, IReadOnlyList<SnapshotContent> snapshots) =>
        long.TryParse(index["index.creation_date"], out var created)
        && snapshots.Any(snapshot => snapshot.EndTimeInMillis >= created);

    /// <summary>Returns the names in the snapshots that match a pattern and do not exist in the cluster.</summary>
    private static IEnumerable<string> Missing(
        string pattern, RestoreRequest request, RestoreSite site, IReadOnlyList<SnapshotContent> snapshots)
    {
        var candidates = RestoreSelection.Candidates(snapshots, request, site.Oldest);
        var names = SnapshotChoice.NamesFor(pattern, candidates, snapshots);
        return names.Where(name => name != pattern && !site.Names.Contains(name));
    }
}
