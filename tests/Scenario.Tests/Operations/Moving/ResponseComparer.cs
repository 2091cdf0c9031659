using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd.Seeds;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>
/// Checks the first property of a move: every index and alias returns the same results on the new cluster as on the old cluster.
/// </summary>
/// <param name="prefix">The prefix of the names to compare.</param>
internal sealed class ResponseComparer(PlainClient oldCluster, PlainClient newCluster, string prefix)
{
    /// <summary>These settings depend on the cluster and its nodes.</summary>
    private static readonly string[] ClusterSpecificSettings =
        ["index.uuid", "index.history.uuid", "index.number_of_replicas", "index.routing.allocation.include._tier_preference"];

    private int _probeCount;

    public static bool IsClosed(JsonNode? index) => index!["settings"]!["index.verified_before_close"] is not null;

    public async Task<JsonObject> IndicesAsync(PlainClient cluster) =>
        (await cluster.GetAsync($"/{prefix}*?flat_settings=true&expand_wildcards=all")).AsObject();

    /// <summary>Compares the indices that have moved, and each alias that points to one of them.</summary>
    /// <param name="mayWriteIndexDiffer">
    /// Takes an alias and its moved indices. Returns true if an earlier move created the alias and the plan has reported that its write
    /// index differs.
    /// </param>
    /// <returns>The number of indices and aliases that were compared.</returns>
    public async Task<int> RequireAsync(Predicate<string> hasMoved, Func<string, IEnumerable<string>, bool>? mayWriteIndexDiffer = null)
    {
        var oldValues = await IndicesAsync(oldCluster);
        var newValues = await IndicesAsync(newCluster);
        var moved = oldValues.Where(index => hasMoved(index.Key) && !IsClosed(index.Value)).Select(index => index.Key).ToList();
        RequireSame("the indices", Sorted(moved), Sorted(newValues.Select(index => index.Key).Where(name => hasMoved(name))));

        foreach (var index in moved)
        {
            RequireSame($"the mappings of {index}", Flatten(oldValues[index]!["mappings"]), Flatten(newValues[index]!["mappings"]));
            RequireSame($"the settings of {index}", SettingsOf(oldValues[index]!), SettingsOf(newValues[index]!));
            await RequireSameReadsAndWritesAsync(index);
        }

        var aliases = IndicesByAlias(oldValues).Where(alias => alias.Any(moved.Contains)).ToList();
        foreach (var alias in aliases)
        {
            RequireSame($"the indices of {alias.Key}", Sorted(alias.Intersect(moved)), Sorted(IndicesByAlias(newValues)[alias.Key]));
            var first = alias.First(moved.Contains);
            if (oldValues[first]!["aliases"]![alias.Key]!["filter"] is { } filter)
            {
                RequireSame($"the filter of {alias.Key}", Flatten(filter), Flatten(newValues[first]!["aliases"]![alias.Key]!["filter"]));
                continue;
            }

            if (alias.All(moved.Contains)) await RequireSameDocumentsAsync(alias.Key);
            if (mayWriteIndexDiffer?.Invoke(alias.Key, alias.Intersect(moved)) != true)
                await RequireSameTargetAsync(alias.Key, moved.Contains);
        }

        return moved.Count + aliases.Count;
    }

    private async Task RequireSameDocumentsAsync(string name) =>
        RequireSame($"the documents of {name}", await DocumentsAsync(oldCluster, name), await DocumentsAsync(newCluster, name));

    private async Task RequireSameReadsAndWritesAsync(string name)
    {
        await RequireSameDocumentsAsync(name);
        await RequireSameTargetAsync(name, _ => true);
    }

    /// <summary>
    /// Asserts that a write reaches the same index on both clusters. If that index has not moved, the new cluster must reject the write.
    /// </summary>
    private async Task RequireSameTargetAsync(string name, Predicate<string> hasMoved)
    {
        var path = $"/{name}/_doc/probe-{++_probeCount}";
        var expected = await ProbeWriteIndexAsync(oldCluster, path);
        RequireSame(
            $"the targets of a write to {name}",
            hasMoved(expected) ? expected : "none",
            await ProbeWriteIndexAsync(newCluster, path));
    }

    private static async Task<string> ProbeWriteIndexAsync(PlainClient cluster, string path)
    {
        var (isSuccess, text) = await cluster.TrySendAsync("PUT", path, "{}");
        return isSuccess ? $"{JsonNode.Parse(text)!["_index"]}" : "none";
    }

    private static async Task<string> DocumentsAsync(PlainClient cluster, string name)
    {
        await cluster.SendAsync("POST", $"/{name}/_refresh");
        var hits = (await cluster.GetAsync($"/{name}/_search?size=500"))["hits"]!["hits"]!.AsArray();
        return Sorted(hits.Select(hit => $"{hit!["_index"]}/{hit["_id"]}={hit["_source"]!.ToJsonString()}"));
    }

    private static ILookup<string, string> IndicesByAlias(JsonObject indices) => indices
        .SelectMany(index => index.Value!["aliases"]!.AsObject(), (index, alias) => (Index: index.Key, Alias: alias.Key))
        .ToLookup(each => each.Alias, each => each.Index);

    private static string SettingsOf(JsonNode index) => Sorted(
        from setting in index["settings"]!.AsObject()
        where !ClusterSpecificSettings.Contains(setting.Key) && setting.Key != SourceCluster.AmazonOnlySetting
        select $"{setting.Key}={setting.Value}");

    private static string Flatten(JsonNode? node, string path = "") => node is JsonObject parts
        ? Sorted(parts.Select(part => Flatten(part.Value, $"{path}.{part.Key}")).Where(leaves => leaves != ""))
        : $"{path}={node?.ToJsonString()}";

    private static string Sorted(IEnumerable<string> texts) => string.Join(' ', texts.Order(StringComparer.Ordinal));

    private static void RequireSame(string subject, string oldValues, string newValues) =>
        Require(oldValues == newValues, $"property 1: {subject} differ\n  old:  {oldValues}\n  here: {newValues}");
}
