using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Verification;

/// <summary>An Elasticsearch version change, from the versions that last ran on the cluster's data to the configured version.</summary>
internal sealed record VersionStep(QuorumSettings Settings, IReadOnlyList<string> Running, bool AreOfKeptVolumes = false)
{
    private string Wanted => Settings.ElasticsearchVersion;

    /// <returns>A description of the version change, for the stage's outcome.</returns>
    /// <exception cref="StageException">The version change is refused.</exception>
    public KeyValuePair<string, string> Require()
    {
        var allowed = Settings.KnownVersions.Require(Running, Wanted, Settings.AllowVersions);
        if (AreOfKeptVolumes) RequireASnapshotToBePossible();

        var byName = allowed.Count == 0 ? "" : $", explicitly allowed: {string.Join(", ", allowed)}";
        return new("upgrade", $"{(Running.Count == 0 ? "no running version" : string.Join(" and ", Running))} → {Wanted}{byName}");
    }

    private void RequireASnapshotToBePossible()
    {
        var isSkipped = Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade);
        if (isSkipped || Running is not [var kept] || kept == Wanted) return;

        throw new StageException(
            $"The upgrade was refused. The volumes that Destroy kept have the data of Elasticsearch {kept}. "
                + $"Version {Wanted} would upgrade that data, "
                + "and no snapshot can be taken first because no node is running.",
            $"start the cluster with its previous version: {Advice.Again.With("--elasticsearch-version", kept)}; then deploy {Wanted}\n"
                + $"or upgrade with no snapshot to roll back to: "
                + $"{Advice.Again.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade)}");
    }
}
