using System.Text;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The API key endpoints. Invalidated and expired keys are still listed, because a real cluster deletes them only after a week.
internal sealed partial class Rest
{
    private const string ApiKeyPath = "/_security/api_key";
    private const int MaxApiKeyName = 256;

    private static readonly ElasticsearchVersion FirstVersionWithKeyUpdates = ElasticsearchVersion.Parse("8.4.0");

    private Route[] ApiKeyRoutes =>
    [
        new("GET", ApiKeyPath, $"{ApiKeyFilter.ActionPrefix}/get", FromState(ListApiKeys), "id name username owner"),
        new("PUT|POST", ApiKeyPath, $"{ApiKeyFilter.ActionPrefix}/create", CreateApiKeyAsync, "refresh"),
        new("PUT", $"{ApiKeyPath}/{{id}}", $"{ApiKeyFilter.ActionPrefix}/update", UpdateApiKeyAsync),
        new("DELETE", ApiKeyPath, $"{ApiKeyFilter.ActionPrefix}/invalidate", InvalidateApiKeysAsync),
    ];

    private static RestReply ListApiKeys(RestCall call, ClusterState state)
    {
        var caller = RequireCaller(call);
        RequireSecurityIndex(state);

        var filter = ApiKeyFilter.Of(call);
        var keys = filter.Apply(ApiKeys.All(state), caller);
        var isUnknownId = filter.Ids is not null && keys.Count == 0;
        return RestReply.Of(new { api_keys = keys.Select(DescribeApiKey) }, isUnknownId ? 404 : 200);
    }

    private static object DescribeApiKey(StoredApiKey key) => new
    {
        id = key.Id,
        name = key.Name,
        type = "rest",
        creation = key.Creation,
        expiration = key.Expiration,
        invalidated = key.Invalidation is not null,
        invalidation = key.Invalidation,
        username = key.Owner,
        realm = ReservedUsers.Contains(key.Owner) ? "reserved" : "default_native",
        realm_type = ReservedUsers.Contains(key.Owner) ? "reserved" : "native",
        metadata = key.Metadata ?? new JsonObject(),
        role_descriptors = key.Descriptors.ToDictionary(role => role.Key, role => DescribeRole(role.Value)),
    };

    private static object DescribeKeyAuthentication(StoredApiKey key)
    {
        var realm = new { name = "_es_api_key", type = "_es_api_key" };
        return new
        {
            username = key.Owner,
            roles = Array.Empty<string>(),
            metadata = new { },
            enabled = true,
            authentication_realm = realm,
            lookup_realm = realm,
            authentication_type = "api_key",
            api_key = new { name = key.Name, id = key.Id },
        };
    }

    private Task<RestReply> CreateApiKeyAsync(RestCall call)
    {
        var caller = RequireCaller(call);
        var body = call.Json("name", "role_descriptors", "expiration", "metadata");
        var name = ApiKeyName(body);
        var descriptors = RoleDescriptors(call, body) ?? [];
        if (caller.Key is not null && (descriptors.Count == 0 || descriptors.Values.Any(GrantsAnything)))
            throw RestError.Argument("creating derived api keys requires an explicit role descriptor that is empty (has no privileges)");

        var secret = ApiKeys.NewSecret();
        var key = new StoredApiKey(ApiKeys.NewId(), name, ApiKeys.Hash(secret), caller.Name, world.UtcNow.ToUnixTimeMilliseconds())
        {
            Expiration = Expiration(body),
            Metadata = ApiKeyMetadata(body),
            Descriptors = descriptors,
            OwnersRights = caller.Rights,
        };
        var encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{key.Id}:{secret}"));
        var answer = new { id = key.Id, name, expiration = key.Expiration, api_key = secret, encoded };
        return PutSecurityAsync(call, ApiKeys.DocumentId(key.Id), _ => key, _ => answer);
    }

