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
    private const string BasicScheme = "Basic ";
    private const int MaxSeen = 1000;

    // Caches password checks, as Elasticsearch's realm does: deriving the hash for each request would dominate a write proof.
    private readonly ConcurrentDictionary<string, bool> _seen = new(StringComparer.Ordinal);

    /// <summary>What a client may log in with; also as headers of a 401.</summary>
    public static string[] Challenges { get; } = ["Basic realm=\"security\", charset=\"UTF-8\"", "Bearer realm=\"security\"", "ApiKey"];

    /// <param name="route">Null for a call that is not modelled: refused later, but not to strangers.</param>
    /// <exception cref="RestError">401 or 403.</exception>
    public Caller Admit(NodeSecurity security, RestCall call, Route? route)
    {
        var caller = Authenticate(security, call);
        var roles = world.Do(() =>
            caller.Roles.Select(name => SecurityDocuments.Role(call.Node.Cluster, name)).OfType<StoredRole>().ToList());
        foreach (var action in route?.Actions ?? []) Authorize(caller, roles, action, call["index"]);
        return caller;
    }

    private Caller Authenticate(NodeSecurity security, RestCall call)
    {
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
        var user = world.Do(() => SecurityDocuments.User(call.Node.Cluster, name));
        var right = user is { Enabled: true } && (user.Hash.Length > 0
            ? Matches(user, password)
            : security.BootstrapPassword is { } bootstrap && Same(password, bootstrap));
        return right
            ? new(name, user!.Roles)
            : throw Unauthorized($"unable to authenticate user [{name}] for REST request [{call.Path}]");
    }

    private static void Authorize(Caller caller, List<StoredRole> roles, string action, string? index)
    {
        var where = "";
        if (action.StartsWith("cluster:", StringComparison.Ordinal))
        {
            if (roles.Exists(role => role.Cluster.Any(privilege => Privileges.Grants(privilege, action)))) return;
        }
        else
        {
            // Listings of all indices answer with those that may be seen; here the right to see all is asked for.
            var names = index is null or "_all" ? ["*"] : index.Split(',');
            var refused = names.Where(name => !roles.Exists(role => role.Indices.Any(rights =>
                rights.Names.Any(pattern => Privileges.Matches(pattern, name))
                && rights.Privileges.Any(privilege => Privileges.Grants(privilege, action))))).ToArray();
            if (refused.Length == 0) return;
            where = $" on indices [{string.Join(",", refused)}]";
        }
        throw new RestError(
            403,
            "security_exception",
            $"action [{action}] is unauthorized for user [{caller.Name}] with effective roles "
                + $"[{string.Join(",", caller.Roles.Order(StringComparer.Ordinal))}]{where}, this action is granted by the "
                + $"{action.Split(':')[0].Replace("indices", "index")} privileges [{string.Join(",", Privileges.Granting(action))}]");
    }

    private bool Matches(StoredUser user, string password)
    {
        var key = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{user.Salt}\n{user.Hash}\n{password}")));
        if (_seen.TryGetValue(key, out var known)) return known;
        if (_seen.Count >= MaxSeen) _seen.Clear();
        return _seen[key] = user.Matches(password);
    }

    private static bool Same(string given, string wanted) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given), Encoding.UTF8.GetBytes(wanted));

    private static RestError Unauthorized(string reason) => new(401, "security_exception", reason,
        ("header", new JsonObject { ["WWW-Authenticate"] = new JsonArray([.. Challenges.Select(each => (JsonNode)each)]) }));
}
