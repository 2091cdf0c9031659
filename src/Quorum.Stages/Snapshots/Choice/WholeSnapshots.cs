using System.Text.RegularExpressions;
using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Tells a snapshot of the whole cluster from one of a part. Elasticsearch does not keep which indices were asked for,
/// so a snapshot that Quorum did not ask for is judged by what it holds.
/// </summary>
internal static partial class WholeSnapshots
{
    /// <summary>A script that takes snapshots without a policy may have left hundreds.</summary>
    private const int MostOpened = 10;

    /// <summary>What another snapshot held this shortly before is expected in a whole one too.</summary>
    private static readonly TimeSpan Recently = TimeSpan.FromHours(26);

    /// <summary>The first finds a frequent snapshot, and the second a nightly one.</summary>
    private static readonly TimeSpan[] Lookbacks = [TimeSpan.FromHours(3), TimeSpan.FromHours(27)];

    /// <summary>Returns true for a snapshot that a drill or a restore took for its own work.</summary>
    public static bool IsScratch(string snapshot) => Scratch().IsMatch(snapshot);

    /// <summary>Returns true when Quorum asked for everything, and got it.</summary>
    public static bool IsOwn(SnapshotInfo snapshot) =>
        MayBeWhole(snapshot) && IsOwn(snapshot.Snapshot, snapshot.Policy);

    public static bool MayBeWhole(SnapshotInfo snapshot) =>
        snapshot is { Complete: true, Ended: not null, LacksGlobalState: false } && !IsScratch(snapshot.Snapshot);

    /// <summary>
    /// Reads what <see cref="Newest"/> needs of a repository: the snapshots back to the newest whole one of Quorum's. Of the others,
    /// the newest of each policy comes with its indices, because an older one lacks even more of today's.
    /// </summary>
    public static async Task<List<SnapshotInfo>> ReadRecentAsync(
        ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        var recent = new List<SnapshotInfo>();
        var opened = new HashSet<string>();
        await foreach (var head in await NewestHeadsAsync(client, repository, cancellation))
        {
            var needsIndices = MayBeWhole(head) && !IsOwn(head) && opened.Count < MostOpened && opened.Add(head.Policy ?? head.Snapshot);
            recent.AddRange(needsIndices ? await client.SnapshotsAsync(repository, head.Snapshot, cancellation) : [head]);
            if (IsOwn(head)) break;
        }

        return recent;
    }

    /// <summary>Lists snapshots, the newest first, at least back to a whole one of Quorum's.</summary>
    public static async Task<IAsyncEnumerable<SnapshotInfo>> NewestHeadsAsync(
        ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        foreach (var span in Lookbacks)
        {
            var heads = await client.SnapshotHeadsSinceAsync(repository, client.Clock.Now - span, cancellation);
            if (heads.Exists(IsOwn)) return heads.ToAsyncEnumerable();
        }

        return client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, cancellation);
    }

    /// <summary>Returns the newest whole snapshot of a running cluster, or null.</summary>
    /// <param name="indices">The indices that the cluster has now.</param>
    public static SnapshotInfo? Newest(IEnumerable<SnapshotInfo> snapshots, IEnumerable<string> indices)
    {
        var expected = UserNames(indices);
        return snapshots.Where(snapshot => IsOwn(snapshot) || HoldsAll(snapshot)).MaxBy(snapshot => snapshot.Ended);

        bool HoldsAll(SnapshotInfo snapshot) =>
            MayBeWhole(snapshot) && snapshot.Indices.Count > 0 && expected.IsSubsetOf(UserNames(snapshot.Indices));
    }

    /// <summary>Returns true when a whole cluster with data can be restored from the snapshot.</summary>
    /// <param name="all">The snapshots of its repository. They show what the cluster had at the time.</param>
    public static bool IsWhole(SnapshotContent snapshot, IReadOnlyList<SnapshotContent> all)
    {
        if (!MayBeWhole(snapshot)) return false;
        if (IsOwn(snapshot)) return true;

        var witnesses = Witnesses(snapshot, all, isUnread: _ => false);
        return UserNames(witnesses.SelectMany(other => other.Indices)).IsSubsetOf(UserNames(snapshot.Indices));
    }

    /// <summary>Returns the earlier snapshots that show what the cluster had when somebody else took this one.</summary>
    /// <param name="isUnread">Says whether a snapshot's indices are not known yet, so that it may have any.</param>
    public static List<SnapshotContent> Witnesses(
        SnapshotContent snapshot, IReadOnlyList<SnapshotContent> all, Func<SnapshotContent, bool> isUnread)
    {
        var earlier = all.Where(other => other.StartTimeInMillis < snapshot.StartTimeInMillis).ToList();
        var own = earlier.Where(IsOwn).OrderByDescending(other => other.Started);
        var lastOwn = own.FirstOrDefault(other => isUnread(other) ? IsComplete(other) : MayBeWhole(other));
        return earlier.FindAll(other => ReferenceEquals(other, lastOwn) || IsRecentAndOther(other));

        // An index that the same policy saved earlier was deleted, and not left out.
        bool IsRecentAndOther(SnapshotContent other) =>
            snapshot.Started - other.Started <= Recently
            && !IsScratch(other.Snapshot)
            && (PolicyOf(other) is null || PolicyOf(other) != PolicyOf(snapshot));
    }

    public static bool IsOwn(SnapshotContent snapshot) => IsOwn(snapshot.Snapshot, PolicyOf(snapshot));

    /// <returns>Null unless a snapshot lifecycle policy took it.</returns>
    public static string? PolicyOf(SnapshotContent snapshot) => snapshot.Metadata?["policy"]?.ToString();

    /// <summary>Returns the names of people's indices, with a data stream for its backing indices.</summary>
    public static HashSet<string> UserNames(IEnumerable<string> indices) =>
        [.. indices.Select(index => RestoreSelection.StreamOf(index) ?? index).Where(RestoreSelection.IsUserData)];

    private static bool MayBeWhole(SnapshotContent snapshot) => IsComplete(snapshot) && UserNames(snapshot.Indices).Count > 0;

    private static bool IsComplete(SnapshotContent snapshot) =>
        snapshot is { State: "SUCCESS", IncludeGlobalState: true } && !IsScratch(snapshot.Snapshot);

    private static bool IsOwn(string snapshot, string? policy) =>
        policy is null ? TakenByCommand().IsMatch(snapshot) : SnapshotPolicies.IsOwn(policy);

    [GeneratedRegex(@"^quorum-.+-\d{8}-\d{6}-\d{3}\z")]
    private static partial Regex TakenByCommand();

    [GeneratedRegex($"^quorum-(drill|refill|{RestoreSelection.Undo})-")]
    private static partial Regex Scratch();
}
