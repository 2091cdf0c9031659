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
/// The roles of the pipeline's users. Where Elasticsearch has no narrow privilege, they have the single action instead of <c>manage</c>.
/// </summary>
public static class ClusterRoles
{
    /// <summary>Prefix of the pipeline's own indices (write proof, write probe, restore drill).</summary>
    private const string OwnIndices = "quorum-*";

    private static readonly string[] Looking =
    [
        "monitor", // health, nodes, settings, state, pending tasks, certificates
        "monitor_snapshot", // repositories, snapshots under way, age of the last one
        "read_ilm", // no index is being shrunk while its slot stops
        "read_slm", // the snapshot policy runs
        "cluster:admin/shutdown/get", // no shutdown record is left behind; the named privilege would be manage
        "cluster:admin/xpack/deprecation/info", // what must be done before a new major version
        "cluster:admin/migration/get_system_feature", // the same for Elasticsearch's own indices
    ];

    // To compare the cluster with the folder cluster/. No answer holds a password or its hash.
    private static readonly string[] ReadingDefinitions =
    [
        "indices:admin/index_template/get", "cluster:admin/component_template/get", "cluster:admin/ingest/pipeline/get",
        "cluster:admin/xpack/security/role/get", "cluster:admin/xpack/security/user/get",
    ];

    // When an API key expires. No answer holds a key or its hash.
    private const string ListingKeys = "cluster:admin/xpack/security/api_key/get";

    // Where each copy of each shard is; replicas, wait_for_active_shards and lifecycle steps.
    private static readonly string[] LookingAtIndices = ["monitor", "view_index_metadata"];

    public static IReadOnlyList<(ClusterUse Use, ClusterRole Role)> All { get; } =
    [
        // Roll, write proof, snapshots.
        (ClusterUse.Deploy, new(
            "quorum_deploy",
            [
                .. Looking,
                "cluster:admin/settings/update", // allocation is held back while a slot restarts, and set free again
                "cluster:admin/reroute", // copies that failed on a rejected image are tried again
                "cluster:admin/shutdown/*", // restart records: a slot's copies are waited for, not rebuilt
                "cluster:admin/voting_config/*", // a master gives up its vote before it leaves
                "cluster:admin/repository/*", // registers and verifies the snapshot repository
                "cluster:admin/snapshot/create", // not restore or mount: under one of its own names, it could read any index
                "manage_slm", // the snapshot policy
                .. ReadingDefinitions,
                "indices:admin/index_template/*", "cluster:admin/component_template/*", "cluster:admin/ingest/pipeline/*", // cluster/
            ],
            [
                new("*", [.. LookingAtIndices, "maintenance"], Restricted: true), // flush before a restart: little is to be replayed
                new(OwnIndices, ["manage", "read", "write"]),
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
                "cluster:admin/repository/*", // verifies the repository first
            ],
            [
                new("*", [.. LookingAtIndices, "read", "maintenance"]), // refreshes the original, so that what is written is seen
                new(OwnIndices, ["manage", "read"]),
            ])),
        // Every slot's instance can read this user's password.
        (ClusterUse.Metrics, new("quorum_metrics", ["monitor"], [])),
    ];

    /// <summary>The use's name in SSM and in user names.</summary>
    public static string Of(ClusterUse use) => $"{use}".ToLowerInvariant();

    /// <summary>
    /// The two users that take turns for a use. A new password goes to the other one, so that both work while clients switch.
    /// </summary>
    public static (string A, string B) Users(ClusterUse use) => ($"quorum-{Of(use)}-a", $"quorum-{Of(use)}-b");
}
