using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>A user of the native realm as it is kept: with a hash of the password, never the password.</summary>
public sealed record StoredUser(string Salt, string Hash, IReadOnlyList<string> Roles, bool Enabled)
{
    private const int SaltBytes = 16, HashBytes = 32;

    /// <summary>A low number, because all simulated nodes share one machine. Only the owner can read the file with the hashes.</summary>
    private const int Rounds = 10_000;

    public JsonNode? Metadata { get; init; }

    public static StoredUser Make(string password, IReadOnlyList<string> roles, bool enabled)
    {
        var salt = RandomNumberGenerator.GetBytes(SaltBytes);
        return new(Convert.ToBase64String(salt), Convert.ToBase64String(Derive(password, salt)), roles, enabled);
    }

    public bool Matches(string password) =>
        CryptographicOperations.FixedTimeEquals(Derive(password, Convert.FromBase64String(Salt)), Convert.FromBase64String(Hash));

    private static byte[] Derive(string password, byte[] salt) =>
        Rfc2898DeriveBytes.Pbkdf2(password, salt, Rounds, HashAlgorithmName.SHA256, HashBytes);
}

public sealed record StoredIndexRights(IReadOnlyList<string> Names, IReadOnlyList<string> Privileges, bool AllowRestrictedIndices);

public sealed record StoredRole(IReadOnlyList<string> Cluster, IReadOnlyList<StoredIndexRights> Indices)
{
    public JsonNode? Metadata { get; init; }

    public string? Description { get; init; }

    /// <summary>Only kept and shown: no modelled call is decided by it.</summary>
    public JsonNode? Applications { get; init; }

    public IReadOnlyList<string> RunAs { get; init; } = [];

    /// <summary>Only kept, like the two that follow.</summary>
    public JsonNode? Global { get; init; }

    public JsonNode? RemoteIndices { get; init; }

    public JsonNode? RemoteCluster { get; init; }
}

/// <summary>Users and roles in the cluster's state, where every node finds them.</summary>
public static class SecurityDocuments
{
    public const string Elastic = "elastic", SuperuserRole = "superuser";

    /// <summary>Simulated nodes make this index only on request. From then on, users and roles are away whenever it is.</summary>
    public const string Index = ".security-7";

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>Each request needs its user and their roles, so a stored text is parsed only once.</summary>
    private static readonly ConditionalWeakTable<string, object> Parsed = [];

    /// <summary>The metadata of what is built in.</summary>
    public static JsonObject Reserved => new() { ["_reserved"] = true };

    /// <summary>Until its password is first changed, <c>elastic</c> has the bootstrap password. The others have none.</summary>
    public static IReadOnlyDictionary<string, StoredUser> BuiltInUsers { get; } = new Dictionary<string, StoredUser>
    {
        [Elastic] = Unset(SuperuserRole),
        ["kibana"] = Unset("kibana_system"),
        ["kibana_system"] = Unset("kibana_system"),
        ["logstash_system"] = Unset("logstash_system"),
        ["beats_system"] = Unset("beats_system"),
        ["apm_system"] = Unset("apm_system"),
        ["remote_monitoring_user"] = Unset("remote_monitoring_collector", "remote_monitoring_agent"),
    };

    public static bool AreAway(ClusterState? state) => state?.Index(Index) is { Shards: [{ Primary.Active: false }, ..] };

    public static string UserId(string name) => $"user-{name}";

    public static string RoleId(string name) => $"role-{name}";

    public static StoredUser? User(ClusterState? state, string name) =>
        Find<StoredUser>(state, UserId(name)) ?? BuiltInUsers.GetValueOrDefault(name);

    public static StoredRole? Role(ClusterState? state, string name) =>
        ReservedRoles.All.GetValueOrDefault(name) ?? Find<StoredRole>(state, RoleId(name));

    public static string Text(object document) => JsonSerializer.Serialize(document, Json);

    private static StoredUser Unset(params string[] roles) => new("", "", roles, true);

    private static T? Find<T>(ClusterState? state, string id) where T : class =>
        state?.Security.GetValueOrDefault(id) is { } text
            ? (T)Parsed.GetValue(text, static stored => JsonSerializer.Deserialize<T>(stored, Json)!)
            : null;
}
