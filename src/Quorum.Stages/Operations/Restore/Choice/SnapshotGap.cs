using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Choice;

/// <summary>
/// Finds indices that fell out of a successful snapshot. If ILM shrinks or downsamples an index while a snapshot runs, the snapshot has
/// neither form: the new one is too late for its list of indices, and the old one is deleted before its end.
/// </summary>
internal static class SnapshotGap
{
    /// <summary>Returns the earlier snapshots of the same kind, the newest first.</summary>
    public static IEnumerable<SnapshotContent> Before(SnapshotContent snapshot, IEnumerable<SnapshotContent> all) => all
        .Where(other => other.StartTimeInMillis < snapshot.StartTimeInMillis && other.IncludeGlobalState == snapshot.IncludeGlobalState)
        .Where(other => other.IsRestorable && !FullSnapshots.IsScratch(other.Snapshot))
        .OrderByDescending(other => other.StartTimeInMillis);

    /// <summary>Returns the indices that are missing, except the oldest of a series, which have most likely expired.</summary>
    /// <param name="selectedBefore">The indices that the request selects in the previous snapshot.</param>
    /// <param name="brought">The indices that come from the snapshot.</param>
    /// <param name="otherwisePresent">The indices that the cluster has, or gets from elsewhere.</param>
    public static List<string> Find(IEnumerable<string> selectedBefore, IReadOnlyList<string> brought, IEnumerable<string> otherwisePresent)
    {
        var present = brought.Concat(otherwisePresent).Select(IndexNameVariants.OriginalName).ToHashSet();
        var series = brought.ToLookup(IndexSeries.NameOf);
        return [.. selectedBefore.Where(index => !present.Contains(IndexNameVariants.OriginalName(index)) && !IsOldest(index))];

        bool IsOldest(string index) =>
            IndexNameVariants.IsNumbered(index)
            && series[IndexSeries.NameOf(index)].All(other => IndexSeries.ByAge.Compare(index, other) < 0);
    }

    /// <param name="command">The command that brings the missing indices from the previous snapshot.</param>
    public static Problem Warning(SnapshotContent snapshot, SnapshotContent previous, List<string> missing, Advice command) =>
        Problem.Warning(
            $"snapshot {snapshot.Snapshot} lacks {Words.ShortList(missing)}, which the previous snapshot has. "
                + "A snapshot misses an index that ILM shrinks or downsamples while it runs",
            $"unless that data was deleted on purpose, take it from the snapshot of {Durations.Day(previous.Started)}: {command}");
}
