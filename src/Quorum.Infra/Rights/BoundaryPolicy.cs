using Quorum.Infra.Components;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Rights;

/// <summary>
/// Writes the rights of several roles into one policy. A role has only one boundary, so the policy cannot be split.
/// </summary>
internal static class BoundaryPolicy
{
    public static string Of(IEnumerable<Statement> rights)
    {
        var joined = Joined(rights).ToList();
        var needed = joined
            .Select(statement => WithoutRepeats(statement, joined))
            .Where(statement => statement.Resources.Length > 0);
        return Document(needed.Select(Shortened));
    }

    /// <summary>Merges the rights into fewer statements, because IAM limits a policy to 6144 characters.</summary>
    private static IEnumerable<Statement> Joined(IEnumerable<Statement> statements) =>
        MergeResources(MergeActions(statements));

    /// <summary>Merges statements that differ only in their actions and reasons.</summary>
    private static IEnumerable<Statement> MergeActions(IEnumerable<Statement> statements) => statements
        .GroupBy(statement => Document(statement with { Because = null, Actions = [] }))
        .Select(same => same.First() with { Actions = [.. same.SelectMany(each => each.Actions).Distinct()] });

    /// <summary>Merges statements that differ only in their resources and reasons.</summary>
    private static IEnumerable<Statement> MergeResources(IEnumerable<Statement> statements) => statements
        .GroupBy(statement => Document(statement with { Because = null, Resources = [] }))
        .Select(same => same.First() with { Resources = [.. same.SelectMany(each => each.Resources).Distinct()] });

    /// <summary>Drops a reason unless it explains a wildcard. The role's own policy has every reason.</summary>
    private static Statement Shortened(Statement statement)
    {
        var hasWildcard = statement.Actions.Concat(statement.Resources).Any(item => item.Contains('*'));
        return hasWildcard ? statement : statement with { Because = null };
    }

    /// <summary>Leaves out the resources on which another statement allows the same actions and more.</summary>
    private static Statement WithoutRepeats(Statement statement, List<Statement> all)
    {
        var covering = all
            .Where(other => other.Effect == statement.Effect && other.Conditions.Length == 0)
            .Where(other => other.Actions.ToHashSet().IsProperSupersetOf(statement.Actions))
            .SelectMany(other => other.Resources)
            .ToList();
        var left = statement.Resources.Where(resource => !covering.Exists(pattern => Covers(pattern, resource)));
        return statement with { Resources = [.. left] };
    }

    private static bool Covers(string pattern, string resource)
    {
        if (pattern == resource) return true;
        return pattern.EndsWith('*') && resource.StartsWith(pattern[..^1], StringComparison.Ordinal);
    }
}
