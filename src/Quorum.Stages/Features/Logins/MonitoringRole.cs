using Quorum.Base.Cluster.Security;

namespace Quorum.Features.Logins;

/// <summary>
/// The role of a metrics collector. It omits the <c>monitor</c> privilege that collectors usually require, because that privilege can list
/// running tasks, which reveal the documents being written.
/// </summary>
internal static class MonitoringRole
{
    private static readonly string[] ClusterPrivileges =
    [
        "cluster:monitor/nodes/info", "cluster:monitor/nodes/stats", "cluster:monitor/stats", "cluster:monitor/settings",
        "cluster:monitor/allocation/stats", // a node requests these on the user's behalf when it collects node statistics
        "cluster:monitor/state", // _cat/shards reads it
        "cluster:admin/repository/get", "cluster:admin/snapshot/get", "cluster:admin/slm/stats", "cluster:admin/slm/status",
    ];

    private static readonly string[] IndexPrivileges =
        ["indices:monitor/stats", "indices:monitor/settings/get", "indices:monitor/data_stream/stats", "indices:admin/aliases/get"];

    public static ClusterRole For(string account) =>
        new($"quorum_monitoring_{account}", [.. Account.ConnectPrivileges, .. ClusterPrivileges], [new("*", IndexPrivileges)]);
}
