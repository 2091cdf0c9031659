using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Versions;

namespace Quorum.Base.Cluster.Expiry;

/// <summary>Finds when Elastic's support of a version ends.</summary>
internal static class VersionExpiry
{
    /// <summary>
    /// Warnings begin in the last quarter of the support period. For a major version's final minor release, that is roughly when Elastic
    /// stops publishing fixes.
    /// </summary>
    private const int WarningWindowDivisor = 4;

    /// <returns>Null if Elastic has not announced an end-of-support date.</returns>
    public static ExpiringItem? Of(ElasticsearchVersion running, KnownVersions known)
    {
        if (known.SupportOf(running) is not var (begin, end)) return null;

        Remedy upgrade = $"upgrade to {running.Major + 1}.x, see {Advice.Docs("upgrading")}";
        return new("version", $"Elastic's support of Elasticsearch {running}", end, upgrade)
        {
            DueFrom = ExpiringItem.WarningStart(WarningWindowDivisor, begin, end),
            Verb = ("ends", "ended"),
        };
    }
}
