using Quorum.Elasticsearch;
using Quorum.Snapshots.Choice;

namespace Quorum.Moving;

/// <summary>Gives the proved copies what the rounds have held back. Without the old cluster, the last restore has brought it.</summary>
internal sealed class Handover(ElasticsearchClient client, MovePlan plan, Action<string> warn, CancellationToken cancellation)
{
    public async Task GiveAliasesAsync()
    {
        if (plan.Old is null)
        {
            if (!plan.TakesSnapshotsAliases) warn("no alias came, because this cluster has its own; add them with POST /_aliases");
            return;
        }

        // An application that has started early may have taken a name since the plan.
        var site = plan.Site with { Aliases = await client.AliasesAsync(cancellation), Names = await client.NamesInUseAsync(cancellation) };
        var aliases = new AliasPlan(plan with { Site = site }, plan.Old);
        if (aliases.Obstacles.Count > 0)
            throw MoveRefusedException.For("No index takes writes yet, because these names are taken:", aliases.Obstacles, plan);

        if (aliases.Actions.Count > 0) await client.ChangeAliasesAsync(aliases.Actions, cancellation);
    }

    public async Task GivePoliciesAsync(List<IndexSettings> copies)
    {
        var originals = plan.Originals.ConvertAll(index => index.Settings);
        var managed = originals.Where(index => !string.IsNullOrEmpty(index[DefinitionGap.Policy]));
        foreach (var names in managed.GroupBy(index => index[DefinitionGap.Policy], index => index.Name))
            await client.ChangeSettingsOfAsync(names, new() { [DefinitionGap.Policy] = names.Key }, cancellation);

        if (managed.Any()) copies = [.. (await client.IndexSettingsAsync(cancellation)).IntersectBy(plan.Indices, index => index.Name)];
        await new RestoredLifecycles(client, client.Clock, warn).SettleAsync(copies, cancellation);
    }
}
