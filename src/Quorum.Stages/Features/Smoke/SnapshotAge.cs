using System.Globalization;
using System.Text.Json.Serialization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Features.Smoke;

/// <summary>
/// The age of a repository's newest complete snapshot. Each repository is checked separately, so that a recent snapshot in one cannot hide
/// failures in another.
/// </summary>
/// <param name="Text">The finding, for the smoke test.</param>
internal sealed record SnapshotAge(string Repository, bool IsInTime, [property: JsonIgnore] string Text)
{
    /// <summary>
    /// The start time of the newest complete snapshot, or null if there is none. Later writes may not be in the snapshot.
    /// </summary>
    public DateTimeOffset? SavedUntil { get; init; }

    /// <returns>Empty when the repositories could not be read.</returns>
    public static List<SnapshotAge> Of(SmokeObservation seen, SnapshotPlan plan)
    {
        if (seen.Repositories.Value is null || seen.Snapshots.Value is null) return [];

        List<SnapshotAge> ages = [Of(seen, RepositoryGoal.DefaultName, plan.Primary)];
        if (plan.Bucket is not null) ages.Add(Of(seen, RepositoryGoal.BackupName, plan.Backup));
        return ages;
    }

    public string Describe(DateTimeOffset now) => SavedUntil is { } startedAt
        ? $"the newest complete snapshot in repository {Repository} is {Durations.Text(now - startedAt)} old"
            + (IsInTime ? "" : ", which is older than the schedule allows; a restore would lose later writes")
        : Text;

    private static SnapshotAge Of(SmokeObservation seen, string name, SnapshotSchedule schedule)
    {
        if (seen.Repositories.Value!.All(each => each.Name != name))
            return new(name, false, $"repository {name} is not registered");
        if (seen.RepositoryErrors.TryGetValue(name, out var why)) return new(name, false, $"repository {name} cannot be read: {why}");

        var snapshots = seen.Snapshots.Value!.Where(snapshot => snapshot.Repository == name).ToList();
        var newest = seen.Shards.Value is null
            ? snapshots.Where(FullSnapshots.IsOwn).MaxBy(snapshot => snapshot.Ended)
            : FullSnapshots.Newest(snapshots, seen.Shards.Value.Select(copy => copy.Index));
        if (newest is null) return WithoutSnapshot(name, snapshots);

        var age = seen.At - newest.Ended!.Value;
        var text = string.Create(CultureInfo.InvariantCulture, $"{newest.Repository}/{newest.Snapshot} is {age.TotalHours:0.#} h old");
        var isInTime = age <= schedule.AllowedAge;
        if (!isInTime) text += string.Create(CultureInfo.InvariantCulture, $", but the limit is {schedule.AllowedAge.TotalHours:0.#} h");
        if (!isInTime && snapshots.Exists(other => other.Ended > newest.Ended)) text += "; no newer snapshot contains the entire cluster";
        return new(name, isInTime, text) { SavedUntil = newest.Started ?? newest.Ended };
    }

    /// <summary>
    /// Returns the result for a repository with no complete snapshot. A first backup that is still running passes, so that deploying a
    /// large cluster does not have to wait for it.
    /// </summary>
    private static SnapshotAge WithoutSnapshot(string name, List<SnapshotInfo> snapshots) =>
        name == RepositoryGoal.BackupName && snapshots.Exists(each => each.IsRunning && ClusterSnapshots.IsFor("first", each.Snapshot))
            ? new(name, true, $"the first snapshot in repository {name} is still being taken")
            : new(name, false, $"no successful snapshot in repository {name} contains the entire cluster");
}
