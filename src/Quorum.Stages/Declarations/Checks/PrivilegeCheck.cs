using Quorum.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Declarations.Checks;

/// <summary>Checks that a declared role uses only privileges that exist in the Elasticsearch version.</summary>
internal static class PrivilegeCheck
{
    /// <summary>
    /// The prefixes of cluster actions. Template actions are cluster actions, although their names begin with "indices:".
    /// </summary>
    private static readonly string[] ClusterActions =
        ["cluster:", "indices:admin/template/", "indices:admin/index_template/"];

    private static readonly string[] IndexActions = ["indices:"];

    /// <summary>
    /// Returns a problem for each unknown privilege. If Elasticsearch is newer than Quorum's list of privileges, the privilege may be
    /// valid, so the problem is marked as uncertain.
    /// </summary>
    public static IEnumerable<(Problem Problem, bool IsCertain)> Problems(Definition role)
    {
        var version = role.Version ?? ChangeableSettings.Newest;
        var known = KnownPrivileges.For(version);
        var isListed = version <= known.List.Version;

        var ofCluster =
            from name in JsonTree.Texts(role.Body["cluster"])
            select Evaluate(name, "cluster privilege", known.ClusterPrivileges, ClusterActions);
        var ofIndices =
            from name in RoleReview.IndexPermissions(role.Body).SelectMany(entry => JsonTree.Texts(entry?["privileges"]))
            select Evaluate(name, "index privilege", known.IndexPrivileges, IndexActions);
        return ofCluster.Concat(ofIndices).OfType<(Problem, bool)>();

        (Problem, bool)? Evaluate(string given, string what, Vocabulary names, string[] actions)
        {
            var name = given.ToLowerInvariant();
            var isAction = Array.Exists(actions, start => name.StartsWith(start, StringComparison.Ordinal));
            if (isAction || names.Contains(name)) return null;

            var suggestion = names.Suggest(name);
            if (suggestion is not null) return (new($"{given} is not a known {what}", $"did you mean {suggestion}?"), true);

            var list = Advice.To("Curl", "/_security/privilege/_builtin").With("--curl-as", "elastic");
            var problem = $"{given} is not a known {what} in Elasticsearch {(isListed ? version : known.List.Version)}";
            return (new(problem, $"check its spelling; to list the valid privileges, run {list}"), isListed);
        }
    }
}
