using System.Text.Json.Nodes;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part supports moving indices from another cluster into this one.
internal sealed partial class ElasticsearchClient
{
    private static readonly TimeSpan ShardStatsTimeout = TimeSpan.FromSeconds(10);

    /// <param name="names">Null selects all indices, except backing indices of data streams and names that begin with a dot.</param>
    internal async Task<Dictionary<string, IndexDescription>> DescribeIndicesAsync(
        IEnumerable<string>? names, CancellationToken cancellation)
    {
        var targets = names is null ? ["*,-.*"] : InBatches(names).Select(Escape);
        var responses = await Concurrently.SelectAsync(
            targets, batch => GetAsync<JsonObject>($"/{batch}?{AllIndicesFlatQuery}", cancellation), cancellation);
        return responses.SelectMany(response => response)
            .Where(index => index.Value!["data_stream"] is null)
            .ToDictionary(index => index.Key, index => Describe(index.Key, index.Value!));

        static IndexDescription Describe(string name, JsonNode index) =>
            new(name, new(Part(index, "mappings"), Part(index, "settings")), Part(index, "aliases"));

        static JsonObject Part(JsonNode index, string part) => index[part] as JsonObject ?? [];
    }

    /// <summary>
    /// Returns the statistics of each index's primaries, sorted by shard number. The request is repeated while statistics are missing.
    /// Elasticsearch omits them when a node and the master disagree on a shard's state, such as when a relocation starts or finishes.
    /// </summary>
    /// <param name="neededIndices">The indices whose statistics the caller needs.</param>
    internal async Task<ILookup<string, ShardStatistics>> PrimaryStatisticsAsync(
        IEnumerable<IndexSettings> neededIndices, CancellationToken cancellation)
    {
        var openIndices = neededIndices.Where(index => !index.IsClosed).ToDictionary(index => index.Name);
        var pauses = Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(2));
        var wait = new Wait("the shard statistics", ShardStatsTimeout, pauses, Clock);
        List<ShardStatistics> primaries = [];
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            var earlier = primaries.ToDictionary(copy => (copy.Index, copy.Shard));
            var listed = await ListPrimariesAsync(openIndices.Keys, cancellation);
            primaries = [.. listed.Select(copy => copy.LacksStatistics ? earlier.GetValueOrDefault((copy.Index, copy.Shard), copy) : copy)];
            if (!primaries.Exists(copy => copy.LacksStatistics && openIndices.ContainsKey(copy.Index))) break;
        }

        return primaries.OrderBy(copy => copy.Shard).ToLookup(copy => copy.Index);
    }

    /// <summary>Returns the shard copies of these indices that were restored from a snapshot.</summary>
    internal async Task<ILookup<string, ShardOrigin>> RestoredShardsAsync(IEnumerable<string> indices, CancellationToken cancellation)
    {
        const string query = "?format=json&bytes=b&h=index,shard,type,snapshot,bytes_total,bytes_recovered";
        var copies = await RowsOfAsync<ShardOrigin>("/_cat/recovery", indices, query, cancellation);
        return copies.Where(copy => copy.Type == "snapshot").ToLookup(copy => copy.Index);
    }

    /// <summary>Applies all alias actions atomically.</summary>
    internal async Task ChangeAliasesAsync(IEnumerable<JsonObject> actions, CancellationToken cancellation)
    {
        var body = new JsonObject { ["actions"] = new JsonArray([.. actions.Select(action => action.DeepClone())]) };
        try
        {
            await ChangeAsync(HttpMethod.Post, "/_aliases", body, cancellation);
        }
        catch (ElasticsearchException failure) when (failure.Type == "aliases_not_found_exception")
        {
            // The aliases to remove are already gone, for example because this request is a retry.
        }
    }

    /// <summary>
    /// Lists the primaries. Before 8.3, a hidden index has statistics only if the request names it. Any index may be hidden by now.
    /// </summary>
    private async Task<IEnumerable<ShardStatistics>> ListPrimariesAsync(IEnumerable<string> needed, CancellationToken cancellation)
    {
        const string query = "?format=json&bytes=b&h=index,shard,prirep,docs,store,seq_no.max";
        var all = await GetAsync<List<ShardStatistics>>($"/_cat/shards{query}", cancellation);
        var indicesWithoutStats = all.Where(copy => copy is { Prirep: "p", LacksStatistics: true }).Select(copy => copy.Index);
        var hiddenCopies = await RowsOfAsync<ShardStatistics>("/_cat/shards", needed.Intersect(indicesWithoutStats), query, cancellation);

        return hiddenCopies.Concat(all).Where(copy => copy.Prirep == "p").DistinctBy(copy => (copy.Index, copy.Shard));
    }

    private async Task<IEnumerable<T>> RowsOfAsync<T>(
        string catPath, IEnumerable<string> indices, string query, CancellationToken cancellation)
    {
        var responses = await Concurrently.SelectAsync(
            InBatches(indices), batch => GetAsync<List<T>>($"{catPath}/{Escape(batch)}{query}", cancellation), cancellation);
        return responses.SelectMany(rows => rows);
    }
}
