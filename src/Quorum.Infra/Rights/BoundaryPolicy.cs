using Quorum.Infra.Components;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Rights;

/// <summary>
/// Merges several roles' permissions into one boundary policy. The policy cannot be split, because a role has only one boundary.
/// </summary>
internal static class BoundaryPolicy
{
    public static string Of(IEnumerable<Statement> permissions)
    {
        var merged = MergeStatements(permissions).ToList();
        var needed = merged
            .Select(statement => WithoutCoveredResources(statement, merged))
            .Where(statement => statement.Resources.Length > 0);
        return Document(needed.Select(WithoutOptionalSid));
    }

    /// <summary>Merges the permissions into fewer statements, because IAM limits a policy to 6144 characters.</summary>
    private static IEnumerable<Statement> MergeStatements(IEnumerable<Statement> statements) =>
        MergeResources(MergeActions(statements));

    /// <summary>Merges statements that differ only in their actions and Sids.</summary>
    private static IEnumerable<Statement> MergeActions(IEnumerable<Statement> statements) => statements
        .GroupBy(statement => Document(statement with { Because = null, Actions = [] }))
        .Select(group => group.First() with { Actions = [.. group.SelectMany(each => each.Actions).Distinct()] });

    /// <summary>Merges statements that differ only in their resources and Sids.</summary>
    private static IEnumerable<Statement> MergeResources(IEnumerable<Statement> statements) => statements
        .GroupBy(statement => Document(statement with { Because = null, Resources = [] }))
        .Select(group => group.First() with { Resources = [.. group.SelectMany(each => each.Resources).Distinct()] });

    /// <summary>
    /// Removes a statement's Sid to keep the boundary policy small. A statement with a wildcard keeps its Sid, because the Sid tells
    /// reviewers why the wildcard is needed.
    /// </summary>
    private static Statement WithoutOptionalSid(Statement statement)
    {
        var hasWildcard = statement.Actions.Concat(statement.Resources).Any(item => item.Contains('*'));
        return hasWildcard ? statement : statement with { Because = null };
    }

    /// <summary>Removes from a statement the resources that a broader statement already covers.</summary>
    private static Statement WithoutCoveredResources(Statement statement, List<Statement> all)
    {
        var coveringPatterns = all
            .Where(other => other.Effect == statement.Effect && other.Conditions.Length == 0)
            .Where(other => other.Actions.ToHashSet().IsProperSupersetOf(statement.Actions))
            .SelectMany(other => other.Resources)
            .ToList();
        var uncoveredResources = statement.Resources.Where(resource => !coveringPatterns.Exists(pattern => Covers(pattern, resource)));
        return statement with { Resources = [.. uncoveredResources] };
    }

    private static bool Covers(string pattern, string resource)
    {
        if (pattern == resource) return true;
        return pattern.EndsWith('*') && resource.StartsWith(pattern[..^1], StringComparison.Ordinal);
    }
}
