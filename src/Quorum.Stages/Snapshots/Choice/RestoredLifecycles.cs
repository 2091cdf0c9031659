using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>Prevents index lifecycle policies from deleting restored indices, and reports what the policies will do.</summary>
internal sealed class RestoredLifecycles(ElasticsearchClient client, IClock clock, Action<string> warn)
{
    private const string PolicySetting = "index.lifecycle.name";

    private const string DatesPath =
        "/*/_ilm/explain?only_managed=true&expand_wildcards=all&filter_path=indices.*.lifecycle_date_millis";

    /// <param name="restored">The settings of the indices that were restored under their original names.</param>
    public async Task SettleAsync(IEnumerable<IndexSettings> restored, CancellationToken cancellation)
    {
        var managed = restored.Where(index => !string.IsNullOrEmpty(index[PolicySetting])).ToList();
        if (managed.Count == 0) return;

        var policies = await client.DefinitionsAsync("/_ilm/policy", cancellation);
        var dates = await client.DefinitionsAsync(DatesPath, cancellation);
        var aliases = await client.AliasesAsync(cancellation);
        var streams = await client.DataStreamsAsync(cancellation);

        foreach (var indices in managed.GroupBy(index => (Policy: index[PolicySetting]!, Fate: FateOf(index))))
        {
            var (policy, fate) = indices.Key;
            if (fate is LifecycleFate.Stalls or LifecycleFate.IsDeleted)
            {
                foreach (var index in indices) await RemovePolicyAsync(index, cancellation);
            }

            var names = RestoreSelection.Listed(indices.Select(index => index.Name));
            if (fate != LifecycleFate.Nothing) warn(Warning(names, policy, fate));
        }

        LifecycleFate FateOf(IndexSettings index)
        {
            var phases = policies?[index[PolicySetting]!]?["policy"]?["phases"];
            var ofAlias = aliases.GetValueOrDefault(index["index.lifecycle.rollover_alias"] ?? "", []);
            var ofStream = streams.Values.FirstOrDefault(backing => backing.Contains(index.Name));
            return LifecycleRule.FateOf(
                index, phases, AgeOf(index, dates), ofStream ?? [.. ofAlias.Order(StringComparer.Ordinal)]);
        }
    }

    private static string Warning(string names, string policy, LifecycleFate fate) => fate switch
    {
        LifecycleFate.RollsOver =>
            $"after this restore, ILM policy \"{policy}\" will soon roll over {names}, because max_age has passed; no action is needed",
        LifecycleFate.Stalls =>
            $"detached ILM policy \"{policy}\" from {names}, because the policy cannot roll over a former write index; "
                + "delete the index yourself when it is no longer needed",
        _ =>
            $"detached ILM policy \"{policy}\" from {names}, because the policy would delete the restored data at once; "
                + "delete the index yourself when it is no longer needed",
    };

    private TimeSpan AgeOf(IndexSettings index, JsonObject? dates)
    {
        var since = dates?["indices"]?[index.Name]?["lifecycle_date_millis"]?.ToString()
            ?? index["index.lifecycle.origination_date"]
            ?? index["index.creation_date"];
        return long.TryParse(since, NumberStyles.None, CultureInfo.InvariantCulture, out var milliseconds)
            ? TimeSpan.FromMilliseconds(clock.Now.ToUnixTimeMilliseconds() - milliseconds)
            : TimeSpan.Zero;
    }

    private Task RemovePolicyAsync(IndexSettings index, CancellationToken cancellation) => ReadOnlyBlock.LiftedAsync(
        client, index, () => ReadOnlyBlock.SetAsync(client, index, PolicySetting, null, cancellation), cancellation);
}
