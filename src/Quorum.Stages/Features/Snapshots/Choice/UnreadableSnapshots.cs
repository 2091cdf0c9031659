using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// The snapshots that a repository has but cannot read, for example because their encryption key is denied. Elasticsearch omits them from a
/// listing without a word, so an older snapshot would seem to be the newest.
/// </summary>
internal sealed class UnreadableSnapshots(ElasticsearchClient client, string repository)
{
    private readonly SortedDictionary<string, string> _causes = new(StringComparer.Ordinal);

    public static Remedy FixRemedy => $"fix the cause, such as the policy of the bucket or of its encryption key, then run {Advice.Rerun}";

    /// <summary>A sentence that names the unreadable snapshots and the cause, or null if there are none.</summary>
    public string? Description => _causes.Count == 0 ? null : Describe([.. _causes.Keys]);

    /// <summary>Reads a listing of all snapshots, and notes which it omits.</summary>
    /// <param name="onlyName">The only snapshot that matters, or null if all do.</param>
    public async Task<List<T>> ListAsync<T>(
        IAsyncEnumerable<T> listing, Func<T, string> nameOf, string? onlyName, CancellationToken cancellation)
    {
        // The names are read first, so that a snapshot that is taken in between does not count as omitted.
        var names = onlyName is null ? await client.SnapshotNamesAsync(repository, cancellation) : [onlyName];
        var listed = await listing.ToListAsync(cancellation);
        await AddAsync(names.Except(listed.Select(nameOf)), cancellation);
        return listed;
    }

    /// <summary>Notes the snapshots that a listing has omitted, except those that have just been deleted.</summary>
    public async Task AddAsync(IEnumerable<string> omitted, CancellationToken cancellation)
    {
        foreach (var (name, cause) in await CausesAsync(omitted, sinceMillis: 0, cancellation)) _causes[name] = cause;
    }

    /// <summary>Returns a refusal if an unreadable snapshot could have been chosen instead of the given one.</summary>
    /// <param name="requested">The name or name prefix that the user gave, or null.</param>
    /// <param name="chosen">The best readable snapshot, or null if there is none.</param>
    /// <param name="option">The option with which the user names a snapshot.</param>
    /// <param name="before">Snapshots that started at this time or later do not count.</param>
    public async Task<Problem?> FindNewerAsync(
        string? requested, SnapshotContent? chosen, string option, DateTimeOffset? before, CancellationToken cancellation)
    {
        if (requested is not null && requested == chosen?.Snapshot) return null;

        var candidates = _causes.Keys.Where(name =>
            requested is null ? !FullSnapshots.IsScratch(name) : RestoreSelection.MatchesRequest(name, requested));
        var newer = await CausesAsync(candidates, chosen?.StartTimeInMillis ?? 0, cancellation);
        var tooNew = before is { } time ? await CausesAsync(newer.Keys, time.ToUnixTimeMilliseconds(), cancellation) : [];
        if (newer.Keys.Except(tooNew.Keys).ToList() is not [_, ..] names) return null;

        var remedy = FixRemedy;
        if (chosen is not null)
            remedy = remedy.Then(
                $"or use the older snapshot of {Durations.Day(chosen.Started)}, which lacks all later writes: "
                    + $"{Advice.Rerun.With(option, chosen.Snapshot)}");
        return new($"Nothing was changed, because {Describe(names)}", remedy);
    }

    private string Describe(List<string> names) =>
        $"{Words.Count(names.Count, "snapshot")} in the repository {repository} cannot be read: {Words.ShortList(names)}. "
        + $"Elasticsearch reports: {_causes[names[0]]}";

    private async Task<Dictionary<string, string>> CausesAsync(IEnumerable<string> names, long sinceMillis, CancellationToken cancellation)
    {
        var reads = names.Select(async name => (name, Cause: await client.WhyUnlistedAsync(repository, name, sinceMillis, cancellation)));
        var results = await Task.WhenAll(reads);
        return results.Where(each => each.Cause is not null).ToDictionary(each => each.name, each => each.Cause!);
    }
}
