namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The user who sent a request, after the login.</summary>
/// <param name="Rights">Those of its roles that exist.</param>
public sealed record Caller(string Name, IReadOnlyList<string> Roles, IReadOnlyList<StoredRole> Rights)
{
    /// <param name="index">A name or a pattern; null asks for an action on the cluster, or on any one index.</param>
    public bool May(string action, string? index = null) => Privileges.IsOfCluster(action)
        ? Rights.SelectMany(role => role.Cluster).Any(privilege => Privileges.Grants(privilege, action))
        : Rights.SelectMany(role => role.Indices).Any(rights =>
            (index is null || rights.Names.Any(pattern => Privileges.Matches(pattern, index)))
            && rights.Privileges.Any(privilege => Privileges.Grants(privilege, action)));
}
