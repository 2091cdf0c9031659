namespace Quorum.Scenarios.EndToEnd.Parity;

internal sealed record RouteSample(string? Body = null, string Query = "");

/// <summary>
/// The bodies and query strings that make each route's test request valid and harmless. Requests must be valid, because a real node parses
/// a request before it checks permissions.
/// </summary>
internal static class RouteSamples
{
    public const string PolicyLeniencyNote =
        "Nor is what a lifecycle or snapshot policy may contain, because the test nodes take more than Elasticsearch does.";

    private const string Template = """{"index_patterns":["parity-template-*"]}""";
    private const string Scroll = $$"""{"scroll_id":["{{Request.ScrollIdPlaceholder}}"]}""";

    /// <summary>Path fragments of the routes that cannot be compared, because the real test nodes lack these APIs.</summary>
    public static readonly string[] UnsupportedByTestNodes =
    [
        "/_xpack", "/_data_stream", "/_ilm/explain", "/_ilm/move", "/_execute", "/_slm/start", "/_slm/stop", "/_mount",
        "/_ilm/remove", "/_ilm/status", "/_ilm/start", "/_ilm/stop",
        "PUT /_synonyms", "DELETE /_synonyms", // both need delete-by-query
        "/_reindex", "/_tasks/", // a copy is the only task that simulated nodes can get or cancel
    ];

    private static readonly Dictionary<string, RouteSample> Samples = new()
    {
        ["GET /_cluster/health/{index?}"] = new(Query: "?timeout=1ms"),
        ["GET /_tasks"] = new(Query: "?group_by=none&actions=indices:data/write/bulk%5Bs%5D"),
        ["PUT /_cluster/settings"] = new("""{"persistent":{"cluster.metadata.parity":null}}"""),
        ["GET /_cluster/allocation/explain"] = new($$"""{"index":"{{Fixture.AppIndex}}","shard":0,"primary":true}"""),
        ["POST /_cluster/reroute"] = new(Query: "?retry_failed=true&metric=none"),
        ["POST /_cluster/voting_config_exclusions"] = new(Query: $"?node_names={Fixture.ResourceName}"),
        ["DELETE /_cluster/voting_config_exclusions"] = new(Query: "?wait_for_removal=false"),
        ["PUT /_nodes/{node}/shutdown"] = new("""{"type":"restart","reason":"parity"}"""),
        ["PUT /_security/user/{name}"] = new("""{"roles":[]}"""),
        ["PUT /_security/user/{name}/_password"] = new("""{"password":"of a user without rights"}"""),
        ["GET /_security/api_key"] = new(Query: $"?name={Fixture.ResourceName}"),
        ["PUT /_security/api_key"] = new("""{"name":"parity-sample"}"""),
        ["DELETE /_security/api_key"] = new("""{"name":"parity-sample"}"""),
        ["PUT /_security/role/{name}"] = new("{}"),
        ["PUT /_snapshot/{repository}"] = new("""{"type":"fs","settings":{"location":"/outside-of-path-repo"}}"""),
        ["PUT /_slm/policy/{id}"] = new($$"""{"name":"parity","schedule":"0 0 0 1 1 ? 2099","repository":"{{Fixture.ResourceName}}"}"""),
        ["POST /_index_template/_simulate"] = new("""{"index_patterns":["parity-simulated-*"]}"""),
        ["PUT /_index_template/{name}"] = new(Template),
        ["PUT /_component_template/{name}"] = new("""{"template":{}}"""),
        ["PUT /_ilm/policy/{name}"] = new("""{"policy":{"phases":{}}}"""),
        ["PUT /_ingest/pipeline/{name}"] = new("""{"processors":[]}"""),
        ["GET /_ingest/pipeline/_simulate"] = new("""{"pipeline":{"processors":[]},"docs":[{"_source":{}}]}"""),
        ["PUT /_scripts/{name}"] = new("""{"script":{"lang":"of-no-plugin","source":"1"}}"""),
        ["POST /_search/scroll"] = new($$"""{"scroll_id":"{{Request.ScrollIdPlaceholder}}","scroll":"10s"}"""),
        ["DELETE /_search/scroll"] = new(Scroll),
        ["GET /{index?}/_search"] = new(Query: "?size=100"),
        ["POST /{index?}/_bulk"] = new("{\"index\":{\"_id\":\"1\"}}\n{}\n"),
        ["GET /{index}/_mget"] = new("""{"ids":["1"]}"""),
        ["PUT /{index}/_doc/{id?}"] = new("{}"),
        ["PUT /{index}/_create/{id}"] = new("{}"),
        ["POST /_aliases"] = new($$$"""{"actions":[{"add":{"index":"{{{Fixture.AppIndex}}}","alias":"parity-alias"}}]}"""),
        ["PUT /{index}/_mapping"] = new("""{"properties":{}}"""),
        ["PUT /{index}/_settings"] = new("""{"index.refresh_interval":"2s"}"""),
    };

    public static RouteSample Of(SimulatedRoute route) => Samples.GetValueOrDefault($"{route}") ?? new();

    /// <param name="placeholder">The name of a placeholder, with its question mark if it has one.</param>
    public static string PlaceholderValue(SimulatedRoute route, string placeholder, string index) => placeholder switch
    {
        "index" or "index?" => index,
        "id" or "id?" when route.Path.StartsWith("/{index", StringComparison.Ordinal) => "1",
        "metric?" when route.Path.StartsWith("/_cluster/state", StringComparison.Ordinal) => "routing_table",
        "metric?" => "jvm",
        "node?" => "_local",
        "indicator?" => "disk",
        _ => Fixture.ResourceName,
    };
}
