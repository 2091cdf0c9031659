using Quorum.Models.Kernel;

namespace Quorum.Models.Elasticsearch;

/// <summary>
/// Runs one ILM action that builds a new index from an old one. Only the steps that wait or change the routing table are modelled.
/// </summary>
internal sealed class LifecycleAction(ClusterModel model, EventQueue queue, IndexState source)
{
    public const string Pin = "index.routing.allocation.require._id";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    /// <summary>The size of the index that the ILM action creates.</summary>
    public long TargetBytes { get; init; }

    public bool IsDone { get; private set; }

    private ElasticsearchNode Master => model.Cluster!.Master!;

    /// <summary>
    /// Runs the shrink action, which first moves a copy of each shard to one node. The source index stays pinned to that node until every
    /// copy of the target index has started.
    /// </summary>
    public void Shrink(string nodeId) => Run("shrink", ShrinkSteps(nodeId).GetEnumerator());

    /// <summary>
    /// Runs the downsample action. Replicas are added only when the target index is complete, and ILM deletes the source index without
    /// waiting for them.
    /// </summary>
    public void Downsample(TimeSpan duration) => Run("downsample", DownsampleSteps(duration).GetEnumerator());

    /// <summary>
    /// Force-merges a clone that has no replicas, as the searchable snapshot action does in Elasticsearch 9.2 and later. Taking and
    /// mounting the snapshot are not modelled.
    /// </summary>
    public void MergeClone(TimeSpan duration) => Run("searchable_snapshot", MergeSteps(duration).GetEnumerator());

    /// <summary>Ends the action by deleting the index and whatever was built from it.</summary>
    public void Abandon()
    {
        IsDone = true;
        var relatedIndices = model.Cluster!.Indices.FindAll(index => index.Name.EndsWith(source.Name, StringComparison.Ordinal));
        foreach (var index in relatedIndices) model.DeleteIndex(Master, index.Name);
    }

    private IEnumerable<string> ShrinkSteps(string nodeId)
    {
        PutSetting(source, Pin, nodeId);
        do yield return "check-shrink-allocation";
        while (!source.Shards.All(HasCopyOnShrinkNode));

        // The shrunken index hard-links the files of the source index, so it must first be allocated to the same node.
        var target = Create("shrink-x7k2", shards: 1, source.Replicas, new() { [Pin] = source.Settings[Pin] });
        while (!target.Shards[0].Primary.Active) yield return "shrunk-shards-allocated";

        PutSetting(target, Pin, null);
        while (target.Shards[0].ActiveCopies <= target.Replicas) yield return "shrunk-shards-allocated";

        model.DeleteIndex(Master, source.Name);

        bool HasCopyOnShrinkNode(ShardGroup shard) =>
            shard.Copies.Exists(copy => copy.State == CopyState.Started && copy.Node!.Id == source.Settings[Pin]);
    }

    private IEnumerable<string> DownsampleSteps(TimeSpan duration)
    {
        var target = Create("downsample-1h", source.Shards.Length, replicas: 0);
        var end = queue.Now + duration;
        while (queue.Now < end || !AllPrimariesActive(target)) yield return "rollup";

        PutSetting(target, "index.number_of_replicas", $"{source.Replicas}");
        do yield return "wait-for-index-color";
        while (!AllPrimariesActive(target));

        model.DeleteIndex(Master, source.Name);
    }

    private IEnumerable<string> MergeSteps(TimeSpan duration)
    {
        var clone = Create("fm-clone-x7k2", source.Shards.Length, replicas: 0);
        var end = queue.Now + duration;
        while (queue.Now < end) yield return "forcemerge";

        model.DeleteIndex(Master, clone.Name);
        model.DeleteIndex(Master, source.Name);
    }

    private void Run(string action, IEnumerator<string> steps)
    {
        if (IsDone) return;

        if (model.Cluster is { Master: { } master } state && model.HasMaster(master) && model.CanCommit(state))
        {
            IsDone = !steps.MoveNext();
            source.LifecycleStep = IsDone ? null : (action, steps.Current);
        }

        if (!IsDone) queue.After(PollInterval, () => Run(action, steps));
    }

    private static bool AllPrimariesActive(IndexState index) => index.Shards.All(shard => shard.Primary.Active);

    private IndexState Create(string prefix, int shards, int replicas, Dictionary<string, string>? settings = null) =>
        model.CreateIndex(Master, $"{prefix}-{source.Name}", shards, replicas, settings, TargetBytes / shards)!;

    private void PutSetting(IndexState index, string setting, string? value) =>
        model.PutIndexSettings(Master, index, new Dictionary<string, string?> { [setting] = value });
}
