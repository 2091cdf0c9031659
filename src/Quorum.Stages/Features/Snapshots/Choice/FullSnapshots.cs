using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// Distinguishes full snapshots of the cluster from snapshots of selected indices. Elasticsearch does not record which indices were
/// requested, so a snapshot that Quorum did not take is classified by its contents.
/// </summary>
internal static partial class FullSnapshots
{
    /// <summary>
    /// The maximum number of snapshots whose index lists are loaded. A user's own backup script may have taken hundreds of snapshots.
    /// </summary>
    private const int MaxLoaded = 10;

    /// <summary>
    /// How far back to look when deciding whether a snapshot covers the entire cluster. Such a snapshot must contain every index that other
    /// snapshots saved during this period.
    /// </summary>
    private static readonly TimeSpan RecentWindow = TimeSpan.FromHours(26);

    /// <summary>
    /// How far back to search for a snapshot: first 3 hours, which suits frequent snapshots, then 27 hours for nightly ones.
    /// </summary>
    private static readonly TimeSpan[] Lookbacks = [TimeSpan.FromHours(3), TimeSpan.FromHours(27)];

    /// <summary>Returns true for a snapshot that a drill or a restore took for its own work.</summary>
    public static bool IsScratch(string snapshot) => ScratchSnapshotName().IsMatch(snapshot);

    /// <summary>Returns true for a successful full snapshot that Quorum or one of its policies took.</summary>
    public static bool IsOwn(SnapshotInfo snapshot) =>
        MayBeFull(snapshot) && IsOwn(snapshot.Snapshot, snapshot.Policy);

    public static bool MayBeFull(SnapshotInfo snapshot) =>
        snapshot is { Complete: true, Ended: not null, LacksGlobalState: false } && !IsScratch(snapshot.Snapshot);

    /// <summary>
    /// Returns the snapshots that could be the newest one with all of the cluster's indices: the last one that Quorum took, and every later
    /// one, such as those of the team's own SLM policies. <see cref="Newest"/> chooses among them.
    /// </summary>
    public static async Task<List<SnapshotInfo>> ReadRecentAsync(
        ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        var recent = new List<SnapshotInfo>();
        var loadedPolicies = new HashSet<string>();
        await foreach (var snapshotSummary in await NewestSummariesAsync(client, repository, cancellation))
        {
            var needsIndices = MayBeFull(snapshotSummary)
                && !IsOwn(snapshotSummary)
                && loadedPolicies.Count < MaxLoaded
                && loadedPolicies.Add(snapshotSummary.Policy ?? snapshotSummary.Snapshot);
            recent.AddRange(
                needsIndices ? await client.SnapshotsAsync(repository, snapshotSummary.Snapshot, cancellation) : [snapshotSummary]);
            if (IsOwn(snapshotSummary)) break;
        }

        return recent;
    }

    /// <summary>Lists snapshots, newest first, at least back to the newest full snapshot that Quorum took.</summary>
    public static async Task<IAsyncEnumerable<SnapshotInfo>> NewestSummariesAsync(
        ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        foreach (var lookback in Lookbacks)
        {
            var summaries = await client.SnapshotSummariesSinceAsync(repository, client.Clock.Now - lookback, cancellation);
            if (summaries.Exists(IsOwn)) return summaries.ToAsyncEnumerable();
        }

        return client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, cancellation);
    }

    /// <summary>Returns the newest full snapshot of a running cluster, or null.</summary>
    /// <param name="indices">The indices that the cluster has now.</param>
    public static SnapshotInfo? Newest(IEnumerable<SnapshotInfo> snapshots, IEnumerable<string> indices)
    {
        var expected = UserIndexNames(indices);
        return snapshots.Where(snapshot => IsOwn(snapshot) || HasAllIndices(snapshot)).MaxBy(snapshot => snapshot.Ended);

        bool HasAllIndices(SnapshotInfo snapshot) =>
            MayBeFull(snapshot) && snapshot.Indices.Count > 0 && expected.IsSubsetOf(UserIndexNames(snapshot.Indices));
    }

    /// <summary>Returns true if the snapshot is a full snapshot of the cluster and contains user data.</summary>
    /// <param name="all">All snapshots of the repository. They show which indices the cluster had at the time.</param>
    public static bool IsFull(SnapshotContent snapshot, IReadOnlyList<SnapshotContent> all)
    {
        if (!MayBeFull(snapshot)) return false;
        if (IsOwn(snapshot)) return true;

        var referenceSnapshots = ReferenceSnapshots(snapshot, all, isNotLoaded: _ => false);
        return UserIndexNames(referenceSnapshots.SelectMany(other => other.Indices)).IsSubsetOf(UserIndexNames(snapshot.Indices));
    }

    /// <summary>
    /// Returns the earlier snapshots whose indices a full snapshot must also contain: the last one that Quorum took, and others from the
    /// preceding day.
    /// </summary>
    /// <param name="isNotLoaded">Returns true if a snapshot's index list has not been loaded yet.</param>
    public static List<SnapshotContent> ReferenceSnapshots(
        SnapshotContent snapshot, IReadOnlyList<SnapshotContent> all, Func<SnapshotContent, bool> isNotLoaded)
    {
        var earlier = all.Where(other => other.StartTimeInMillis < snapshot.StartTimeInMillis).ToList();
        var own = earlier.Where(IsOwn).OrderByDescending(other => other.Started);
        var lastOwn = own.FirstOrDefault(other => isNotLoaded(other) ? IsComplete(other) : MayBeFull(other));
        return earlier.FindAll(other => ReferenceEquals(other, lastOwn) || IsRecentFromOtherPolicy(other));

        // Do not compare two snapshots of one SLM policy. Both used the same index patterns, so a difference between them does not show
        // that the newer snapshot skipped an index.
        bool IsRecentFromOtherPolicy(SnapshotContent other) =>
            snapshot.Started - other.Started <= RecentWindow
            && !IsScratch(other.Snapshot)
            && (PolicyOf(other) is null || PolicyOf(other) != PolicyOf(snapshot));
    }

    public static bool IsOwn(SnapshotContent snapshot) => IsOwn(snapshot.Snapshot, PolicyOf(snapshot));

    /// <returns>The snapshot lifecycle policy that took the snapshot, or null.</returns>
    public static string? PolicyOf(SnapshotContent snapshot) => snapshot.Metadata?["policy"]?.ToString();

    /// <summary>Returns the names of the user indices. Backing indices are replaced by the name of their data stream.</summary>
    public static HashSet<string> UserIndexNames(IEnumerable<string> indices) =>
        [.. indices.Select(index => RestoreSelection.StreamOf(index) ?? IndexNameVariants.OriginalName(index))
            .Where(RestoreSelection.IsUserData)];

    private static bool MayBeFull(SnapshotContent snapshot) => IsComplete(snapshot) && UserIndexNames(snapshot.Indices).Count > 0;

    private static bool IsComplete(SnapshotContent snapshot) =>
        snapshot is { IsSuccessful: true, IncludeGlobalState: true } && !IsScratch(snapshot.Snapshot);

    private static bool IsOwn(string snapshot, string? policy) =>
        policy is null ? CommandSnapshotName().IsMatch(snapshot) : SnapshotPolicies.IsManagedByQuorum(policy);

    [GeneratedRegex(@"^quorum-.+-\d{8}-\d{6}-\d{3}\z")]
    private static partial Regex CommandSnapshotName();

    [GeneratedRegex($"^quorum-(drill|refill|{RestoreSelection.Undo})-")]
    private static partial Regex ScratchSnapshotName();
}
