namespace Quorum.Models.Elasticsearch;

// Models shard copies that fail to start because the node lacks a file that the index's analysers need.
internal sealed partial class ClusterModel
{
    /// <summary>Retries failed allocations, as <c>POST /_cluster/reroute?retry_failed</c> does.</summary>
    public UpdateOutcome RetryFailed(ElasticsearchNode viaNode) => Update(viaNode, reroute: true, change: ForgetFailures);

    private static void ForgetFailures(ClusterState state)
    {
        if (!state.HasFailures) return;
        (state.HasFailures, state.MayBeMisplaced) = (false, true);
        foreach (var copy in state.Indices.SelectMany(index => index.Shards).SelectMany(group => group.Copies))
        {
            if (copy is { FailedAttempts: > 0, Reason: UnassignedReason.AllocationFailed }) copy.Reason = UnassignedReason.ManualAllocation;
            (copy.FailedAttempts, copy.FailedNodes) = (0, []);
        }
    }

    /// <returns>The reason why the node cannot open the index, or null if it can.</returns>
    private static string? WhyCannotOpen(IndexState index, ElasticsearchNode node)
    {
        if (node.Start.ConfigFiles is not { } files) return null;
        var missingFileErrors =
            from setting in index.Settings
            where setting.Key.StartsWith("index.analysis.", StringComparison.Ordinal)
            where setting.Key.EndsWith("_path", StringComparison.Ordinal) && !files.Contains(setting.Value)
            select $"IOException while reading {setting.Key.Split('.')[^1]}: /usr/share/elasticsearch/config/{setting.Value}";
        return missingFileErrors.FirstOrDefault();
    }

    /// <summary>
    /// Records a failed allocation and returns true if the node cannot open the index. The shard's files on the node stay intact, so the
    /// next attempt chooses the same node.
    /// </summary>
    private bool FailIfCannotOpen(ClusterState state, ShardCopy copy, ElasticsearchNode node)
    {
        if (WhyCannotOpen(copy.Group.Index, node) is not { } why) return false;
        copy.FailedAttempts++;
        state.HasFailures = true;
        if (copy.State == CopyState.Unassigned)
        {
            (copy.Reason, copy.UnassignedAt, copy.Delayed) = (UnassignedReason.AllocationFailed, Now, false);
            copy.FailedNodes = [.. copy.FailedNodes.Union([node.Id])];
            copy.Details = $"failed shard on node [{node.Id}]: failed to create index, failure java.lang.IllegalArgumentException: {why}";
        }
        QueueReroute(state);
        return true;
    }
}
