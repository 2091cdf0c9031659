using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore.Choice;

/// <summary>Starts restores and applies the <see cref="AliasRule"/> to the restored indices.</summary>
internal sealed class RestoredAliases(
    ElasticsearchClient client, string repository, RestorePlan plan, Action<string> warn)
{
    /// <summary>
    /// The index setting with which Quorum briefly blocks writes to a restored index. The index comes back with its old aliases, and could
    /// otherwise receive writes that are meant for a newer index. This block responds with 429, which clients retry.
    /// </summary>
    private const string WriteBlock = "index.blocks.read_only_allow_delete";

    private readonly AliasRule _rule = AliasRule.For(plan);

    private bool BlocksWrites => _rule.ApplicationAliases.Length > 0;

    public async Task StartAsync(RestoreOrder restoreRequest, CancellationToken cancellation)
    {
        if (restoreRequest.As is not null)
        {
            await RestoreAsync(restoreRequest, cancellation);
            return;
        }

        foreach (var names in restoreRequest.Names.GroupBy(name => _rule.Describe(_rule.AliasesMovedFrom(name))))
        {
            var part = restoreRequest with { Names = [.. names] };
            if (names.Key == "") await StartWithAliasesAsync(part, cancellation);
            else await StartWithoutAliasesAsync(part, names.Key, cancellation);
        }
    }

    /// <summary>
    /// Undoes a side effect of a restore: a restored index rejoins its old aliases, even if they now point to other indices. Removes the
    /// index from those aliases, then lifts the write block that Quorum set for the restore.
    /// </summary>
    public async Task FixAliasesAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        if (!_rule.HasAliasesInUse || names.Count == 0 || plan.Request.Prefix != "") return;

        var currentAliases = await client.AliasesAsync(cancellation);
        foreach (var name in names)
        {
            var joined = _rule.JoinedAliases(name, currentAliases);
            if (joined is []) continue;

            await RemoveAsync(name, joined, cancellation);
            var aliases = Words.ShortList(joined);
            warn($"{name} was restored without the alias {aliases}, because {_rule.Describe(joined)}");
        }

        if (!BlocksWrites) return;

        await ClearArchivedAsync(names, cancellation);
        await client.ChangeSettingsOfAsync(names, new() { [WriteBlock] = null }, cancellation);
    }

    /// <summary>
    /// Starts a restore with aliases. Elasticsearch rejects the entire request if one alias would get a second write index, or has the name
    /// of an existing index or data stream. The request is then split in half and retried, so that unaffected indices keep their aliases.
    /// </summary>
    private async Task StartWithAliasesAsync(RestoreOrder restoreRequest, CancellationToken cancellation)
    {
        try
        {
            var settingsWithBlock = restoreRequest.Settings?.DeepClone().AsObject() ?? [];
            settingsWithBlock[WriteBlock] = true;
            await RestoreAsync(BlocksWrites ? restoreRequest with { Settings = settingsWithBlock } : restoreRequest, cancellation);
        }
        catch (ElasticsearchException refused) when (IsAliasConflict(refused) && restoreRequest.Names.Count == 1)
        {
            await StartWithoutAliasesAsync(restoreRequest, $"Elasticsearch refused them: {refused.Reason}", cancellation);
            return;
        }
        catch (ElasticsearchException refused) when (IsAliasConflict(refused))
        {
            foreach (var half in restoreRequest.Names.Chunk((restoreRequest.Names.Count + 1) / 2))
                await StartWithAliasesAsync(restoreRequest with { Names = half }, cancellation);
            return;
        }

        // Ignore Ctrl+C here. The restore may have added indices to aliases that clients use, and requests to those aliases fail until this
        // step removes the indices from them.
        await FixAliasesAsync(restoreRequest.Names, CancellationToken.None);
    }

    private async Task StartWithoutAliasesAsync(RestoreOrder restoreRequest, string why, CancellationToken cancellation)
    {
        await RestoreAsync(restoreRequest with { IncludesAliases = false }, cancellation);
        warn($"restored {Words.ShortList(restoreRequest.Names)} without aliases, because {why}");
    }

    private async Task ClearArchivedAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        var restored = plan.Indices.Where(index => names.Contains(RestoreSelection.NameOf(index))).Select(index => index.As);
        var all = await client.IndexSettingsAsync(cancellation);
        await ArchivedSettings.ClearAsync(client, all.IntersectBy(restored, index => index.Name), warn, cancellation);
    }

    private async Task RemoveAsync(string name, string[] aliases, CancellationToken cancellation)
    {
        try
        {
            await ChangeAsync();
        }
        catch (ElasticsearchException blocked) when (blocked.Type == "cluster_block_exception")
        {
            var index = (await client.IndexSettingsAsync(cancellation)).FirstOrDefault(each => each.Name == name);
            if (index is null) throw;

            await ArchivedSettings.ClearAsync(client, [index], warn, cancellation);
            await ReadOnlyBlock.RunUnblockedAsync(client, index, ChangeAsync, cancellation);
        }

        Task ChangeAsync() => client.RemoveAliasesAsync(name, aliases, cancellation);
    }

    private static bool IsAliasConflict(ElasticsearchException refused) =>
        refused.Type is "illegal_state_exception" or "illegal_argument_exception"
        && refused.Reason.Contains("alias", StringComparison.Ordinal);

    private Task RestoreAsync(RestoreOrder restoreRequest, CancellationToken cancellation) =>
        client.RestoreAsync(repository, plan.Snapshot.Snapshot, restoreRequest, cancellation);
}
