namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The user who sent a request, after the login.</summary>
/// <param name="Rights">Those of its roles that exist.</param>
public sealed record Caller(string Name, IReadOnlyList<string> Roles, IReadOnlyList<StoredRole> Rights)
{
    /// <summary>The API key that it logged in with; null after any other login.</summary>
    internal StoredApiKey? Key { get; init; }

    /// <summary>The owner of a key that has roles of its own. Such a key may do what both may.</summary>
    internal Caller? LimitedBy { get; init; }

    /// <param name="index">A name or a pattern; null asks for an action on the cluster, or on any one index.</param>
    public bool May(string action, string? index = null) => RolesGrant(action, index) && (LimitedBy?.May(action, index) ?? true);

    private bool RolesGrant(string action, string? index) => Privileges.IsOfCluster(action)
        ? Rights.SelectMany(role => role.Cluster).Any(privilege => Privileges.Grants(privilege, action))
        : Rights.SelectMany(role => role.Indices).Any(rights =>
            (index is null || rights.Names.Any(pattern => Privileges.Matches(pattern, index)))
            && rights.Privileges.Any(privilege => Privileges.Grants(privilege, action)));
}
