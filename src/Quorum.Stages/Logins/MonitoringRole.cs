using Quorum.Secrets;

namespace Quorum.Logins;

/// <summary>
/// The role of a metrics collector. Their manuals ask for the privilege <c>monitor</c>, but that includes the list of
/// running tasks, where a write shows its document.
/// </summary>
internal static class MonitoringRole
{
    private static readonly string[] OnTheCluster =
    [
        "cluster:monitor/nodes/info", "cluster:monitor/nodes/stats", "cluster:monitor/stats", "cluster:monitor/settings",
        "cluster:monitor/allocation/stats", // a node asks for these in the user's name, to answer for its own statistics
        "cluster:monitor/state", // _cat/shards reads it
        "cluster:admin/repository/get", "cluster:admin/snapshot/get", "cluster:admin/slm/stats", "cluster:admin/slm/status",
    ];

    private static readonly string[] OnIndices =
        ["indices:monitor/stats", "indices:monitor/settings/get", "indices:monitor/data_stream/stats", "indices:admin/aliases/get"];

    public static ClusterRole For(string account) =>
        new($"quorum_monitoring_{account}", [.. Account.Greeting, .. OnTheCluster], [new("*", OnIndices)]);
}
