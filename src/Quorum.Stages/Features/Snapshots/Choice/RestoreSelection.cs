using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Snapshots.Choice;

/// <param name="Name">The index's name in the snapshot.</param>
/// <param name="As">The index's name after the restore.</param>
/// <param name="Stream">The data stream with which the index is restored, or null if it is restored on its own.</param>
internal sealed record RestoredIndex(string Name, string As, string? Stream = null);

/// <summary>Selects the snapshot for a restore request, and the indices and features to restore from it.</summary>
internal static partial class RestoreSelection
{
    /// <summary>Part of the name of the safety snapshot, which saves the state that a restore is about to replace.</summary>
    public const string Undo = "before-restore";

    /// <summary>The maximum number of indices listed in a plan or its result, so that both fit on one screen.</summary>
    internal const int MaxLines = 12;

    /// <param name="oldest">Version of the cluster's oldest node.</param>
    /// <exception cref="StageException">No complete snapshot matches the request.</exception>
    public static SnapshotContent Choose(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldest)
    {
        var newestFirst = all.OrderByDescending(each => each.StartTimeInMillis).ToList();
        var named = newestFirst.Find(each => each.Snapshot == request.Snapshot);
        if (named is not null) return named;

        // If no snapshot has everything requested, choose the closest match, so that the plan can report what that snapshot lacks.
        var candidates = Candidates(all, request, oldest)
            .Where(each => request.Snapshot is not null || !FullSnapshots.IsScratch(each.Snapshot))
            .ToList();
        var full = request.IsWholeCluster ? candidates.Find(each => FullSnapshots.IsFull(each, all)) : null;
        if (full is not null) return full;
        if (request is { IsWholeCluster: true, Snapshot: null }) RefuseIfDataIsOnlyInPartialSnapshots(candidates);

        var closest = candidates
            .Where(each => IsUsable(each, request))
            .OrderBy(each => Absent(each, request).Any())
            .FirstOrDefault();
        if (closest is not null) return closest;

        var withName = request.Snapshot is null ? "" : $" named {request.Snapshot}";
        var availableNames = Words.ShortList(newestFirst.Select(each => each.Snapshot));
        throw new StageException(
            $"The repository has no complete snapshot{withName}. Its snapshots, newest first: {availableNames}.",
            $"specify a snapshot with --restore-snapshot, or another repository with --restore-from: {Advice.Docs("restore")}");
    }

    /// <summary>
    /// Returns the snapshots that match the restore request, in order of preference. Newer snapshots generally come first, and Quorum's
    /// temporary snapshots come after regular ones.
    /// </summary>
    internal static List<SnapshotContent> Candidates(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldestNodeVersion)
    {
        var named = all.Where(each => each.Snapshot == request.Snapshot).ToList();
        var selected = named.Count > 0 ? named : all.Where(each => MatchesRequest(each.Snapshot, request.Snapshot));
        return
        [
            .. selected
                .Where(each => each.IsRestorable)
                .OrderBy(each => request.Snapshot is not null && ElasticsearchVersion.Parse(each.Version) > oldestNodeVersion)
                .ThenBy(each => FullSnapshots.IsScratch(each.Snapshot))
                .ThenByDescending(each => each.StartTimeInMillis),
        ];
    }

    /// <summary>Returns a message for each requested item that the snapshot lacks.</summary>
    public static IEnumerable<string> Absent(SnapshotContent snapshot, RestoreRequest request)
    {
        // A request may have thousands of names, so find all that exist in the snapshot in a single pass.
        var selected = Select(snapshot, Patterns(request), "").Select(NameOf).ToList();
        var found = selected.Concat(selected.Select(IndexNameVariants.From(snapshot).ClientFacingName));
        foreach (var pattern in Patterns(request).Except(found).Where(pattern => !Select(snapshot, [pattern], "").Any()))
        {
            var availableNames = Select(snapshot, ["*"], "").Select(NameOf);
            yield return $"the snapshot has no regular index or data stream {pattern}; it has: {Words.ShortList(availableNames)}";
        }

        foreach (var feature in request.Features.Except(Features(snapshot)))
            yield return $"the snapshot has no feature state {feature}; it has: {Words.ShortList(Features(snapshot))}";
        // If no shard of an index was saved, the snapshot lists the index only under its failures.
        var failed = snapshot.Failures.Select(failure => failure.Index).ToList();
        var withFailed = snapshot with { Indices = [.. snapshot.Indices.Union(failed)] };
        var partial = Indices(withFailed, request).Select(index => index.Name).Intersect(failed).ToList();
        if (partial.Count > 0) yield return $"the snapshot lacks shards of {Words.ShortList(partial)}, because saving those shards failed";
    }

