using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Elasticsearch;

/// <summary>
/// Authenticates and authorizes requests to a node that has security enabled. It returns 401 for unknown users and 403 for missing
/// privileges, with Elasticsearch's error messages.
/// </summary>
internal sealed class Guard(World world)
{
    private const string BasicScheme = "Basic ", BearerScheme = "Bearer ";
    private const string AnonymousSettings = "xpack.security.authc.anonymous";
    private const int MaxCacheSize = 1000;

    private static readonly TimeSpan CacheTtl = TimeSpan.FromMinutes(20);

    // Password checks are cached, as in an Elasticsearch realm. Otherwise password hashing would take most of a write proof's time.
    private static readonly ConcurrentDictionary<string, bool> PasswordCheckCache = new(StringComparer.Ordinal);

    /// <summary>The supported authentication schemes, which a 401 response lists in its WWW-Authenticate headers.</summary>
    public static string[] Challenges { get; } = ["Basic realm=\"security\", charset=\"UTF-8\"", "Bearer realm=\"security\"", "ApiKey"];

    /// <param name="route">Null if the API is not modelled. Such a request is authenticated first and rejected later.</param>
    /// <exception cref="RestError">401 or 403.</exception>
    public Caller Admit(NodeSecurity security, RestCall call, Route? route)
    {
        var caller = Authenticate(security, call);
        if (route is null) return caller;

        // Reject unknown parameters first, because a parameter can change which privileges a request needs.
        call.Allow(route.Parameters);
        if (call.RunAs is not null) caller = RunAs(security, call, route, caller);
        // Elasticsearch rejects wildcards in these actions before it checks privileges.
        if (route.Actions is ["indices:admin/delete" or "indices:admin/close" or "indices:admin/open"])
            Rest.RefuseWildcards(call);
        Authorization.Check(caller, call, route);
        return caller;
    }

    /// <summary>
    /// Returns the user specified by the <c>es-security-runas-user</c> header. An unknown user causes the same error as a user that the
    /// caller may not run as.
    /// </summary>
    private Caller RunAs(NodeSecurity security, RestCall call, Route route, Caller sender)
    {
        var name = call.RunAs!;
        var user = security.FileUsers.ContainsKey(name)
            ? new StoredUser("", "", [SecurityDocuments.SuperuserRole], true)
            : world.Do(() => SecurityDocuments.User(call.Node.Cluster, name));
        if (name.Length == 0 || user is { Enabled: false })
            throw Unauthorized($"unable to authenticate user [{sender.Name}] for REST request [{call.Path}]");
        if (user is not null && sender.MayRunAs(name)) return WithRoles(call, name, user.Roles) with { Impersonator = sender.Name };

        Authorization.RequireKnownPrivileges(sender);
        var action = route.Actions.FirstOrDefault() ?? $"{route}";
        throw Authorization.AuthorizationError(sender, action, $", because user [{sender.Name}] is unauthorized to run as [{name}]");
    }

    /// <summary>Every user has the anonymous roles in addition to their own.</summary>
    private Caller WithRoles(RestCall call, string name, IReadOnlyList<string> ownRoles) => world.Do(() =>
    {
        List<string> roles = [.. ownRoles, .. AnonymousRoles(call).Except(ownRoles)];
        return new Caller(name, roles, [.. roles.Select(role => SecurityDocuments.Role(call.Node.Cluster, role)).OfType<StoredRole>()]);
    });

    private static string[] AnonymousRoles(RestCall call) =>
        NodeSettings.List(call.Node.Start.Settings.GetValueOrDefault($"{AnonymousSettings}.roles"));

    private Caller Authenticate(NodeSecurity security, RestCall call)
    {
        if (string.IsNullOrEmpty(call.Authorization) && AnonymousRoles(call) is not [])
            return WithRoles(call, call.Node.Start.Settings.GetValueOrDefault($"{AnonymousSettings}.username", "_anonymous"), []);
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
        var roles = security.FileUsers.TryGetValue(name, out var hash)
            && MatchesCached(hash, password, given => FileRealm.Matches(hash, given))
            ? [SecurityDocuments.SuperuserRole]
            : FindNativeUser(security, call, name, password)?.Roles
                ?? throw Unauthorized($"unable to authenticate user [{name}] for REST request [{call.Path}]");
        return WithRoles(call, name, roles);
    }

    // If the security index is unavailable, respond like a real node whose caches have expired.
    private StoredUser? FindNativeUser(NodeSecurity security, RestCall call, string name, string password)
    {
        var isElastic = name == SecurityDocuments.Elastic;
        var (isIndexDown, user, cached) = world.Do(() =>
            (SecurityDocuments.AreUnavailable(call.Node.Cluster), SecurityDocuments.User(call.Node.Cluster, name), security.CachedElastic));
        if (isIndexDown && isElastic)
            throw new RestError(503, "status_exception", $"failed to retrieve password hash for reserved user [{name}]");
        if (isIndexDown) return null;
        if (isElastic && cached is var (known, until) && world.UtcNow < until && Accepts(known)) return known;
        if (user is null || !Accepts(user)) return null;
        if (isElastic)
            world.Do(() =>
            {
                if (SecurityDocuments.User(call.Node.Cluster, name)?.Hash == user.Hash)
                    security.CachedElastic = (user, world.UtcNow + CacheTtl);
            });
        return user;

        bool Accepts(StoredUser stored) => stored.Enabled && (stored.Hash.Length > 0
            ? MatchesCached(stored.Hash, password, stored.Matches)
            : isElastic && security.BootstrapPassword is { } bootstrap && FixedTimeEquals(password, bootstrap));
    }

    private bool MatchesCached(string hash, string password, Func<string, bool> check)
    {
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{hash}\n{password}")));
        if (PasswordCheckCache.TryGetValue(key, out var known)) return known;
        if (PasswordCheckCache.Count >= MaxCacheSize) PasswordCheckCache.Clear();
        return PasswordCheckCache[key] = check(password);
    }

    private static bool FixedTimeEquals(string given, string wanted) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(wanted));

    private static RestError Unauthorized(string reason) => new(401, "security_exception", reason,
        ("header", new JsonObject { ["WWW-Authenticate"] = new JsonArray([.. Challenges.Select(each => (JsonNode)each)]) }));
}
