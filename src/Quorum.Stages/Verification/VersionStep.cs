using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Verification;

/// <summary>The step from the versions that have written the data to the version of the settings.</summary>
internal sealed record VersionStep(QuorumSettings Settings, IReadOnlyList<string> Running, bool AreOfKeptVolumes = false)
{
    private string Wanted => Settings.ElasticsearchVersion;

    /// <returns>The step, for the stage's outcome.</returns>
    /// <exception cref="StageException">The step is refused.</exception>
    public KeyValuePair<string, string> Require()
    {
        var allowed = Settings.KnownVersions.Require(Running, Wanted, Settings.AllowVersions);
        if (AreOfKeptVolumes) RequireASnapshotToBePossible();

        var byName = allowed.Count == 0 ? "" : $", allowed by name: {string.Join(", ", allowed)}";
        return new("upgrade", $"{(Running.Count == 0 ? "none runs" : string.Join(" and ", Running))} → {Wanted}{byName}");
    }

    private void RequireASnapshotToBePossible()
    {
        var isSkipped = Settings.SkipRules.Contains(SkippableRules.SnapshotBeforeUpgrade);
        if (isSkipped || Running is not [var kept] || kept == Wanted) return;

        throw new StageException(
            $"The kept volumes have the data of Elasticsearch {kept}. {Wanted} would change them without a snapshot, because no node runs.",
            $"start the cluster as it was: {Advice.Again.With("--elasticsearch-version", kept)}; then deploy {Wanted}\n"
                + $"or go without a way back: {Advice.Again.With("--skip-rules", SkippableRules.SnapshotBeforeUpgrade)}");
    }
}
