using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch.Security;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The user and role APIs. They do not exist on a node that has security disabled.
internal sealed partial class Rest
{
    private static IEnumerable<string> ReservedUsers => SecurityDocuments.BuiltInUsers.Keys;

    private static Caller RequireCaller(RestCall call) =>
        call.Caller ?? throw RestError.Argument($"no handler found for uri [{call.Path}] and method [{call.Method}]");

    private static object Authenticated(RestCall call)
    {
        var caller = RequireCaller(call);
        if (caller.Key is not null) return DescribeKeyAuthentication(caller.Key);
        var realm = ReservedUsers.Contains(caller.Name)
            ? new { name = "reserved", type = "reserved" }
            : new { name = "default_native", type = "native" };
        return new
        {
            username = caller.Name,
            roles = caller.Roles,
            metadata = new { },
            enabled = true,
            authentication_realm = realm,
            lookup_realm = realm,
            authentication_type = "realm",
        };
    }

    private static object OwnPrivileges(RestCall call)
    {
        if (RequireCaller(call).LimitedBy is not null)
            throw RestError.Argument("Cannot retrieve privileges for API keys with assigned role descriptors.");
        var roles = RequireCaller(call).Rights;
        return new
        {
            cluster = roles.SelectMany(role => role.Cluster).Distinct(),
            global = Array.Empty<object>(),
            indices = roles.SelectMany(role => role.Indices).Select(DescribeIndexRights),
            applications = roles.SelectMany(role => role.Applications as JsonArray ?? []),
            run_as = roles.SelectMany(role => role.RunAs).Distinct(),
        };
    }

    private static object DescribeIndexRights(StoredIndexRights index) =>
        new { names = index.Names, privileges = index.Privileges, allow_restricted_indices = index.AllowRestrictedIndices };

    private static object User(RestCall call, ClusterState state) =>
        SecurityListing(call, state, SecurityDocuments.UserId(""), ReservedUsers, name =>
            SecurityDocuments.User(state, name) is not { } user ? null : new
            {
                username = name,
                roles = user.Roles,
                metadata = ReservedUsers.Contains(name) ? SecurityDocuments.ReservedMetadata : user.Metadata ?? new JsonObject(),
                enabled = user.Enabled,
            });

    private static object Role(RestCall call, ClusterState state) =>
        SecurityListing(call, state, SecurityDocuments.RoleId(""), ReservedRoles.All.Keys, name =>
            SecurityDocuments.Role(state, name) is not { } role ? null : DescribeRole(role));

    private static object DescribeRole(StoredRole role) => new
    {
        cluster = role.Cluster,
        indices = role.Indices.Select(DescribeIndexRights),
        applications = role.Applications ?? new JsonArray(),
        run_as = role.RunAs,
        metadata = role.Metadata ?? new JsonObject(),
        transient_metadata = new { enabled = true },
        description = role.Description,
        global = role.Global,
        remote_indices = role.RemoteIndices,
        remote_cluster = role.RemoteCluster,
    };

    /// <summary>Returns the users or roles that the request's path specifies, or all of them if the path has no name.</summary>
    private static RestReply SecurityListing(
        RestCall call, ClusterState state, string prefix, IEnumerable<string> reserved, Func<string, object?> describe)
    {
        RequireCaller(call);
        RequireSecurityIndex(state);
        var stored = state.Security.Keys.Where(id => id.StartsWith(prefix, StringComparison.Ordinal)).Select(id => id[prefix.Length..]);
        var found = (call["name"]?.Split(',') ?? reserved.Concat(stored)).Distinct()
            .Select(name => (name, shown: describe(name))).Where(each => each.shown is not null).ToDictionary();
        return RestReply.Of(found, found.Count > 0 ? 200 : 404);
    }

    private Task<RestReply> PutUserAsync(RestCall call)
    {
        var caller = RequireCaller(call);
        var name = call["name"]!;
        if (ReservedUsers.Contains(name)) throw RestError.Argument($"user [{name}] is reserved and only the password can be changed");
        CheckSecurityName("User", name);

        var body = call.Json("password", "roles", "metadata", "enabled");
        RequireJsonKind(body, "enabled", "boolean", JsonValueKind.True, JsonValueKind.False);
        RequireJsonKind(body, "metadata", "object", JsonValueKind.Object);
        var password = Password(body);
        var roles = RolesOfUser(body);
        var enabled = (bool?)body["enabled"] ?? true;
        if (!enabled && caller.Key is null && caller.Name == name)
            throw RestError.Invalid("native and reserved realm users may not update the enabled status of their own account");

        return PutSecurityAsync(call, SecurityDocuments.UserId(name), state =>
        {
            var existing = SecurityDocuments.User(state, name);
            var user = password is not null ? StoredUser.Create(password, roles, enabled)
                : existing is not null ? existing with { Roles = roles, Enabled = enabled }
                : throw RestError.Invalid("password must be specified unless you are updating an existing user");
            return user with { Metadata = SecurityMetadata(body) };
        }, existed => new { created = !existed });
    }

    private Task<RestReply> PutPasswordAsync(RestCall call)
    {
        RequireCaller(call);
        var name = call["name"]!;
        var password = Password(call.Json("password")) ?? throw RestError.Invalid("password is missing");
        return PutSecurityAsync(call, SecurityDocuments.UserId(name), state =>
        {
            var existing = SecurityDocuments.User(state, name) ?? throw RestError.Invalid("user must exist in order to change password");
            return StoredUser.Create(password, existing.Roles, existing.Enabled) with { Metadata = existing.Metadata };
        }, _ => new { });
    }

