using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part lists, creates, updates and invalidates API keys.
internal sealed partial class ElasticsearchClient
{
    private const string ApiKeyPath = "/_security/api_key";

    /// <summary>Lists the keys of all users. Invalidated and expired ones are listed for another week.</summary>
    internal async Task<IReadOnlyList<ApiKeyInfo>> ApiKeysAsync(CancellationToken cancellation)
    {
        string[] fields = ["id", "name", "username", "creation", "expiration", "invalidated", "metadata"];
        var filter = string.Join(',', fields.Select(field => $"api_keys.{field}"));

        var response = await GetAsync<WireApiKeys>($"{ApiKeyPath}?filter_path={filter}", cancellation);
        return response.ApiKeys ?? [];
    }

    /// <summary>Creates an API key that this client's user owns. The call is never retried.</summary>
    /// <param name="roles">The role descriptors, by role name. The key has no other privileges.</param>
    /// <param name="lifetimeDays">The key's lifetime, or null for a key that does not expire.</param>
    internal Task<NewApiKey> CreateApiKeyAsync(
        string name, JsonObject roles, JsonObject metadata, int? lifetimeDays, CancellationToken cancellation)
    {
        var body = ApiKeyBody(roles, metadata);
        body["name"] = name;
        if (lifetimeDays is not null) body["expiration"] = $"{lifetimeDays}d";

        var call = new ElasticsearchCall(HttpMethod.Post, ApiKeyPath, MayRepeat: false) { Body = Json(body) };
        return SendAsync<NewApiKey>(call, cancellation);
    }

    /// <summary>
    /// Replaces the privileges of an API key that this client's user owns, without changing its secret. Requires Elasticsearch 8.4.
    /// </summary>
    internal Task UpdateApiKeyAsync(string id, JsonObject roles, JsonObject metadata, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, $"{ApiKeyPath}/{Escape(id)}", ApiKeyBody(roles, metadata), cancellation);

    /// <summary>Invalidates these API keys on all nodes. A key that is unknown or no longer valid is ignored.</summary>
    internal Task InvalidateApiKeysAsync(IReadOnlyCollection<string> ids, CancellationToken cancellation)
    {
        if (ids.Count == 0) return Task.CompletedTask;

        return InvalidateAsync(new() { ["ids"] = JsonSerializer.SerializeToNode(ids) }, cancellation);
    }

    /// <summary>
    /// Invalidates all API keys of this user. The keys would otherwise keep working after the user is disabled or deleted.
    /// </summary>
    internal Task InvalidateApiKeysOfAsync(string user, CancellationToken cancellation) =>
        InvalidateAsync(new() { ["username"] = user }, cancellation);

    private async Task InvalidateAsync(JsonObject keySelector, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Delete, ApiKeyPath)
        {
            Body = Json(keySelector),
            ReadsItself = [PartialResponse.ErrorCount],
        };
        var response = await _transport.SendAsync(call, cancellation);

        // Elasticsearch responds with 200 even if it could not invalidate some keys, and reports their number in the body.
        var failedCount = Parse<WireInvalidation>(response).ErrorCount;
        if (failedCount == 0) return;

        throw new ElasticsearchException(
            response.Call, response.Node, null, ElasticsearchException.TypeNotInvalidated,
            $"{failedCount} of the API keys could not be invalidated and still work");
    }

    private static JsonObject ApiKeyBody(JsonObject roles, JsonObject metadata)
    {
        // A key without role descriptors inherits all privileges of its owner, so an empty role is sent instead.
        var descriptors = roles.Count > 0 ? roles.DeepClone() : new JsonObject { ["nothing"] = new JsonObject() };
        return new() { ["role_descriptors"] = descriptors, ["metadata"] = metadata.DeepClone() };
    }

    private sealed record WireApiKeys(List<ApiKeyInfo>? ApiKeys = null);

    private sealed record WireInvalidation(int ErrorCount);
}
