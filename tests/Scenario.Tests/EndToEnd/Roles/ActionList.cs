namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>An action that a role allows.</summary>
/// <param name="Scope"><see cref="Cluster"/> for a cluster action, or the kind of index: own, other or system.</param>
internal sealed record Grant(string Role, string Scope, string Action)
{
    public const string Cluster = "cluster";
}

/// <summary>Parses <c>actions.txt</c>. The format is described at the top of that file.</summary>
internal static class ActionList
{
    public const string File = NodeActions.Folder + "/actions.txt";

    public static HashSet<Grant> Parse(IEnumerable<string> lines)
    {
        var grants = new HashSet<Grant>();
        List<(string Role, string Scope)> roleScopes = [];
        foreach (var line in lines)
        {
            var words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is []) continue;

            if (words[0] == "=")
            {
                roleScopes = [.. words[1..].SelectMany(ParseRoleScopes)];
                continue;
            }

            var actions = words.Length == 1 ? words : words[1..].Select(suffix => words[0] + suffix);
            grants.UnionWith(from action in actions from scope in roleScopes select new Grant(scope.Role, scope.Scope, action));
        }
        return grants;
    }

    private static IEnumerable<(string Role, string Scope)> ParseRoleScopes(string word)
    {
        var parts = word.Split('@');
        string[] scopes = parts.Length == 1 ? [Grant.Cluster] : parts[1].Split('+');
        return scopes.Select(scope => (parts[0], scope));
    }
}
