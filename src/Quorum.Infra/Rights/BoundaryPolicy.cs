using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Components;

/// <summary>Writes the rights of several roles into one policy. A role has only one boundary, so it cannot be cut in two.</summary>
internal static class BoundaryPolicy
{
    public static string Of(IEnumerable<Statement> rights)
    {
        var joined = Joined(rights).ToList();
        var needed = joined.Select(statement => WithoutRepeats(statement, joined)).Where(statement => statement.Resources.Length > 0);
        return Document(needed.Select(Shortened));
    }

    /// <summary>The same rights in fewer statements, because IAM takes 6144 characters.</summary>
    private static IEnumerable<Statement> Joined(IEnumerable<Statement> statements) => statements
        .GroupBy(statement => Document(statement with { Because = null, Actions = [] }))
        .Select(same => same.First() with { Actions = [.. same.SelectMany(each => each.Actions).Distinct()] })
        .GroupBy(statement => Document(statement with { Because = null, Resources = [] }))
        .Select(same => same.First() with { Resources = [.. same.SelectMany(each => each.Resources).Distinct()] });

    /// <summary>The role's own policy has every reason. The boundary repeats only those that explain a wildcard.</summary>
    private static Statement Shortened(Statement statement) =>
        statement.Actions.Concat(statement.Resources).Any(item => item.Contains('*')) ? statement : statement with { Because = null };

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

    private static bool Covers(string pattern, string resource) =>
        pattern == resource || (pattern.EndsWith('*') && resource.StartsWith(pattern[..^1], StringComparison.Ordinal));
}
