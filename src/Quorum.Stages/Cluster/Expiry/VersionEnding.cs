using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Versions;

namespace Quorum.Cluster.Expiry;

/// <summary>Finds when Elastic's support of a version ends.</summary>
internal static class VersionEnding
{
    /// <summary>For the last minor version of a major one, the last quarter begins about when its fixes end.</summary>
    private const int Parts = 4;

    /// <returns>Null while Elastic has named no day.</returns>
    public static Ending? Of(ElasticsearchVersion running, KnownVersions known)
    {
        if (known.SupportOf(running) is not var (begin, end)) return null;

        Remedy upgrade = $"upgrade to {running.Major + 1}.x, see {Advice.Docs("upgrading")}";
        return new("version", $"Elastic's support of Elasticsearch {running}", end, upgrade)
        {
            DueFrom = Ending.LastPart(Parts, begin, end),
        };
    }
}
