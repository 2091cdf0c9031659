using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Snapshots.Repair;

/// <summary>The cluster in which indices are mended, and the way to it.</summary>
/// <param name="Client">The superuser's client.</param>
/// <param name="Seen">What the cluster had when the plan was made.</param>
/// <param name="Slots">The names of all slots.</param>
internal sealed record MendSite(
    ElasticsearchClient Client, RestoreSite Seen, string ClusterName, IReadOnlyList<string> Slots, IClock Clock)
{
    public const string Repository = RepositoryGoal.DefaultName;

    private static readonly ElasticsearchVersion FirstToHideVectors = new(9, 2, 0);

    public IProgress<StageProgress> Progress { get; init; } = new SynchronousProgress<StageProgress>(_ => { });

    /// <summary>Requests go by RunCommand, whose history no document may enter.</summary>
    public bool ByCommands { get; init; }

    public bool ByTunnel { get; init; }

    /// <summary>Such nodes keep a vector apart from its document, and a search has to ask for it.</summary>
    public bool HidesVectors => Seen.Oldest >= FirstToHideVectors;

    /// <exception cref="StageException">A shard cannot be restored.</exception>
    public async Task AwaitPrimariesAsync(string index, CancellationToken cancellation)
    {
        try
        {
            await new RestoreWatch(Client, Clock, Progress).PrimariesAsync([index], cancellation);
        }
        catch (StageException stuck)
        {
            // The watch advises deleting what is left of the index, which would lose its aliases here.
            throw new StageException(stuck.Message, $"delete nothing; remove the cause, then {Advice.Again}", stuck);
        }
    }

    public Wait WaitFor(string what, TimeSpan limit) =>
        new(what, limit, Wait.Growing(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(10)), Clock);

    public async Task<List<ShardCopy>> PrimariesAsync(string index, CancellationToken cancellation)
    {
        var copies = await Client.ShardsOfAsync([index], cancellation);
        return [.. copies.Where(copy => copy.Index == index && copy.Primary)];
    }
}
