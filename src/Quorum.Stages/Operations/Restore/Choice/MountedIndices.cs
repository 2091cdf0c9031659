using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.Operations.Restore.Choice;

/// <summary>
/// Finds mounted indices (searchable snapshots) among the indices to restore from another cluster, such as Elastic Cloud's cold and frozen
/// indices. A snapshot holds only a reference to their data, so they would stay red after a restore.
/// </summary>
internal static class MountedIndices
{
    /// <summary>The prefixes that a lifecycle policy adds to the name of an index when it mounts the index.</summary>
    private static readonly string[] Prefixes = ["partial-", "restored-"];

    /// <summary>
    /// Refuses to restore searchable snapshot indices if the repository that they were mounted from is clearly not registered here.
    /// </summary>
    /// <exception cref="StageException">The restore includes such an index, and this cluster has only Quorum's own
    /// repositories.</exception>
    public static async Task RequireNoneAsync(ElasticsearchClient client, List<RestorePlan> plans, CancellationToken cancellation)
    {
        var mounted = plans.SelectMany(plan => plan.Pending.Where(index => IsMounted(index, plan.Snapshot))).ToList();
        if (mounted is []) return;

        var repositories = await client.RepositoriesAsync(cancellation);
        if (repositories.Any(each => !each.Name.StartsWith(RepositoryGoal.DefaultName, StringComparison.Ordinal))) return;

        var names = Words.ShortList(mounted.Select(index => index.Name));
        throw new StageException(
            $"Nothing was changed: {names} cannot be restored. Each index named here is a mounted searchable snapshot, "
                + "whose data is in a repository that this cluster does not have.",
            "on the old cluster, replace each mounted index with a regular index restored from the same data, "
                + "and take a new snapshot\n"
                + "or skip the mounted indices: list all other indices, including backing indices of data streams, with --restore-indices");
    }

    /// <summary>
    /// Guesses whether an index is a mounted searchable snapshot. ILM starts the names of such indices with "partial-" or "restored-". A
    /// user could choose such a name too, so outside a data stream the index must also have been backed up with 0 bytes, as mounted indices
    /// are.
    /// </summary>
    private static bool IsMounted(RestoredIndex index, SnapshotContent snapshot) =>
        Prefixes.Any(prefix => index.Name.StartsWith(prefix, StringComparison.Ordinal))
        && (index.Stream is not null || snapshot.IndexDetails.GetValueOrDefault(index.Name) is { SizeInBytes: 0 });
}
