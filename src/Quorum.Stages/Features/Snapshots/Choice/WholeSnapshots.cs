using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// Tells a snapshot of the whole cluster from one of a part. Elasticsearch does not keep which indices were asked for,
/// so a snapshot that Quorum did not ask for is judged by what it holds.
/// </summary>
internal static partial class WholeSnapshots
{
    /// <summary>What another snapshot held this shortly before is expected in a whole one too.</summary>
    private static readonly TimeSpan Recently = TimeSpan.FromHours(26);

    /// <summary>Returns true for a snapshot that a drill or a restore took for its own work.</summary>
    public static bool IsScratch(string snapshot) => Scratch().IsMatch(snapshot);

    /// <summary>Returns true when Quorum asked for everything, and got it.</summary>
    public static bool IsOwn(SnapshotInfo snapshot) =>
        MayBeWhole(snapshot) && IsOwn(snapshot.Snapshot, snapshot.Policy);

    public static bool MayBeWhole(SnapshotInfo snapshot) =>
        snapshot is { Complete: true, Ended: not null, LacksGlobalState: false } && !IsScratch(snapshot.Snapshot);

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

        var earlier = all.Where(other => other.StartTimeInMillis < snapshot.StartTimeInMillis).ToList();
        var lastOwn = earlier.Where(other => IsOwn(other) && MayBeWhole(other)).MaxBy(other => other.Started);
        var witnesses = earlier.FindAll(other => ReferenceEquals(other, lastOwn) || IsRecentAndOther(other));
        return UserNames(witnesses.SelectMany(other => other.Indices)).IsSubsetOf(UserNames(snapshot.Indices));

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

    private static bool MayBeWhole(SnapshotContent snapshot) =>
        snapshot is { State: "SUCCESS", IncludeGlobalState: true }
        && !IsScratch(snapshot.Snapshot)
        && UserNames(snapshot.Indices).Count > 0;

    private static bool IsOwn(string snapshot, string? policy) =>
        policy is null ? TakenByCommand().IsMatch(snapshot) : policy == RepositoryGoal.Nightly.Id;

    [GeneratedRegex(@"^quorum-.+-\d{8}-\d{6}-\d{3}\z")]
    private static partial Regex TakenByCommand();

    [GeneratedRegex($"^quorum-(drill|refill|{RestoreSelection.Undo})-")]
    private static partial Regex Scratch();
}
