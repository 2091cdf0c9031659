using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>An Elasticsearch version change, from the versions that last ran on the cluster's data to the configured version.</summary>
internal sealed record VersionStep(QuorumSettings Settings, IReadOnlyList<string> RunningVersions, bool AreOfKeptVolumes = false)
{
    private string TargetVersion => Settings.ElasticsearchVersion;

    public Problem? FindRefusal() =>
        Settings.KnownVersions.Refusal(RunningVersions, TargetVersion, Settings.AllowVersions) ?? MissingSnapshot();

    /// <summary>Describes a version change that is not refused.</summary>
    public string Describe()
    {
        var running = RunningVersions.Count == 0 ? "no running version" : string.Join(" and ", RunningVersions);
        var allowed = Settings.KnownVersions.ProblemNames(RunningVersions, TargetVersion);
        var allowedSuffix = allowed.Count == 0 ? "" : $", explicitly allowed: {string.Join(", ", allowed)}";
        return $"{running} → {TargetVersion}{allowedSuffix}";
    }

    private Problem? MissingSnapshot()
    {
        var isSkipped = Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade);
        if (!AreOfKeptVolumes || isSkipped || RunningVersions is not [var keptVersion] || keptVersion == TargetVersion) return null;

        return new(
            $"The upgrade was refused. The volumes that Destroy kept have the data of Elasticsearch {keptVersion}. "
                + $"Version {TargetVersion} would upgrade that data, "
                + "and no snapshot can be taken first because no node is running.",
            $"start the cluster with its previous version: {Advice.Rerun.With("--elasticsearch-version", keptVersion)}; "
            + $"then deploy {TargetVersion}\n"
                + $"or upgrade with no snapshot to roll back to: "
                + $"{Advice.Rerun.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade)}");
    }
}
