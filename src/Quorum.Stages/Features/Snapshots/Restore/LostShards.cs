using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Features.Snapshots.Restore;

/// <summary>
/// Mends red indices from proved copies. A lost shard starts empty and gets the copy's documents, so the surviving
/// shards keep what was written since the snapshot. An index without a surviving shard is deleted, for the restore to
/// take its place.
/// </summary>
/// <param name="slots">Names of all slots.</param>
internal sealed class LostShards(
    ElasticsearchClient client, IEnumerable<string> slots, IClock clock, IProgress<StageProgress> progress)
{
    /// <summary>Returns the plan that restores a copy of each damaged index.</summary>
    public static RestorePlan CopiesOf(RestorePlan plan)
    {
        var request = plan.Request with
        {
            Indices = [.. plan.Damaged.Select(index => index.Name)],
            Features = [],
            Prefix = DamagedIndex.CopyPrefix,
        };

        var copies = plan.Damaged.Select(index => index.Copy);
        var site = plan.Site with { Names = plan.Site.Names.Except(copies).ToHashSet() };
        return new(request, plan.Snapshot, site);
    }

    /// <summary>
    /// Checks that the shards are really lost. Once a shard is given up, it cannot come back with its volume.
    /// </summary>
    /// <returns>The shards that have no primary now.</returns>
    /// <exception cref="StageException">A shard may not be lost.</exception>
    public async Task<List<ShardCopy>> RequireLostAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var nodes = await client.NodesAsync(cancellation);
        var away = slots.Except(nodes.Select(node => node.Name)).ToList();
        if (away.Count > 0)
            throw new StageException(
                $"{index} was not given up: it may be on {RestoreSelection.Listed(away)}, which the cluster lacks.",
                $"{Advice.Status} says how to bring that slot back\nif it cannot come back: {Advice.Docs("red")}");

        var shards = await client.ShardsAsync(cancellation);
        var missing = shards
            .Where(copy => copy.Index == index.Name && copy is { Primary: true, State: ShardState.Unassigned })
            .ToList();
        var hasLostOthers = missing.Exists(copy => !index.Lost.Contains(copy.Shard));
        var hasRegainedSome = index.IsAllLost && missing.Count < index.Shards;
        if (hasLostOthers || hasRegainedSome)
            throw new StageException(
                $"{index} was not given up: other shards are missing than when it was planned.", Advice.Again);

        foreach (var copy in missing)
        {
            var why = await client.WhyNotLostAsync(index.Name, copy.Shard, cancellation);
            if (why is not null)
                throw new StageException(
                    $"{copy.ShardName} was not given up: {why}", $"{Advice.Status}\nsee {Advice.Docs("red")}");
        }

        return missing;
    }

    /// <param name="note">Keeps the shards that are about to start empty, for a run that continues this one.</param>
    /// <returns>What a refilled index holds now; null for one that was deleted.</returns>
    public async Task<string?> MendAsync(DamagedIndex index, Func<int[], Task> note, CancellationToken cancellation)
    {
        if (!index.IsAllLost) await RequireSourceAsync(index, cancellation);

        // A slot may have left or come back while the copy was restored.
        var missing = await RequireLostAsync(index, cancellation);
        if (index.IsAllLost)
        {
            await client.DeleteIndexAsync(index.Name, cancellation);
            return null;
        }

        await note(index.Lost);
        var shards = await client.ShardsAsync(cancellation);
        var hosts = shards
            .Where(copy => copy.Index == index.Copy && copy.Primary)
            .ToDictionary(copy => copy.Shard, copy => copy.NodeName!);
        foreach (var lost in missing)
            await client.AllocateEmptyPrimaryAsync(index.Name, lost.Shard, hosts[lost.Shard], cancellation);

        await new RestoreWatch(client, clock, progress).PrimariesAsync([index.Name], cancellation);
        return await RefillAsync(index, cancellation);
    }

    public async Task DeleteCopiesAsync(CancellationToken cancellation)
    {
        var names = await client.NamesInUseAsync(cancellation);
        var copies = names.Where(name => name.StartsWith(DamagedIndex.CopyPrefix, StringComparison.Ordinal));
        foreach (var copy in copies) await client.DeleteIndexAsync(copy, cancellation);
    }

    private async Task RequireSourceAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var pages = client.PagesInAsync(index.Copy, index.Lost, cancellation);
        var firstPage = await pages.FirstOrDefaultAsync(cancellation);
        if (firstPage is [{ Text: "" }, ..])
            throw new StageException(
                $"{index} cannot be filled again: the index keeps no _source.", Advice.Docs("red"));
    }

    private async Task<string> RefillAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var saved = await client.CountInAsync(index.Copy, index.Lost, cancellation);
        var copied = 0L;
        await foreach (var page in client.PagesInAsync(index.Copy, index.Lost, cancellation))
        {
            progress.Report(new($"{index}", "refilling", (double)copied / saved, $"{copied} of {saved} documents"));
            await client.CreateMissingAsync(index.Name, page, cancellation);
            copied += page.Length;
        }

        await client.RefreshAsync(index.Name, cancellation);
        var has = await client.CountInAsync(index.Name, index.Lost, cancellation);
        if (has < saved)
            throw new StageException(
                $"{index} has only {has} of the snapshot's {saved} documents.",
                $"stop its writers, then {Advice.Again}");

        var kept = await client.CountInAsync(index.Name, index.Surviving, cancellation);
        return $"{index} got {saved} documents back, and its other shards kept their {kept}";
    }
}
