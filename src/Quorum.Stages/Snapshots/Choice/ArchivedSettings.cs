using System.Text.Json.Nodes;
using Quorum.Elasticsearch;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// A restore keeps a setting that the nodes do not know as <c>archived.NAME</c>. It has no effect, but the index then
/// refuses every change of its settings, such as the end of a block.
/// </summary>
internal static class ArchivedSettings
{
    private const string Prefix = "archived.", ReadOnly = "index.blocks.read_only";

    public static async Task ClearAsync(
        ElasticsearchClient client, IEnumerable<IndexSettings> indices, Action<string> warn, CancellationToken cancellation)
    {
        var affected = indices.Where(index => NamesIn(index).Any()).ToList();
        if (affected.Count == 0) return;

        foreach (var names in affected.GroupBy(index => index.IsOn(ReadOnly), index => index.Name))
        {
            // A read-only index takes only a change that names its block.
            var change = new JsonObject { [$"{Prefix}*"] = null };
            if (names.Key) change[ReadOnly] = true;
            await client.ChangeSettingsOfAsync(names, change, cancellation);
        }

        var settings = RestoreSelection.Listed(affected.SelectMany(NamesIn).Distinct());
        warn($"{RestoreSelection.Listed(affected.Select(index => index.Name))} lost {settings}, which these nodes do not know");
    }

    private static IEnumerable<string> NamesIn(IndexSettings index) =>
        index.All.Keys.Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)).Select(name => name[Prefix.Length..]);
}
