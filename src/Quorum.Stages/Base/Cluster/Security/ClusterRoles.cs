using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Base.Cluster.Security;

/// <param name="Restricted">Whether to include system indices. A safe restart depends on their shards too.</param>
internal sealed record IndexRights(string Pattern, string[] Rights, bool Restricted = false);

/// <summary>An Elasticsearch role.</summary>
/// <param name="Cluster">The cluster privileges, as privilege names or action names.</param>
internal sealed record ClusterRole(string Name, string[] Cluster, IndexRights[] Indices)
{
    internal const string PermissionsKey = "quorum_rights";

    /// <summary>The Kibana privileges of a read-only user. The user may create data views, because Discover needs one.</summary>
    internal static JsonObject KibanaPrivileges => new()
    {
        ["application"] = "kibana-.kibana",
        ["privileges"] = new JsonArray(
            "feature_discover.read", "feature_dashboard.read", "feature_visualize.read", "feature_indexPatterns.all"),
        ["resources"] = new JsonArray("space:default"),
    };

    internal bool UsesKibana { get; init; }

    /// <summary>A marker in the role's metadata that tells a later run which permissions an application was granted.</summary>
    internal string? PermissionsMark { get; init; }

    /// <summary>Body of <c>PUT /_security/role/&lt;name&gt;</c>.</summary>
    public JsonObject ToJson()
    {
        var body = BodyWithoutKibana();
        if (UsesKibana) body["applications"] = new JsonArray(KibanaPrivileges);
        if (PermissionsMark is not null) body["metadata"]![PermissionsKey] = PermissionsMark;
        return body;
    }

    private JsonObject BodyWithoutKibana() => JsonSerializer.SerializeToNode(new
    {
        cluster = Cluster,
        indices = Indices.Select(index => new
        {
            names = new[] { index.Pattern },
            privileges = index.Rights,
            allow_restricted_indices = index.Restricted,
        }),
        metadata = new { managed_by = "quorum" },
    })!.AsObject();
}

/// <summary>
/// The Elasticsearch roles of Quorum's own users. They list individual actions, because most named privileges grant too much.
/// </summary>
/// <remarks>Take care when you add an action: Elasticsearch does not report a misspelled name, and also grants every action that begins
/// with the name. The end-to-end test <c>role-actions</c> therefore verifies the roles on a real node.</remarks>
internal static class ClusterRoles
{
    /// <summary>The pattern of the indices that Quorum creates for its test writes and test restores.</summary>
    private const string OwnIndexPattern = "quorum-*";

    // The monitor privilege and the pending tasks action are avoided. Both allow listing running tasks, which can expose documents that are
    // being written.
    private static readonly string[] MetricsActions =
    [
        "cluster:monitor/health", "cluster:monitor/state", "cluster:monitor/nodes/info", "cluster:monitor/nodes/stats",
        "cluster:monitor/allocation/stats", // the node stats API calls this on the user's behalf
        "cluster:monitor/xpack/ssl/certificates/get",
    ];

    private static readonly string[] MonitorActions =
    [
        .. MetricsActions,
        "cluster:monitor/main", "cluster:monitor/xpack/info", "cluster:monitor/xpack/license/get",
        "cluster:monitor/settings", "cluster:monitor/allocation/explain",
        "cluster:monitor/fetch/health/info", // the health report API calls this on the user's behalf
        // The next four actions let users query these monitoring APIs with Quorum's Curl command.
        "cluster:monitor/stats", "cluster:monitor/nodes/hot_threads", "cluster:monitor/nodes/usage", "cluster:monitor/remote/info",
        "monitor_snapshot", // to read repositories, running snapshots and the age of the last snapshot
        "read_ilm", // to check that no index is being shrunk before a slot stops
        "cluster:admin/slm/get", "cluster:admin/slm/stats", "cluster:admin/slm/status", // to check that the snapshot policy runs
        "cluster:admin/shutdown/get", // to check that no shutdown record is left behind
        "cluster:admin/xpack/deprecation/info", // to find what must be fixed before a major upgrade
        "cluster:monitor/transform/get", // the deprecation API calls this on the user's behalf
        "cluster:admin/migration/get_system_feature", // to find system indices that must be migrated before a major upgrade
    ];

    // These actions are needed to compare the cluster with the cluster/ folder. None returns a password or a password hash.
    private static readonly string[] ReadDefinitionActions =
    [
        "indices:admin/index_template/get", "indices:admin/template/get", "cluster:admin/component_template/get",
        "cluster:admin/ingest/pipeline/get", "cluster:admin/xpack/security/role/get", "cluster:admin/xpack/security/user/get",
        "cluster:admin/synonyms/get", "cluster:admin/synonyms_sets/get", // stored scripts are read from the cluster state
    ];

