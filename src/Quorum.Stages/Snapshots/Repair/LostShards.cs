using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Repair;

/// <summary>
/// What the cluster knows of an index's shards that have no primary. Once a shard is given up, it cannot come back with
/// its volume, so this is read for the plan, and again before that step.
/// </summary>
/// <param name="Away">The slots that are not in the cluster.</param>
internal sealed record LostShards(string Index, IReadOnlyList<ShardSearch> Searches, IReadOnlyList<string> Away)
{
    private static readonly TimeSpan SearchLimit = TimeSpan.FromMinutes(1);

    public int[] Numbers => [.. Searches.Select(search => search.Shard)];

    public List<ShardSearch> Outdated => [.. Searches.Where(search => search.OutdatedOn is not null)];

    /// <summary>Waits while Elasticsearch is still looking, as it does after a node joins or an index opens.</summary>
    public static async Task<LostShards> ReadAsync(MendSite site, string index, CancellationToken cancellation)
    {
        var searches = new List<ShardSearch>();
        var wait = site.WaitFor($"the search for the shards of {index}", SearchLimit);
        await foreach (var _ in wait.LooksAsync(cancellation))
        {
            searches.Clear();
            var primaries = await site.PrimariesAsync(index, cancellation);
            foreach (var primary in primaries.Where(copy => !copy.Serves))
                searches.Add(await site.Client.SearchForShardAsync(index, primary.Shard, cancellation));

            if (!searches.Exists(search => search.IsUndecided)) break;
        }

        var nodes = await site.Client.NodesAsync(cancellation);
        return new(index, searches, [.. site.Slots.Except(nodes.Select(node => node.Name))]);
    }

    /// <returns>Why a shard may still come back by itself; null when none can.</returns>
    public Problem? Hope()
    {
        if (Searches.Count > 0 && Away.Count > 0)
            return new(
                $"{this} was not given up: it may be on {RestoreSelection.Listed(Away)}, which the cluster lacks",
                $"{Advice.Status} says how to bring that slot back\nif it cannot come back: {Advice.Docs("red")}");

        var found = Searches.FirstOrDefault(search => !search.IsLost);
        if (found is null) return null;

        return new(
            $"{Index}[{found.Shard}] was not given up: {found.Why}",
            $"{Advice.Status} says what keeps it from starting\nsee {Advice.Docs("red")}");
    }

    public override string ToString() => DamagedIndex.Label(Index, Numbers);
}
