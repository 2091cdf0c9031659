namespace Quorum.Stories.Real.Roles;

/// <summary>One thing that a role may do.</summary>
/// <param name="Place"><see cref="Cluster"/>, or which kind of index: own, other or system.</param>
internal sealed record Grant(string Role, string Place, string Action)
{
    public const string Cluster = "cluster";
}

/// <summary>Reads <c>actions.txt</c>, whose head describes its form.</summary>
internal static class ActionList
{
    public const string File = NodeActions.Folder + "/actions.txt";

    public static HashSet<Grant> Parse(IEnumerable<string> lines)
    {
        var grants = new HashSet<Grant>();
        List<(string Role, string Place)> holders = [];
        foreach (var line in lines)
        {
            var words = line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words is []) continue;

            if (words[0] == "=")
            {
                holders = [.. words[1..].SelectMany(Holders)];
                continue;
            }

            var actions = words.Length == 1 ? words : words[1..].Select(ending => words[0] + ending);
            grants.UnionWith(from action in actions from holder in holders select new Grant(holder.Role, holder.Place, action));
        }
        return grants;
    }

    private static IEnumerable<(string Role, string Place)> Holders(string word)
    {
        var parts = word.Split('@');
        string[] places = parts.Length == 1 ? [Grant.Cluster] : parts[1].Split('+');
        return places.Select(place => (parts[0], place));
    }
}
