using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>Simulates a data stream that rolls over, and the lifecycle policy that processes its previous write index.</summary>
internal sealed class Rollovers(SimWorld world, bool hasLifecycle)
{
    private const string Prefix = "stream-";
    private const long TargetBytes = 128L << 20;

    private readonly SeededRandom _random = world.Random.Fork("rollovers");
    private LifecycleAction? _action;
    private IndexState? _writeIndex;
    private int _generation;

    public void RollOver()
    {
        if (world.Search.Cluster is not { Master: { } master } state || _action is { IsDone: false }) return;

        var previous = _writeIndex;
        if (world.Search.CreateIndex(master, $"{Prefix}{++_generation}", shards: 2) is not { } created) return;

        _writeIndex = created;
        world.Trace?.Line($"background load: rollover to {created.Name}");
        var expired = state.Indices.Where(index => index.Name.Contains(Prefix, StringComparison.Ordinal)).Except([previous, created]);
        foreach (var index in expired.ToList()) world.Search.DeleteIndex(master, index!.Name);

        // ILM waits until every copy has started before it shrinks, downsamples or merges an index.
        if (hasLifecycle && previous is not null && previous.Shards.All(shard => shard.ActiveCopies == shard.Copies.Count))
            StartLifecycleAction(previous);
    }

    private void StartLifecycleAction(IndexState index)
    {
        _action = new(world.Search, world.Queue, index) { TargetBytes = TargetBytes };
        var duration = TimeSpan.FromSeconds(_random.Next(10, 120));
        switch (_random.Next(3))
        {
            case 0: _action.Shrink(NodeForShrink(index).Id); break;
            case 1: _action.Downsample(duration); break;
            default: _action.MergeClone(duration); break;
        }

        world.Trace?.Line($"background load: ILM begins {index.LifecycleStep?.Action} of {index.Name}");
    }

    /// <summary>
    /// Chooses the node for a shrink. The node must accept a copy of every shard, so its version cannot be older than that of any primary's
    /// node.
    /// </summary>
    private static ElasticsearchNode NodeForShrink(IndexState index) =>
        index.Shards.Select(shard => shard.Primary.Target ?? shard.Primary.Node!).MaxBy(node => node.Version)!;
}
