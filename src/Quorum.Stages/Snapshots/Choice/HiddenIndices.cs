using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// A new Kibana makes hidden indices for its alerts, which roll over. In a restore of the whole cluster they give way
/// to the snapshot's as long as they are empty. Otherwise they stay, with their aliases.
/// </summary>
internal static partial class HiddenIndices
{
    /// <summary>Returns the site as the plan must see it. It changes nothing in the cluster.</summary>
    public static async Task<RestoreSite> MakeWayAsync(
        ElasticsearchClient client,
        RestoreRequest request,
        SnapshotContent snapshot,
        RestoreSite site,
        CancellationToken cancellation)
    {
        if (!request.IsWholeCluster) return site;

        var saved = RestoreSelection.Indices(snapshot, request).Select(index => index.Name).ToLookup(SeriesOf);
        var placeholders = new List<string>();
        var skipped = new List<string>();
        foreach (var series in site.Indices.Keys.GroupBy(SeriesOf))
        {
            if (series.Key == "" || !saved.Contains(series.Key)) continue;

            if (await AreEmptyAsync(client, series, site, cancellation))
            {
                placeholders.AddRange(series);
                continue;
            }

            // A later generation would take the name that the next rollover needs.
            var last = series.Max(StringComparer.Ordinal);
            skipped.AddRange(saved[series.Key].Where(name => string.CompareOrdinal(name, last) > 0));
        }

        // The plan skips each hidden index whose name is taken.
        return site with
        {
            Placeholders = placeholders,
            Names = site.Names.Except(placeholders).Concat(skipped).ToHashSet(),
            Indices = site.Indices.Where(index => !placeholders.Contains(index.Key)).ToDictionary(),
            Aliases = site.Aliases.ToDictionary(each => each.Key, each => each.Value.Except(placeholders).ToArray()),
        };
    }

    /// <summary>Deletes the placeholders. Kibana must be stopped, or it makes them again.</summary>
    /// <exception cref="StageException">One is no longer empty.</exception>
    public static async Task DeleteAsync(ElasticsearchClient client, RestoreSite site, CancellationToken cancellation)
    {
        if (!await AreEmptyAsync(client, site.Placeholders, site, cancellation))
            throw new StageException(
                $"The restore stopped: one of {RestoreSelection.Listed(site.Placeholders)} is no longer empty.",
                Advice.Again);

        foreach (var index in site.Placeholders) await client.DeleteIndexAsync(index, cancellation);
    }

    private static async Task<bool> AreEmptyAsync(
        ElasticsearchClient client, IEnumerable<string> indices, RestoreSite site, CancellationToken cancellation)
    {
        foreach (var index in indices)
        {
            try
            {
                if (site.Lost.ContainsKey(index)) return false;

                await client.RefreshAsync(index, cancellation);
                if (await client.CountAsync(index, cancellation) > 0) return false;
            }
            catch (ElasticsearchException unread) when (unread.Status is not null)
            {
                // An index that is closed, or still being restored, may hold anything.
                return false;
            }
        }

        return true;
    }

    /// <returns>The name without its number, or an empty text for any other kind of index.</returns>
    private static string SeriesOf(string index) =>
        RestoreSelection.StreamOf(index) is null ? Numbered().Match(index).Groups["series"].Value : "";

    [GeneratedRegex(@"^(?<series>\..+)-\d{6}\z")]
    private static partial Regex Numbered();
}