    private Task<RestReply> UpdateApiKeyAsync(RestCall call)
    {
        var caller = RequireCaller(call);
        if (call.Node.Version < FirstVersionWithKeyUpdates)
            throw RestError.Argument($"no handler found for uri [{call.Path}] and method [{call.Method}]");
        if (caller.Key is not null)
            throw RestError.Argument("authentication via API key not supported: only the owner user can update an API key");

        var id = call["id"]!;
        var body = call.Json("role_descriptors", "expiration", "metadata");
        var descriptors = RoleDescriptors(call, body);
        var updated = false;
        return PutSecurityAsync(call, ApiKeys.DocumentId(id), ApplyKeyUpdate, _ => new { updated });

        StoredApiKey ApplyKeyUpdate(ClusterState state)
        {
            var key = ApiKeys.Find(state, id);
            if (key?.Owner != caller.Name) throw RestError.Missing($"no API key owned by requesting user found for ID [{id}]");
            if (key.Invalidation is not null) throw RestError.Argument($"cannot update invalidated API key [{id}]");
            if (key.IsExpired(world.UtcNow)) throw RestError.Argument($"cannot update expired API key [{id}]");

            var next = key with
            {
                Expiration = Expiration(body) ?? key.Expiration,
                Metadata = ApiKeyMetadata(body) ?? key.Metadata,
                Descriptors = descriptors ?? key.Descriptors,
                OwnersRights = caller.Rights,
            };
            updated = SecurityDocuments.Serialize(next) != SecurityDocuments.Serialize(key);
            return next;
        }
    }

    private Task<RestReply> InvalidateApiKeysAsync(RestCall call)
    {
        var caller = RequireCaller(call);
        var filter = ApiKeyFilter.Of(call);
        if (filter.SelectsAll)
            throw RestError.Invalid(
                "One of [api key id(s), api key name, username, realm name] must be specified if [owner] flag is false");

        var invalidatedIds = new List<string>();
        return UpdateAsync(
            call,
            Invalidate,
            _ => new { invalidated_api_keys = invalidatedIds, previously_invalidated_api_keys = Array.Empty<string>(), error_count = 0 });

        UpdateOutcome Invalidate(ClusterState state)
        {
            RequireSecurityIndex(state);
            foreach (var key in filter.Apply(ApiKeys.All(state), caller).Where(key => key.Invalidation is null))
            {
                var document = SecurityDocuments.Serialize(key with { Invalidation = world.UtcNow.ToUnixTimeMilliseconds() });
                var outcome = model.PutSecurity(call.Node, ApiKeys.DocumentId(key.Id), document);
                if (outcome != UpdateOutcome.Done) return outcome;
                invalidatedIds.Add(key.Id);
            }
            return UpdateOutcome.Done;
        }
    }

    private static string ApiKeyName(JsonObject body)
    {
        var name = body["name"]?.ToString() ?? throw RestError.Argument("Required [name]");
        if (name.Length == 0) throw RestError.Invalid("api key name is required");
        if (name.Length > MaxApiKeyName) throw RestError.Invalid($"api key name may not be more than {MaxApiKeyName} characters long");
        if (name != name.Trim()) throw RestError.Invalid("api key name may not begin or end with whitespace");
        if (name.StartsWith('_')) throw RestError.Invalid("api key name may not begin with an underscore");
        return name;
    }

    private long? Expiration(JsonObject body)
    {
        if (body["expiration"] is not { } lifetime) return null;
        return (world.UtcNow + RestCall.Time("expiration", $"{lifetime}")).ToUnixTimeMilliseconds();
    }

    private static JsonNode? ApiKeyMetadata(JsonObject body) => body["metadata"] is null or JsonObject
        ? SecurityMetadata(body)
        : throw RestError.Parse("[api_key_request] metadata doesn't support values of this type");

    /// <returns>Null if the request has no role descriptors.</returns>
    private static Dictionary<string, StoredRole>? RoleDescriptors(RestCall call, JsonObject body)
    {
        if (body["role_descriptors"] is null) return null;

        var parseError = RestError.Parse("[api_key_request] failed to parse field [role_descriptors]");
        var descriptors = body["role_descriptors"] as JsonObject ?? throw parseError;
        return descriptors.ToDictionary(role => role.Key, role => ReadRole(call, role.Key, role.Value as JsonObject ?? throw parseError));
    }

    // An API key cannot access another key's scrolls, even if both keys belong to the same user.
    private static string? ScrollOwner(RestCall call) => call.Caller?.Key?.Id ?? call.Caller?.Name;

    private static bool GrantsAnything(StoredRole role) =>
        role.Cluster.Count + role.Indices.Count + role.RunAs.Count > 0 || role.Applications is JsonArray { Count: > 0 };
}
