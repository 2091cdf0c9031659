using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Quorum.Features.Snapshots;

/// <summary>
/// Where snapshots go and how often: on an account to the infrastructure's bucket, on the embedded AWS to a folder that all slots share.
/// </summary>
/// <param name="Type"><c>s3</c> or <c>fs</c>.</param>
/// <param name="Settings">Never credentials: on an account they come from the task role.</param>
internal sealed record RepositoryGoal(string Name, string Type, IReadOnlyDictionary<string, string?> Settings)
{
    public const string DefaultName = "quorum";

    /// <summary>The second repository, in a bucket of another region or account.</summary>
    internal const string BackupName = RunningSnapshot.BackupRepository;

    /// <summary>Nightly, kept for two weeks, but at least three, so that a week of failures does not remove the last ones.</summary>
    public static readonly SlmPolicyInfo Nightly = new(
        "quorum-nightly", "<quorum-nightly-{now/d}>", "0 30 1 * * ?", DefaultName, "14d", 3, 60, null)
    {
        Partial = true,
    };

    public static RepositoryGoal For(QuorumSettings settings, InfraOutputs infra)
    {
        RepositoryGoal place = settings.Cloud == CloudKind.Aws
            ? new(DefaultName, "s3", new Dictionary<string, string?> { ["bucket"] = infra.SnapshotBucket })
            : new(DefaultName, "fs", new Dictionary<string, string?> { ["location"] = TaskDefinitionSpec.ContainerSnapshotPath });
        return place with { Schedule = infra.SnapshotPlan.Primary, IsTheOnlyOne = infra.SnapshotPlan.Bucket is null };
    }

    internal SnapshotSchedule Schedule { get; init; } = SnapshotPlan.Default.Primary;

    /// <summary>The schedule before this deployment, or null if it is the same.</summary>
    internal SnapshotSchedule? FormerSchedule { get; init; }

    /// <summary>The cluster is to have no second repository.</summary>
    internal bool IsTheOnlyOne { get; init; }

    /// <summary>Each cluster that is ever formed gets a folder of its own, so a repository has one writer for good.</summary>
    /// <returns>Null when the cluster has no second repository.</returns>
    internal static RepositoryGoal? ForBackup(QuorumSettings settings, InfraOutputs infra, string clusterUuid)
    {
        if (infra.SnapshotPlan.Bucket is not { } bucket) return null;

        var folder = BackupBucket.KeyPrefix(infra.ClusterName, infra.AccountId, infra.Region) + clusterUuid;
        var location = new Dictionary<string, string?> { ["location"] = LocalBackupPath(bucket.Name, folder) };
        var inBucket = new Dictionary<string, string?>(InRegion(bucket.Region))
        {
            ["bucket"] = bucket.Name,
            ["base_path"] = folder,

            // A bucket with ACLs off refuses Elasticsearch's default, "private", from another account.
            ["canned_acl"] = "bucket-owner-full-control",
        };
        RepositoryGoal place = settings.Cloud == CloudKind.Aws ? new(BackupName, "s3", inBucket) : new(BackupName, "fs", location);
        return place with { Schedule = infra.SnapshotPlan.Backup };
    }

    /// <summary>From 8.19 on, a repository without these settings looks only in the node's own region.</summary>
    internal static KeyValuePair<string, string?>[] InRegion(string region) =>
        [new("region", region), new("endpoint", $"https://s3.{region}.amazonaws.com")];

    internal static string LocalBackupPath(string bucket, string folder) => $"{TaskDefinitionSpec.ContainerBackupPath}/{bucket}/{folder}";

    /// <summary>Whether the registered repository matches. Additional settings, such as a rate limit, are allowed.</summary>
    public bool Matches(SnapshotRepository there) =>
        there.Name == Name && there.Type == Type && Settings.All(wanted => there.Settings.GetValueOrDefault(wanted.Key) == wanted.Value);
}
