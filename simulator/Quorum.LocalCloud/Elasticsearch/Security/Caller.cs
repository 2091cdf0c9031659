using Quorum.Features.Declarations.Known;

namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The authenticated user who sent a request.</summary>
/// <param name="Rights">The definitions of the user's roles. Roles that do not exist are left out.</param>
internal sealed record Caller(string Name, IReadOnlyList<string> Roles, IReadOnlyList<StoredRole> Rights)
{
    /// <summary>The API key that the caller authenticated with, or null for any other authentication method.</summary>
    internal StoredApiKey? Key { get; init; }

    /// <summary>
    /// The owner of the API key, if the key has its own role descriptors. An action must then be allowed by both the descriptors and the
    /// owner's roles.
    /// </summary>
    internal Caller? LimitedBy { get; init; }

    /// <summary>The authenticated user who is impersonating this caller, or null if the request does not use run-as.</summary>
    internal string? Impersonator { get; init; }

    /// <summary>The text that identifies the caller in an authorization error.</summary>
    internal string Description
    {
        get
        {
            if (Key is not null) return $"API key id [{Key.Id}] of user [{Name}]";

            var user = Impersonator is null ? $"user [{Name}]" : $"user [{Impersonator}] run as [{Name}]";
            return $"{user} with effective roles [{string.Join(",", Roles.Order(StringComparer.Ordinal))}]";
        }
    }

    /// <summary>
    /// A description of a role or name pattern that may grant the caller more privileges on a real node than in the simulator. Null if all
    /// of the caller's privileges are modelled.
    /// </summary>
    internal string? UnknownPrivileges
    {
        get
        {
            var role = Roles.FirstOrDefault(ReservedRoles.HasUnknownPrivileges);
            if (role is not null) return $"the privileges of the built-in role {role}";

            var patterns = Rights.SelectMany(each => each.Indices.SelectMany(rights => rights.Names).Concat(each.RunAs));
            var pattern = patterns.FirstOrDefault(each => !NamePattern.Of(each).IsModelled);
            return pattern is null ? LimitedBy?.UnknownPrivileges : $"the pattern {pattern} in a role";
        }
    }

    /// <param name="index">The index name. Null for a cluster action, or if a privilege on any index is sufficient.</param>
    public bool May(string action, string? index = null) => RolesGrant(action, index) && (LimitedBy?.May(action, index) ?? true);

    internal bool MayRunAs(string user) =>
        Rights.SelectMany(role => role.RunAs).Any(pattern => NamePattern.Of(pattern).Matches(user)) && (LimitedBy?.MayRunAs(user) ?? true);

    /// <summary>Other privileges, such as <c>monitor</c>, cover a failure index only when a request names the index itself.</summary>
    internal bool MaySelectFailures(string index) =>
        PrivilegesOn(index).Intersect(["all", "manage", "manage_data_stream_lifecycle", "read_failure_store", "manage_failure_store"]).Any()
        && (LimitedBy?.MaySelectFailures(index) ?? true);

    internal bool MayAddFields(string index) => May(Privileges.AddFields, index);

    /// <summary>
    /// Returns whether a write privilege lets the caller update the index's mappings. Elasticsearch allows this for backward compatibility,
    /// except on data streams.
    /// </summary>
    private bool HasLegacyMappingPrivilege(string? index)
    {
        var isBackingIndex = index is not null && Rest.StreamOf(index) is not null;
        return !isBackingIndex && PrivilegesOn(index).Intersect(["create_doc", "create", "index", "write"]).Any();
    }

    private bool RolesGrant(string action, string? index)
    {
        if (action is Privileges.AddFields or "indices:admin/mapping/put" && HasLegacyMappingPrivilege(index)) return true;

        var privileges = Privileges.IsClusterAction(action) ? Rights.SelectMany(role => role.Cluster) : PrivilegesOn(index);
        return privileges.Any(privilege => Privileges.Grants(privilege, action));
    }

    /// <summary>Returns the caller's privileges on the index. If the index is null, returns all of the caller's index privileges.</summary>
    private IEnumerable<string> PrivilegesOn(string? index) =>
        Rights.SelectMany(role => role.Indices)
            .Where(rights => index is null || AppliesTo(rights, index))
            .SelectMany(each => each.Privileges);

    /// <summary>Returns whether the privileges apply to the index. Privileges on a data stream also apply to its backing indices.</summary>
    private static bool AppliesTo(StoredIndexRights rights, string index)
    {
        if (!rights.AllowRestrictedIndices && RestrictedIndices.Contains(index)) return false;

        var stream = Rest.StreamOf(index);
        return rights.Names.Select(NamePattern.Of).Any(name => name.Matches(index) || (stream is not null && name.Matches(stream)));
    }
}
