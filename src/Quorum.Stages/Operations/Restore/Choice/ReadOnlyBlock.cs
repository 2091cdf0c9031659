using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Operations.Restore.Choice;

/// <summary>Changes read-only indices. A restore keeps the read-only block, which also prevents alias and settings changes.</summary>
internal static class ReadOnlyBlock
{
    private const string Setting = "index.blocks.read_only";

    /// <summary>Applies a change, and temporarily removes the index's read-only block if there is one.</summary>
    public static async Task RunUnblockedAsync(
        ElasticsearchClient client, IndexSettings index, Func<Task> change, CancellationToken cancellation)
    {
        if (!index.IsOn(Setting))
        {
            await change();
            return;
        }

        await SetAsync(client, index, "false", cancellation);
        try
        {
            await change();
        }
        finally
        {
            await SetAsync(client, index, "true", CancellationToken.None);
        }
    }

    /// <summary>Changes settings without lifting the block. Indices with the same change share a request.</summary>
    public static Task ChangeSettingsAsync(
        ElasticsearchClient client, IEnumerable<(IndexSettings Index, JsonObject Change)> changes, CancellationToken cancellation)
    {
        // A read-only index only accepts a settings update that includes the read-only block itself.
        var all = changes.ToList();
        foreach (var (_, change) in all.Where(each => each.Index.IsOn(Setting))) change[Setting] = true;
        return client.ChangeSettingsOfAsync(all.Select(each => (each.Index.Name, each.Change)), cancellation);
    }

    private static Task SetAsync(ElasticsearchClient client, IndexSettings index, string value, CancellationToken cancellation) =>
        client.PutOrDeleteDefinitionAsync($"/{Uri.EscapeDataString(index.Name)}/_settings", new() { [Setting] = value }, cancellation);
}
