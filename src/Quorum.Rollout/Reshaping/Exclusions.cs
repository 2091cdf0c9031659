using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Rollout.Observing.NodeNames;

namespace Quorum.Rollout.Reshaping;

/// <summary>Computes the writes that change <c>exclude._name</c> and keep the cluster's other exclusions in effect.</summary>
/// <remarks>
/// Elasticsearch rebuilds its exclusions from the settings that a request has changed, and drops the rest (elasticsearch#55815). So each
/// write must change every exclusion. During a drain each one gets a stamp, which is a pattern that matches no node, and the last write
/// removes the stamps. A stamp has a hash of all exclusions, and so also reveals that somebody else has changed one.
/// </remarks>
/// <param name="stored">The exclusions in the cluster settings, by their full names.</param>
/// <param name="fileSettings">The exclusions in <c>elasticsearch.yml</c>. They are copied to the cluster settings during a drain.</param>
internal sealed class Exclusions(IReadOnlyDictionary<string, string> stored, IReadOnlyDictionary<string, string> fileSettings)
{
    public const string Prefix = "cluster.routing.allocation.exclude.", NameSetting = NodeNames.Setting;

    /// <summary>The filters for IP addresses accept other text only if it has a wildcard.</summary>
    private const string StampPrefix = "*.by-quorum-";

    /// <summary>The node names in the cluster setting.</summary>
    public string[] Names => Items(WithoutStamp(stored.GetValueOrDefault(NameSetting, "")));

    /// <summary>True if an exclusion may have been switched off during a drain, or if stamps remain after one.</summary>
    public bool NeedRepair => WritesFor(Names).Count > 0;

    public static bool Includes(string setting) => setting.StartsWith(Prefix, StringComparison.Ordinal);

    public static string WithoutStamp(string list) => string.Join(',', list.Split(',').Where(item => !IsStamp(item)));

    /// <param name="isForced">Whether to put all exclusions into effect again even if the names stay the same.</param>
    /// <returns>The settings of each request, in order. A null value resets a setting.</returns>
    public List<Dictionary<string, string?>> WritesFor(IReadOnlyList<string> names, bool isForced = false)
    {
        var wanted = DesiredExclusions(names);
        var stamped = Enumerable.Range(0, wanted.Count + 1).Select(variant => AddStamp(wanted, variant));

        var hasOnlyNameFilter = fileSettings.Count == 0 && wanted.All(each => each.Setting == NameSetting);
        if (OwnNames(names).Any() && !hasOnlyNameFilter)
            return !isForced && stamped.Any(IsStored) ? [] : [stamped.First(ChangesAll)];

        var unstampedWrite = wanted.ToDictionary(each => each.Setting, each => each.IsCopiedFromFile ? null : each.Text);
        if (IsStored(unstampedWrite) && (hasOnlyNameFilter || !isForced)) return [];

        return ChangesAll(unstampedWrite) ? [unstampedWrite] : [stamped.First(ChangesAll), unstampedWrite];
    }

    private List<Exclusion> DesiredExclusions(IReadOnlyList<string> names)
    {
        var others =
            from setting in stored.Keys.Union(fileSettings.Keys).Except([NameSetting]).Order(StringComparer.Ordinal)
            select new Exclusion(setting, TextOf(setting), IsCopiedFromFile(setting));
        return [DesiredNameExclusion(names), .. others];
    }

    /// <summary>Adds and removes names without touching the spaces and the order of the rest.</summary>
    private Exclusion DesiredNameExclusion(IReadOnlyList<string> names)
    {
        var text = TextOf(NameSetting);
        var removed = Names.Except(names).ToList();
        var kept = (text?.Split(',') ?? []).Where(item => !removed.Contains(item.Trim()));
        List<string> items = [.. kept, .. names.Except(Items(text ?? ""))];
        if (items is []) return new(NameSetting, fileSettings.GetValueOrDefault(NameSetting), IsCopiedFromFile: true);

        var edited = string.Join(',', items);
        var addsOnlyQuorumNames = !ForeignItems(edited).Except(ForeignItems(text ?? "")).Any();
        return new(NameSetting, edited, IsCopiedFromFile(NameSetting) && addsOnlyQuorumNames);
    }

    private string? TextOf(string setting) => stored.TryGetValue(setting, out var text) && !text.Split(',').All(IsStamp)
        ? WithoutStamp(text)
        : fileSettings.GetValueOrDefault(setting);

    /// <summary>Returns true if the team's part of an exclusion comes from <c>elasticsearch.yml</c>.</summary>
    private bool IsCopiedFromFile(string setting)
    {
        if (!stored.TryGetValue(setting, out var text)) return fileSettings.ContainsKey(setting);
        if (Array.Find(Items(text), IsStamp) is { } stamp)
            return stamp.EndsWith(FileCopyMark(WithoutStamp(text)), StringComparison.Ordinal);

        // Earlier releases copied the names without a stamp.
        var quorumNames = OwnNames(Items(text)).ToList();
        return quorumNames.Count > 0
            && fileSettings.TryGetValue(setting, out var fileValue)
            && ForeignItems(text).SequenceEqual(Items(fileValue).Except(quorumNames));
    }

    private bool IsStored(Dictionary<string, string?> write) => write.All(each => stored.GetValueOrDefault(each.Key) == each.Value);

    /// <summary>Returns true if Elasticsearch would see a change in every exclusion that is not empty.</summary>
    private bool ChangesAll(Dictionary<string, string?> write) => write.All(each =>
    {
        var fileValue = fileSettings.GetValueOrDefault(each.Key, "");
        var after = Items(each.Value ?? fileValue);
        return after is [] || !after.SequenceEqual(Items(stored.GetValueOrDefault(each.Key, fileValue)));
    });

    /// <param name="variant">Makes a write differ from the previous one when the exclusions are the same.</param>
    private static Dictionary<string, string?> AddStamp(List<Exclusion> all, int variant)
    {
        var stamp = StampPrefix + ShortHash.Of(all.Select(each => $"{each.Setting}={each.Text}")) + variant;
        return all.ToDictionary(each => each.Setting, WithStamp);

        string? WithStamp(Exclusion each)
        {
            if (Items(each.Text ?? "") is []) return each.IsCopiedFromFile ? null : each.Text;

            // Elasticsearch allows a trailing comma in a list of addresses, but no empty item before the stamp.
            var items = each.Text!.TrimEnd(',');
            return $"{items},{stamp}{(each.IsCopiedFromFile ? FileCopyMark(each.Text) : "")}{each.Text[items.Length..]}";
        }
    }

    /// <summary>Has a hash of the copied items, because a copy that the team has edited must stay after the drain.</summary>
    private static string FileCopyMark(string list) => $"-copy-{ShortHash.Of(ForeignItems(list))}";

    private static IEnumerable<string> ForeignItems(string list) =>
        Items(list).Except(OwnNames(Items(list)).SelectMany(WithOwnerMarker));

    private static bool IsStamp(string item) => item.TrimStart().StartsWith(StampPrefix, StringComparison.Ordinal);

    /// <param name="Text">The value without a stamp, or null if there is none.</param>
    /// <param name="IsCopiedFromFile">Whether the cluster setting is reset when the drain ends.</param>
    private sealed record Exclusion(string Setting, string? Text, bool IsCopiedFromFile);
}
