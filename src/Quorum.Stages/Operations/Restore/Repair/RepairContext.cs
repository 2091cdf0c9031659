using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;
using Quorum.Rollout;

namespace Quorum.Operations.Restore.Repair;

/// <summary>The cluster in which indices are repaired, and the connection to it.</summary>
/// <param name="Client">The superuser's client.</param>
/// <param name="Observed">The cluster's state at planning time.</param>
/// <param name="Slots">The names of all slots.</param>
internal sealed record RepairContext(
    ElasticsearchClient Client, RestoreSite Observed, string ClusterName, IReadOnlyList<string> Slots, IClock Clock)
{
    public const string Repository = RepositoryGoal.DefaultName;

    private static readonly ElasticsearchVersion FirstVersionExcludingVectors = new(9, 2, 0);

    public IProgress<StageProgress> Progress { get; init; } = new SynchronousProgress<StageProgress>(_ => { });

    /// <summary>
    /// True if Elasticsearch is reached through SSM RunCommand. A repair then refuses to reindex data through this machine, because the
    /// user's data would be stored in the SSM command history.
    /// </summary>
    public bool UsesRunCommand { get; init; }

    public bool UsesTunnel { get; init; }

    /// <summary>True if the nodes store vectors outside <c>_source</c>, so that a search must request them explicitly.</summary>
    public bool ExcludesSourceVectors => Observed.Oldest >= FirstVersionExcludingVectors;

    /// <exception cref="StageException">A shard cannot be restored.</exception>
    public async Task AwaitPrimariesAsync(string index, CancellationToken cancellation)
    {
        try
        {
            await new RestoreWatch(Client, Clock, Progress).PrimariesAsync([index], cancellation);
        }
        catch (StageException failure)
        {
            // A restored shard cannot start. After a normal restore, Quorum would advise deleting the index and retrying. A repair works on
            // a live index, however, and deleting that index would lose its current aliases.
            throw new StageException(
                failure.Message,
                $"do not delete this index or Quorum's {UnfinishedRepair.CopyPrefix}* indices, which may hold the only current data; "
                    + $"fix the cause, then {Advice.Rerun}",
                failure);
        }
    }

    public Wait CreateWait(string what, TimeSpan limit) =>
        new(what, limit, Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10)), Clock);

    public async Task<List<ShardCopy>> PrimariesAsync(string index, CancellationToken cancellation)
    {
        var copies = await Client.ShardsOfAsync([index], cancellation);
        return [.. copies.Where(copy => copy.Index == index && copy.Primary)];
    }
}
