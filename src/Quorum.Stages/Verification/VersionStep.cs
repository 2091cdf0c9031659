using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Verification;

/// <summary>An Elasticsearch version change, from the versions that last ran on the cluster's data to the configured version.</summary>
internal sealed record VersionStep(QuorumSettings Settings, IReadOnlyList<string> RunningVersions, bool AreOfKeptVolumes = false)
{
    private string TargetVersion => Settings.ElasticsearchVersion;

    /// <returns>A description of the version change, for the stage's outcome.</returns>
    /// <exception cref="StageException">The version change is refused.</exception>
    public KeyValuePair<string, string> Require()
    {
        var allowed = Settings.KnownVersions.Require(RunningVersions, TargetVersion, Settings.AllowVersions);
        if (AreOfKeptVolumes) RequireASnapshotToBePossible();

        var allowedSuffix = allowed.Count == 0 ? "" : $", explicitly allowed: {string.Join(", ", allowed)}";
        return new(
            "upgrade",
            $"{(RunningVersions.Count == 0 ? "no running version" : string.Join(" and ", RunningVersions))} → "
                + $"{TargetVersion}{allowedSuffix}");
    }

    private void RequireASnapshotToBePossible()
    {
        var isSkipped = Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade);
        if (isSkipped || RunningVersions is not [var keptVersion] || keptVersion == TargetVersion) return;

        throw new StageException(
            $"The upgrade was refused. The volumes that Destroy kept have the data of Elasticsearch {keptVersion}. "
                + $"Version {TargetVersion} would upgrade that data, "
                + "and no snapshot can be taken first because no node is running.",
            $"start the cluster with its previous version: {Advice.Rerun.With("--elasticsearch-version", keptVersion)}; "
            + $"then deploy {TargetVersion}\n"
                + $"or upgrade with no snapshot to roll back to: "
                + $"{Advice.Rerun.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade)}");
    }
}
