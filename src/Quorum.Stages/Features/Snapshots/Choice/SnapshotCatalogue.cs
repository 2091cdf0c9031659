using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// The snapshots of a repository. Their index lists are loaded on demand, best candidate first. A snapshot that is not loaded yet appears
/// empty and is never selected.
/// </summary>
internal sealed class SnapshotCatalogue(ElasticsearchClient client, string repository, List<SnapshotContent> all)
{
    private const int MaxConcurrency = 8;

    private readonly HashSet<string> _loadedNames = [];

    /// <summary>All snapshots, oldest first.</summary>
    public IReadOnlyList<SnapshotContent> All => all;

    public UnreadableSnapshots Unreadable { get; private init; } = new(client, repository);

    /// <summary>
    /// The indices that Deploy creates before a recovery. A snapshot in which one of them is empty is taken to lack it, so that the
    /// snapshot does not hide an older one with the documents.
    /// </summary>
    public IReadOnlySet<string> CreatedByDeploy { get; set; } = new HashSet<string>();

    private DateTimeOffset? Cutoff { get; init; }

    public static async Task<SnapshotCatalogue> ListAsync(ElasticsearchClient client, string repository, CancellationToken cancellation)
    {
        var summaries = client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, cancellation);
        var unreadable = new UnreadableSnapshots(client, repository);
        var oldestFirst = summaries.Select(Placeholder).Reverse();
        var listed = await unreadable.ListAsync(oldestFirst, each => each.Snapshot, onlyName: null, cancellation);
        return new(client, repository, listed) { Unreadable = unreadable };
    }

    /// <param name="requested">The name or name prefix that the user gave, or null.</param>
    /// <param name="chosen">The best readable snapshot, or null if there is none.</param>
    /// <exception cref="StageException">A newer snapshot cannot be read.</exception>
    public async Task RequireNewestReadableAsync(string? requested, SnapshotContent? chosen, CancellationToken cancellation)
    {
        var refusal = await Unreadable.FindNewerAsync(requested, chosen, "--restore-snapshot", Cutoff, cancellation);
        if (refusal is not null) throw new StageException(refusal.What, refusal.Remedy);
    }

    /// <summary>Returns the snapshots that finished before the specified time, and therefore contain no later changes.</summary>
    /// <exception cref="StageException">No snapshot finished before that time.</exception>
    public SnapshotCatalogue FinishedBefore(DateTimeOffset time)
    {
        var ended = all.FindAll(each => each.IsRestorable);
        var earlier = ended.FindAll(each => each.EndTimeInMillis < time.ToUnixTimeMilliseconds());
        if (earlier.Count > 0) return new(client, repository, earlier) { Unreadable = Unreadable, Cutoff = time };

        var oldestHint = ended is [] ? "" : $" The oldest snapshot finished at {FormatDate(ended.Min(each => each.EndTimeInMillis))}.";
        throw new StageException(
            $"Nothing was changed: no snapshot in repository {repository} finished before {Durations.Day(time)}.{oldestHint}",
            $"check the time and its time zone, or choose another repository with --restore-from: {Advice.Docs("restore")}");

        static string FormatDate(long millis) => Durations.Day(DateTimeOffset.FromUnixTimeMilliseconds(millis));
    }

    /// <summary>Loads as many snapshots as are needed to choose the best ones for this request.</summary>
    /// <param name="finishedByMillis">Snapshots that finished after this time, in Unix milliseconds, are ignored.</param>
    /// <returns>The snapshots that had finished by that time.</returns>
    public async Task<List<SnapshotContent>> LoadForAsync(
        RestoreRequest request, ElasticsearchVersion oldestNodeVersion, long? finishedByMillis, CancellationToken cancellation)
    {
        for (var batchSize = 1; ; batchSize = Math.Min(2 * batchSize, MaxConcurrency))
        {
            var eligible = all.FindAll(each => each.EndTimeInMillis <= (finishedByMillis ?? long.MaxValue));
            var candidates = RestoreSelection.Candidates(eligible, request, oldestNodeVersion);
            if (candidates is []) await RequireNewestReadableAsync(request.Snapshot, chosen: null, cancellation);

            var full = SnapshotChoice.NeedsFullSnapshot(request) ? candidates.Find(each => FullSnapshots.IsFull(each, eligible)) : null;

            // A snapshot that Quorum did not take may cover only selected indices. To detect that, load the index lists of earlier
            // snapshots for comparison.
            var referenceSnapshots = full is null || FullSnapshots.IsOwn(full)
                ? []
                : FullSnapshots.ReferenceSnapshots(full, eligible, IsNotLoaded);
            var toLoad = referenceSnapshots.Where(IsNotLoaded).Take(MaxConcurrency).ToList();
            if (toLoad is [] && !SnapshotChoice.HasLoadedEnough([.. candidates.TakeWhile(each => !IsNotLoaded(each))], eligible, request))
                toLoad = [.. candidates.Where(IsNotLoaded).Take(batchSize)];
            if (toLoad is []) return eligible;

            await ReadAsync(toLoad, cancellation);
        }
    }

    /// <summary>Loads the snapshots in the specified order and returns the first that matches.</summary>
    public async Task<SnapshotContent?> FindFirstAsync(
        IEnumerable<SnapshotContent> candidates, Func<SnapshotContent, bool> predicate, CancellationToken cancellation)
    {
        var names = candidates.Select(each => each.Snapshot).ToList();
        foreach (var (position, name) in names.Index())
        {
            var toLoad = names.Skip(position).Take(Math.Min(position + 1, MaxConcurrency));
            if (!_loadedNames.Contains(name)) await ReadAsync([.. toLoad.Select(FindByName)], cancellation);
            if (predicate(FindByName(name))) return FindByName(name);
        }

        return null;
    }

    private static SnapshotContent Placeholder(SnapshotInfo summary) => new(summary.Snapshot, summary.State, [], summary.Version)
    {
        StartTimeInMillis = summary.Started?.ToUnixTimeMilliseconds() ?? 0,
        EndTimeInMillis = summary.Ended?.ToUnixTimeMilliseconds() ?? 0,
        IncludeGlobalState = !summary.LacksGlobalState,
        Metadata = summary.Policy is null ? null : new JsonObject { ["policy"] = summary.Policy },
    };

    private SnapshotContent FindByName(string name) => all.Find(each => each.Snapshot == name)!;

    private bool IsNotLoaded(SnapshotContent snapshot) => !_loadedNames.Contains(snapshot.Snapshot);

    private async Task<SnapshotContent> WithoutEmptyAsync(SnapshotContent snapshot, CancellationToken cancellation)
    {
        if (!CreatedByDeploy.Overlaps(snapshot.Indices)) return snapshot;

        var details = (await client.SnapshotContentsAsync(repository, snapshot.Snapshot, cancellation)).Single().IndexDetails;
        var empty = details.Where(each => each.Value is { ShardCount: > 0, MaxSegmentsPerShard: 0 }).Select(each => each.Key);
        return snapshot with { Indices = [.. snapshot.Indices.Except(empty.Where(CreatedByDeploy.Contains))] };
    }

    /// <summary>Loads the contents of the snapshots. A snapshot that was deleted in the meantime stays empty.</summary>
    private async Task ReadAsync(List<SnapshotContent> snapshots, CancellationToken cancellation)
    {
        var names = snapshots.Select(each => each.Snapshot).Where(_loadedNames.Add).ToList();
        var contents = await client.ContentsOfAsync(repository, string.Join(',', names), cancellation).ToListAsync(cancellation);
        foreach (var content in await Task.WhenAll(contents.Select(each => WithoutEmptyAsync(each, cancellation))))
            all[all.FindIndex(each => each.Snapshot == content.Snapshot)] = content;
        await Unreadable.AddAsync(names.Except(contents.Select(content => content.Snapshot)), cancellation);
    }
}
