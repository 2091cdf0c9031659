using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>A stored user of the native realm. Only a hash of the password is stored.</summary>
internal sealed record StoredUser(string Salt, string Hash, IReadOnlyList<string> Roles, bool Enabled)
{
    private const int SaltBytes = 16, HashBytes = 32;

    /// <summary>
    /// The PBKDF2 iteration count. It is low because all simulated nodes share one machine. The file that contains the hashes is readable
    /// only by its owner.
    /// </summary>
    private const int Pbkdf2Iterations = 10_000;

    public JsonNode? Metadata { get; init; }

    public static StoredUser Create(string password, IReadOnlyList<string> roles, bool enabled)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        return new(Convert.ToBase64String(salt), Convert.ToBase64String(Derive(password, salt)), roles, enabled);
    }

    public bool Matches(string password) =>
        CryptographicOperations.FixedTimeEquals(Derive(password, Convert.FromBase64String(Salt)), Convert.FromBase64String(Hash));

    private static byte[] Derive(string password, byte[] salt) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, Pbkdf2Iterations, HashAlgorithmName.SHA256, HashBytes);
}

internal sealed record StoredIndexRights(IReadOnlyList<string> Names, IReadOnlyList<string> Privileges, bool AllowRestrictedIndices);

internal sealed record StoredRole(IReadOnlyList<string> Cluster, IReadOnlyList<StoredIndexRights> Indices)
{
    public JsonNode? Metadata { get; init; }

    public string? Description { get; init; }

    /// <summary>The application privileges. They are stored and returned, but no modelled API uses them for authorization.</summary>
    public JsonNode? Applications { get; init; }

    public IReadOnlyList<string> RunAs { get; init; } = [];

    /// <summary>The global privileges. Like the remote index and remote cluster privileges, they are stored but have no effect.</summary>
    public JsonNode? Global { get; init; }

    public JsonNode? RemoteIndices { get; init; }

    public JsonNode? RemoteCluster { get; init; }
}

/// <summary>The users and roles. The simulator stores them in the cluster state, so that every node can read them.</summary>
internal static class SecurityDocuments
{
    public const string Elastic = "elastic", SuperuserRole = "superuser";

    /// <summary>
    /// The security index, which simulated nodes create only on request. Once the index exists, users and roles are unavailable whenever
    /// the index is unavailable.
    /// </summary>
    public const string Index = ".security-7";

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>Caches parsed users and roles, because every request needs them.</summary>
    private static readonly ConditionalWeakTable<string, object> ParseCache = [];

    /// <summary>The metadata of built-in users and roles.</summary>
    public static JsonObject ReservedMetadata => new() { ["_reserved"] = true };

    /// <summary>
    /// The built-in users. Until their passwords are changed, <c>elastic</c> has the bootstrap password and the other users have no
    /// password.
    /// </summary>
    public static IReadOnlyDictionary<string, StoredUser> BuiltInUsers { get; } = new Dictionary<string, StoredUser>
    {
        [Elastic] = WithoutPassword(SuperuserRole),
        ["kibana"] = WithoutPassword("kibana_system"),
        ["kibana_system"] = WithoutPassword("kibana_system"),
        ["logstash_system"] = WithoutPassword("logstash_system"),
        ["beats_system"] = WithoutPassword("beats_system"),
        ["apm_system"] = WithoutPassword("apm_system"),
        ["remote_monitoring_user"] = WithoutPassword("remote_monitoring_collector", "remote_monitoring_agent"),
    };

    public static bool AreUnavailable(ClusterState? state) => state?.Index(Index) is { Shards: [{ Primary.Active: false }, ..] };

    public static string UserId(string name) => $"user-{name}";

    public static string RoleId(string name) => $"role-{name}";

    public static StoredUser? User(ClusterState? state, string name) =>
        Find<StoredUser>(state, UserId(name)) ?? BuiltInUsers.GetValueOrDefault(name);

    public static StoredRole? Role(ClusterState? state, string name) =>
        ReservedRoles.All.GetValueOrDefault(name) ?? Find<StoredRole>(state, RoleId(name));

    public static string Serialize(object document) => JsonSerializer.Serialize(document, Json);

    private static StoredUser WithoutPassword(params string[] roles) => new("", "", roles, true);

    private static T? Find<T>(ClusterState? state, string id) where T : class =>
        state?.Security.GetValueOrDefault(id) is { } text
            ? (T)ParseCache.GetValue(text, static stored => JsonSerializer.Deserialize<T>(stored, Json)!)
            : null;
}
