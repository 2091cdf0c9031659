using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Faults;

/// <summary>Starts ILM shrinks during a reshaping: at random times, and between a runner's poll and its next write.</summary>
internal sealed class Shrinks(SimWorld world)
{
    private const int LatestStartSeconds = 900;
    private const double StartBeforeWriteProbability = 0.5;
    private const long TargetBytes = 64L << 20;

    /// <summary>How often the operator looks for a shrink whose node a fault has taken away. ILM itself would wait twelve hours.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(10);

    private readonly SeededRandom _random = world.Random.Fork("shrinks");
    private readonly Queue<IndexState> _pendingIndices = [];

    public void Begin()
    {
        foreach (var index in world.Scenario.Reshaping?.IndicesToShrink() ?? [])
        {
            _pendingIndices.Enqueue(world.Search.Cluster!.Index(index.Name)!);
            world.Queue.After(TimeSpan.FromSeconds(LatestStartSeconds * _random.NextDouble()), StartNext);
        }
    }

    public void End() => _pendingIndices.Clear();

    public void OnBeforeWrite()
    {
        if (_random.Chance(StartBeforeWriteProbability)) StartNext();
    }

    private void StartNext()
    {
        if (world.Search.Cluster is not { } state || !world.Search.CanCommit(state) || !_pendingIndices.TryPeek(out var index)) return;

        // ILM waits until every copy has started, and then chooses any node that the filters allow.
        var nodes = state.Nodes.FindAll(node => ClusterModel.MayHold(state, index, node));
        if (nodes is [] || index.Shards.Any(shard => shard.ActiveCopies < shard.Copies.Count)) return;

        var shrinkNode = nodes[_random.Next(nodes.Count)];
        var shrink = new LifecycleAction(world.Search, world.Queue, _pendingIndices.Dequeue()) { TargetBytes = TargetBytes };
        world.Trace?.Line($"background load: ILM pins {index.Name} to {shrinkNode.Name}");
        shrink.Shrink(shrinkNode.Id);
        if (world.Scenario is not { Faults: [], Reshaping.DeadSlot: null }) AbandonIfNodeLost(shrink, shrinkNode.Id);
    }

    private void AbandonIfNodeLost(LifecycleAction shrink, string nodeId) => world.Queue.After(PollInterval, () =>
    {
        if (shrink.IsDone) return;

        var state = world.Search.Cluster!;
        if (world.Search.CanCommit(state) && state.NodeById(nodeId) is null) shrink.Abandon();
        else AbandonIfNodeLost(shrink, nodeId);
    });
}
