using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Snapshots.Choice;

namespace Quorum.Snapshots;

/// <param name="Name">The index's name in the snapshot.</param>
/// <param name="As">The name that it gets in the cluster.</param>
/// <param name="Stream">The data stream that it comes with; null when it comes alone.</param>
public sealed record RestoredIndex(string Name, string As, string? Stream = null);

/// <summary>Decides which snapshot a request means, and which part of it.</summary>
public static partial class RestoreSelection
{
    /// <summary>This word is in the name of the snapshot that keeps what a restore replaces.</summary>
    public const string Undo = "before-restore";

    /// <summary>A plan and its result have a line for this many indices, so that both fit on a screen.</summary>
    internal const int MostLines = 12;

    private const int MostListed = 8;

    /// <param name="oldest">Version of the cluster's oldest node.</param>
    /// <exception cref="StageException">No complete snapshot matches the request.</exception>
    public static SnapshotContent Choose(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldest)
    {
        var newestFirst = all.OrderByDescending(each => each.StartTimeInMillis).ToList();
        var named = newestFirst.Find(each => each.Snapshot == request.Snapshot);
        if (named is not null) return named;

        // When no snapshot fits, the closest is chosen, and the plan says what is wrong with it.
        var candidates = Candidates(all, request, oldest)
            .Where(each => request.Snapshot is not null || !WholeSnapshots.IsScratch(each.Snapshot))
            .ToList();
        var whole = request.IsWholeCluster ? candidates.Find(each => WholeSnapshots.IsWhole(each, all)) : null;
        if (whole is not null) return whole;
        if (request is { IsWholeCluster: true, Snapshot: null }) RequireNoData(candidates);

        var closest = candidates
            .Where(each => IsUsable(each, request))
            .OrderBy(each => Absent(each, request).Any())
            .FirstOrDefault();
        if (closest is not null) return closest;

        var withName = request.Snapshot is null ? "" : $" named {request.Snapshot}";
        var present = Listed(newestFirst.Select(each => each.Snapshot));
        throw new StageException(
            $"The repository has no complete snapshot{withName}. Newest first, it has: {present}.",
            $"name one with --restore-snapshot, or another repository with --restore-from: {Advice.Docs("restore")}");
    }

    /// <summary>
    /// Returns the snapshots that the request may mean, the best first. An older snapshot stands in for one that is too
    /// new only when the request gives a name.
    /// </summary>
    internal static List<SnapshotContent> Candidates(
        IReadOnlyList<SnapshotContent> all, RestoreRequest request, ElasticsearchVersion oldest)
    {
        var named = all.Where(each => each.Snapshot == request.Snapshot).ToList();
        var meant = named.Count > 0 ? named : all.Where(each => IsMeant(each.Snapshot, request));
        return
        [
            .. meant
                .Where(each => each.State is "SUCCESS" or "PARTIAL")
                .OrderBy(each => request.Snapshot is not null && ElasticsearchVersion.Parse(each.Version) > oldest)
                .ThenBy(each => WholeSnapshots.IsScratch(each.Snapshot))
                .ThenByDescending(each => each.StartTimeInMillis),
        ];
    }

