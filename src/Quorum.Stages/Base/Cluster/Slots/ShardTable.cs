using System.Collections.Immutable;
using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

namespace Quorum.Base.Cluster.Slots;

/// <summary>Builds the shard table: every copy of every shard, with its node and whether it is in sync.</summary>
internal sealed class ShardTable
{
    private const int MaxReasonLength = 240;

    private CachedTable? _last;

    /// <summary>True if the cluster state did not change between the last two polls.</summary>
    private bool _isUnchanged;

    /// <summary>Returns the shard table, which is rebuilt only if the cluster state or the roll's target state has changed.</summary>
    internal async Task<(ClusterLayout Layout, ImmutableArray<ShardView> Shards, Uri Node)> ReadAsync(
        ElasticsearchClient client, Goal goal, CancellationToken cancellation)
    {
        var cached = _last;
        var (layout, node) = await client.LatestLayoutAsync(cached?.Layout, cancellation);
        _isUnchanged = ReferenceEquals(cached?.Layout, layout);
        if (cached is null || cached.Layout != layout || cached.Goal != goal)
            _last = cached = new(layout, goal, Of(goal, layout));
        return (layout, cached.Shards, node);
    }

    /// <summary>
    /// Returns whether the cluster state is unchanged. If it has changed, the new shard table is cached for the next read.
    /// </summary>
    internal async Task<bool> IsUnchangedAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (_isUnchanged) await ReadAsync(client, _last!.Goal, cancellation);
        return _isUnchanged;
    }

    internal static ImmutableArray<SlotRoles> TiersOf(IndexSettings? index)
    {
        var tiers = (index?["index.routing.allocation.include._tier_preference"] ?? "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        return [.. tiers.Select(tier => Roles.Reported([tier]))];
    }

    private static ImmutableArray<ShardView> Of(Goal goal, ClusterLayout layout)
    {
        var failed = layout.Failed.ToLookup(copy => (copy.Index, copy.Shard));
        var indices = layout.Indices.ToDictionary(index => index.Name, index => (
            Filter: AllocationFilter.Of(index.All.Select(setting => $"{setting.Key}={setting.Value}")),
            Tiers: TiersOf(index),
            Enable: index[PlacementRules.IndexEnable]?.ToLowerInvariant(),
            ShardLimit: ShardView.ParseLimit(index[PlacementRules.IndexShardLimit])));
        return
        [
            .. from shard in Of(goal, layout.Copies, layout.InSync, layout.Indices)
               let index = indices.GetValueOrDefault(shard.Index)
               select shard with
               {
                   Filter = index.Filter,
                   MostPerNode = index.ShardLimit,
                   Enable = index.Enable,
                   Tiers = index.Tiers.IsDefault ? [] : index.Tiers,
                   AwaitsItsData = layout.ShardsAwaitingData.Contains((shard.Index, shard.Number)),
                   Failure = Failure(goal, [.. failed[(shard.Index, shard.Number)]]),
               },
        ];
    }

    private static CopyFailure? Failure(Goal goal, List<FailedCopy> copies)
    {
        if (copies.Count == 0) return null;
        var slots = copies.SelectMany(copy => copy.Nodes).Select(goal.IndexOf).Where(slot => slot >= 0);
        // Only the outermost exception is reported, because a nested exception may quote a document.
        var first = copies[0].Details.Split(["\n", "; nested:"], 2, StringSplitOptions.None)[0].Split("]: ", 2)[^1];
        var reason = SlotFailure.Cause(first.Replace(", failure ", ": ", StringComparison.Ordinal));
        return new(SlotSet.Of(slots), Words.Cut(reason, MaxReasonLength));
    }

    public static ImmutableArray<ShardView> Of(
        Goal goal, IReadOnlyList<ShardCopy> copies, IReadOnlyList<InSyncShard> inSync, IReadOnlyList<IndexSettings> indices)
    {
        var inSyncByShard = inSync.ToDictionary(shard => (shard.Index, shard.Shard), shard => shard.NodeIds);
        var byName = indices.ToDictionary(index => index.Name);
        var slots = copies.Select(copy => copy.NodeName).Distinct().ToDictionary(node => node ?? "", node => SlotOf(goal, node));
        return
        [
            .. from copy in copies
               group copy by (copy.Index, copy.Shard) into shard
               let inSyncIds = inSyncByShard.GetValueOrDefault(shard.Key)
               let views = shard.Select(copy => View(goal, slots[copy.NodeName ?? ""], copy, inSyncIds)).ToImmutableArray()
               let index = byName.GetValueOrDefault(shard.Key.Index)
               let requiredCopies = RequiredActiveCopies(index?["index.write.wait_for_active_shards"], views.Length)
               select index is { IsMounted: true }
                   // A searchable snapshot is never written to, so wait_for_active_shards does not apply.
                   ? new ShardView(shard.Key.Index, shard.Key.Shard, views) { IsMounted = true }
                   : new ShardView(shard.Key.Index, shard.Key.Shard, views, requiredCopies),
        ];
    }

    /// <param name="node">The node name, or null for an unassigned copy.</param>
    public static int SlotOf(Goal goal, string? node) =>
        node is null ? ClusterSnapshot.Nowhere
        : goal.IndexOf(node) is >= 0 and var found ? found
        : ClusterSnapshot.Foreign;

    private static CopyView View(Goal goal, int slot, ShardCopy copy, IReadOnlyList<string>? inSync)
    {
        var state = copy.State switch
        {
            ShardState.Started => CopyState.Started,
            ShardState.Initializing => CopyState.Initializing,
            ShardState.Relocating => CopyState.Relocating,
            _ => CopyState.Unassigned,
        };
        // The cluster state lists the in-sync copies. If that list is missing, every active copy is assumed to be in sync.
        return new CopyView(slot, copy.Primary, state, inSync?.Contains(copy.NodeId) ?? copy.Serves)
        {
            Target = copy.TargetName is null ? null : SlotOf(goal, copy.TargetName),
        };
    }

    private static int RequiredActiveCopies(string? text, int copies) => text switch
    {
        null => 1,
        "all" => copies,
        _ => int.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 1,
    };

    private sealed record CachedTable(ClusterLayout Layout, Goal Goal, ImmutableArray<ShardView> Shards);
}