    private Task<RestReply> DeleteUserAsync(RestCall call)
    {
        RequireCaller(call);
        if (ReservedUsers.Contains(call["name"])) throw RestError.Argument("user is reserved and cannot be deleted");
        var id = SecurityDocuments.UserId(call["name"]!);
        return PutSecurityAsync(call, id, _ => null, existed => RestReply.Of(new { found = existed }, existed ? 200 : 404));
    }

    private Task<RestReply> PutRoleAsync(RestCall call)
    {
        RequireCaller(call);
        if (ReservedRoles.All.ContainsKey(call["name"]!))
            throw RestError.Invalid($"Role [{call["name"]}] is reserved and may not be used.");
        CheckSecurityName("Role", call["name"]!);
        var role = ReadRole(call, call["name"]!, call.Json());
        return PutSecurityAsync(
            call, SecurityDocuments.RoleId(call["name"]!), _ => role, existed => new { role = new { created = !existed } });
    }

    /// <summary>Parses and validates a role, or a role descriptor of an API key.</summary>
    private static StoredRole ReadRole(RestCall call, string name, JsonObject body)
    {
        string[] storedOnlyFields = ["global", "remote_indices", "remote_cluster"];
        string[] fields =
            ["cluster", "indices", "metadata", "description", "applications", "run_as", "transient_metadata", .. storedOnlyFields];
        if (body.FirstOrDefault(field => !fields.Contains(field.Key)).Key is { } unknown) throw RestError.NotModelled(call, unknown);
        foreach (var field in storedOnlyFields.Where(body.ContainsKey)) call.StoresOnly($"a role's {field}");
        if ((body["indices"] as JsonArray ?? []).Any(NeedsPaidLicence))
            throw new RestError(403, "security_exception", "current license is non-compliant for [field and document level security]");
        var indices = (body["indices"] as JsonArray ?? []).Select(index => new StoredIndexRights(
            Texts(index!["names"]), Texts(index["privileges"]), (bool?)index["allow_restricted_indices"] ?? false));
        var role = new StoredRole(Texts(body["cluster"]), [.. indices])
        {
            Metadata = SecurityMetadata(body),
            Description = body["description"]?.ToString(),
            Applications = body["applications"],
            RunAs = Texts(body["run_as"]),
            Global = body["global"],
            RemoteIndices = body["remote_indices"],
            RemoteCluster = body["remote_cluster"],
        };
        if (role.Indices.Any(index => index.Names.Count == 0 || index.Privileges.Count == 0))
            throw RestError.Parse($"failed to parse indices privileges for role [{name}]. missing [names] or [privileges]");
        foreach (var pattern in role.Indices.SelectMany(index => index.Names)) CheckIndexPattern(call, pattern);
        var version = call.Version;
        if (role.Cluster.FirstOrDefault(each => !Privileges.IsKnown("cluster:", each, version)) is { } cluster)
            throw RestError.Invalid($"unknown cluster privilege [{cluster}]");
        var indexPrivileges = role.Indices.SelectMany(rights => rights.Privileges);
        if (indexPrivileges.FirstOrDefault(each => !Privileges.IsKnown("indices:", each, version)) is { } other)
            throw RestError.Invalid($"unknown index privilege [{other}]");
        return role;
    }

    private Task<RestReply> DeleteRoleAsync(RestCall call)
    {
        RequireCaller(call);
        var name = call["name"]!;
        if (ReservedRoles.All.ContainsKey(name)) throw RestError.Argument($"role [{name}] is reserved and cannot be deleted");
        return PutSecurityAsync(
            call, SecurityDocuments.RoleId(name), _ => null, existed => RestReply.Of(new { found = existed }, existed ? 200 : 404));
    }

    /// <summary>
    /// Rejects a request for the security index as not modelled if the simulated cluster lacks that index. A real cluster always has the
    /// index, so "no such index" would be misleading.
    /// </summary>
    private void RefuseMissingSecurityIndex(RestCall call)
    {
        var named = call["index"]?.Split(',').FirstOrDefault(name => name is SecurityDocuments.Index or ".security");
        if (call.Caller is null || named is null || IsSecuritySearch(call)) return;

        if (world.Do(() => call.Node.Cluster?.Index(named)) is null)
            throw RestError.NotModelled(call, $"the index {named}: users and roles are kept in the cluster's state");
    }

    private static void RequireSecurityIndex(ClusterState state)
    {
        if (SecurityDocuments.AreUnavailable(state))
            throw new RestError(
                503, "unavailable_shards_exception",
                $"at least one primary shard for the index [{SecurityDocuments.Index}] is unavailable");
    }

    private static JsonNode? SecurityMetadata(JsonObject body) =>
        body["metadata"] is JsonObject given && given.Any(pair => pair.Key.StartsWith('_'))
            ? throw RestError.Invalid("metadata keys may not start with [_]")
            : body["metadata"];

    private static string[] Texts(JsonNode? list) =>
        list is JsonValue ? [$"{list}"] : [.. (list as JsonArray ?? []).Select(text => $"{text}")];

    /// <param name="document">Returns the document to store, or null to delete the document.</param>
    /// <param name="toResponse">Builds the response. Its argument is true if a document with this id already existed.</param>
    private Task<RestReply> PutSecurityAsync(RestCall call, string id, Func<ClusterState, object?> document, Func<bool, object> toResponse)
    {
        var existed = false;
        return UpdateAsync(
            call,
            state =>
            {
                RequireSecurityIndex(state);
                if (id == SecurityDocuments.UserId(SecurityDocuments.Elastic)) securities.ClearCaches();
                existed = state.Security.ContainsKey(id);
                return model.PutSecurity(call.Node, id, document(state) is { } value ? SecurityDocuments.Serialize(value) : null);
            },
            _ => toResponse(existed));
    }
}
