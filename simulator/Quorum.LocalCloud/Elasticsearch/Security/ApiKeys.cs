using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>A stored API key. Only a hash of its secret is stored.</summary>
/// <param name="Creation">The creation time. All times in this record are in milliseconds since the Unix epoch.</param>
internal sealed record StoredApiKey(string Id, string Name, string Hash, string Owner, long Creation)
{
    public long? Expiration { get; init; }

    public long? Invalidation { get; init; }

    public JsonNode? Metadata { get; init; }

    /// <summary>The key's role descriptors. A key without descriptors has all the permissions in <see cref="OwnersRights"/>.</summary>
    public IReadOnlyDictionary<string, StoredRole> Descriptors { get; init; } = new Dictionary<string, StoredRole>();

    /// <summary>
    /// The owner's roles at the time the key was created or last updated. Later changes to the owner do not affect the key.
    /// </summary>
    public IReadOnlyList<StoredRole> OwnersRights { get; init; } = [];

    public bool IsExpired(DateTimeOffset now) => Expiration <= now.ToUnixTimeMilliseconds();
}

/// <summary>The API keys in the cluster state. They are stored with the users, so restoring the users also replaces the keys.</summary>
internal static class ApiKeys
{
    public const string Scheme = "ApiKey ";

    private const string DocumentPrefix = "api_key-";
    private const int IdBytes = 15, SecretBytes = 16;

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    public static string DocumentId(string id) => DocumentPrefix + id;

    public static string NewId() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(IdBytes));

    public static string NewSecret() => Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(SecretBytes));

    public static string Hash(string secret) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(secret)));

    public static StoredApiKey? Find(ClusterState? state, string id)
    {
        var text = state?.Security.GetValueOrDefault(DocumentId(id));
        return text is null ? null : Parse(text);
    }

    /// <summary>Returns all API keys, oldest first.</summary>
    public static List<StoredApiKey> All(ClusterState state) =>
    [
        .. state.Security
            .Where(document => document.Key.StartsWith(DocumentPrefix, StringComparison.Ordinal))
            .Select(document => Parse(document.Value))
            .OrderBy(key => key.Creation),
    ];

    /// <param name="encoded">The credentials from the Authorization header: <c>id:secret</c> in Base64.</param>
    /// <exception cref="RestError">Authentication failed (401).</exception>
    public static Caller Authenticate(ClusterState? state, string encoded, DateTimeOffset now)
    {
        encoded = encoded.Trim();
        if (!Base64.IsValid(encoded.PadRight((encoded.Length + 3) / 4 * 4, '='))) throw AuthenticationError("Illegal base64 character");

        var pair = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded.Replace('+', '-').Replace('/', '_')));
        if (pair.Split(':', 2) is not [var id, var secret]) throw AuthenticationError("invalid ApiKey value");
        if (SecurityDocuments.AreUnavailable(state)) throw AuthenticationError($"apikey authentication for id {id} encountered a failure");

        var key = Find(state, id) ?? throw AuthenticationError($"unable to find apikey with id {id}");
        if (key.Invalidation is not null) throw AuthenticationError($"api key [{id}] has been invalidated");
        if (key.Hash != Hash(secret)) throw AuthenticationError($"invalid credentials for API key [{id}]");
        if (key.IsExpired(now)) throw AuthenticationError("api key is expired");

        var owner = new Caller(key.Owner, [], key.OwnersRights) { Key = key };
        return key.Descriptors.Count == 0 ? owner : owner with { Rights = [.. key.Descriptors.Values], LimitedBy = owner };
    }

    private static StoredApiKey Parse(string text) => JsonSerializer.Deserialize<StoredApiKey>(text, Json)!;

    private static RestError AuthenticationError(string reason) => new(
        401,
        "security_exception",
        "unable to authenticate with provided credentials and anonymous access is not allowed for this request",
        ("additional_unsuccessful_credentials", $"API key: {reason}"),
        ("header", new JsonObject { ["WWW-Authenticate"] = JsonSerializer.SerializeToNode(Guard.Challenges) }));
}
