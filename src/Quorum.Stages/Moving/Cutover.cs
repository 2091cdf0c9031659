using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Snapshots.Lifecycles;

namespace Quorum.Moving;

/// <summary>
/// Adds the old cluster's aliases and lifecycle policies to the copied indices at the end of a migration. This requires the old cluster's
/// address (<c>--move-old-cluster</c>). Without the address, they are restored from the snapshot together with the indices.
/// </summary>
internal sealed class Cutover(ElasticsearchClient client, MovePlan plan, Action<string> warn, CancellationToken cancellation)
{
    public async Task AddAliasesAsync()
    {
        if (plan.OldCluster is null)
        {
            if (!plan.RestoresAliases)
                warn("no aliases were restored, because without --move-old-cluster Quorum cannot check them for conflicts "
                    + "with this cluster's aliases; add the aliases that you need with POST /_aliases");
            return;
        }

        // Check again that the alias names are free. If an application has written to one of those names on this cluster in the meantime,
        // Elasticsearch has created an index with that name.
        var target = plan.Target with
        {
            Aliases = await client.AliasesAsync(cancellation),
            Names = await client.NamesInUseAsync(cancellation),
        };
        var aliases = new AliasPlan(plan with { Target = target }, plan.OldCluster);
        if (aliases.Obstacles.Count > 0)
            throw MoveRefusedException.For(
                "The moved indices still refuse writes, because their aliases cannot be added. These names are taken:",
                aliases.Obstacles,
                plan);

        if (aliases.Actions.Count > 0) await client.ChangeAliasesAsync(aliases.Actions, cancellation);
    }

    /// <summary>Notes each original's policy on its copy. <see cref="RestoredLifecycles"/> attaches it if that is safe.</summary>
    public async Task RecordPoliciesAsync()
    {
        foreach (var names in plan.Originals.GroupBy(index => MarkFor(index.Settings), index => index.Name))
            await client.ChangeSettingsOfAsync(names, LifecycleHold.MarkOnlySettings(names.Key), cancellation);

        static LifecycleMark MarkFor(IndexSettings original) => new()
        {
            Policy = original[IlmSettings.PolicySetting] is { Length: > 0 } policy ? policy : null,
            KeepsSkip = original.IsOn(IlmSettings.SkipSetting),
        };
    }
}
