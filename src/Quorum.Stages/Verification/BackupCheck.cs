using System.Text.Json.Nodes;
using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Rights;
using Quorum.Provisioning;
using Quorum.Settings;
using Quorum.Smoke;
using Failed = Quorum.Smoke.Failed;

namespace Quorum.Verification;

/// <summary>
/// Checks the second repository's bucket. S3 shows a bucket's policy only to its own account, so the policies are checked by
/// their effect: here, and by the nodes' verification of the repository.
/// </summary>
internal static class BackupCheck
{
    public const string BucketPolicyFile = "backup/bucket-policy.json", KeyPolicyFile = "backup/key-policy.json";

    /// <summary>Writes the statements that the bucket and its key need.</summary>
    /// <returns>A line for each file.</returns>
    public static IEnumerable<string> WritePolicies(InfraConfig config, ArtifactStore artifacts)
    {
        if (BackupRights.Of(config) is not { } rights) return [];

        (string File, string? Policy, string Of)[] policies =
            [(BucketPolicyFile, rights.BucketPolicy, config.Snapshots.Bucket!.Name), (KeyPolicyFile, rights.KeyPolicy, config.BackupKey)];
        var lines = new List<string>();
        foreach (var (file, policy, of) in policies.Where(each => each.Policy is not null))
        {
            artifacts.WriteText(file, $"{JsonNode.Parse(policy!)!.ToJsonString(JsonFormats.Readable)}\n");
            lines.Add($"The policy of {of} needs the statements in artifacts/{file}.");
        }

        return lines;
    }

    /// <summary>The nodes may delete objects. Only the bucket's old versions keep that from being final.</summary>
    public static async Task<Reading<string>> ReadAsync(
        AwsClients aws, QuorumSettings settings, InfraOutputs infra, CancellationToken cancellation)
    {
        if (infra.SnapshotPlan.Bucket is not { } bucket) return new Skipped("no backupBucket is set, so the snapshots stay in this region");
        if (settings.Cloud == CloudKind.Local) return new Skipped("a folder plays the bucket on the embedded AWS");

        using var s3 = aws.S3In(bucket.Region);
        return await JudgeAsync(new(s3, bucket.Name), bucket.Name, cancellation);
    }

    public static Task<Reading<string>> JudgeAsync(ForeignBucket bucket, string name, CancellationToken cancellation) =>
        AwsFailures.OrElse<Reading<string>>(
            unread => new Failed($"it is not known whether {name} keeps deleted files: {unread.Message}"),
            async () => await bucket.KeepsVersionsAsync(cancellation)
                ? $"{name} keeps the versions of deleted files"
                : new Failed($"versioning is off in {name}, so the nodes can delete their backups for good"));
}
