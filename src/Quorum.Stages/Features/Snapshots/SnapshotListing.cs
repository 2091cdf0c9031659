using System.Net;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots;

/// <summary>Prints the snapshots of every registered repository, the newest first.</summary>
internal sealed class SnapshotListing(CommandRun run, ElasticsearchClient client)
{
    /// <summary>How many of the newest snapshots are listed with a size. Each size needs a request that returns every index.</summary>
    private const int MaxSizes = 20;

    /// <returns>A warning for each repository that could not be read, or only in part.</returns>
    /// <exception cref="StageException">A repository has snapshots, and none of them can be read.</exception>
    public async Task<List<Problem>> PrintAsync()
    {
        var warnings = new List<Problem>();
        var repositories = await client.RepositoriesAsync(run.Cancellation);
        if (repositories.Count == 0) warnings.Add(Problem.Warning("no snapshot repository is registered", Advice.Snapshot));
        foreach (var repository in repositories.Select(each => each.Name).Order(StringComparer.Ordinal))
        {
            try
            {
                if (await PrintAsync(repository) is { } problem) warnings.Add(problem);
            }
            catch (ElasticsearchException failure)
            {
                warnings.Add(Problem.Warning($"the repository {repository} could not be read: {failure.Message}", Advice.Verify));
            }
        }

        return Problem.ToException(warnings) is { } error ? throw error : warnings;
    }

    private async Task<Problem?> PrintAsync(string repository)
    {
        var summaries = client.SnapshotHeadsAsync(repository, ElasticsearchClient.AllSnapshots, run.Cancellation);
        var unreadable = new UnreadableSnapshots(client, repository);
        var snapshots = await unreadable.ListAsync(summaries, snapshot => snapshot.Snapshot, onlyName: null, run.Cancellation);
        var note = snapshots.Count > MaxSizes ? $" (all are listed, but only the newest {MaxSizes} show a size)" : "";
        run.Output.Say($"repository {repository}: {Words.Count(snapshots.Count, "snapshot")}{note}");

        var sizes = await Concurrently.SelectAsync(snapshots.Take(MaxSizes), SizeAsync, run.Cancellation);
        var now = run.Context.Clock.Now;
        foreach (var (position, snapshot) in snapshots.Index())
        {
            var started = snapshot.Started ?? now;
            var size = sizes.ElementAtOrDefault(position);
            var when = $"{Durations.Day(started)}  {Durations.Text(now - started),9} ago";
            run.Output.Say($"  {when}  {snapshot.State,-11} {size,10}  {snapshot.Snapshot}");
        }

        return unreadable.Description is { } what ? new(what, UnreadableSnapshots.FixRemedy) { IsWarning = snapshots.Count > 0 } : null;
    }

    private async Task<string> SizeAsync(SnapshotInfo snapshot)
    {
        if (snapshot.IsRunning) return "";

        try
        {
            var contents = await client.SnapshotContentsAsync(snapshot.Repository, snapshot.Snapshot, run.Cancellation);
            return Words.Size(contents.SelectMany(content => content.IndexDetails.Values).Sum(index => index.SizeInBytes));
        }
        catch (ElasticsearchException failure) when (failure.Status == HttpStatusCode.NotFound)
        {
            return "deleted";
        }
    }
}
