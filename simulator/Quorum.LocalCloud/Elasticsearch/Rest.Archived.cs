using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// Archived settings. A restore adds the prefix "archived." to settings that the nodes do not recognize. The index then rejects every
// settings update that does not remove the archived settings. The same holds for cluster settings, but the next update archives those.
internal sealed partial class Rest
{
    private const string ArchivedPrefix = "archived.";

    private static bool IsArchived(string key) => key.StartsWith(ArchivedPrefix, StringComparison.Ordinal);

    private static string ArchivedIfUnknown(RestCall call, string key)
    {
        var keepsName = IsArchived(key) || FixedSettings.Contains(key) || key == ProvidedName || !IsUnknownSetting(call, key);
        return keepsName ? key : ArchivedPrefix + key;
    }

    private static Dictionary<string, string?> WithUnknownArchived(RestCall call, ClusterState state, Dictionary<string, string?> changes)
    {
        var removals = changes.Keys.Where(key => changes[key] is null).ToList();
        var all = new Dictionary<string, string?>(changes);
        foreach (var (key, value) in state.Persistent.Where(setting => !Matches(removals, setting.Key)))
        {
            if (IsArchived(key)) throw RestError.Argument($"unknown setting [{key}] {NodeSettings.PleaseCheck}");
            if (ClusterSettings.IsKnown(call, key)) continue;

            all[key] = null;
            all[ArchivedPrefix + key] = value;
        }

        return all;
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
