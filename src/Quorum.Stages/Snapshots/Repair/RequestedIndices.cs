using System.IO.Enumeration;
using Quorum.Elasticsearch;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots.Repair;

/// <summary>Splits a request into the indices that are repaired in place, and the rest, which is restored.</summary>
/// <param name="Rest">The request for the remaining indices and features, or null if there are none.</param>
internal sealed record RequestedIndices(IReadOnlyList<string> ToRepair, RestoreRequest? Rest)
{
    /// <summary>
    /// Returns true if the request allows repairs in place: it must list indices, use no prefix, and restore from this cluster's own
    /// snapshots.
    /// </summary>
    public static bool MayRepair(RestoreRequest request) => request is { Prefix: "", Indices: not [], From: null };

    /// <summary>The requested names that are skipped because they exist in the cluster and are intact.</summary>
    public IReadOnlyList<string> Intact { get; init; } = [];

    /// <param name="open">The record of an interrupted run of the same request, or null.</param>
    /// <param name="resumes">True if this run resumes an earlier run, which may already have done all the work.</param>
    public static RequestedIndices Split(
        RestoreRequest request,
        RestoreSite site,
        RepairRecord record,
        IReadOnlyList<SnapshotContent> snapshots,
        RestoreRecord? open = null,
        bool resumes = false)
    {
        // A system index can only be restored as part of its feature state.
        var ofFeatures = snapshots.SelectMany(each => each.FeatureStates).SelectMany(feature => feature.Indices);
        var damaged = record.Open.Select(repair => repair.Index).Union(site.Lost.Keys).Except(ofFeatures).ToList();
        var toRepair = damaged.FindAll(index => request.Indices.Any(pattern => Selects(pattern, index)));

        var intact = new List<string>();
        var awaited = (open?.Indices ?? []).Where(name => !toRepair.Exists(index => Selects(name, index)));
        var rest = request.Indices.SelectMany(RestOf).Union(awaited).ToArray();
        var hasRest = rest.Length > 0 || request.Features.Length > 0;
        return new(toRepair, hasRest ? request with { Indices = rest } : null) { Intact = [.. intact.Except(rest)] };

        IEnumerable<string> RestOf(string pattern)
        {
            var isAboutDamage = toRepair.Exists(index => Selects(pattern, index));
            if (!isAboutDamage && !NeedsNothing(pattern)) return [pattern];
            if (pattern.Contains('*', StringComparison.Ordinal)) return Missing(pattern, request, site, snapshots);

            if (!isAboutDamage) intact.Add(pattern);
            return [];
        }

        // An earlier run may have repaired some of the indices. Skip those, so that repeating the command can handle the rest.
        bool NeedsNothing(string pattern)
        {
            // If the interrupted restore did not record which indices are still pending, treat all requested indices as pending.
            if (open is { Indices: null }) return false;

            var present = site.Indices.Values.Where(index => Selects(pattern, index.Name));
            return present.Any(index => toRepair.Count > 0 || (resumes && IsOlderThanASnapshot(index, snapshots)));
        }
    }

    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    /// <summary>Returns true if the pattern selects the index. A data stream's name also selects its backing indices.</summary>
    private static bool Selects(string pattern, string index)
    {
        if (pattern == index || Matches($"*.ds-{pattern}-????.??.??-??????", index)) return true;

        return Matches(pattern, index) && (RestoreSelection.IsUserData(index) || pattern[0] == '.');
    }

    /// <summary>
    /// Returns true if the index was created before the latest snapshot finished. This distinguishes the original index from a new index
    /// that a client has created under the same name.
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
