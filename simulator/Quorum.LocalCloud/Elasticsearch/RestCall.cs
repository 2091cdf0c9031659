using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>One REST request to one node, read as Elasticsearch reads it.</summary>
internal sealed class RestCall(ElasticsearchNode node, HttpRequest request, string body, CancellationToken cancellation)
{
    // Understood on every API.
    private static readonly string[] Common = ["pretty", "human", "error_trace", "filter_path", "format", "master_timeout"];

    private readonly Dictionary<string, string> _path = new(StringComparer.Ordinal);

    public ElasticsearchNode Node => node;
    public CancellationToken Cancellation => cancellation;
    public string Method { get; } = request.Method;
    public string Path { get; } = request.Path.Value ?? "/";
    public string Body => body;
    public string? Authorization => request.Headers.Authorization;
    public string? RunAs => request.Headers["es-security-runas-user"];
    /// <summary>They come from the path as it was sent, because the server has already decoded most of <see cref="Path"/>.</summary>
    public string[] Segments { get; } =
    [
        .. request.HttpContext.Features.Get<IHttpRequestFeature>()!.RawTarget.Split('?')[0]
            .Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Select(Uri.UnescapeDataString),
    ];

    /// <summary>Who asks; null on a node without security.</summary>
    public Security.Caller? Caller { get; set; }

    /// <summary>The route that took the call; null until one has.</summary>
    internal Route? Route { get; set; }

    /// <summary>The value at this place of the route's path; null when it was left out.</summary>
    public string? this[string name] => _path.GetValueOrDefault(name);

    /// <summary>What was stored without being understood. The answer says so in its <c>Warning</c> headers.</summary>
    internal SortedSet<string> Warnings { get; } = new(StringComparer.Ordinal);

    internal void StoresOnly(string what) => Warn($"simulated nodes store {what}, but neither check it nor act on it");

    internal void Warn(string text) => Warnings.Add(string.Concat(text.Where(FitsAHeader)));

    private static bool FitsAHeader(char ch) => ch is >= ' ' and <= '~' and not ('"' or '\\');

    internal void Set(string name, string value) => _path[name] = value;

    public string? Query(string name) => request.Query.TryGetValue(name, out var value) ? value.ToString() : null;

    /// <summary>The node's version, in the form that the lists of settings and privileges take.</summary>
    public Version Version => new(Node.Version.Major, Node.Version.Minor, Node.Version.Patch);

    /// <summary>A parameter without value counts as true.</summary>
    public bool Flag(string name, bool otherwise = false) => Query(name) is { } text ? text is "" or "true" : otherwise;

    public TimeSpan Time(string name, TimeSpan otherwise) => Query(name) is { } text ? Time(name, text) : otherwise;

    public static TimeSpan Time(string name, string text) => TimeValue.Parse(text) ?? throw RestError.Argument(
        $"failed to parse setting [{name}] with value [{text}] as a time value: unit is missing or unrecognized");

    /// <summary>Refuses parameters that no API knows as the real server does, and those that only the simulator lacks by name.</summary>
    public void Allow(string[] names)
    {
        var unknown = request.Query.Keys.Where(k => !names.Contains(k) && !Common.Contains(k)).Order(StringComparer.Ordinal).ToArray();
        if (unknown.Length > 0 && unknown.All(UnimplementedApis.IsKnownParameter))
            throw RestError.NotModelled(this, $"the parameter {unknown[0]}");
        if (unknown.Length > 0)
            throw RestError.Argument(
                $"request [{Path}] contains unrecognized parameter{(unknown.Length > 1 ? "s" : "")}: "
                    + string.Join(", ", unknown.Select(u => $"[{u}]")));
    }

    /// <summary>The body; a field beyond <paramref name="known"/> is refused by its name.</summary>
    public JsonObject Json(params string[] known)
    {
        JsonObject json;
        try
        {
            json = string.IsNullOrWhiteSpace(Body)
                ? []
                : JsonNode.Parse(Body) as JsonObject ?? throw RestError.Parse($"Expected an object but found [{Body.Trim()[0]}]");
        }
        catch (JsonException e)
        {
            throw RestError.Parse($"Failed to parse request body: {e.Message}");
        }
        if (known.Length > 0 && json.FirstOrDefault(field => !known.Contains(field.Key)).Key is { } other)
            throw RestError.NotModelled(this, other);
        return json;
    }

