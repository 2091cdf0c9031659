namespace Quorum.LocalCloud.Elasticsearch;

// The _license and _xpack APIs, which clients call when they connect. A new cluster has a Basic licence that never expires.
internal sealed partial class Rest
{
    private const string Basic = "basic";

    private static readonly string[] BasicFeatures =
    [
        "aggregate_metric", "analytics", "data_streams", "data_tiers", "enrich", "eql", "esql", "frozen_indices", "ilm", "logsdb",
        "monitoring", "rollup", "security", "slm", "spatial", "sql", "transform", "voting_only",
    ];

    private static readonly string[] PaidFeatures =
        ["archive", "ccr", "enterprise_search", "graph", "logstash", "ml", "searchable_snapshots", "universal_profiling", "watcher"];

    private object License(RestCall call) => new
    {
        license = new
        {
            status = "active",
            uid = View(call.Node).Uuid,
            type = Basic,
            issue_date = Iso(TimeSpan.Zero),
            issue_date_in_millis = Millis(TimeSpan.Zero),
            max_nodes = 1000,
            issued_to = call.Node.Start.ClusterName,
            issuer = "elasticsearch",
            start_date_in_millis = -1,
        },
    };

    private object Features(RestCall call) => new
    {
        build = new { hash = BuildHash, date = Iso(TimeSpan.Zero) },
        license = new { uid = View(call.Node).Uuid, type = Basic, mode = Basic, status = "active" },
        features = BasicFeatures.Concat(PaidFeatures).Order(StringComparer.Ordinal).ToDictionary(
            name => name,
            name => new { available = BasicFeatures.Contains(name), enabled = name != "security" || call.Caller is not null }),
        tagline = "You know, for X",
    };
}
