using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Verification;

/// <summary>The indices and critical deprecations that block an upgrade to the next major version.</summary>
internal sealed record UpgradeData(QuorumSettings Settings, int Major, UpgradeObstacles Obstacles)
{
    /// <returns>A one-sentence summary of the check.</returns>
    /// <exception cref="StageException">The upgrade is blocked. The message lists everything that must be fixed first.</exception>
    public string Require()
    {
        var skipped = Settings.SkipRules.Contains(SkippableRules.UpgradeAssistant);
        List<UpgradeObstacle> blockers = [.. Obstacles.Indices, .. skipped ? [] : Obstacles.Critical];
        if (blockers.Count == 0)
            return $"every index is compatible with {Major}.x{(Obstacles.Unread is null ? "" : $"; {Obstacles.Unread}")}";
        var skipHint = Obstacles.Indices.Count > 0
            ? ""
            : $"; or skip the Upgrade Assistant's checks: {Advice.Rerun.With("--skip-rules", SkippableRules.UpgradeAssistant)}";
        throw new StageException(
            $"The data is not compatible with Elasticsearch {Settings.ElasticsearchVersion}; nothing was stopped. "
                + string.Join(Environment.NewLine, blockers.Select(each => each.What)),
            string.Join(Environment.NewLine, blockers.Select(each => each.WayOut).Distinct()) + skipHint);
    }
}