    /// <summary>Nested or dotted settings as flat names; null resets.</summary>
    /// <param name="keepsLists">True for index settings, whose lists come back as lists. Other lists are joined with commas.</param>
    public static Dictionary<string, string?> Flatten(JsonNode? node, string prefix = "", bool keepsLists = false)
    {
        var flat = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (key, value) in node as JsonObject ?? [])
        {
            if (value is JsonObject) foreach (var (inner, text) in Flatten(value, $"{prefix}{key}.", keepsLists)) flat[inner] = text;
            else if (value is not JsonArray list) flat[prefix + key] = value?.ToString();
            else flat[prefix + key] = keepsLists ? SettingLists.ToText(prefix + key, list) : string.Join(",", list);
        }
        return flat;
    }

    /// <summary>Flat names as nested objects unless <c>flat_settings</c> is set.</summary>
    public JsonObject Nest(IEnumerable<KeyValuePair<string, string>> flat)
    {
        var root = new JsonObject();
        foreach (var (key, value) in flat)
        {
            var at = root;
            var parts = Flag("flat_settings") ? [key] : key.Split('.');
            // A name may go on where another ends, as watermark.low.max_headroom does. The rest then keeps its dots.
            for (; parts.Length > 1 && at[parts[0]] is null or JsonObject; parts = parts[1..])
                at = (JsonObject)(at[parts[0]] ??= new JsonObject());
            at[string.Join('.', parts)] = SettingLists.ToJson(value);
        }
        return root;
    }
}

/// <param name="Json">Null with <paramref name="Text"/> null: an empty body.</param>
internal sealed record RestReply(int Status, JsonNode? Json, string? Text = null, bool Pretty = false)
{
    private static readonly JsonSerializerOptions WithoutNulls = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    /// <summary>An answer of 200 with this as JSON, without its empty fields; a reply is taken as it is.</summary>
    public static RestReply Of(object body, int status = 200) =>
        body as RestReply ?? new(status, JsonSerializer.SerializeToNode(body, WithoutNulls));

    public static RestReply Empty(int status = 200) => new(status, null);
}

/// <summary>An error in Elasticsearch's shape.</summary>
internal sealed class RestError(int status, string type, string? reason, params (string Key, JsonNode? Value)[] more)
    : Exception($"{type}: {reason}")
{
    public int Status { get; } = status;

    public string? Reason => reason;

    /// <summary>The simulator lacks something. Elasticsearch would not have answered so.</summary>
    public bool IsNotModelled { get; private init; }

    public JsonObject Body => new() { ["error"] = Inner(true), ["status"] = Status };

    public JsonObject Inner(bool withRoot)
    {
        var error = new JsonObject();
        if (withRoot) error["root_cause"] = new JsonArray(Inner(false));
        error["type"] = type;
        error["reason"] = reason;
        foreach (var (key, value) in more) error[key] = value?.DeepClone();
        return error;
    }

    public static RestError Argument(string reason) => new(400, "illegal_argument_exception", reason);
    public static RestError Parse(string reason) => new(400, "x_content_parse_exception", reason);
    public static RestError Invalid(string what) => new(400, "action_request_validation_exception", $"Validation Failed: 1: {what};");
    public static RestError Missing(string reason) => new(404, "resource_not_found_exception", reason);
    public static RestError NoMaster() => new(503, "master_not_discovered_exception", null);
    public static RestError NoMasterBlock() => new(503, "cluster_block_exception", "blocked by: [SERVICE_UNAVAILABLE/2/no master];");

    public static RestError IndexNotFound(string index) => new(404, "index_not_found_exception", $"no such index [{index}]",
        ("resource.type", "index_or_alias"), ("resource.id", index), ("index_uuid", "_na_"), ("index", index));

    /// <summary>For what the simulator lacks whatever the call is.</summary>
    public static RestError NotModelled(string what) =>
        new(400, "illegal_argument_exception", $"not modelled by the embedded Elasticsearch: {what}") { IsNotModelled = true };

    public static RestError NotModelled(RestCall call, string? what = null) =>
        NotModelled($"{call.Method} {call.Path}{(what is null ? "" : $" ({what})")}");
}
