using System.Globalization;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Base.Clients.Elasticsearch;

/// <param name="What">With the name of the index, data stream or setting.</param>
internal sealed record UpgradeObstacle(string What, string WayOut);

/// <summary>What must be done in a cluster before nodes of the next major version can start on its data.</summary>
/// <param name="Indices">Too old for it: with a single one, no new node starts.</param>
/// <param name="Critical">The rest of what Elasticsearch's Upgrade Assistant calls critical.</param>
/// <param name="Unread">What could not be asked and why; null when all was.</param>
internal sealed record UpgradeObstacles(
    IReadOnlyList<UpgradeObstacle> Indices, IReadOnlyList<UpgradeObstacle> Critical, string? Unread)
{
    private const string Created = "index.version.created";
    private const int Million = 1_000_000;

    /// <summary>From 9.0 on a node also starts with indices of two majors before that are read-only.</summary>
    private const int ReadsOlderIndices = 9;

    /// <param name="major">Of the new version.</param>
    public static async Task<UpgradeObstacles> ReadAsync(ElasticsearchClient client, int major, CancellationToken cancellation)
    {
        var old = (await client.IndexSettingsAsync(cancellation)).Where(index => MajorOf(index) < major - 1)
            .ToDictionary(index => index.Name, index => AgainstOld(index, major));
        var assistant = await client.CriticalDeprecationsAsync(cancellation);
        var features = await client.FeaturesToMigrateAsync(cancellation);
        return new(
            [.. old.Values.OfType<UpgradeObstacle>()],
            [
                .. (assistant ?? []).Where(each => !IsJudged(each.Where, each.Message))
                    .Select(each => new UpgradeObstacle($"{each.Where}: {each.Message}", each.Url)),
                .. (features ?? []).Select(feature => new UpgradeObstacle(
                    $"The system indices of the feature {feature} are too old",
                    "migrate the system indices: POST /_migration/system_features")),
            ],
            assistant is null || features is null ? "this cluster has no Upgrade Assistant API, so its checks were skipped" : null);

        // Whether an index is too old is for the server's rule to say.
        bool IsJudged(string index, string message) =>
            old.TryGetValue(index, out var obstacle) && (obstacle is not null || message.StartsWith("Old index", StringComparison.Ordinal));
    }

    /// <summary>
    /// What a starting node asks of an index older than the last major (IndexMetadataVerifier in Elasticsearch); null when it is accepted.
    /// </summary>
    private static UpgradeObstacle? AgainstOld(IndexSettings index, int major)
    {
        const string reindex = "reindex or delete each index", assistant = "you can also use Kibana's Upgrade Assistant";
        const string block = "make the index read-only: PUT /<index>/_block/write (on 8.18 or later)";
        var (name, made) = (index.Name, MajorOf(index));
        var what = $"The index {name} was created by Elasticsearch {made}.x. Nodes of {major}.x would not start while this old index";
        if (major < ReadsOlderIndices || made < major - 2) return new($"{what} exists", $"{reindex}; {assistant}");

        var isArchive = Major(index.All[Created]) < major - 2;
        var isImmutable = index.IsMounted || isArchive;
        if (!isImmutable && index.IsOn("index.frozen"))
            return new($"{what} is frozen", $"POST /{name}/_unfreeze, then {block}");
        if (!isImmutable && index.IsOn("index.xpack.ccr.following_index"))
        {
            return new(
                $"{what} is a follower in cross-cluster replication",
                $"reindex the leader index and follow the new index. Alternatively, keep the old index as read-only data. "
                    + $"To do that, stop the replication permanently: POST /{name}/_ccr/pause_follow, "
                    + $"POST /{name}/_close, POST /{name}/_ccr/unfollow, POST /{name}/_open, then {block}");
        }
        var isBlocked = index.IsOn("index.blocks.write") || index.IsOn("index.blocks.read_only");
        return index.IsClosed || (isBlocked && (isImmutable || index.IsOn("index.verified_read_only")))
            ? null
            : new($"{what} is writable", $"{reindex}, or {block}; {assistant}");
    }

    // Of an index restored from an archive, the version it is compatible with counts.
    private static int MajorOf(IndexSettings index) => Major(index["index.version.compatibility"] ?? index.All[Created]);

    private static int Major(string indexVersion) => int.Parse(indexVersion, CultureInfo.InvariantCulture) / Million;
}
