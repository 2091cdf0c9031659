using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Finds the searchable snapshots in another cluster's snapshot, such as the cold and frozen indices of Elastic Cloud. A snapshot
/// holds only a reference to their data, so they would stay red.
/// </summary>
internal static class MountedIndices
{
    /// <summary>A lifecycle policy puts these before the name of an index that it mounts.</summary>
    private static readonly string[] Prefixes = ["partial-", "restored-"];

    /// <exception cref="StageException">A plan has one, and this cluster has no repository of its own that could hold its data.</exception>
    public static async Task RequireNoneAsync(ElasticsearchClient client, List<RestorePlan> plans, CancellationToken cancellation)
    {
        var mounted = plans.SelectMany(plan => plan.Pending.Where(index => IsMounted(index, plan.Snapshot))).ToList();
        if (mounted is []) return;

        var repositories = await client.RepositoriesAsync(cancellation);
        if (repositories.Any(each => !each.Name.StartsWith(RepositoryGoal.DefaultName, StringComparison.Ordinal))) return;

        var names = RestoreSelection.Listed(mounted.Select(index => index.Name));
        throw new StageException(
            $"Nothing was changed: {names} cannot be restored, because the data of a searchable snapshot is in another repository.",
            "on the old cluster, restore each as a regular index in the place of the mounted one, and take a new snapshot\n"
                + "or leave them behind: name the other indices, also those of a data stream, with --restore-indices");
    }

    /// <summary>People give these prefixes too, but an index with data has a size, and its stream's name would follow ".ds-".</summary>
    private static bool IsMounted(RestoredIndex index, SnapshotContent snapshot) =>
        Prefixes.Any(prefix => index.Name.StartsWith(prefix, StringComparison.Ordinal))
        && (index.Stream is not null || snapshot.IndexDetails.GetValueOrDefault(index.Name) is { SizeInBytes: 0 });
}
