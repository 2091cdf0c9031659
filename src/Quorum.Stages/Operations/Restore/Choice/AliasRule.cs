using System.Text.RegularExpressions;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore.Choice;

/// <summary>
/// Keeps a restore from changing the aliases that other indices now use. A snapshot's aliases cannot be read in advance, so Quorum guesses
/// from the index names: if an alias points to shop-v2, then shop-v1 is restored without aliases.
/// </summary>
/// <remarks>If the guess misses a conflict, Quorum removes the restored index from that alias as soon as the restore has begun.</remarks>
/// <param name="currentAliases">The indices and data streams that each alias currently points to.</param>
/// <param name="restored">The indices and data streams to restore.</param>
internal sealed partial class AliasRule(IReadOnlyDictionary<string, string[]> currentAliases, IReadOnlySet<string> restored)
{
    private readonly Dictionary<string, string[]> _aliasesInUse = currentAliases
        .Select(alias => KeyValuePair.Create(alias.Key, alias.Value.Where(name => !restored.Contains(name)).ToArray()))
        .Where(alias => alias.Value.Length > 0)
        .OrderBy(alias => alias.Key, StringComparer.Ordinal)
        .ToDictionary();

    public bool HasAliasesInUse => _aliasesInUse.Count > 0;

    /// <summary>The aliases that applications currently use, without the internal aliases of Elasticsearch and Kibana.</summary>
    public string[] ApplicationAliases => [.. _aliasesInUse.Keys.Where(RestoreSelection.IsUserData)];

    public static AliasRule For(RestorePlan plan) =>
        new(plan.Target.Aliases, plan.Indices.Select(RestoreSelection.NameOf).ToHashSet());

    /// <summary>Returns the lines about aliases for the printed restore plan.</summary>
    public static IEnumerable<string> Lines(RestorePlan plan)
    {
        if (plan.Request.Prefix != "") yield break;

        var rule = For(plan);
        var namesByConflict = plan.Pending
            .Select(RestoreSelection.NameOf)
            .Distinct()
            .ToLookup(name => rule.Describe(rule.AliasesMovedFrom(name)));
        foreach (var names in namesByConflict.Where(names => names.Key != ""))
            yield return $"  aliases are not restored for {Words.ShortList(names)}, because {names.Key}";

        var appAliases = rule.ApplicationAliases;
        if (appAliases is [] || !namesByConflict.Contains("")) yield break;

        yield return $"  aliases are restored, except these, which other indices now use: {Words.ShortList(appAliases)}";
        yield return "          Elasticsearch may restore these too; Quorum undoes that at once, but requests to them can briefly fail";
        yield return "          to avoid this, restore under other names with --restore-prefix";
        yield return $"          or first stop the shippers that write to {Words.ShortList(appAliases)}: "
            + "Beats and Logstash drop rejected events";
    }

    /// <summary>
    /// Guesses which aliases have moved from the named index to another version of it. Two indices count as versions of each other if their
    /// names differ only in a suffix, such as shop-v1 and shop-v2.
    /// </summary>
    public string[] AliasesMovedFrom(string name)
    {
        var stem = UnversionedName(name);
        return [.. _aliasesInUse.Where(alias => HasMoved(alias.Key, alias.Value)).Select(alias => alias.Key)];

        // A numbered alias probably belongs to just one index. For example, if alias t2 points to index tenant-2, do not conclude that the
        // alias has moved there from tenant-1.
        bool HasMoved(string alias, string[] targets)
        {
            var isPartOfName = name.Contains(alias.TrimStart('.'), StringComparison.Ordinal);
            var mayCoverAllVersions = isPartOfName || !alias.Any(char.IsAsciiDigit);
            return alias == stem || (mayCoverAllVersions && targets.Any(target => UnversionedName(target) == stem));
        }
    }

    /// <summary>Returns the existing aliases to which the restore has added the index.</summary>
    /// <param name="aliasesAfterRestore">The aliases after the restore has begun.</param>
    public string[] JoinedAliases(string name, IReadOnlyDictionary<string, string[]> aliasesAfterRestore) =>
        [.. _aliasesInUse.Keys.Where(alias => aliasesAfterRestore.GetValueOrDefault(alias, []).Contains(name))];

    /// <summary>Returns a text such as <c>alias shop now points to shop-v2</c>, or an empty string if there are no aliases.</summary>
    public string Describe(IEnumerable<string> aliases) =>
        string.Join("; ", aliases.Select(alias => $"alias {alias} now points to {Words.ShortList(_aliasesInUse[alias])}"));

    private static string UnversionedName(string name) => VersionSuffix().Replace(name, "");

    [GeneratedRegex(@"([-_.]v?\d+|[-_.](blue|green|old|new|reindexed)|v?\d+)+\z", RegexOptions.NonBacktracking)]
    private static partial Regex VersionSuffix();
}
