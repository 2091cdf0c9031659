using Quorum.Base.Input.Values;
using Quorum.Features.Declarations.Known;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Checks that a declared role uses only privileges that exist in the Elasticsearch version.</summary>
internal static class PrivilegeCheck
{
    /// <summary>
    /// The prefixes of cluster actions. Template actions are cluster actions, although their names begin with "indices:".
    /// </summary>
    private static readonly string[] ClusterActionPrefixes =
        ["cluster:", "indices:admin/template/", "indices:admin/index_template/"];

    private static readonly string[] IndexActionPrefixes = ["indices:"];

    /// <summary>
    /// Returns a problem for each unknown privilege. If Elasticsearch is newer than Quorum's list of privileges, the privilege may be
    /// valid, so the problem is marked as uncertain.
    /// </summary>
    public static IEnumerable<(Problem Problem, bool IsCertain)> Problems(Definition role)
    {
        var version = role.Version ?? ChangeableSettings.NewestVersion;
        var known = KnownPrivileges.For(version);
        var isVersionKnown = version <= known.List.Version;

        var clusterProblems =
            from name in JsonTree.Texts(role.Body["cluster"])
            select Evaluate(name, "cluster privilege", known.ClusterPrivileges, ClusterActionPrefixes);
        var indexProblems =
            from name in RoleReview.IndexPermissions(role.Body).SelectMany(entry => JsonTree.Texts(entry?["privileges"]))
            select Evaluate(name, "index privilege", known.IndexPrivileges, IndexActionPrefixes);
        return clusterProblems.Concat(indexProblems).OfType<(Problem, bool)>();

        (Problem, bool)? Evaluate(string privilege, string privilegeKind, Vocabulary names, string[] actionPrefixes)
        {
            var name = privilege.ToLowerInvariant();
            var isAction = Array.Exists(actionPrefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));
            if (isAction || names.Contains(name)) return null;

            var suggestion = names.Suggest(name);
            if (suggestion is not null) return (new($"{privilege} is not a known {privilegeKind}", $"did you mean {suggestion}?"), true);

            var listCommand = Advice.To("Curl", "/_security/privilege/_builtin").With("--curl-as", "elastic");
            var problem = $"{privilege} is not a known {privilegeKind} in Elasticsearch {(isVersionKnown ? version : known.List.Version)}";
            return (new(problem, $"check its spelling; to list the valid privileges, run {listCommand}"), isVersionKnown);
        }
    }
}
