using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Images;
using Quorum.Kibana;
using Quorum.Pipeline;
using Quorum.Secrets;
using Quorum.Snapshots;

namespace Quorum.Roll;

/// <summary>
/// The way back of a version change: an older Elasticsearch must never get a data path that a newer one has opened, so there is a snapshot
/// first.
/// </summary>
internal sealed class UpgradeSnapshot(StageContext context, ProvisionedCluster cluster)
{
    private const string Fact = "Snapshot before the upgrade";

    /// <summary>An upgrade that was interrupted before its first restart need not take another snapshot for this long.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromHours(24);

    /// <returns>For the stage's outcome; empty when the version does not change.</returns>
    /// <exception cref="StageException">There is no snapshot, and none could be taken.</exception>
    public async Task<IReadOnlyList<KeyValuePair<string, string>>> TakeAsync(
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var wanted = context.Settings.ElasticsearchVersion;
        var running = await context.DeployedImages.VersionsAsync(cancellation);
        if (running.All(version => version == wanted)) return [];
        if (context.Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade)) return [new(Fact, "none, left out by name")];

        var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, cancellation);
        var why = $"before-{wanted}";
        var newest = await snapshots.NewestHeadAsync(cancellation);

        // Once a slot has the new version, the old one cannot restore a later snapshot. So the first one stands at any age.
        var hasBegun = running.Contains(wanted);
        if (newest is not null && hasBegun) newest = await snapshots.NewestForAsync(why, cancellation);
        if (newest is not null && ClusterSnapshots.IsFor(why, newest.Snapshot) && (hasBegun || context.Clock.Now - newest.Ended < Life))
            return [new(Fact, $"{newest.Repository}/{newest.Snapshot}, taken when this upgrade began")];

        try
        {
            await snapshots.EnsureAsync(progress, cancellation);
            var taken = await snapshots.TakeOrAdoptAsync(why, progress, cancellation);
            var features = cluster.Kibana is null ? "" : await FeaturesAsync(taken, cancellation);
            return [new(Fact, $"{taken.Repository}/{taken.Snapshot}: {taken.State}, {taken.Shards} shards{features}")];
        }
        catch (StageException none)
        {
            throw new StageException(
                $"{string.Join(" and ", running)} → {wanted} has no way back without a snapshot, and there is none. {none.Message}",
                $"{none.Remedy}; or go without a way back: "
                    + Advice.Again.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade),
                none);
        }
    }

    /// <summary>The global state brings every feature state with it. That of Kibana is the only way back from its migration.</summary>
    private async Task<string> FeaturesAsync(SnapshotInfo taken, CancellationToken cancellation)
    {
        var client = await cluster.ClientAsync(ClusterUse.Deploy, cancellation);
        var content = (await client.SnapshotContentsAsync(taken.Repository, taken.Snapshot, cancellation)).Single();
        return content.FeatureStates.Any(feature => feature.FeatureName == "kibana")
            ? ", with the feature state kibana"
            : "; Kibana has no indices yet";
    }
}
