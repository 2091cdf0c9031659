using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>What a call of <c>_reindex</c> asks for. It is read at once, because the task outlives the HTTP request.</summary>
/// <param name="Sources">The index expressions to read.</param>
internal sealed record ReindexRequest(string[] Sources, string Destination)
{
    private const int DefaultBatchSize = 1000;

    public JsonNode? Query { get; private init; }

    public int BatchSize { get; private init; }

    /// <summary>Null for <c>auto</c>.</summary>
    public int? Slices { get; private init; }

    public string VersionType { get; private init; } = "internal";

    public bool OnlyCreates { get; private init; }

    public bool ProceedsOnConflicts { get; private init; }

    public bool Refreshes { get; private init; }

    /// <summary>Only a task that no client waits for stores its result.</summary>
    public bool StoresResult { get; private init; }

    public string Description => $"reindex from [{string.Join(", ", Sources)}] to [{Destination}]";

    public static ReindexRequest Read(RestCall call)
    {
        var json = call.Json("source", "dest", "conflicts");
        var source = Part(call, json, "source", "index", "size", "query");
        var destination = Part(call, json, "dest", "index", "version_type", "op_type", "pipeline");
        string[] sources = [.. Definitions.AsStrings(source["index"]).SelectMany(names => names.Split(','))];
        if (sources is []) throw RestError.Invalid("use _all if you really want to copy from all existing indexes");
        if ($"{destination["index"]}" == "") throw RestError.Invalid("index must be specified");
        if ($"{destination["pipeline"] ?? "_none"}" != "_none") throw RestError.NotModelled(call, "running a pipeline");

        return new(sources, $"{destination["index"]}")
        {
            Query = source["query"],
            BatchSize = Positive($"{source["size"] ?? DefaultBatchSize}") ?? throw RestError.Invalid("[size] must be positive"),
            Slices = call.Query("slices") == "auto"
                ? null
                : Positive(call.Query("slices") ?? "1") ?? throw RestError.Argument(
                    $"[slices] must be a positive integer or the string \"auto\", but was [{call.Query("slices")}]"),
            VersionType = Choice(destination, "version_type", "internal", "external", "external_gt", "external_gte"),
            OnlyCreates = Choice(destination, "op_type", "index", "create") == "create",
            ProceedsOnConflicts = Choice(json, "conflicts", "abort", "proceed") == "proceed",
            Refreshes = call.Flag("refresh"),
            StoresResult = !call.Flag("wait_for_completion", otherwise: true),
        };
    }

    private static JsonObject Part(RestCall call, JsonObject json, string name, params string[] known)
    {
        var part = (json[name] ?? new JsonObject()) as JsonObject ?? throw RestError.Parse($"[reindex] {name} must be an object");
        return part.FirstOrDefault(field => !known.Contains(field.Key)).Key is { } other
            ? throw RestError.NotModelled(call, $"{name}.{other}")
            : part;
    }

    /// <param name="allowed">The first value is the default.</param>
    private static string Choice(JsonObject json, string name, params string[] allowed)
    {
        var value = $"{json[name] ?? allowed[0]}";
        return allowed.Contains(value) ? value : throw RestError.Argument($"[{name}] must be one of [{string.Join(", ", allowed)}]");
    }

    private static int? Positive(string text) => int.TryParse(text, out var number) && number > 0 ? number : null;
}
