using System.Text.Json.Nodes;
using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Removes archived settings from restored indices. Elasticsearch restores an unknown setting as <c>archived.NAME</c>. The setting has no
/// effect, but the index then rejects all settings updates, including the removal of a block.
/// </summary>
internal static class ArchivedSettings
{
    private const string Prefix = "archived.";

    public static async Task ClearAsync(
        ElasticsearchClient client, IEnumerable<IndexSettings> indices, Action<string> warn, CancellationToken cancellation)
    {
        var affected = indices.Where(index => NamesIn(index).Any()).ToList();
        if (affected.Count == 0) return;

        var changes = affected.Select(index => (index, new JsonObject { [$"{Prefix}*"] = null }));
        await ReadOnlyBlock.ChangeSettingsAsync(client, changes, cancellation);

        var settings = RestoreSelection.Listed(affected.SelectMany(NamesIn).Distinct());
        var changed = RestoreSelection.Listed(affected.Select(index => index.Name));
        warn($"settings that this cluster does not recognize were removed from {changed}: {settings}");
    }

    private static IEnumerable<string> NamesIn(IndexSettings index) =>
        index.All.Keys.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(name => name[Prefix.Length..]);
}
