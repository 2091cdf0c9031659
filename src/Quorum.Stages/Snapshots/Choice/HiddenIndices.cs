using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Handles the hidden rollover indices that a new Kibana creates for its alerts. If these indices are still empty, a full restore replaces
/// them with the snapshot's indices. Otherwise the existing indices and their aliases are kept.
/// </summary>
internal static partial class HiddenIndices
{
    /// <summary>Returns the cluster's state for planning, as if the empty hidden indices were already deleted. Changes nothing.</summary>
    public static async Task<RestoreSite> WithoutPlaceholdersAsync(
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

            // Do not restore indices with a higher rollover number than the cluster's newest index, because one of them would take the name
            // that the next rollover needs.
            var last = series.Max(StringComparer.Ordinal);
            skipped.AddRange(saved[series.Key].Where(name => string.CompareOrdinal(name, last) > 0));
        }

        // To exclude a hidden index from the restore, add its name to the names in use. The restore skips hidden indices that already
        // exist.
        return site with
        {
            Placeholders = placeholders,
            Names = site.Names.Except(placeholders).Concat(skipped).ToHashSet(),
            Indices = site.Indices.Where(index => !placeholders.Contains(index.Key)).ToDictionary(),
            Aliases = site.Aliases.ToDictionary(each => each.Key, each => each.Value.Except(placeholders).ToArray()),
        };
    }

    /// <summary>Deletes the empty hidden indices. Kibana must be stopped, or it creates them again.</summary>
    /// <exception cref="StageException">One of the indices is no longer empty.</exception>
    public static async Task DeleteAsync(ElasticsearchClient client, RestoreSite site, CancellationToken cancellation)
    {
        if (!await AreEmptyAsync(client, site.Placeholders, site, cancellation))
            throw new StageException(
                "The restore stopped, because a hidden index that it planned to replace is no longer empty. "
                    + $"The index is one of {RestoreSelection.Listed(site.Placeholders)}. "
                    + "If you run the restore again, it leaves that index unchanged.",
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
                // An index that is closed or still being restored cannot be counted, so assume that it has documents.
                return false;
            }
        }

        return true;
    }

    /// <returns>The name of a hidden rollover index without its number, or an empty string for any other index.</returns>
    private static string SeriesOf(string index) =>
        RestoreSelection.StreamOf(index) is null ? Numbered().Match(index).Groups["series"].Value : "";

    [GeneratedRegex(@"^(?<series>\..+)-\d{6}\z")]
    private static partial Regex Numbered();
}
