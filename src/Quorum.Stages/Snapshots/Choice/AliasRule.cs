using System.Text.RegularExpressions;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Decides which aliases a restored index gets: an alias that exists today stays as it is. Elasticsearch shows a
/// snapshot's aliases only by putting them into effect. So an index whose alias has evidently moved on comes without
/// any, and every other index loses today's aliases as soon as they show.
/// </summary>
/// <param name="today">The indices and data streams of each alias.</param>
/// <param name="restored">The indices and data streams that come back.</param>
internal sealed partial class AliasRule(IReadOnlyDictionary<string, string[]> today, IReadOnlySet<string> restored)
{
    private readonly Dictionary<string, string[]> _inUse = today
        .Select(alias => KeyValuePair.Create(alias.Key, alias.Value.Where(name => !restored.Contains(name)).ToArray()))
        .Where(alias => alias.Value.Length > 0)
        .OrderBy(alias => alias.Key, StringComparer.Ordinal)
        .ToDictionary();

    public bool HasAny => _inUse.Count > 0;

    /// <summary>Today's aliases that applications use, without those of Elasticsearch and Kibana.</summary>
    public string[] OfApplications => [.. _inUse.Keys.Where(RestoreSelection.IsUserData)];

    public static AliasRule For(RestorePlan plan) =>
        new(plan.Site.Aliases, plan.Indices.Select(RestoreSelection.NameOf).ToHashSet());

    /// <summary>Returns what the plan says about aliases.</summary>
    public static IEnumerable<string> Lines(RestorePlan plan)
    {
        if (plan.Request.Prefix != "") yield break;

        var rule = For(plan);
        var byMoved = plan.Pending
            .Select(RestoreSelection.NameOf)
            .Distinct()
            .ToLookup(name => rule.Describe(rule.MovedFrom(name)));
        foreach (var names in byMoved.Where(names => names.Key != ""))
            yield return $"  aliases {RestoreSelection.Listed(names)} will get none, because today {names.Key}";

        var visible = rule.OfApplications;
        if (visible is [] || !byMoved.Contains("")) yield break;

        yield return $"  aliases come back, except those that are in use today: {RestoreSelection.Listed(visible)}";
        yield return "          if the snapshot has one of those, its requests fail for a moment; a prefix avoids that";
        yield return $"          or else stop the shippers of {RestoreSelection.Listed(visible)} first: they drop a refused line";
    }

    /// <summary>Returns today's aliases that are on another generation of the index, such as shop-v2.</summary>
    public string[] MovedFrom(string name)
    {
        var stem = Stem(name);
        return [.. _inUse.Where(alias => HasMoved(alias.Key, alias.Value)).Select(alias => alias.Key)];

        // An alias with a number of its own, such as t2 on tenant-2, belongs to that index alone.
        bool HasMoved(string alias, string[] holders)
        {
            var isPartOfName = name.Contains(alias.TrimStart('.'), StringComparison.Ordinal);
            var isShared = isPartOfName || !alias.Any(char.IsAsciiDigit);
            return alias == stem || (isShared && holders.Any(holder => Stem(holder) == stem));
        }
    }

    /// <summary>Returns today's aliases that the restored index has joined.</summary>
    /// <param name="now">The aliases after the restore has begun.</param>
    public string[] Joined(string name, IReadOnlyDictionary<string, string[]> now) =>
        [.. _inUse.Keys.Where(alias => now.GetValueOrDefault(alias, []).Contains(name))];

    /// <summary>Returns a text such as <c>shop is on shop-v2</c>, which is empty for no alias.</summary>
    public string Describe(IEnumerable<string> aliases) =>
        string.Join("; ", aliases.Select(alias => $"{alias} is on {RestoreSelection.Listed(_inUse[alias])}"));

    private static string Stem(string name) => Generation().Replace(name, "");

    [GeneratedRegex(@"([-_.]v?\d+|[-_.](blue|green|old|new|reindexed)|v?\d+)+\z", RegexOptions.NonBacktracking)]
    private static partial Regex Generation();
}
