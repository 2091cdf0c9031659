using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Snapshots;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Operations.Roll;

/// <summary>
/// Takes a snapshot before an upgrade. Restoring it is the only way to revert the upgrade, because an older Elasticsearch must never get a
/// data path that a newer version has opened.
/// </summary>
internal sealed class UpgradeSnapshot(StageContext context, ProvisionedCluster cluster)
{
    private const string FactName = "Snapshot before the upgrade";

    /// <summary>How long the snapshot is reused if the upgrade was interrupted before it restarted any node.</summary>
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(24);

    /// <returns>A description of the snapshot for the report, or an empty list if the Elasticsearch version does not change.</returns>
    /// <exception cref="StageException">There is no snapshot, and none could be taken.</exception>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> TakeAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var targetVersion = context.Settings.ElasticsearchVersion;
        var runningVersions = await context.DeployedImages.VersionsAsync(cancellation);
        if (runningVersions.All(version => version == targetVersion)) return [];
        if (context.Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade)) return [new(FactName, "skipped with --skip-rules")];

        var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, cancellation);
        var snapshotReason = $"before-{targetVersion}";
        var newest = await snapshots.NewestHeadAsync(cancellation);

        // When resuming a partly finished upgrade, reuse the snapshot from before the upgrade, however old it is. A new snapshot would be
        // useless for reverting, because the old Elasticsearch version could not restore it.
        var hasBegun = runningVersions.Contains(targetVersion);
        if (newest is not null && hasBegun) newest = await snapshots.NewestForAsync(snapshotReason, cancellation);
        if (newest is not null
            && ClusterSnapshots.IsFor(snapshotReason, newest.Snapshot)
            && (hasBegun || context.Clock.Now - newest.Ended < MaxAge))
            return [new(FactName, $"{newest.Repository}/{newest.Snapshot}, taken when this upgrade began")];

        try
        {
            await snapshots.EnsureAsync(progress, cancellation);
            var taken = await snapshots.TakeOrAdoptAsync(snapshotReason, progress, cancellation);
            var features = cluster.Kibana is null ? "" : await KibanaStateNoteAsync(taken, cancellation);
            return [new(FactName, $"{taken.Repository}/{taken.Snapshot}: {taken.State}, {taken.Shards} shards{features}")];
        }
        catch (StageException failure)
        {
            throw new StageException(
                $"The upgrade from {string.Join(" and ", runningVersions)} to {targetVersion} was refused: "
                    + $"it can only be reverted with a snapshot, "
                    + $"and no snapshot could be taken. {failure.Message}",
                $"{failure.Remedy}; or upgrade without being able to revert: "
                    + Advice.Rerun.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade),
                failure);
        }
    }

    /// <summary>
    /// Reports whether the snapshot contains Kibana's feature state, which is needed to revert Kibana's migration. A snapshot of the global
    /// state includes all feature states.
    /// </summary>
    private async Task<string> KibanaStateNoteAsync(SnapshotInfo taken, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var content = (await client.SnapshotContentsAsync(taken.Repository, taken.Snapshot, cancellation)).Single();
        return content.FeatureStates.Any(feature => feature.FeatureName == "kibana")
            ? ", with the feature state kibana"
            : "; Kibana has no indices yet";
    }
}
