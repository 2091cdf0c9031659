using System.IO.Enumeration;
using Quorum.Elasticsearch;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Mending;

/// <summary>Splits a request into the indices that are mended in place, and the rest, which is restored.</summary>
/// <param name="Rest">Null when nothing else is asked for.</param>
internal sealed record AskedIndices(IReadOnlyList<string> ToMend, RestoreRequest? Rest)
{
    /// <summary>Only indices that are named, and come from this cluster under their own names, are mended.</summary>
    public static bool MayMend(RestoreRequest request) => request is { Prefix: "", Indices: not [], From: null };

    /// <param name="isDone">Says whether an interrupted run of the same request has finished an index.</param>
    public static AskedIndices Split(
        RestoreRequest request,
        RestoreSite site,
        MendRecord record,
        IReadOnlyList<SnapshotContent> snapshots,
        Func<IndexSettings, bool> isDone)
    {
        // A system index comes back only with its feature.
        var ofFeatures = snapshots.SelectMany(each => each.FeatureStates).SelectMany(feature => feature.Indices);
        var damaged = record.Open.Select(mend => mend.Index).Union(site.Lost.Keys).Except(ofFeatures).ToList();
        var toMend = damaged.FindAll(index => request.Indices.Any(pattern => Means(pattern, index)));

        var rest = request.Indices.SelectMany(RestOf).Distinct().ToArray();
        var hasRest = rest.Length > 0 || request.Features.Length > 0;
        return new(toMend, hasRest ? request with { Indices = rest } : null);

        IEnumerable<string> RestOf(string pattern)
        {
            var isAboutDamage = toMend.Exists(index => Means(pattern, index));
            var hasBegun = site.Indices.Values.Any(index => Means(pattern, index.Name) && isDone(index));
            if (!isAboutDamage && !hasBegun) return [pattern];

            return pattern.Contains('*', StringComparison.Ordinal) ? Missing(pattern, request, site, snapshots) : [];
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

    /// <summary>Returns the names that the newest snapshot with a match has, and the cluster lacks.</summary>
    private static IEnumerable<string> Missing(
        string pattern, RestoreRequest request, RestoreSite site, IReadOnlyList<SnapshotContent> snapshots)
    {
        var asked = request with { Indices = [pattern] };
        var matches = snapshots
            .Where(snapshot => !snapshot.Snapshot.StartsWith(Scratch.Prefix, StringComparison.Ordinal))
            .OrderByDescending(snapshot => snapshot.StartTimeInMillis)
            .Select(snapshot => RestoreSelection.Indices(snapshot, asked).Select(RestoreSelection.NameOf).ToList())
            .FirstOrDefault(names => names.Count > 0);
        return (matches ?? []).Where(name => !site.Names.Contains(name));
    }
}
