using System.IO.Enumeration;
using Quorum.Elasticsearch;
using Quorum.Snapshots.Choice;
using Quorum.Snapshots.Restore;

namespace Quorum.Snapshots.Repair;

/// <summary>Splits a request into the indices that are mended in place, and the rest, which is restored.</summary>
/// <param name="Rest">Null when nothing else is asked for.</param>
internal sealed record AskedIndices(IReadOnlyList<string> ToMend, RestoreRequest? Rest)
{
    /// <summary>Only indices that are named, and come from this cluster under their own names, are mended.</summary>
    public static bool MayMend(RestoreRequest request) => request is { Prefix: "", Indices: not [], From: null };

    /// <summary>The names that are left out because the cluster has them, and they have lost nothing.</summary>
    public IReadOnlyList<string> Whole { get; init; } = [];

    /// <param name="open">The record of an interrupted run of the same request, or null.</param>
    /// <param name="resumes">An earlier run of the same request may have done all its work.</param>
    public static AskedIndices Split(
        RestoreRequest request,
        RestoreSite site,
        MendRecord record,
        IReadOnlyList<SnapshotContent> snapshots,
        RestoreRecord? open = null,
        bool resumes = false)
    {
        // A system index comes back only with its feature.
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

        // An earlier run may have mended some of the names. Those must not keep the same command from the others.
        bool NeedsNothing(string pattern)
        {
            // A record without names still waits for all that the request has.
            if (open is { Indices: null }) return false;

            var present = site.Indices.Values.Where(index => Means(pattern, index.Name));
            return present.Any(index => toMend.Count > 0 || (resumes && IsOlderThanASnapshot(index, snapshots)));
        }
    }

    public static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    /// <summary>The name of a data stream also means its backing indices.</summary>
    private static bool Means(string pattern, string index)
    {
        if (pattern == index || Matches($"*.ds-{pattern}-????.??.??-??????", index)) return true;

        return Matches(pattern, index) && (RestoreSelection.IsUserData(index) || pattern[0] == '.');
    }

    /// <summary>An index that a client has made meanwhile is younger than every snapshot.</summary>
    private static bool IsOlderThanASnapshot(IndexSettings index, IReadOnlyList<SnapshotContent> snapshots) =>
        long.TryParse(index["index.creation_date"], out var created)
        && snapshots.Any(snapshot => snapshot.EndTimeInMillis >= created);

    /// <summary>Returns the names that a pattern means in the snapshots, and that the cluster lacks.</summary>
    private static IEnumerable<string> Missing(
        string pattern, RestoreRequest request, RestoreSite site, IReadOnlyList<SnapshotContent> snapshots)
    {
        var candidates = RestoreSelection.Candidates(snapshots, request, site.Oldest);
        var names = SnapshotChoice.NamesFor(pattern, candidates, snapshots);
        return names.Where(name => name != pattern && !site.Names.Contains(name));
    }
}
