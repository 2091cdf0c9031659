namespace Quorum.Models.Elasticsearch;

internal enum HealthStatus { Green, Yellow, Red }

/// <summary>The numbers of <c>GET /_cluster/health</c>.</summary>
internal readonly record struct ClusterHealth(
    HealthStatus Status,
    int Nodes,
    int DataNodes,
    int ActivePrimaries,
    int Active,
    int Relocating,
    int Initializing,
    int Unassigned,
    int UnassignedPrimaries,
    int DelayedUnassigned,
    int PendingTasks)
{
    public double ActivePercent => Active + Initializing + Unassigned == 0 ? 100 : 100.0 * Active / (Active + Initializing + Unassigned);
}

internal sealed partial class ClusterModel
{
    /// <summary>Health of a cluster, or of some of its indices.</summary>
    public ClusterHealth Health(ClusterState state, List<IndexState>? only = null)
    {
        int primaries = 0, active = 0, relocating = 0, initializing = 0, unassigned = 0, unassignedPrimaries = 0, delayed = 0, data = 0;
        var status = HealthStatus.Green;
        foreach (var index in only ?? state.Indices)
            foreach (var group in index.Shards)
                foreach (var copy in group.Copies)
                {
                    if (copy.Active)
                    {
                        active++;
                        if (copy.Primary) primaries++;
                        if (copy.State == CopyState.Relocating) relocating++;
                        continue;
                    }
                    if (copy.State == CopyState.Initializing) initializing++;
                    else
                    {
                        unassigned++;
                        if (copy.Primary) unassignedPrimaries++;
                        if (copy.Delayed) delayed++;
                    }
                    // The primary of a new index is yellow, unless no node may take it.
                    var worst = copy.Primary && (!copy.IsNew || copy.IsRefused) ? HealthStatus.Red : HealthStatus.Yellow;
                    if (worst > status) status = worst;
                }
        foreach (var node in state.Nodes)
            if (node.Roles.HoldsData()) data++;
        return new ClusterHealth(
            status,
            state.Nodes.Count,
            data,
            primaries,
            active,
            relocating,
            initializing,
            unassigned,
            unassignedPrimaries,
            delayed,
            state.PendingTasks);
    }

    /// <summary>Health of the main cluster; red while none has formed or it has no master.</summary>
    public ClusterHealth Health() =>
        Cluster is { Master: not null } state ? Health(state) : new ClusterHealth(HealthStatus.Red, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
}
