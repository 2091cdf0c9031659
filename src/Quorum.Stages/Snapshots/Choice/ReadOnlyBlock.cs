using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>Changes read-only indices. A restore keeps the read-only block, which also prevents alias and settings changes.</summary>
internal static class ReadOnlyBlock
{
    private const string Setting = "index.blocks.read_only";

    /// <summary>Applies a change, and temporarily removes the index's read-only block if there is one.</summary>
    public static async Task LiftedAsync(
        ElasticsearchClient client, IndexSettings index, Func<Task> change, CancellationToken cancellation)
    {
        if (!index.IsOn(Setting))
        {
            await change();
            return;
        }

        await SetAsync(client, index, Setting, "false", cancellation);
        try
        {
            await change();
        }
        finally
        {
            await SetAsync(client, index, Setting, "true", CancellationToken.None);
        }
    }

    /// <param name="value">Null removes the setting.</param>
    public static Task SetAsync(
        ElasticsearchClient client,
        IndexSettings index,
        string setting,
        string? value,
        CancellationToken cancellation) =>
        client.DefineAsync($"/{Uri.EscapeDataString(index.Name)}/_settings", new() { [setting] = value }, cancellation);
}
