using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Archived index settings. A restore adds the prefix "archived." to settings that the nodes do not recognize. The index then rejects every
// settings update that does not remove the archived settings.
public sealed partial class Rest
{
    private const string ArchivedPrefix = "archived.";

    private static bool IsArchived(string key) => key.StartsWith(ArchivedPrefix, StringComparison.Ordinal);

    private static string ArchivedIfUnknown(RestCall call, string key)
    {
        var keepsName = IsArchived(key) || FixedSettings.Contains(key) || key == ProvidedName || !IsUnknownSetting(call, key);
        return keepsName ? key : ArchivedPrefix + key;
    }

    /// <summary>Extracts the entries that delete archived settings from a settings update.</summary>
    /// <returns>The names of the settings to delete, which can contain wildcards.</returns>
    private static List<string> TakeArchivedRemovals(Dictionary<string, string?> changes)
    {
        const string indexPrefix = "index.";
        var keys = changes.Keys.Where(key => changes[key] is null && IsArchived(key[indexPrefix.Length..])).ToList();
        foreach (var key in keys) changes.Remove(key);
        return keys.ConvertAll(key => key[indexPrefix.Length..]);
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
