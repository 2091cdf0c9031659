using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Declarations.Known;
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

    /// <summary>Only kept and shown: no modelled call is decided by it, or by <see cref="RunAs"/>.</summary>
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

    /// <summary>Simulated nodes do not make this index. Once somebody has, users and roles are away whenever it is.</summary>
    public const string Index = ".security-7";

    private static readonly JsonSerializerOptions Json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    /// <summary>With their rights to the calls that are modelled. Most have none.</summary>
    public static IReadOnlyDictionary<string, StoredRole> ReservedRoles { get; } = BuiltIns.Roles.ToDictionary(name => name, name =>
    {
        StoredRole rights = name switch
        {
            SuperuserRole => new(["all"], [new(["*"], ["all"], true)]),
            "viewer" or "editor" => new([], [new(["*"], ["read", "view_index_metadata"], false)]),
            "remote_monitoring_collector" => new(["monitor"], [new(["*"], ["monitor"], true)]),
            "ingest_admin" => new(["manage_index_templates", "manage_pipeline"], []),
            "snapshot_user" => new(["create_snapshot"], [new(["*"], ["view_index_metadata"], true)]),
            "apm_system" or "beats_system" or "kibana_system" or "logstash_system" => new(["monitor"], []),
            _ => new([], []),
        };
        var inKibana = name switch { SuperuserRole or "kibana_admin" or "editor" => "all", "viewer" => "read", _ => null };
        var application = new { application = "kibana-.kibana", privileges = new[] { inKibana }, resources = new[] { "*" } };
        return rights with
        {
            Metadata = Reserved,
            Applications = inKibana is null ? null : JsonSerializer.SerializeToNode(new[] { application }),
        };
    });

    /// <summary>The metadata of what is built in.</summary>
    public static JsonObject Reserved => new() { ["_reserved"] = true };

    /// <summary>Until its password is first changed, <c>elastic</c> has the bootstrap password and no document.</summary>
    private static readonly StoredUser Unset = new("", "", [SuperuserRole], true);

    public static bool AreAway(ClusterState? state) => state?.Index(Index) is { Shards: [{ Primary.Active: false }, ..] };

    public static string UserId(string name) => $"user-{name}";

    public static string RoleId(string name) => $"role-{name}";

    public static StoredUser? User(ClusterState? state, string name) =>
        Find<StoredUser>(state, UserId(name)) ?? (name == Elastic ? Unset : null);

    public static StoredRole? Role(ClusterState? state, string name) =>
        ReservedRoles.GetValueOrDefault(name) ?? Find<StoredRole>(state, RoleId(name));

    public static string Text(object document) => JsonSerializer.Serialize(document, Json);

    private static T? Find<T>(ClusterState? state, string id) where T : class =>
        state?.Security.GetValueOrDefault(id) is { } text ? JsonSerializer.Deserialize<T>(text, Json) : null;
}
