using Quorum.Base.Cluster.Security;

namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>The pipeline's Elasticsearch roles as an earlier release defined them, before their permissions were reduced.</summary>
internal static class ReleasedRoles
{
    private static readonly string[] ReadActions =
    [
        "monitor", "monitor_snapshot", "read_ilm", "read_slm", "cluster:admin/shutdown/get", "cluster:admin/xpack/deprecation/info",
        "cluster:admin/migration/get_system_feature",
    ];

    private static readonly string[] DefinitionReads =
    [
        "indices:admin/index_template/get", "cluster:admin/component_template/get", "cluster:admin/ingest/pipeline/get",
        "cluster:admin/xpack/security/role/get", "cluster:admin/xpack/security/user/get",
    ];

    private static readonly string[] DeployActions =
    [
        "cluster:admin/settings/update", "cluster:admin/reroute", "cluster:admin/shutdown/*", "cluster:admin/voting_config/*",
        "cluster:admin/repository/*", "cluster:admin/snapshot/create", "manage_slm", "indices:admin/index_template/*",
        "cluster:admin/component_template/*", "cluster:admin/ingest/pipeline/*",
    ];

    private static readonly string[] DrillActions =
        ["cluster:admin/snapshot/restore", "cluster:admin/snapshot/create", "cluster:admin/snapshot/delete", "cluster:admin/repository/*"];

    public static readonly ClusterRole[] All =
    [
        new("quorum_deploy", [.. ReadActions, .. DefinitionReads, .. DeployActions],
            [new("*", ["monitor", "view_index_metadata", "maintenance"], Restricted: true), new("quorum-*", ["manage", "read", "write"])]),
        new("quorum_smoke", [.. ReadActions, .. DefinitionReads], [new("*", ["monitor", "view_index_metadata"], Restricted: true)]),
        new("quorum_drill", [.. ReadActions, .. DrillActions],
            [new("*", ["monitor", "view_index_metadata", "read", "maintenance"]), new("quorum-*", ["manage", "read"])]),
        new("quorum_metrics", ["monitor"], []),
    ];
}