    /// <summary>Returns a sentence for each thing that the request asks for and the snapshot lacks.</summary>
    public static IEnumerable<string> Absent(SnapshotContent snapshot, RestoreRequest request)
    {
        // A request may have thousands of names, so those that are there are found in one pass.
        var found = Select(snapshot, Patterns(request), "").Select(NameOf);
        foreach (var pattern in Patterns(request).Except(found).Where(pattern => !Select(snapshot, [pattern], "").Any()))
        {
            var present = Select(snapshot, ["*"], "").Select(NameOf);
            yield return $"it has no index or data stream {pattern}; it has: {Listed(present)}";
        }

        foreach (var feature in request.Features.Except(Features(snapshot)))
            yield return $"it has no feature state {feature}; it has: {Listed(Features(snapshot))}";

        // An index of which no shard was saved is not among the snapshot's indices.
        var failed = snapshot with { Indices = [.. snapshot.Failures.Select(failure => failure.Index).Distinct()] };
        var partial = Indices(failed, request).Select(index => index.Name).ToList();
        if (partial.Count > 0) yield return $"it lacks shards of {Listed(partial)}";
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

    /// <summary>Returns the name by which a person asks for the index: its data stream's, if it has one.</summary>
    public static string NameOf(RestoredIndex index) => index.Stream ?? index.Name;

    /// <summary>Returns false for an index that Elasticsearch, Kibana or Quorum keeps for itself.</summary>
    public static bool IsUserData(string name) => name[0] != '.' && !Scratch().IsMatch(name);

    /// <returns>Null unless the name is that of a backing index.</returns>
    internal static string? StreamOf(string index)
    {
        var stream = Backing().Match(index).Groups["stream"];
        return stream.Success ? stream.Value : null;
    }

    public static string Listed(IEnumerable<string> names) => Words.List(names.Distinct(), MostListed, none: "none");

    /// <summary>
    /// A partial snapshot serves for named indices, because all snapshots are partial while one index is red.
    /// </summary>
    private static bool IsUsable(SnapshotContent snapshot, RestoreRequest request) =>
        snapshot.State == "SUCCESS" || (snapshot.State == "PARTIAL" && request.Indices.Length > 0);

    private static bool IsMeant(string snapshot, RestoreRequest request)
    {
        var start = request.Snapshot;
        return start is null || Matches($"{start.TrimEnd('-')}-*", snapshot) || Matches(start, snapshot);
    }

    /// <summary>Refuses to pass off snapshots of a part as the whole cluster.</summary>
    private static void RequireNoData(List<SnapshotContent> partial)
    {
        var held = WholeSnapshots.UserNames(partial.SelectMany(each => each.Indices));
        if (held.Count == 0) return;

        throw new StageException(
            "Nothing was changed: no snapshot holds the whole cluster with its data. "
                + $"Snapshots of a part hold {Listed(held.Order(StringComparer.Ordinal))}.",
            $"restore each from the newest snapshot that holds it: {Advice.Again.With("--restore-indices", "*")}");
    }

    internal static string[] Patterns(RestoreRequest request) =>
        request is { Indices: [], Features: [] } ? ["*"] : request.Indices;

    private static IEnumerable<RestoredIndex> Select(SnapshotContent snapshot, string[] patterns, string prefix)
    {
        var systemIndices = snapshot.FeatureStates.SelectMany(feature => feature.Indices);
        var names = patterns.ToHashSet();
        var wildcards = Array.FindAll(patterns, pattern => pattern.AsSpan().ContainsAny('*', '?'));
        foreach (var index in snapshot.Indices.Except(systemIndices).Order(StringComparer.Ordinal))
        {
            var backing = Backing().Match(index);
            var stream = backing.Groups["stream"].Value;
            if (!snapshot.DataStreams.Contains(stream))
            {
                if (IsAsked(index)) yield return new(index, prefix + index);
            }
            else if (IsAsked(stream))
            {
                // Elasticsearch keeps ".ds-" in front when it renames a data stream.
                yield return new(index, index.Insert(backing.Groups["kept"].Length, prefix), stream);
            }
            else if (names.Contains(index))
            {
                yield return new(index, prefix + index);
            }
        }

        bool IsAsked(string name) =>
            names.Contains(name) || wildcards.Any(pattern => Matches(pattern, name) && (IsUserData(name) || pattern[0] == '.'));
    }

    internal static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false);

    // Lifecycle actions put words such as "shrink-x1y2-" in front.
    [GeneratedRegex(@"^((?<kept>\.[df]s-)|.+-\.[df]s-)(?<stream>.+?)(-\d{4}\.\d\d\.\d\d)?-\d{6}\z")]
    private static partial Regex Backing();

    [GeneratedRegex("^(quorum-(proof|smoke|restored|refill)|ilm-history)-")]
    private static partial Regex Scratch();
}
