using Quorum.Elasticsearch;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>
/// Adds the old cluster's aliases and lifecycle policies to the copied indices at the end of a migration. This requires the old cluster's
/// address (<c>--move-old-cluster</c>). Without the address, they are restored from the snapshot together with the indices.
/// </summary>
internal sealed class Handover(ElasticsearchClient client, MovePlan plan, Action<string> warn, CancellationToken cancellation)
{
    public async Task AddAliasesAsync()
    {
        if (plan.Old is null)
        {
            if (!plan.TakesSnapshotsAliases)
                warn("no aliases were restored, because without --move-old-cluster Quorum cannot check them for conflicts "
                    + "with this cluster's aliases; add the aliases that you need with POST /_aliases");
            return;
        }

        // Check again that the alias names are free. If an application has written to one of those names on this cluster in the meantime,
        // Elasticsearch has created an index with that name.
        var site = plan.Site with { Aliases = await client.AliasesAsync(cancellation), Names = await client.NamesInUseAsync(cancellation) };
        var aliases = new AliasPlan(plan with { Site = site }, plan.Old);
        if (aliases.Obstacles.Count > 0)
            throw MoveRefusedException.For(
                "The moved indices still refuse writes, because their aliases cannot be added. These names are taken:",
                aliases.Obstacles,
                plan);

        if (aliases.Actions.Count > 0) await client.ChangeAliasesAsync(aliases.Actions, cancellation);
    }

    public async Task AddPoliciesAsync(List<IndexSettings> copies)
    {
        var originals = plan.Originals.ConvertAll(index => index.Settings);
        var managed = originals.Where(index => !string.IsNullOrEmpty(index[DefinitionGap.Policy]));
        foreach (var names in managed.GroupBy(index => index[DefinitionGap.Policy], index => index.Name))
            await client.ChangeSettingsOfAsync(names, new() { [DefinitionGap.Policy] = names.Key }, cancellation);

        if (managed.Any()) copies = [.. (await client.IndexSettingsAsync(cancellation)).IntersectBy(plan.Indices, index => index.Name)];
        await new RestoredLifecycles(client, client.Clock, warn).SettleAsync(copies, cancellation);
    }
}
