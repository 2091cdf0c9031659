using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Secrets;

/// <param name="Restricted">Include system indices, whose shards matter for a restart like any other.</param>
public sealed record IndexRights(string Pattern, string[] Rights, bool Restricted = false);

/// <summary>An Elasticsearch role.</summary>
/// <param name="Cluster">Named privileges of Elasticsearch, or its actions.</param>
public sealed record ClusterRole(string Name, string[] Cluster, IndexRights[] Indices)
{
    internal const string RightsKey = "quorum_rights";

    /// <summary>A reader's rights in Kibana. Discover shows nothing without a data view, so a reader may make those.</summary>
    internal static JsonObject InKibana => new()
    {
        ["application"] = "kibana-.kibana",
        ["privileges"] = new JsonArray(
            "feature_discover.read", "feature_dashboard.read", "feature_visualize.read", "feature_indexPatterns.all"),
        ["resources"] = new JsonArray("space:default"),
    };

    internal bool UsesKibana { get; init; }

    /// <summary>Stored in the role's metadata. By it a later run knows which rights an application was given.</summary>
    internal string? RightsMark { get; init; }

    /// <summary>Body of <c>PUT /_security/role/&lt;name&gt;</c>.</summary>
    public JsonObject ToJson()
    {
        var body = OnTheCluster();
        if (UsesKibana) body["applications"] = new JsonArray(InKibana);
        if (RightsMark is not null) body["metadata"]![RightsKey] = RightsMark;
        return body;
    }

