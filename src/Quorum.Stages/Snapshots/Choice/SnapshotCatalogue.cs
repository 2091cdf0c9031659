using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// The snapshots of a repository. Their index lists are loaded on demand, best candidate first. A snapshot that is not loaded yet appears
/// empty and is never selected.
/// </summary>
internal sealed class SnapshotCatalogue(ElasticsearchClient client, string repository, List<SnapshotContent> all)
{
    private const int MaxConcurrency = 8;

    private readonly HashSet<string> _read = [];

    /// <summary>All snapshots, oldest first.</summary>
    public IReadOnlyList<SnapshotContent> All => all;

    public static async Task<SnapshotCatalogue> ListAsync(ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        var heads = client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, cancellation);
        return new(client, repository, await heads.Select(Placeholder).Reverse().ToListAsync(cancellation));
    }

    /// <summary>Returns the snapshots that finished before the specified time, and therefore contain no later changes.</summary>
    /// <exception cref="StageException">No snapshot finished before that time.</exception>
    public SnapshotCatalogue FinishedBefore(DateTimeOffset time)
    {
        var ended = all.FindAll(each => each.IsRestorable);
        var earlier = ended.FindAll(each => each.EndTimeInMillis < time.ToUnixTimeMilliseconds());
        if (earlier.Count > 0) return new(client, repository, earlier);

        var oldest = ended is [] ? "" : $" The oldest snapshot finished at {FormatDate(ended.Min(each => each.EndTimeInMillis))}.";
        throw new StageException(
            $"Nothing was changed: no snapshot in repository {repository} finished before {Durations.Day(time)}.{oldest}",
            $"check the time and its time zone, or choose another repository with --restore-from: {Advice.Docs("restore")}");

        static string FormatDate(long millis) => Durations.Day(DateTimeOffset.FromUnixTimeMilliseconds(millis));
    }

    /// <summary>Loads as many snapshots as are needed to choose the best ones for this request.</summary>
    /// <param name="until">Snapshots that finished after this time, in Unix milliseconds, are ignored.</param>
    /// <returns>The snapshots that had finished by that time.</returns>
    public async Task<List<SnapshotContent>> LoadForAsync(
        RestoreRequest request, ElasticsearchVersion oldest, long? until, CancellationToken cancellation)
    {
        for (var atOnce = 1; ; atOnce = Math.Min(2 * atOnce, MaxConcurrency))
        {
            var counted = all.FindAll(each => each.EndTimeInMillis <= (until ?? long.MaxValue));
            var candidates = RestoreSelection.Candidates(counted, request, oldest);
            var full = SnapshotChoice.NeedsFullSnapshot(request) ? candidates.Find(each => FullSnapshots.IsFull(each, counted)) : null;

            // A snapshot that Quorum did not take may cover only selected indices. To detect that, load the index lists of earlier
            // snapshots for comparison.
            var referenceSnapshots = full is null || FullSnapshots.IsOwn(full)
                ? []
                : FullSnapshots.ReferenceSnapshots(full, counted, IsNotLoaded);
            var next = referenceSnapshots.Where(IsNotLoaded).Take(MaxConcurrency).ToList();
            if (next is [] && !SnapshotChoice.IsSettled([.. candidates.TakeWhile(each => !IsNotLoaded(each))], counted, request))
                next = [.. candidates.Where(IsNotLoaded).Take(atOnce)];
            if (next is []) return counted;

            await ReadAsync(next, cancellation);
        }
    }

    /// <summary>Loads the snapshots in the specified order and returns the first that matches.</summary>
    public async Task<SnapshotContent?> FindFirstAsync(
        IEnumerable<SnapshotContent> inOrder, Func<SnapshotContent, bool> fits, CancellationToken cancellation)
    {
        var names = inOrder.Select(each => each.Snapshot).ToList();
        foreach (var (position, name) in names.Index())
        {
            var next = names.Skip(position).Take(Math.Min(position + 1, MaxConcurrency));
            if (!_read.Contains(name)) await ReadAsync([.. next.Select(FindByName)], cancellation);
            if (fits(FindByName(name))) return FindByName(name);
        }

        return null;
    }

    private static SnapshotContent Placeholder(SnapshotInfo head) => new(head.Snapshot, head.State, [], head.Version)
    {
        StartTimeInMillis = head.Started?.ToUnixTimeMilliseconds() ?? 0,
        EndTimeInMillis = head.Ended?.ToUnixTimeMilliseconds() ?? 0,
        IncludeGlobalState = !head.LacksGlobalState,
        Metadata = head.Policy is null ? null : new JsonObject { ["policy"] = head.Policy },
    };

    private SnapshotContent FindByName(string name) => all.Find(each => each.Snapshot == name)!;

    private bool IsNotLoaded(SnapshotContent snapshot) => !_read.Contains(snapshot.Snapshot);

    /// <summary>Loads the contents of the snapshots. A snapshot that was deleted in the meantime stays empty.</summary>
    private async Task ReadAsync(List<SnapshotContent> snapshots, CancellationToken cancellation)
    {
        var names = snapshots.Select(each => each.Snapshot).Where(_read.Add).ToList();
        await foreach (var content in client.ContentsOfAsync(repository, string.Join(',', names), cancellation))
            all[all.FindIndex(each => each.Snapshot == content.Snapshot)] = content;
    }
}
