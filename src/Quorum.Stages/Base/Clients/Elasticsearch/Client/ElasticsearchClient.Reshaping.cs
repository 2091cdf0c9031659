using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reshaping;

namespace Quorum.Base.Clients.Elasticsearch.Client;

// This part moves shards off nodes and excludes nodes from the voting configuration.
internal sealed partial class ElasticsearchClient
{
    public const string ExcludedNames = "cluster.routing.allocation.exclude._name";

    private const string VotingExclusionsPath = "/_cluster/voting_config_exclusions";

    /// <summary>
    /// The timeout of a voting exclusion request. It is short so that the request does not delay the renewal of Quorum's lock on the
    /// cluster. Elasticsearch keeps the exclusion even if the request times out.
    /// </summary>
    private static readonly TimeSpan VotingExclusionTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Registers a node shutdown of type <c>remove</c>, so that the cluster moves all shards off the node.</summary>
    public Task PutRemovalAsync(string nodeId, string reason, CancellationToken cancellation)
    {
        var body = new JsonObject { ["type"] = "remove", ["reason"] = reason };
        return ChangeAsync(HttpMethod.Put, $"/_nodes/{Escape(nodeId)}/shutdown", body, cancellation);
    }

    /// <summary>
    /// Changes the list of nodes that are excluded from shard allocation, and keeps the other exclusions in effect. If the list exists as a
    /// transient setting, that setting is updated, because it takes precedence. Otherwise the persistent setting is updated.
    /// </summary>
    public Task ChangeExcludedNamesAsync(Func<string[], IEnumerable<string>> change, CancellationToken cancellation) =>
        WriteExclusionsAsync(exclusions => exclusions.WritesFor([.. change(exclusions.Names)]), cancellation);

    /// <summary>Puts all exclusions into effect again after a request that may have changed only some of them.</summary>
    internal Task ReapplyExclusionsAsync(CancellationToken cancellation) =>
        WriteExclusionsAsync(exclusions => exclusions.WritesFor(exclusions.Names, isForced: true), cancellation);

    public Task ExcludeFromVotingAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var nodeNames = string.Join(',', names.Select(Escape));
        var path = $"{VotingExclusionsPath}?node_names={nodeNames}&timeout={Span(VotingExclusionTimeout)}";
        return ChangeAsync(HttpMethod.Post, path, null, cancellation, VotingExclusionTimeout);
    }

    public Task ClearVotingExclusionsAsync(CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Delete, $"{VotingExclusionsPath}?wait_for_removal=false", null, cancellation);

    /// <summary>Returns the size of each shard's largest copy, in bytes.</summary>
    public async Task<Dictionary<(string Index, int Shard), long>> ShardSizesAsync(CancellationToken cancellation)
    {
        const string path = "/_cat/shards?format=json&bytes=b&h=index,shard,store";
        var copies = await GetAsync<List<WireSize>>(path, cancellation);
        return copies
            .GroupBy(copy => (copy.Index, copy.Shard))
            .ToDictionary(shard => shard.Key, shard => shard.Max(copy => copy.Store) ?? 0);
    }

    /// <summary>Explains why a shard copy cannot move off this node, with one example for each allocation decider.</summary>
    public async Task<string> WhyStuckAsync(
        string index, int shard, bool primary, string node, CancellationToken cancellation)
    {
        var explanation = await ExplainAsync(index, shard, primary, cancellation, currentNode: node);
        var reasons = from target in DecisionsOf(explanation)
                      from refusal in RefusalsOf(target)
                      group $"cannot move to {target["node_name"]}: {refusal["explanation"]}" by $"{refusal["decider"]}" into kind
                      select kind.First();
        return string.Join("; ", reasons.DefaultIfEmpty($"{explanation["move_explanation"] ?? "Elasticsearch gives no reason"}"));
    }

    private async Task WriteExclusionsAsync(Func<Exclusions, List<Dictionary<string, string?>>> writesOf, CancellationToken cancellation)
    {
        var nodes = await NodesAsync(cancellation);
        var stored = await ExplicitSettingsAsync(cancellation);
        var settings = new ClusterSettings(SettingsIn("persistent"), SettingsIn("transient"), SettingsIn("defaults"))
            .ForNode(nodes, name: null);
        foreach (var write in writesOf(settings.Exclusions))
        {
            var body = new JsonObject();
            foreach (var (name, text) in write)
            {
                var scope = settings.Find(name)?.Scope ?? "persistent";
                var isList = stored[scope]?[name] is JsonArray && text is not null;
                body[scope] ??= new JsonObject();
                body[scope]![name] = isList ? JsonSerializer.SerializeToNode(NodeNames.Items(text!)) : text;
            }

            await ChangeAsync(HttpMethod.Put, "/_cluster/settings", body, cancellation);
        }

        Dictionary<string, string> SettingsIn(string scope) => FlattenSettings(stored[scope], "").ToDictionary();
    }

    private sealed record WireSize(string Index, int Shard, long? Store = null);
}
