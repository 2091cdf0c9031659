using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Users and roles. On a node without security these calls do not exist.
public sealed partial class Rest
{
    private const int MinPassword = 6;

    private static readonly string[] ReservedUsers =
        [SecurityDocuments.Elastic, "kibana_system", "logstash_system", "beats_system", "apm_system", "remote_monitoring_user"];

    private static Caller Known(RestCall call) =>
        call.Caller ?? throw RestError.Argument($"no handler found for uri [{call.Path}] and method [{call.Method}]");

    private static object Authenticated(RestCall call)
    {
        var caller = Known(call);
        return new
        {
            username = caller.Name,
            roles = caller.Roles,
            metadata = new { },
            enabled = true,
            authentication_realm = ReservedUsers.Contains(caller.Name)
                ? new { name = "reserved", type = "reserved" }
                : new { name = "default_native", type = "native" },
            authentication_type = "realm",
        };
    }

    private static object User(RestCall call, ClusterState state)
    {
        Known(call);
        var name = call["name"]!;
        return SecurityDocuments.User(state, name) is { } user
            ? One(name, new { username = name, roles = user.Roles, metadata = new { }, enabled = user.Enabled })
            : Nobody;
    }

    private static object Role(RestCall call, ClusterState state)
    {
        Known(call);
        return SecurityDocuments.Role(state, call["name"]!) is not { } role
            ? Nobody
            : One(call["name"]!, new
            {
                cluster = role.Cluster,
                indices = role.Indices.Select(index => new
                {
                    names = index.Names,
                    privileges = index.Privileges,
                    allow_restricted_indices = index.AllowRestrictedIndices,
                }),
                metadata = new { managed_by = "quorum" },
            });
    }

    private static RestReply One(string name, object value) => RestReply.Of(new Dictionary<string, object> { [name] = value });

    private static RestReply Nobody => RestReply.Of(new { }, 404);

    private Task<RestReply> PutUserAsync(RestCall call)
    {
        Known(call);
        var name = call["name"]!;
        if (ReservedUsers.Contains(name)) throw RestError.Argument($"user [{name}] is reserved and only the password can be changed");
        var body = call.Json("password", "roles", "metadata", "enabled");
        var password = body["password"]?.ToString();
        if (password is not null) CheckPassword(password);
        return PutAsync(call, SecurityDocuments.UserId(name), state =>
        {
            var present = SecurityDocuments.User(state, name);
            var roles = body["roles"] is { } given ? Texts(given) : present?.Roles ?? [];
            var enabled = (bool?)body["enabled"] ?? true;
            return password is not null ? StoredUser.Make(password, roles, enabled)
                : present is not null ? present with { Roles = roles, Enabled = enabled }
                : throw RestError.Invalid("password must be specified unless you are updating an existing user");
        }, known => new { created = !known });
    }

    private Task<RestReply> PutPasswordAsync(RestCall call)
    {
        Known(call);
        var name = call["name"]!;
        var password = $"{call.Json("password")["password"] ?? throw RestError.Invalid("password is missing")}";
        CheckPassword(password);
        return PutAsync(call, SecurityDocuments.UserId(name), state =>
        {
            var present = SecurityDocuments.User(state, name) ?? throw RestError.Invalid("user must exist in order to change password");
            return StoredUser.Make(password, present.Roles, present.Enabled);
        }, _ => new { });
    }

    private Task<RestReply> DeleteUserAsync(RestCall call)
    {
        Known(call);
        if (ReservedUsers.Contains(call["name"])) throw RestError.Argument("user is reserved and cannot be deleted");
        var id = SecurityDocuments.UserId(call["name"]!);
        return PutAsync(call, id, _ => null, known => RestReply.Of(new { found = known }, known ? 200 : 404));
    }

    private Task<RestReply> PutRoleAsync(RestCall call)
    {
        Known(call);
        var body = call.Json("cluster", "indices", "metadata");
        var indices = (body["indices"] as JsonArray ?? []).Select(index => new StoredIndexRights(
            Texts(index!["names"]), Texts(index["privileges"]), (bool?)index["allow_restricted_indices"] ?? false));
        var role = new StoredRole(Texts(body["cluster"]), [.. indices]);
        if (role.Cluster.FirstOrDefault(privilege => !Privileges.IsKnown("cluster:", privilege)) is { } cluster)
            throw RestError.Invalid($"unknown cluster privilege [{cluster}]");
        if (role.Indices.SelectMany(i => i.Privileges).FirstOrDefault(each => !Privileges.IsKnown("indices:", each)) is { } other)
            throw RestError.Invalid($"unknown index privilege [{other}]");
        return PutAsync(call, SecurityDocuments.RoleId(call["name"]!), _ => role, known => new { role = new { created = !known } });
    }

    private static string[] Texts(JsonNode? list) => [.. (list as JsonArray ?? []).Select(text => $"{text}")];

    private static void CheckPassword(string password)
    {
        if (password.Length < MinPassword) throw RestError.Invalid($"passwords must be at least [{MinPassword}] characters long");
    }

    /// <param name="document">Null: it is removed.</param>
    /// <param name="answer">Is told whether there was one of this id.</param>
    private Task<RestReply> PutAsync(RestCall call, string id, Func<ClusterState, object?> document, Func<bool, object> answer)
    {
        var known = false;
        return UpdateAsync(
            call,
            state =>
            {
                known = state.Security.ContainsKey(id);
                return model.PutSecurity(call.Node, id, document(state) is { } value ? SecurityDocuments.Text(value) : null);
            },
            _ => answer(known));
    }
}
