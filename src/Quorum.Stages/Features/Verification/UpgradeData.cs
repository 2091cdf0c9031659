using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>The indices and critical deprecations that block an upgrade to the next major version.</summary>
internal sealed record UpgradeData(QuorumSettings Settings, int Major, UpgradeObstacles Obstacles)
{
    /// <summary>Describes data that blocks nothing.</summary>
    public string Describe() => $"every index is compatible with {Major}.x{(Obstacles.Unread is null ? "" : $"; {Obstacles.Unread}")}";

    /// <returns>Everything that must be fixed first, or null if nothing blocks the upgrade.</returns>
    public Problem? FindRefusal()
    {
        var skipped = Settings.SkipRules.Contains(SkippableRules.UpgradeAssistant);
        List<UpgradeObstacle> blockers = [.. Obstacles.Indices, .. skipped ? [] : Obstacles.Critical];
        if (blockers.Count == 0) return null;

        var skipHint = Obstacles.Indices.Count > 0
            ? ""
            : $"; or skip the Upgrade Assistant's checks: {Advice.Rerun.With("--skip-rules", SkippableRules.UpgradeAssistant)}";
        return new(
            $"The data is not compatible with Elasticsearch {Settings.ElasticsearchVersion}; nothing was stopped. "
                + string.Join(Environment.NewLine, blockers.Select(each => each.What)),
            string.Join(Environment.NewLine, blockers.Select(each => each.WayOut).Distinct()) + skipHint);
    }
}