    public static IEnumerable<RestoredIndex> Indices(SnapshotContent snapshot, RestoreRequest request) =>
        request.IsWholeCluster
            ? Select(snapshot, ["*", ".*"], "").Where(index => index.Stream is not ['.', ..])
            : Select(snapshot, Patterns(request), request.Prefix);

    public static IEnumerable<string> Features(SnapshotContent snapshot)
    {
        var features = snapshot.FeatureStates.Select(each => each.FeatureName);
        return snapshot.IncludeGlobalState ? features.Append(RestoreRequest.GlobalState) : features;
    }

    /// <summary>Returns the name by which a user requests the index. For a backing index, this is the data stream's name.</summary>
    public static string NameOf(RestoredIndex index) => index.Stream ?? index.Name;

    /// <summary>Returns false for an internal index of Elasticsearch, Kibana or Quorum.</summary>
    public static bool IsUserData(string name) => name[0] != '.' && !InternalIndexPattern().IsMatch(name);

    /// <returns>The data stream of a backing index, or null for any other index.</returns>
    internal static string? StreamOf(string index)
    {
        var stream = BackingPattern().Match(index).Groups["stream"];
        return stream.Success ? stream.Value : null;
    }

    /// <summary>
    /// Returns true if the snapshot's state allows the restore. A PARTIAL snapshot is accepted for a restore of specific indices, because
    /// one red index makes a snapshot PARTIAL even if the requested indices were saved completely.
    /// </summary>
    private static bool IsUsable(SnapshotContent snapshot, RestoreRequest request) =>
        snapshot.IsSuccessful || (snapshot.IsPartial && request.Indices.Length > 0);

    internal static bool MatchesRequest(string snapshot, string? namePrefix) =>
        namePrefix is null || Matches($"{namePrefix.TrimEnd('-')}-*", snapshot) || Matches(namePrefix, snapshot);

    /// <summary>
    /// Stops a restore of the entire cluster when the user's data is only in snapshots that cover part of the cluster. The error advises
    /// restoring index by index. Does nothing if those snapshots hold no user data.
    /// </summary>
    private static void RefuseIfDataIsOnlyInPartialSnapshots(List<SnapshotContent> partial)
    {
        var indexNames = FullSnapshots.UserIndexNames(partial.SelectMany(each => each.Indices));
        if (indexNames.Count == 0) return;

        throw new StageException(
            "Nothing was changed: a full restore needs one snapshot with all of your indices, and the repository has none. "
                + $"Snapshots of parts of the cluster hold {Words.ShortList(indexNames.Order(StringComparer.Ordinal))}.",
            $"restore each index from the newest snapshot that holds it: {Advice.Rerun.With("--restore-indices", "*")}");
    }

    internal static string[] Patterns(RestoreRequest request) =>
        request is { Indices: [], Features: [] } ? ["*"] : request.Indices;

    private static IEnumerable<RestoredIndex> Select(SnapshotContent snapshot, string[] patterns, string prefix)
    {
        var systemIndices = snapshot.FeatureStates.SelectMany(feature => feature.Indices);
        var names = patterns.ToHashSet();
        var variants = IndexNameVariants.From(snapshot);
        var wildcards = Array.FindAll(patterns, pattern => pattern.AsSpan().ContainsAny('*', '?'));
        foreach (var index in snapshot.Indices.Except(systemIndices).Order(StringComparer.Ordinal))
        {
            var backing = BackingPattern().Match(index);
            var stream = backing.Groups["stream"].Value;
            if (!snapshot.DataStreams.Contains(stream))
            {
                var isDuplicate = variants.SourceOf(index) is { } source && IsRequestedByAnyName(source);
                if (IsRequestedByAnyName(index) && !isDuplicate) yield return new(index, prefix + index);
            }
            else if (IsRequested(stream))
            {
                // Elasticsearch inserts the prefix after ".ds-". For example, .ds-logs-000001 is restored as .ds-restored-logs-000001.
                yield return new(index, index.Insert(backing.Groups["kept"].Length, prefix), stream);
            }
            else if (names.Contains(index) || names.Contains(variants.ClientFacingName(index)))
            {
                yield return new(index, prefix + index);
            }
        }

        bool IsRequestedByAnyName(string index) => IsRequested(index) || IsRequested(variants.ClientFacingName(index));

        bool IsRequested(string name) =>
            names.Contains(name) || wildcards.Any(pattern => Matches(pattern, name) && (IsUserData(name) || pattern[0] == '.'));
    }

    internal static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    // Lifecycle actions add prefixes such as "shrink-x1y2-" to a backing index's name.
    [GeneratedRegex(@"^((?<kept>\.[df]s-)|.+-\.[df]s-)(?<stream>.+?)(-\d{4}\.\d\d\.\d\d)?-\d{6}\z")]
    private static partial Regex BackingPattern();

    [GeneratedRegex("^(quorum-(proof|smoke|restored|refill|trial)|ilm-history)-")]
    private static partial Regex InternalIndexPattern();
}
