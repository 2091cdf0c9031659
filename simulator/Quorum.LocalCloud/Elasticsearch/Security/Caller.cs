namespace Quorum.LocalCloud.Elasticsearch.Security;

/// <summary>The user who sent a request, after the login.</summary>
/// <param name="Rights">Those of its roles that exist.</param>
public sealed record Caller(string Name, IReadOnlyList<string> Roles, IReadOnlyList<StoredRole> Rights)
{
    /// <summary>The API key that it logged in with; null after any other login.</summary>
    internal StoredApiKey? Key { get; init; }

    /// <summary>The owner of a key that has roles of its own. Such a key may do what both may.</summary>
    internal Caller? LimitedBy { get; init; }

    /// <summary>The user who logged in and asked to run as this one; null without run-as.</summary>
    internal string? RunBy { get; init; }

    /// <summary>As a refusal names the caller.</summary>
    internal string Description
    {
        get
        {
            if (Key is not null) return $"API key id [{Key.Id}] of user [{Name}]";

            var user = RunBy is null ? $"user [{Name}]" : $"user [{RunBy}] run as [{Name}]";
            return $"{user} with effective roles [{string.Join(",", Roles.Order(StringComparer.Ordinal))}]";
        }
    }

    /// <summary>What might give the caller more on a real node than here; null when all its rights are known.</summary>
    internal string? UnknownRights
    {
        get
        {
            var role = Roles.FirstOrDefault(ReservedRoles.HasUnknownRights);
            if (role is not null) return $"the rights of the built-in role {role}";

            var patterns = Rights.SelectMany(each => each.Indices.SelectMany(rights => rights.Names).Concat(each.RunAs));
            var pattern = patterns.FirstOrDefault(each => !NamePattern.Of(each).IsModelled);
            return pattern is null ? LimitedBy?.UnknownRights : $"the pattern {pattern} in a role";
        }
    }

    /// <param name="index">A name; null asks for an action on the cluster, or on any one index.</param>
    public bool May(string action, string? index = null) => RolesGrant(action, index) && (LimitedBy?.May(action, index) ?? true);

    internal bool MayRunAs(string user) =>
        Rights.SelectMany(role => role.RunAs).Any(pattern => NamePattern.Of(pattern).Matches(user)) && (LimitedBy?.MayRunAs(user) ?? true);

    internal bool MayAddFields(string index) => May(Privileges.AddFields, index);

    /// <summary>For the sake of old roles, the privileges that write documents also change mappings, but not a data stream's.</summary>
    private bool MayMapByOldRule(string? index)
    {
        var isOfStream = index is not null && Rest.StreamOf(index) is not null;
        return !isOfStream && On(index).Intersect(["create_doc", "create", "index", "write"]).Any();
    }

    private bool RolesGrant(string action, string? index)
    {
        if (action is Privileges.AddFields or "indices:admin/mapping/put" && MayMapByOldRule(index)) return true;

        var privileges = Privileges.IsOfCluster(action) ? Rights.SelectMany(role => role.Cluster) : On(index);
        return privileges.Any(privilege => Privileges.Grants(privilege, action));
    }

    /// <summary>The privileges on this index, or on any.</summary>
    private IEnumerable<string> On(string? index) =>
        Rights.SelectMany(role => role.Indices).Where(rights => index is null || Reach(rights, index)).SelectMany(each => each.Privileges);

    /// <summary>Rights on a data stream hold for its backing indices.</summary>
    private static bool Reach(StoredIndexRights rights, string index)
    {
        if (!rights.AllowRestrictedIndices && RestrictedIndices.Has(index)) return false;

        var stream = Rest.StreamOf(index);
        return rights.Names.Select(NamePattern.Of).Any(name => name.Matches(index) || (stream is not null && name.Matches(stream)));
    }
}
