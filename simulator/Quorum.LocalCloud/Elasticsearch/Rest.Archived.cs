using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// A restore keeps a setting that the nodes do not know under another name. The index then takes no change that leaves it there.
public sealed partial class Rest
{
    private const string ArchivedPrefix = "archived.";

    private static bool IsArchived(string key) => key.StartsWith(ArchivedPrefix, StringComparison.Ordinal);

    private static string ArchivedIfUnknown(RestCall call, string key)
    {
        var stays = IsArchived(key) || FixedSettings.Contains(key) || key == ProvidedName || !IsUnknownSetting(call, key);
        return stays ? key : ArchivedPrefix + key;
    }

    /// <summary>Takes the removals of archived settings out of a request's changes.</summary>
    /// <returns>Their names, which may have wildcards.</returns>
    private static List<string> TakeArchivedRemovals(Dictionary<string, string?> changes)
    {
        const string added = "index.";
        var keys = changes.Keys.Where(key => changes[key] is null && IsArchived(key[added.Length..])).ToList();
        foreach (var key in keys) changes.Remove(key);
        return keys.ConvertAll(key => key[added.Length..]);
    }

    private static Dictionary<string, string?> WithArchivedRemoved(
        IndexState index, Dictionary<string, string?> changes, List<string> removals)
    {
        var all = new Dictionary<string, string?>(changes);
        foreach (var key in index.Settings.Keys.Where(IsArchived))
        {
            if (!Matches(removals, key)) throw RestError.Argument($"unknown setting [{key}] {NodeSettings.PleaseCheck}");

            all[key] = null;
        }

        return all;
    }
}
