using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Checks each request to a node with security: 401 for unknown users, 403 for missing rights, worded as Elasticsearch does.
/// </summary>
internal sealed class Guard(World world)
{
    private const string BasicScheme = "Basic ", BearerScheme = "Bearer ", NoIndex = "-*";
    private const int MaxSeen = 1000;

    private static readonly TimeSpan CacheLife = TimeSpan.FromMinutes(20);

    // Caches password checks, as Elasticsearch's realm does: deriving the hash for each request would dominate a write proof.
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);

    /// <summary>What a client may log in with; also as headers of a 401.</summary>
    public static string[] Challenges { get; } = ["Basic realm=\"security\", charset=\"UTF-8\"", "Bearer realm=\"security\"", "ApiKey"];

    /// <param name="route">Null for a call that is not modelled: refused later, but not to strangers.</param>
    /// <exception cref="RestError">401 or 403.</exception>
    public Caller Admit(NodeSecurity security, RestCall call, Route? route)
    {
        var caller = Authenticate(security, call);
        foreach (var action in route?.Actions ?? [])
            if (!ApiKeyChoice.IsOwnBusiness(caller, action, call)) Require(caller, action, Indices(caller, action, call));
        return caller;
    }

    /// <param name="caller">Null on a node without security.</param>
    /// <param name="indices">None for an action on the cluster, or on any one index.</param>
    /// <exception cref="RestError">403.</exception>
    public static void Require(Caller? caller, string action, params string[] indices)
    {
        if (caller is null) return;
        var refused = indices.Where(index => !caller.May(action, index)).ToArray();
        if (refused.Length == 0 && caller.May(action)) return;
        var where = refused.Length == 0 ? "" : $" on indices [{string.Join(",", refused)}]";
        var who = caller.Key is null
            ? $"user [{caller.Name}] with effective roles [{string.Join(",", caller.Roles.Order(StringComparer.Ordinal))}]"
            : $"API key id [{caller.Key.Id}] of user [{caller.Name}]";
        throw new RestError(
            403,
            "security_exception",
            $"action [{action}] is unauthorized for {who}{where}, this action is granted by the "
                + $"{(Privileges.IsOfCluster(action) ? "cluster" : "index")} privileges [{string.Join(",", Privileges.Granting(action))}]");
    }

    /// <summary>The indices on which the call needs the action. Narrows a search's wildcards to what the caller may read.</summary>
    private string[] Indices(Caller caller, string action, RestCall call)
    {
        // A bulk is checked item by item, and a scroll by who opened it.
        if (Privileges.IsOfCluster(action) || action is "indices:data/write/bulk" or "indices:data/read/scroll") return [];
        var names = call["index"] is { } given and not "_all" ? given.Split(',') : ["*"];
        // Stricter than the real listings, which leave out what may not be seen: a roll must not overlook a shard.
        if (action != "indices:data/read/search") return names;
        var readable = world.Do(() =>
            call.Node.Cluster?.Indices.Select(each => each.Name).Where(each => caller.May(action, each)).ToList());
        string[] meant =
        [
            .. names.SelectMany(name => name.Contains('*') && !caller.May(action, name)
                ? readable?.Where(each => Privileges.Matches(name, each)) ?? []
                : [name]),
        ];
        call.Set("index", meant.Length > 0 ? string.Join(',', meant) : NoIndex);
        return meant;
    }

    private Caller Authenticate(NodeSecurity security, RestCall call)
    {
        if (call.Authorization?.StartsWith(ApiKeys.Scheme, StringComparison.OrdinalIgnoreCase) is true)
            return world.Do(() => ApiKeys.Authenticate(call.Node.Cluster, call.Authorization[ApiKeys.Scheme.Length..], world.UtcNow));
        if (call.Authorization?.StartsWith(BearerScheme, StringComparison.OrdinalIgnoreCase) is true)
            return world.Do(() => ServiceTokens.Authenticate(call.Node.Cluster, call.Authorization[BearerScheme.Length..].Trim()))
                ?? throw Unauthorized($"failed to authenticate service account [{ServiceTokens.Account}]");
        if (call.Authorization?.StartsWith(BasicScheme, StringComparison.OrdinalIgnoreCase) is not true)
            throw Unauthorized($"missing authentication credentials for REST request [{call.Path}]");
        string[] parts;
        try
        {
            parts = Encoding.UTF8.GetString(Convert.FromBase64String(call.Authorization[BasicScheme.Length..].Trim())).Split(':', 2);
        }
        catch (FormatException)
        {
            parts = [];
        }
        if (parts is not [var name, var password]) throw Unauthorized("invalid basic authentication header value");
        var roles = security.FileUsers.TryGetValue(name, out var hash) && Matches(hash, password, given => FileRealm.Matches(hash, given))
            ? [SecurityDocuments.SuperuserRole]
            : FromIndex(security, call, name, password)?.Roles
                ?? throw Unauthorized($"unable to authenticate user [{name}] for REST request [{call.Path}]");
        return world.Do(() => new Caller(
            name, roles, [.. roles.Select(role => SecurityDocuments.Role(call.Node.Cluster, role)).OfType<StoredRole>()]));
    }

    // Without the index it answers as a real node does once its caches have ended.
    private StoredUser? FromIndex(NodeSecurity security, RestCall call, string name, string password)
    {
        var isElastic = name == SecurityDocuments.Elastic;
        var (away, user, cached) = world.Do(() =>
            (SecurityDocuments.AreAway(call.Node.Cluster), SecurityDocuments.User(call.Node.Cluster, name), security.CachedElastic));
        if (away && isElastic)
            throw new RestError(503, "status_exception", $"failed to retrieve password hash for reserved user [{name}]");
        if (away) return null;
        if (isElastic && cached is var (known, until) && world.UtcNow < until && Accepts(known)) return known;
        if (user is null || !Accepts(user)) return null;
        if (isElastic)
            world.Do(() =>
            {
                if (SecurityDocuments.User(call.Node.Cluster, name)?.Hash == user.Hash)
                    security.CachedElastic = (user, world.UtcNow + CacheLife);
            });
        return user;

        bool Accepts(StoredUser stored) => stored.Enabled && (stored.Hash.Length > 0
            ? Matches(stored.Hash, password, stored.Matches)
            : security.BootstrapPassword is { } bootstrap && Same(password, bootstrap));
    }

    private bool Matches(string hash, string password, Func<string, bool> check)
    {
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{hash}\n{password}")));
        if (_seen.TryGetValue(key, out var known)) return known;
        if (_seen.Count >= MaxSeen) _seen.Clear();
        return _seen[key] = check(password);
    }

    private static bool Same(string given, string wanted) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(wanted));

    private static RestError Unauthorized(string reason) => new(401, "security_exception", reason,
        ("header", new JsonObject { ["WWW-Authenticate"] = new JsonArray([.. Challenges.Select(each => (JsonNode)each)]) }));
}
