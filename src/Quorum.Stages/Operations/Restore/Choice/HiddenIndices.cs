using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Choice;

/// <summary>
/// Handles the hidden rollover indices that a new Kibana creates for its alerts. If these indices are still empty, a full restore replaces
/// them with the snapshot's indices. Otherwise the existing indices and their aliases are kept.
/// </summary>
internal static partial class HiddenIndices
{
    /// <summary>
    /// Returns the cluster's state without the empty alert indices that a new Kibana creates (the placeholders). A full restore deletes
    /// these indices, so its plan must treat their names as free.
    /// </summary>
    public static async Task<RestoreSite> WithoutPlaceholdersAsync(
        ElasticsearchClient client,
        RestoreRequest request,
        SnapshotContent snapshot,
        RestoreSite target,
        CancellationToken cancellation)
    {
        if (!request.IsWholeCluster) return target;

        var snapshotSeries = RestoreSelection.Indices(snapshot, request).Select(index => index.Name).ToLookup(SeriesOf);
        var placeholders = new List<string>();
        var skipped = new List<string>();
        foreach (var series in target.Indices.Keys.GroupBy(SeriesOf))
        {
            if (series.Key == "" || !snapshotSeries.Contains(series.Key)) continue;

            if (await AreEmptyAsync(client, series, target, cancellation))
            {
                placeholders.AddRange(series);
                continue;
            }

            // These hidden indices already have documents, so they stay. If they end at -000001, skip the snapshot's -000002 and later.
            // Restoring those would take the name that the next rollover needs.
            var last = series.Max(StringComparer.Ordinal);
            skipped.AddRange(snapshotSeries[series.Key].Where(name => string.CompareOrdinal(name, last) > 0));
        }

        // Pretend that the indices to skip already exist, because a restore leaves out every hidden index that exists.
        return target with
        {
            Placeholders = placeholders,
            Names = target.Names.Except(placeholders).Concat(skipped).ToHashSet(),
            Indices = target.Indices.Where(index => !placeholders.Contains(index.Key)).ToDictionary(),
            Aliases = target.Aliases.ToDictionary(each => each.Key, each => each.Value.Except(placeholders).ToArray()),
        };
    }

    /// <summary>Deletes the empty hidden indices. Kibana must be stopped, or it creates them again.</summary>
    /// <exception cref="StageException">One of the indices is no longer empty.</exception>
    public static async Task DeleteAsync(ElasticsearchClient client, RestoreSite target, CancellationToken cancellation)
    {
        if (!await AreEmptyAsync(client, target.Placeholders, target, cancellation))
            throw new StageException(
                "The restore stopped, because it would overwrite new documents in a hidden index that was empty when the run began. "
                    + $"The index is one of {Words.ShortList(target.Placeholders)}. "
                    + "If you run the restore again, it keeps that index and skips the snapshot's version of it.",
                Advice.Rerun);

        foreach (var index in target.Placeholders) await client.DeleteIndexAsync(index, cancellation);
    }

    private static async Task<bool> AreEmptyAsync(
        ElasticsearchClient client, IEnumerable<string> indices, RestoreSite target, CancellationToken cancellation)
    {
        foreach (var index in indices)
        {
            try
            {
                if (target.LostShardsByIndex.ContainsKey(index)) return false;

                await client.RefreshAsync(index, cancellation);
                if (await client.CountAsync(index, cancellation) > 0) return false;
            }
            catch (ElasticsearchException failure) when (failure.Status is not null)
            {
                // An index that is closed or still being restored cannot be counted, so assume that it has documents.
                return false;
            }
        }

        return true;
    }

    /// <returns>The name of a hidden rollover index without its number, or an empty string for any other index.</returns>
    private static string SeriesOf(string index) =>
        RestoreSelection.StreamOf(index) is null ? NumberedPattern().Match(index).Groups["series"].Value : "";

    [GeneratedRegex(@"^(?<series>\..+)-\d{6}\z")]
    private static partial Regex NumberedPattern();
}
