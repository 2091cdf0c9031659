using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Rights;
using Failed = Quorum.Base.Running.Failed;

namespace Quorum.Features.Verification;

/// <summary>
/// Checks the bucket of the backup repository. The bucket policy is not inspected, because only the account that owns the bucket can read
/// it. Missing permissions show up instead when this check queries the bucket, or when the nodes verify the repository.
/// </summary>
internal static class BackupCheck
{
    public const string BucketPolicyFile = "backup/bucket-policy.json", KeyPolicyFile = "backup/key-policy.json";

    /// <summary>Writes the policy statements that the backup bucket and its KMS key need.</summary>
    /// <returns>A message for each file that was written.</returns>
    public static IEnumerable<string> WritePolicies(InfraConfig config, ArtifactStore artifacts)
    {
        if (BackupPermissions.Of(config) is not { } permissions) return [];

        (string File, string? Policy, string Subject)[] policies =
        [
            (BucketPolicyFile, permissions.BucketPolicy, config.Snapshots.Bucket!.Name),
            (KeyPolicyFile, permissions.KeyPolicy, config.BackupKey),
        ];
        var lines = new List<string>();
        foreach (var (file, policy, subject) in policies.Where(each => each.Policy is not null))
        {
            artifacts.WriteText(file, $"{JsonNode.Parse(policy!)!.ToJsonString(JsonFormats.Readable)}\n");
            lines.Add($"The policy of {subject} needs the statements in artifacts/{file}.");
        }

        return lines;
    }

    /// <summary>
    /// Checks that the bucket has versioning. The nodes may delete objects, so only old versions make a deletion recoverable.
    /// </summary>
    public static async Task<Reading<string>> ReadAsync(
        AwsClients aws, QuorumSettings settings, InfraOutputs infra, CancellationToken cancellation)
    {
        if (infra.SnapshotPlan.Bucket is not { } bucket) return new Skipped("no backupBucket is set, so the snapshots stay in this region");
        if (settings.Cloud == CloudKind.Local) return new Skipped("the embedded AWS uses a folder instead of a bucket");

        using var s3 = aws.S3In(bucket.Region);
        return await EvaluateAsync(new(s3, bucket.Name), bucket.Name, cancellation);
    }

    public static Task<Reading<string>> EvaluateAsync(ForeignBucket bucket, string name, CancellationToken cancellation) =>
        AwsFailures.OrElse<Reading<string>>(
            failure => new Failed($"the versioning of bucket {name} could not be read: {failure.Message}"),
            async () => await bucket.KeepsVersionsAsync(cancellation)
                ? $"{name} keeps the versions of deleted files"
                : new Failed($"versioning is off in bucket {name}, so the nodes can permanently delete their backups"));
}
