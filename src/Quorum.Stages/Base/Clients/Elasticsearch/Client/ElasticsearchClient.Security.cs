using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Quorum.Base.Clients.Elasticsearch.Client;

/// <param name="Username">The user that the cluster sees.</param>
internal sealed record Authentication(string Username, IReadOnlyList<string> Roles);

internal sealed record NativeUser(string Username, IReadOnlyList<string> Roles, JsonObject Metadata, bool Enabled = true);

// Roles and users of the native realm. Passwords are sent in bodies only, and no exception or log contains a body.
internal sealed partial class ElasticsearchClient
{
    private const string KibanaCredentials = "/_security/service/elastic/kibana/credential";

    /// <summary>The user that the cluster sees; null when this Elasticsearch has no security.</summary>
    public Task<Authentication?> AuthenticateAsync(CancellationToken cancellation) =>
        GetIfKnownAsync<Authentication>("/_security/_authenticate", cancellation);

    /// <summary>Returns the names of the cluster and index privileges of whoever sends the request.</summary>
    internal async Task<IReadOnlyList<string>> OwnPrivilegesAsync(CancellationToken cancellation)
    {
        var own = await GetAsync<WireOwnPrivileges>("/_security/user/_privileges", cancellation);
        return [.. own.Cluster.Union(own.Indices.SelectMany(index => index.Privileges))];
    }

    /// <returns>False when the role was already like this.</returns>
    public async Task<bool> PutRoleIfOtherAsync(string role, JsonObject wanted, CancellationToken cancellation)
    {
        var path = $"/_security/role/{Escape(role)}";
        var present = await GetAsync<Dictionary<string, JsonElement>>(path, cancellation, default, HttpStatusCode.NotFound);
        // Elasticsearch adds fields to its answer: only ours are compared.
        if (present.TryGetValue(role, out var has)
            && wanted.All(part => has.TryGetProperty(part.Key, out var value) && Covers(part.Value!, value)))
            return false;
        await ChangeAsync(HttpMethod.Put, path, wanted, cancellation);
        return true;
    }

    /// <summary>Whether the user exists, is enabled and has only this role.</summary>
    public async Task<bool> HasUserAsync(string user, string role, CancellationToken cancellation)
    {
        var found = await GetAsync<Dictionary<string, JsonElement>>(
            $"/_security/user/{Escape(user)}", cancellation, default, HttpStatusCode.NotFound);
        return found.TryGetValue(user, out var has)
            && has.GetProperty("enabled").GetBoolean()
            && has.GetProperty("roles").EnumerateArray().Select(each => each.GetString()).SequenceEqual([role]);
    }

    /// <summary>Creates or updates the user with this password and role.</summary>
    public Task PutUserAsync(string user, SecretInBody password, string role, CancellationToken cancellation) =>
        PutUserAsync(new NativeUser(user, [role], new() { ["managed_by"] = "quorum" }), password, cancellation);

    /// <param name="password">Null keeps that of an existing user.</param>
    public Task PutUserAsync(NativeUser user, SecretInBody? password, CancellationToken cancellation)
    {
        var body = password is null ? [] : new JsonObject { ["password"] = SecretInBody.Placeholder };
        body["roles"] = JsonSerializer.SerializeToNode(user.Roles);
        body["enabled"] = user.Enabled;
        body["metadata"] = user.Metadata.DeepClone();
        return SendSecretAsync(HttpMethod.Put, $"/_security/user/{Escape(user.Username)}", body, password, cancellation);
    }

