using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part brings indices in from another cluster.
public sealed partial class ElasticsearchClient
{
    /// <summary>Returns the primaries of each index, in the order of their numbers.</summary>
    internal async Task<ILookup<string, ShardFacts>> PrimaryFactsAsync(CancellationToken cancellation)
    {
        const string path = "/_cat/shards?format=json&bytes=b&h=index,shard,prirep,docs,store,seq_no.max";
        var copies = await GetAsync<List<ShardFacts>>(path, cancellation);
        return copies.Where(copy => copy.Prirep == "p").OrderBy(copy => copy.Shard).ToLookup(copy => copy.Index);
    }

    /// <summary>Returns the copies that came from a snapshot, by index.</summary>
    internal async Task<ILookup<string, ShardOrigin>> RestoredShardsAsync(CancellationToken cancellation)
    {
        const string path = "/_cat/recovery?format=json&bytes=b&h=index,shard,type,snapshot,bytes_total,bytes_recovered";
        var copies = await GetAsync<List<ShardOrigin>>(path, cancellation);
        return copies.Where(copy => copy.Type == "snapshot").ToLookup(copy => copy.Index);
    }

    /// <summary>Adds all the aliases in one step. Each has its index, its name and its options.</summary>
    internal Task AddAliasesAtOnceAsync(IEnumerable<JsonObject> aliases, CancellationToken cancellation)
    {
        var actions = aliases.Select(alias => new JsonObject { ["add"] = alias.DeepClone() });
        var body = new JsonObject { ["actions"] = new JsonArray([.. actions]) };
        return ChangeAsync(HttpMethod.Post, "/_aliases", body, cancellation);
    }
}
