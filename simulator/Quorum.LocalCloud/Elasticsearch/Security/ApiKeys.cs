using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>An API key as it is kept: with a hash of its secret, never the secret.</summary>
/// <param name="Creation">Milliseconds since 1970, like the other times.</param>
internal sealed record StoredApiKey(string Id, string Name, string Hash, string Owner, long Creation)
{
    public long? Expiration { get; init; }

    public long? Invalidation { get; init; }

    public JsonNode? Metadata { get; init; }

    /// <summary>What the key asked for. Without any, it has all of <see cref="OwnersRights"/>.</summary>
    public IReadOnlyDictionary<string, StoredRole> Descriptors { get; init; } = new Dictionary<string, StoredRole>();

    /// <summary>As they were when the key was made or last updated. The owner's later fate does not reach the key.</summary>
    public IReadOnlyList<StoredRole> OwnersRights { get; init; } = [];

    public bool IsExpired(DateTimeOffset now) => Expiration <= now.ToUnixTimeMilliseconds();
}

/// <summary>API keys in the cluster's state. They are kept with the users, so a restore of the users replaces them too.</summary>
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

    /// <summary>The oldest first.</summary>
    public static List<StoredApiKey> All(ClusterState state) =>
    [
        .. state.Security
            .Where(document => document.Key.StartsWith(DocumentPrefix, StringComparison.Ordinal))
            .Select(document => Parse(document.Value))
            .OrderBy(key => key.Creation),
    ];

    /// <param name="encoded">What follows the scheme in the header: base64 of <c>id:secret</c>.</param>
    /// <exception cref="RestError">401.</exception>
    public static Caller Authenticate(ClusterState? state, string encoded, DateTimeOffset now)
    {
        encoded = encoded.Trim();
        if (!Base64.IsValid(encoded.PadRight((encoded.Length + 3) / 4 * 4, '='))) throw Refused("Illegal base64 character");

        var pair = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded.Replace('+', '-').Replace('/', '_')));
        if (pair.Split(':', 2) is not [var id, var secret]) throw Refused("invalid ApiKey value");
        if (SecurityDocuments.AreAway(state)) throw Refused($"apikey authentication for id {id} encountered a failure");

        var key = Find(state, id) ?? throw Refused($"unable to find apikey with id {id}");
        if (key.Invalidation is not null) throw Refused($"api key [{id}] has been invalidated");
        if (key.Hash != Hash(secret)) throw Refused($"invalid credentials for API key [{id}]");
        if (key.IsExpired(now)) throw Refused("api key is expired");

        var owner = new Caller(key.Owner, [], key.OwnersRights) { Key = key };
        return key.Descriptors.Count == 0 ? owner : owner with { Rights = [.. key.Descriptors.Values], LimitedBy = owner };
    }

    private static StoredApiKey Parse(string text) => JsonSerializer.Deserialize<StoredApiKey>(text, Json)!;

    private static RestError Refused(string why) => new(
        401,
        "security_exception",
        "unable to authenticate with provided credentials and anonymous access is not allowed for this request",
        ("additional_unsuccessful_credentials", $"API key: {why}"),
        ("header", new JsonObject { ["WWW-Authenticate"] = JsonSerializer.SerializeToNode(Guard.Challenges) }));
}
