using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Clients.Sharing;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Operations.Restore.Lifecycles;

namespace Quorum.Operations.Moving;

/// <summary>
/// Adds the old cluster's aliases and lifecycle policies to the copied indices at the end of a migration. This requires the old cluster's
/// address (<c>--move-old-cluster</c>). Without the address, they are restored from the snapshot together with the indices.
/// </summary>
internal sealed class Cutover(ElasticsearchClient client, MovePlan plan, Action<string> warn, CancellationToken cancellation)
{
    public async Task RunAsync(IEnumerable<IndexSettings> copies)
    {
        if (plan.OldCluster is null)
        {
            if (!plan.RestoresAliases)
                warn("no aliases were restored, because without --move-old-cluster Quorum cannot check them for conflicts "
                    + "with this cluster's aliases; add the aliases that you need with POST /_aliases");
            return;
        }

        // A copy has no policy, so its progress cannot change meanwhile. Aliases come before policies, because a policy may need an alias.
        var progressRead = client.IlmProgressAsync(cancellation);
        await Task.WhenAll(AddAliasesAsync(plan.OldCluster), progressRead);
        await RecordPoliciesAsync(copies, await progressRead);
    }

    private async Task AddAliasesAsync(OldState old)
    {
        // Check again that the alias names are free. If an application has written to one of those names on this cluster in the meantime,
        // Elasticsearch has created an index with that name.
        var (aliasesInUse, names) = await Concurrently.BothAsync(client.AliasesAsync(cancellation), client.NamesInUseAsync(cancellation));
        var target = plan.Target with { Aliases = aliasesInUse, Names = names };
        var aliases = new AliasPlan(plan with { Target = target }, old);
        if (aliases.Obstacles.Count > 0)
            throw MoveRefusedException.For(
                "The moved indices still refuse writes, because their aliases cannot be added. These names are taken:",
                aliases.Obstacles,
                plan);

        if (aliases.Actions.Count > 0) await client.ChangeAliasesAsync(aliases.Actions, cancellation);
    }

    /// <summary>
    /// Notes each original's policy on its copy. <see cref="RestoredLifecycles"/> attaches it if that is safe. A copy about which ILM knows
    /// nothing gets no mark, because each change of an index lengthens the pause in writes.
    /// </summary>
    private async Task RecordPoliciesAsync(IEnumerable<IndexSettings> copies, Dictionary<string, IlmProgress> progress)
    {
        var withLifecycleSettings = copies.Where(HasLifecycleSettings).Select(copy => copy.Name).ToHashSet();
        var changes =
            from original in plan.Originals
            let mark = MarkFor(original.Settings)
            let hasSavedStep = progress.GetValueOrDefault(original.Name)?.Phase is not null
            where mark != LifecycleMark.Blank || hasSavedStep || withLifecycleSettings.Contains(original.Name)
            select (original.Name, LifecycleHold.MarkOnlySettings(mark));
        await client.ChangeSettingsOfAsync(changes, cancellation);

        static bool HasLifecycleSettings(IndexSettings copy) =>
            copy.All.Keys.Any(setting => setting is IlmSettings.SkipSetting or LifecycleMark.Setting or LifecycleMark.CopySetting);

        static LifecycleMark MarkFor(IndexSettings original) => new()
        {
            Policy = original[IlmSettings.PolicySetting] is { Length: > 0 } policy ? policy : null,
            KeepsSkip = original.IsOn(IlmSettings.SkipSetting),
        };
    }
}
