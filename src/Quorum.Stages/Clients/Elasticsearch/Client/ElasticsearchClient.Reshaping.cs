using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;

namespace Quorum.Elasticsearch;

// This part moves shards off nodes and excludes nodes from the voting configuration.
public sealed partial class ElasticsearchClient
{
    public const string ExcludedNames = "cluster.routing.allocation.exclude._name";

    private const string VotingExclusions = "/_cluster/voting_config_exclusions";

    /// <summary>
    /// The timeout of a voting exclusion request. It is short so that the request does not delay the renewal of Quorum's lock on the
    /// cluster. Elasticsearch keeps the exclusion even if the request times out.
    /// </summary>
    private static readonly TimeSpan ExclusionWait = TimeSpan.FromSeconds(5);

    /// <summary>Registers a node shutdown of type <c>remove</c>, so that the cluster moves all shards off the node.</summary>
    public Task PutRemovalAsync(string nodeId, string reason, CancellationToken cancellation)
    {
        var body = new JsonObject { ["type"] = "remove", ["reason"] = reason };
        return ChangeAsync(HttpMethod.Put, $"/_nodes/{Escape(nodeId)}/shutdown", body, cancellation);
    }

    /// <summary>
    /// Changes the list of nodes that are excluded from shard allocation. If the list exists as a transient setting, that setting is
    /// updated, because it takes precedence. Otherwise the persistent setting is updated.
    /// </summary>
    public async Task ChangeExcludedNamesAsync(
        Func<string[], IEnumerable<string>> change, CancellationToken cancellation)
    {
        var settings = await SettingsAsync(cancellation);
        var before = NamesIn(settings.Given(ExcludedNames));
        var after = change(before).ToList();
        if (after.SequenceEqual(before)) return;

        var kind = settings.Transient.ContainsKey(ExcludedNames) ? "transient" : "persistent";
        var value = new JsonObject { [ExcludedNames] = after.Count == 0 ? null : string.Join(',', after) };
        await ChangeAsync(HttpMethod.Put, "/_cluster/settings", new JsonObject { [kind] = value }, cancellation);
    }

    /// <summary>
    /// Returns the node names that the masters' <c>elasticsearch.yml</c> excludes from allocation, even if a cluster setting overrides that
    /// list.
    /// </summary>
    internal async Task<string[]> ConfiguredExcludedNamesAsync(CancellationToken cancellation)
    {
        var masters = (await NodesAsync(cancellation)).Where(node => node.Roles.Contains("master"));
        return [.. masters.SelectMany(node => NamesIn(node.Settings.GetValueOrDefault(ExcludedNames))).Distinct()];
    }

    public Task ExcludeFromVotingAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var nodeNames = string.Join(',', names.Select(Escape));
        var path = $"{VotingExclusions}?node_names={nodeNames}&timeout={Span(ExclusionWait)}";
        return ChangeAsync(HttpMethod.Post, path, null, cancellation, ExclusionWait);
    }

    public Task ClearVotingExclusionsAsync(CancellationToken cancellation) =>
        ChangeAsync(HttpMethod.Delete, $"{VotingExclusions}?wait_for_removal=false", null, cancellation);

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
        var copy = new JsonObject
        {
            ["index"] = index,
            ["shard"] = shard,
            ["primary"] = primary,
            ["current_node"] = node,
        };
        var call = new ElasticsearchCall(HttpMethod.Post, "/_cluster/allocation/explain") { Body = Json(copy) };
        var wire = await SendAsync<WireExplanation>(call, cancellation);

        var reasons = from target in wire.NodeAllocationDecisions ?? []
                      from decider in target.Deciders ?? []
                      where decider.Decision == "NO"
                      group $"cannot move to {target.NodeName}: {decider.Explanation}" by decider.Decider into kind
                      select kind.First();
        return string.Join("; ", reasons.DefaultIfEmpty(wire.MoveExplanation ?? "Elasticsearch gives no reason"));
    }

    private static string[] NamesIn(string? list) =>
        list?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    private sealed record WireSize(string Index, int Shard, long? Store = null);

    private sealed record WireExplanation(
        string? MoveExplanation = null, List<WireTarget>? NodeAllocationDecisions = null);

    private sealed record WireTarget(string NodeName, List<WireDecider>? Deciders = null);

    private sealed record WireDecider(string Decider, string Decision, string Explanation);
}
