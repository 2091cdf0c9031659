using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Settings;

namespace Quorum.Verification;

/// <summary>What a cluster holds that the next major version would not start with.</summary>
internal sealed record UpgradeData(QuorumSettings Settings, int Major, UpgradeObstacles Found)
{
    /// <returns>What was found, in a sentence.</returns>
    /// <exception cref="StageException">It lists everything that has to be done first.</exception>
    public string Require()
    {
        var skipped = Settings.SkipRules.Contains(SkippableRules.UpgradeAssistant);
        List<UpgradeObstacle> refused = [.. Found.Indices, .. skipped ? [] : Found.Critical];
        if (refused.Count == 0) return $"every index starts with {Major}.x{(Found.Unread is null ? "" : $"; {Found.Unread}")}";
        var skip = Found.Indices.Count > 0
            ? ""
            : $"; or continue without the Assistant: {Advice.Again.With("--skip-rules", SkippableRules.UpgradeAssistant)}";
        throw new StageException(
            $"The data does not survive the upgrade to {Settings.ElasticsearchVersion}; nothing was stopped. "
                + string.Join(Environment.NewLine, refused.Select(each => each.What)),
            string.Join(Environment.NewLine, refused.Select(each => each.WayOut).Distinct()) + skip);
    }
}