    private JsonObject OnTheCluster() => JsonSerializer.SerializeToNode(new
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
/// The roles of the pipeline's users. They list actions, because most named privileges include more than their name says. An action stands
/// for all that begin like it, and one that a version lacks does no harm. The trial role-actions holds them against a real node.
/// </summary>
public static class ClusterRoles
{
    /// <summary>Prefix of the pipeline's own indices (write proof, write probe, restore drill).</summary>
    private const string OwnIndices = "quorum-*";

    // Not the privilege monitor, and not the pending tasks: both include the list of running tasks, where a write shows its document.
    private static readonly string[] Measuring =
    [
        "cluster:monitor/health", "cluster:monitor/state", "cluster:monitor/nodes/info", "cluster:monitor/nodes/stats",
        "cluster:monitor/allocation/stats", // a node asks for these in the user's name, to answer for its own statistics
        "cluster:monitor/xpack/ssl/certificates/get",
    ];

    private static readonly string[] Looking =
    [
        .. Measuring,
        "cluster:monitor/main", "cluster:monitor/xpack/info", "cluster:monitor/xpack/license/get",
        "cluster:monitor/settings", "cluster:monitor/allocation/explain",
        "cluster:monitor/fetch/health/info", // a node asks for this in the user's name, to make the health report
        "cluster:monitor/stats", "cluster:monitor/nodes/hot_threads", "cluster:monitor/nodes/usage", "cluster:monitor/remote/info", // Curl
        "monitor_snapshot", // repositories, snapshots under way, age of the last one
        "read_ilm", // no index is being shrunk while its slot stops
        "cluster:admin/slm/get", "cluster:admin/slm/stats", "cluster:admin/slm/status", // the snapshot policy runs
        "cluster:admin/shutdown/get", // no shutdown record is left behind
        "cluster:admin/xpack/deprecation/info", // what must be done before a new major version
        "cluster:monitor/transform/get", // a node asks for these in the user's name, to find that out
        "cluster:admin/migration/get_system_feature", // the same for Elasticsearch's own indices
    ];

    // To compare the cluster with the folder cluster/. No answer holds a password or its hash.
    private static readonly string[] ReadingDefinitions =
    [
        "indices:admin/index_template/get", "indices:admin/template/get", "cluster:admin/component_template/get",
        "cluster:admin/ingest/pipeline/get", "cluster:admin/xpack/security/role/get", "cluster:admin/xpack/security/user/get",
        "cluster:admin/synonyms/get", "cluster:admin/synonyms_sets/get", // stored scripts are in the cluster's state
    ];

    // When an API key expires. No answer holds a key or its hash.
    private const string ListingKeys = "cluster:admin/xpack/security/api_key/get";

    // Not the privilege view_index_metadata: it includes the validation of a query, which shows the values of a field.
    private static readonly string[] LookingAtIndices =
    [
        "monitor", // where each copy of each shard is; replicas and wait_for_active_shards
        "indices:admin/ilm/explain", // lifecycle steps
        "indices:admin/resolve/index", "indices:admin/get", "indices:admin/aliases/get", "indices:admin/data_stream/get",
        "indices:admin/mappings/get", "indices:admin/mappings/fields/get", // Curl
        "indices:admin/data_stream/lifecycle/get", "indices:admin/data_stream/lifecycle/explain",
    ];

    // It puts no template or pipeline: with one, it could give people's indices an alias among its own names, or change their documents.
    private static readonly string[] Deploying =
    [
        "cluster:admin/settings/update", // allocation is held back while a slot restarts, and set free again
        "cluster:admin/reroute", // copies that failed on a rejected image are tried again
        "cluster:admin/shutdown/create", "cluster:admin/shutdown/delete", // a slot's copies are waited for, not rebuilt
        "cluster:admin/voting_config/*", // a master gives up its vote before it leaves
        "cluster:admin/repository/put", "cluster:admin/repository/verify",
        "cluster:admin/repository/delete", // a second repository that is given up; its files stay
        "cluster:admin/snapshot/create", // not restore or mount: under one of its own names, it could read any index
        "cluster:admin/slm/put", "cluster:admin/slm/delete", // the repositories' policies, and those of cluster/
    ];

    // Not the privilege manage: by a rollover or a clone, it would make an index under somebody else's name.
    private static readonly string[] Proving =
    [
        "indices:data/read/*", "write", "auto_configure",
        "indices:admin/create", "indices:admin/delete", "indices:admin/refresh", "indices:admin/settings/update",
    ];

    public static IReadOnlyList<(ClusterUse Use, ClusterRole Role)> All { get; } =
    [
        // Roll, write proof, snapshots.
        (ClusterUse.Deploy, new(
            "quorum_deploy",
            [.. Looking, .. ReadingDefinitions, .. Deploying],
            [
                new("*", [.. LookingAtIndices, "indices:admin/flush"], Restricted: true), // before a restart: little is to be replayed
                new(OwnIndices, Proving),
            ])),
        // Smoke test and status on production: changes nothing and reads no documents.
        (ClusterUse.Smoke, new(
            "quorum_smoke", [.. Looking, .. ReadingDefinitions, ListingKeys], [new("*", LookingAtIndices, Restricted: true)])),
        // Restore drill. Not the deploy user, because comparing an index with its original means reading people's documents.
        (ClusterUse.Drill, new(
            "quorum_drill",
            [
                .. Looking,
                "cluster:admin/snapshot/restore", // one index, under another name
                "cluster:admin/snapshot/create", "cluster:admin/snapshot/delete", // its own snapshot of an index that was written to
            ],
            [
                // It refreshes the original, so that what is written is seen.
                new("*", [.. LookingAtIndices, "indices:data/read/*", "indices:admin/refresh"]),
                new(OwnIndices, ["indices:admin/delete"]),
            ])),
        // Every slot's instance can read this user's password.
        (ClusterUse.Metrics, new("quorum_metrics", [.. Measuring, "cluster:admin/snapshot/get"], [])),
    ];

    /// <summary>The use's name in SSM and in user names.</summary>
    public static string Of(ClusterUse use) => $"{use}".ToLowerInvariant();

    /// <summary>
    /// The two users that take turns for a use. A new password goes to the other one, so that both work while clients switch.
    /// </summary>
    public static (string A, string B) Users(ClusterUse use) => ($"quorum-{Of(use)}-a", $"quorum-{Of(use)}-b");
}
