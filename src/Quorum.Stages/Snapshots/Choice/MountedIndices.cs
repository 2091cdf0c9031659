using Quorum.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Snapshots.Choice;

/// <summary>
/// Finds mounted indices (searchable snapshots) among the indices to restore from another cluster, such as Elastic Cloud's cold and frozen
/// indices. A snapshot holds only a reference to their data, so they would stay red after a restore.
/// </summary>
internal static class MountedIndices
{
    /// <summary>The prefixes that a lifecycle policy adds to the name of an index when it mounts the index.</summary>
    private static readonly string[] Prefixes = ["partial-", "restored-"];

    /// <exception cref="StageException">A plan includes a mounted index, and no repository of this cluster could contain its
    /// data.</exception>
    public static async Task RequireNoneAsync(ElasticsearchClient client, List<RestorePlan> plans, CancellationToken cancellation)
    {
        var mounted = plans.SelectMany(plan => plan.Pending.Where(index => IsMounted(index, plan.Snapshot))).ToList();
        if (mounted is []) return;

        var repositories = await client.RepositoriesAsync(cancellation);
        if (repositories.Any(each => !each.Name.StartsWith(RepositoryGoal.DefaultName, StringComparison.Ordinal))) return;

        var names = RestoreSelection.Listed(mounted.Select(index => index.Name));
        throw new StageException(
            $"Nothing was changed: {names} cannot be restored, because the data of a searchable snapshot is in another repository.",
            "on the old cluster, restore each mounted index (searchable snapshot) as a regular index in its place, "
                + "and take a new snapshot\n"
                + "or skip the mounted indices: list all other indices, including backing indices of data streams, with --restore-indices");
    }

    /// <summary>
    /// Returns true if the index is a searchable snapshot. Its name must start with "partial-" or "restored-". Because a user can give a
    /// regular index such a name too, the index must also have size 0 in the snapshot or belong to a data stream.
    /// </summary>
    private static bool IsMounted(RestoredIndex index, SnapshotContent snapshot) =>
        Prefixes.Any(prefix => index.Name.StartsWith(prefix, StringComparison.Ordinal))
        && (index.Stream is not null || snapshot.IndexDetails.GetValueOrDefault(index.Name) is { SizeInBytes: 0 });
}
