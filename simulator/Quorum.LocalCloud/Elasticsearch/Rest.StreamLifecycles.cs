using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The lifecycle and the options of a data stream. A stream copies both from its template once, and only these APIs change them.
internal sealed partial class Rest
{
    private const string StreamAction = "indices:admin/data_stream";

    private static readonly ElasticsearchVersion FirstVersionWithStreamLifecycles = ElasticsearchVersion.Parse("8.11.0");
    private static readonly ElasticsearchVersion FirstVersionWithStreamOptions = ElasticsearchVersion.Parse("8.19.0");

    private Route[] StreamLifecycleRoutes =>
    [
        new("GET", "/_data_stream/{index}/_lifecycle", $"{StreamAction}/lifecycle/get", FromState(StreamLifecycles)),
        new("PUT", "/_data_stream/{index}/_lifecycle", $"{StreamAction}/lifecycle/put", Change(SetStreamLifecycle), "timeout"),
        new("DELETE", "/_data_stream/{index}/_lifecycle", $"{StreamAction}/lifecycle/delete", Change(SetStreamLifecycle), "timeout"),
        new("PUT", "/_data_stream/{index}/_options", $"{StreamAction}/options/put", Change(SetStreamOptions), "timeout"),
        new("DELETE", "/_data_stream/{index}/_options", $"{StreamAction}/options/delete", Change(SetStreamOptions), "timeout"),
    ];

    /// <summary>A later part overrides single fields, and a null resets one. Only the last part says whether it is enabled.</summary>
    private static string? ComposeLifecycle(IEnumerable<JsonNode?> parts)
    {
        var lifecycles = parts.Select(part => part?["lifecycle"]).OfType<JsonObject>().ToList();
        if (lifecycles is []) return null;

        var composed = lifecycles.Aggregate(new JsonObject(), OverlayWithResets);
        composed["enabled"] = lifecycles[^1]["enabled"]?.DeepClone() ?? true;
        return composed.ToJsonString();
    }

    private static string? ComposeStreamOptions(IEnumerable<JsonNode?> parts)
    {
        const string field = "data_stream_options";
        var options = parts.OfType<JsonObject>().Where(part => part.ContainsKey(field));
        var sections = options.Select(part => new JsonObject { [field] = part[field]?.DeepClone() });
        return sections.Aggregate(new JsonObject(), OverlayWithResets)[field]?.ToJsonString();
    }

    private static JsonObject OverlayWithResets(JsonObject target, JsonObject part)
    {
        foreach (var (name, value) in part)
        {
            if (value is null) target.Remove(name);
            else if (value is JsonObject inner) target[name] = OverlayWithResets(target[name]?.DeepClone() as JsonObject ?? [], inner);
            else target[name] = value.DeepClone();
        }

        return target;
    }

    private static object StreamLifecycles(RestCall call, ClusterState state) => new
    {
        data_streams = NamedStreams(call, state, FirstVersionWithStreamLifecycles).Select(stream =>
        {
            var described = new JsonObject { ["name"] = stream.Key };
            if (stream.First().Outline.StreamLifecycle is { } lifecycle) described["lifecycle"] = JsonNode.Parse(lifecycle);
            return described;
        }).ToList(),
    };

    private static List<IGrouping<string, IndexState>> NamedStreams(RestCall call, ClusterState state, ElasticsearchVersion since)
    {
        if (call.Node.Version < since) throw RestError.NotModelled(call, $"this API before Elasticsearch {since}, which added it");

        var streams = Streams(state, call).ToList();
        return streams is [] && !call["index"]!.Contains('*') ? throw RestError.IndexNotFound(call["index"]!) : streams;
    }

    private static JsonObject ReadLifecycle(JsonNode? given, string name, string fields)
    {
        var lifecycle = OverlayWithResets([], DefinitionReader.RequireObject(given, name, fields));
        if (lifecycle["data_retention"] is { } retention) RestCall.Time("data_retention", $"{retention}");
        lifecycle["enabled"] ??= true;
        return lifecycle;
    }

    private UpdateOutcome SetStreamLifecycle(RestCall call, ClusterState state)
    {
        var lifecycle = call.Method == "DELETE"
            ? null
            : ReadLifecycle(call.Json(), "put_data_stream_lifecycle_request", "enabled data_retention downsampling").ToJsonString();
        return ChangeStreams(call, state, FirstVersionWithStreamLifecycles, outline => outline with { StreamLifecycle = lifecycle });
    }

    private UpdateOutcome SetStreamOptions(RestCall call, ClusterState state)
    {
        var options = call.Method == "DELETE"
            ? null
            : DefinitionReader.RequireObject(call.Json(), "put_data_stream_options_request", "failure_store");
        if (options is { Count: 0 }) throw RestError.Argument("At least one option needs to be provided");
        if (options?["failure_store"] is { } given)
        {
            var store = DefinitionReader.RequireObject(given, "failure_store", "enabled lifecycle");
            if (store.Count == 0) throw RestError.Argument("a failure store needs at least one value");
            if (store["lifecycle"] is { } lifecycle) store["lifecycle"] = ReadLifecycle(lifecycle, "lifecycle", "enabled data_retention");
        }

        var text = options?.ToJsonString();
        return ChangeStreams(call, state, FirstVersionWithStreamOptions, outline => outline with { StreamOptions = text });
    }

    private UpdateOutcome ChangeStreams(
        RestCall call, ClusterState state, ElasticsearchVersion since, Func<IndexOutline, IndexOutline> change)
    {
        var backing = NamedStreams(call, state, since).SelectMany(stream => stream);
        return model.PutOutlines(call.Node, backing.ToDictionary(index => index.Name, index => change(index.Outline)));
    }
}
