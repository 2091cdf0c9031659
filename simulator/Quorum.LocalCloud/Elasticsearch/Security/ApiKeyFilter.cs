using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The criteria by which a request selects the API keys to list or invalidate.</summary>
/// <param name="Ids">Null if the request does not filter by id. The same applies to the key name and the username.</param>
/// <param name="OwnKeysOnly">True to select only the caller's own keys.</param>
internal sealed record ApiKeyFilter(string[]? Ids, string? Name, string? Username, bool OwnKeysOnly)
{
    public const string ActionPrefix = "cluster:admin/xpack/security/api_key";

    public bool SelectsAll => Ids is null && Name is null && Username is null && !OwnKeysOnly;

    public static ApiKeyFilter Of(RestCall call) => call.Method == "GET" ? FromQuery(call) : FromBody(call);

    /// <summary>Returns whether the request selects only the caller's own API keys, and the caller is permitted to access them.</summary>
    public static bool IsSelfService(Caller caller, string action, RestCall call)
    {
        if (action is not ($"{ActionPrefix}/get" or $"{ActionPrefix}/invalidate")) return false;

        var filter = Of(call);
        var mayManageOwn = caller.May($"{ActionPrefix}/update");
        if (caller.Key is null) return mayManageOwn && filter.OwnKeysOnly;

        var selectsOwnKey = filter.Ids is [var only] && only == caller.Key.Id;
        return selectsOwnKey && (mayManageOwn || call.Method == "GET");
    }

    /// <exception cref="RestError">The request combines filters that are mutually exclusive.</exception>
    public List<StoredApiKey> Apply(IEnumerable<StoredApiKey> keys, Caller caller)
    {
        if (Username is not null && (Ids is not null || Name is not null))
            throw RestError.Invalid("username or realm name must not be specified when the api key id or api key name is specified");
        if (Username is not null && OwnKeysOnly)
            throw RestError.Invalid("neither username nor realm-name may be specified when retrieving owned API keys");
        if (Ids is not null && Name is not null) throw RestError.Invalid("only one of [api key id, api key name] can be specified");

        var user = OwnKeysOnly ? caller.Name : Username;
        return [.. keys.Where(key => (Ids?.Contains(key.Id) ?? true) && HasName(key) && (user is null || key.Owner == user))];
    }

    private bool HasName(StoredApiKey key) =>
        Name is null || key.Name == Name || (Name.EndsWith('*') && key.Name.StartsWith(Name[..^1], StringComparison.Ordinal));

    private static ApiKeyFilter FromQuery(RestCall call)
    {
        var id = call.Query("id");
        return new(id is null ? null : [id], call.Query("name"), call.Query("username"), call.Flag("owner"));
    }

    private static ApiKeyFilter FromBody(RestCall call)
    {
        if (string.IsNullOrWhiteSpace(call.Body)) throw new RestError(400, "parse_exception", "request body is required");

        var body = call.Json("ids", "name", "username", "owner");
        if (body["ids"] is not (null or JsonArray { Count: > 0 })) throw RestError.Parse("Field [ids] cannot be an empty array");

        var ids = body["ids"]?.AsArray().Select(id => $"{id}").ToArray();
        return new(ids, body["name"]?.ToString(), body["username"]?.ToString(), $"{body["owner"]}" == "true");
    }
}
