using System.Globalization;
using System.Text.Json.Serialization;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Smoke;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;

namespace Quorum.Status.Checks;

/// <summary>Says how much a restore from one repository would lose. Each is judged alone, so a fresh one hides no dead one.</summary>
/// <param name="Text">The finding, for the smoke test.</param>
internal sealed record SnapshotAge(string Repository, bool IsInTime, [property: JsonIgnore] string Text)
{
    /// <summary>When the newest whole snapshot began. Later writes may be missing in it. Null when there is none.</summary>
    public DateTimeOffset? SavedUntil { get; init; }

    /// <returns>Empty when the repositories could not be read.</returns>
    public static List<SnapshotAge> Of(SmokeObservation seen, SnapshotPlan plan)
    {
        if (seen.Repositories.Value is not { } registered || seen.Snapshots.Value is null) return [];

        // A program on Quorum's classes may have given its repository another name.
        var written = registered.Where(each => each.Settings.GetValueOrDefault("readonly") != "true").Select(each => each.Name);
        var others = written.Except([RepositoryGoal.BackupName]).ToList();
        var own = others is [] || others.Contains(RepositoryGoal.DefaultName) ? [RepositoryGoal.DefaultName] : others;

        List<SnapshotAge> ages = [Of(seen, own, plan.Own)];
        if (plan.Bucket is not null) ages.Add(Of(seen, [RepositoryGoal.BackupName], plan.Backup));
        return ages;
    }

    public string Describe(DateTimeOffset now) => SavedUntil is { } since
        ? $"a restore from {Repository} would lose the last {Durations.Text(now - since)}{(IsInTime ? "" : ", which is more than planned")}"
        : Text;

    private static SnapshotAge Of(SmokeObservation seen, List<string> repositories, SnapshotSchedule schedule)
    {
        var name = Words.List(repositories);
        if (seen.Repositories.Value!.All(each => !repositories.Contains(each.Name))) return new(name, false, $"{name} is not registered");
        if (seen.UnreadRepositories.TryGetValue(name, out var why)) return new(name, false, $"{name} cannot be read: {why}");

        var recent = seen.Snapshots.Value!.Where(snapshot => repositories.Contains(snapshot.Repository)).ToList();
        var newest = seen.Shards.Value is null
            ? recent.Where(WholeSnapshots.IsOwn).MaxBy(snapshot => snapshot.Ended)
            : WholeSnapshots.Newest(recent, seen.Shards.Value.Select(copy => copy.Index));
        if (newest is null) return Without(name, recent);

        var age = seen.At - newest.Ended!.Value;
        var text = string.Create(CultureInfo.InvariantCulture, $"{newest.Repository}/{newest.Snapshot} is {age.TotalHours:0.#} h old");
        var isInTime = age <= schedule.AllowedAge;
        if (!isInTime) text += string.Create(CultureInfo.InvariantCulture, $", allowed {schedule.AllowedAge.TotalHours:0.#} h");
        if (!isInTime && recent.Exists(other => other.Ended > newest.Ended)) text += "; no newer one holds the whole cluster";
        return new(name, isInTime, text) { SavedUntil = newest.Started ?? newest.Ended };
    }

    /// <summary>A deployment does not wait for a large cluster's first backup.</summary>
    private static SnapshotAge Without(string name, List<SnapshotInfo> recent) =>
        name == RepositoryGoal.BackupName && recent.Exists(each => each.IsRunning && ClusterSnapshots.IsFor("first", each.Snapshot))
            ? new(name, true, $"the first snapshot in {name} is still being taken")
            : new(name, false, $"no successful snapshot in {name} holds the whole cluster");
}
