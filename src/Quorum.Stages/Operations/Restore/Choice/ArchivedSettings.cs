using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Choice;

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

        var settings = Words.ShortList(affected.SelectMany(NamesIn).Distinct());
        var changed = Words.ShortList(affected.Select(index => index.Name));
        warn($"settings that this cluster does not recognize were removed from {changed}: {settings}");
    }

    /// <summary>
    /// Makes the first update of the cluster settings after a restore of the global state. That update archives the restored settings that
    /// the nodes do not know, which would then block every later update.
    /// </summary>
    public static async Task UpdateClusterAsync(
        ElasticsearchClient client, Dictionary<string, string?> changes, Action<string> warn, CancellationToken cancellation)
    {
        var reset = new Dictionary<string, string?> { [$"{Prefix}*"] = null };
        await client.PutSettingsAsync(changes.Concat(reset).ToDictionary(), cancellation);

        var archived = WithoutPrefix((await client.SettingsAsync(cancellation)).Persistent.Keys).ToList();
        if (archived is []) return;

        await client.PutSettingsAsync(reset, cancellation);
        warn($"restored cluster settings that this cluster does not recognize were removed: {Words.ShortList(archived)}");
    }

    private static IEnumerable<string> NamesIn(IndexSettings index) => WithoutPrefix(index.All.Keys);

    private static IEnumerable<string> WithoutPrefix(IEnumerable<string> settings) =>
        settings.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(name => name[Prefix.Length..]);
}