    /// <param name="names">Empty for all users.</param>
    public async Task<IReadOnlyList<NativeUser>> UsersAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var path = $"/_security/user/{string.Join(',', names.Select(Escape))}".TrimEnd('/');
        return [.. (await GetAsync<Dictionary<string, NativeUser>>(path, cancellation, default, HttpStatusCode.NotFound)).Values];
    }

    /// <summary>Deletes the role if it exists.</summary>
    public Task DeleteRoleAsync(string role, CancellationToken cancellation) =>
        DeleteAsync($"/_security/role/{Escape(role)}", cancellation);

    /// <summary>Once this returns, only the new password works.</summary>
    public Task ChangePasswordAsync(string user, SecretInBody password, CancellationToken cancellation) =>
        SendSecretAsync(
            HttpMethod.Post, $"/_security/user/{Escape(user)}/_password",
            new JsonObject { ["password"] = SecretInBody.Placeholder }, password, cancellation);

    internal Task DisableUserAsync(string user, CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Put, $"/_security/user/{Escape(user)}/_disable", body: null, cancellation);

    /// <summary>Deletes the user if it exists.</summary>
    public Task DeleteUserAsync(string user, CancellationToken cancellation) =>
        DeleteAsync($"/_security/user/{Escape(user)}", cancellation);

    /// <summary>Names of the tokens of Kibana's service account.</summary>
    internal async Task<IReadOnlyCollection<string>> KibanaTokensAsync(CancellationToken cancellation) =>
        [.. (await GetAsync<JsonObject>(KibanaCredentials, cancellation))["tokens"]!.AsObject().Select(token => token.Key)];

    /// <returns>Its value, which Elasticsearch tells only once. So the call is never repeated.</returns>
    internal async Task<string> CreateKibanaTokenAsync(string name, CancellationToken cancellation)
    {
        var call = new ElasticsearchCall(HttpMethod.Post, $"{KibanaCredentials}/token/{Escape(name)}", MayRepeat: false);
        return $"{(await SendAsync<JsonObject>(call, cancellation))["token"]!["value"]}";
    }

    internal Task DeleteKibanaTokenAsync(string name, CancellationToken cancellation) =>
        DeleteAsync($"{KibanaCredentials}/token/{Escape(name)}", cancellation);

    /// <param name="token">The account and the token's name, such as <c>elastic/fleet-server/first</c>.</param>
    internal Task DeleteServiceTokenAsync(string token, CancellationToken cancellation) =>
        DeleteAsync($"/_security/service/{token.Insert(token.LastIndexOf('/'), "/credential/token")}", cancellation);

    /// <summary>
    /// Returns a version for each user, role and service token, by the id of its document in the security index. Every change, also of a
    /// password, gives a document a new version, and a restore brings the old one back. No document's source is read.
    /// </summary>
    internal async Task<Dictionary<string, string>> SecurityVersionsAsync(CancellationToken cancellation)
    {
        var query = new DocumentQuery(".security", DocumentPart.SequenceNumber);
        var pages = await ReadDocumentsAsync(query, all => all.ToListAsync(cancellation).AsTask(), cancellation);
        string[] kinds = ["user-", "reserved-user-", "role-", "service_account_token-"];
        return pages.SelectMany(page => page)
            .Where(document => kinds.Any(kind => document.Id.StartsWith(kind, StringComparison.Ordinal)))
            .ToDictionary(document => document.Id, document => $"{document.PrimaryTerm}:{document.SequenceNumber}");
    }

    private Task SendSecretAsync(HttpMethod method, string path, JsonObject body, SecretInBody? secret, CancellationToken cancellation) =>
        _transport.SendAsync(new ElasticsearchCall(method, path) { Body = Json(body), Secret = secret }, cancellation);

    // Elasticsearch returns lists in its own order.
    private static bool Covers(JsonNode wanted, JsonElement has) => (wanted, has.ValueKind) switch
    {
        (JsonObject map, JsonValueKind.Object) => map.All(part =>
            has.TryGetProperty(part.Key, out var value) && Covers(part.Value!, value)),
        (JsonArray list, JsonValueKind.Array) => list.Count == has.GetArrayLength()
            && list.All(item => has.EnumerateArray().Any(value => Covers(item!, value))),
        (JsonValue, _) => JsonElement.DeepEquals(JsonSerializer.SerializeToElement(wanted), has),
        _ => false,
    };

    private sealed record WireOwnPrivileges(List<string> Cluster, List<WireIndexPrivileges> Indices);

    private sealed record WireIndexPrivileges(List<string> Privileges);
}