    // This action is needed to read when API keys expire. It returns neither a key nor its hash.
    private const string ListApiKeysAction = "cluster:admin/xpack/security/api_key/get";

    // The view_index_metadata privilege is avoided. It includes the validate query API, which can expose field values.
    private static readonly string[] IndexMonitorActions =
    [
        "monitor", // to read shard locations, replica counts and wait_for_active_shards
        "indices:admin/ilm/explain", // to read each index's lifecycle step
        "indices:admin/resolve/index", "indices:admin/get", "indices:admin/aliases/get", "indices:admin/data_stream/get",
        "indices:admin/mappings/get", "indices:admin/mappings/fields/get", // for the Curl command
        "indices:admin/data_stream/lifecycle/get", "indices:admin/data_stream/lifecycle/explain",
    ];

    // The deploy user must not access the team's documents, so it may create neither ingest pipelines nor templates. A pipeline could
    // change documents. A template could give the team's indices an alias that matches quorum-*, which this user may read.
    private static readonly string[] Deploying =
    [
        "cluster:admin/settings/update", // to restrict allocation while a slot restarts, and to enable it again
        "cluster:admin/reroute", // to retry shard allocations that failed while a node ran a faulty image
        "cluster:admin/shutdown/create", "cluster:admin/shutdown/delete", // to keep a restarting slot's shards from being rebuilt
        "cluster:admin/voting_config/*", // to exclude a master from voting before it leaves
        "cluster:admin/repository/put", "cluster:admin/repository/verify",
        "cluster:admin/repository/delete", // to unregister a second repository that is no longer used, keeping its files
        "cluster:admin/snapshot/create", // no restore or mount: the user could restore any index as quorum-* and then read it
        "cluster:admin/slm/put", "cluster:admin/slm/delete", // to manage Quorum's snapshot policies and those declared in cluster/
    ];

    // The manage privilege is avoided. It includes rollover and clone, which could create an index outside quorum-*.
    private static readonly string[] WriteProofActions =
    [
        "indices:data/read/*", "write", "auto_configure",
        "indices:admin/create", "indices:admin/delete", "indices:admin/refresh", "indices:admin/settings/update",
    ];

    public static IReadOnlyList<(ClusterUse Use, ClusterRole Role)> All { get; } =
    [
        // This role runs rolls, verifies writes and takes snapshots.
        (ClusterUse.Deploy, new(
            "quorum_deploy",
            [.. MonitorActions, .. ReadDefinitionActions, .. Deploying],
            [
                new("*", [.. IndexMonitorActions, "indices:admin/flush"], Restricted: true), // a flush shortens recovery after a restart
                new(OwnIndexPattern, WriteProofActions),
            ])),
        // This role runs the smoke test and Status in production. It cannot change anything or read documents.
        (ClusterUse.Smoke, new(
            "quorum_smoke",
            [.. MonitorActions, .. ReadDefinitionActions, ListApiKeysAction],
            [new("*", IndexMonitorActions, Restricted: true)])),
        // The restore drill has its own role, because it must read the team's documents to compare a restored index with the original.
        (ClusterUse.Drill, new(
            "quorum_drill",
            [
                .. MonitorActions,
                "cluster:admin/snapshot/restore", // to restore one index under another name
                "cluster:admin/snapshot/create", "cluster:admin/snapshot/delete", // for a temporary snapshot of a changed index
            ],
            [
                // RestoreDrill needs the refresh privilege to see a live index's latest writes when it compares that index with a restored
                // copy.
                new("*", [.. IndexMonitorActions, "indices:data/read/*", "indices:admin/refresh"]),
                new(OwnIndexPattern, ["indices:admin/delete"]),
            ])),
        // The metrics role has minimal privileges, because every slot's instance can read the metrics user's password.
        (ClusterUse.Metrics, new("quorum_metrics", [.. MetricsActions, "cluster:admin/snapshot/get"], [])),
    ];

    /// <summary>
    /// Returns the short name of one of Quorum's own Elasticsearch logins, such as <c>deploy</c> for the user <c>quorum-deploy-a</c>.
    /// </summary>
    public static string Of(ClusterUse use) => $"{use}".ToLowerInvariant();

    /// <summary>
    /// Returns the two Elasticsearch users behind one of Quorum's logins, of which one is in use at a time. A rotation gives the new
    /// password to the unused user, so that both passwords work while clients switch.
    /// </summary>
    public static (string A, string B) Users(ClusterUse use) => ($"quorum-{Of(use)}-a", $"quorum-{Of(use)}-b");
}
