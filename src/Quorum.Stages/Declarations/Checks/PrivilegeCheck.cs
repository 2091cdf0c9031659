using Quorum.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Declarations.Checks;

/// <summary>Holds the privileges of a declared role against those of its version.</summary>
internal static class PrivilegeCheck
{
    /// <summary>Templates belong to the cluster, although their actions are named like those of indices.</summary>
    private static readonly string[] ClusterActions =
        ["cluster:", "indices:admin/template/", "indices:admin/index_template/"];

    private static readonly string[] IndexActions = ["indices:"];

    /// <summary>A problem is not certain if the version is newer than its list, and may have the privilege.</summary>
    public static IEnumerable<(Problem Problem, bool IsCertain)> Problems(Definition role)
    {
        var version = role.Version ?? ChangeableSettings.Newest;
        var known = KnownPrivileges.For(version);
        var isListed = version <= known.List.Version;

        var ofCluster =
            from name in JsonTree.Texts(role.Body["cluster"])
            select Judge(name, "cluster privilege", known.OfCluster, ClusterActions);
        var ofIndices =
            from name in RoleReview.IndexRights(role.Body).SelectMany(rights => JsonTree.Texts(rights?["privileges"]))
            select Judge(name, "index privilege", known.OfIndices, IndexActions);
        return ofCluster.Concat(ofIndices).OfType<(Problem, bool)>();

        (Problem, bool)? Judge(string given, string what, Vocabulary names, string[] actions)
        {
            var name = given.ToLowerInvariant();
            var isAction = Array.Exists(actions, start => name.StartsWith(start, StringComparison.Ordinal));
            if (isAction || names.Has(name)) return null;

            var meant = names.Meant(name);
            if (meant is not null) return (new($"{given} is no {what}", $"did you mean {meant}?"), true);

            var list = Advice.To("Curl", "/_security/privilege/_builtin").With("--curl-as", "elastic");
            var problem = $"{given} is no {what} of Elasticsearch {(isListed ? version : known.List.Version)}";
            return (new(problem, $"check its spelling: {list} lists those of the cluster"), isListed);
        }
    }
}
