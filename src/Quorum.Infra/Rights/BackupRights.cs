using Quorum.Infra.Components;
using Quorum.Infra.Config;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Rights;

/// <summary>
/// The rights on the second repository's bucket and key. Across accounts IAM needs each right twice: in the role's policy,
/// and in that of the bucket or key.
/// </summary>
internal sealed class BackupRights(InfraConfig config, BackupBucket bucket)
{
    /// <summary>Only the key's policy has this condition, because the roles' boundary has no room for it.</summary>
    private static readonly (string, string, string[]) ThroughS3 = ("StringLike", "kms:ViaService", ["s3.*.amazonaws.com"]);

    /// <returns>Null without a second repository.</returns>
    public static BackupRights? Of(InfraConfig config) => config.Snapshots.Bucket is { } bucket ? new(config, bucket) : null;

    public Statement[] OfTheNodes => [.. OnTheBucket, .. When(config.BackupKey != "", OnTheKey([config.BackupKey]))];

    public Statement OfTheCheck => Allow("ChecksThatBackupsHaveVersions", "s3:GetBucketVersioning", [bucket.Arn]);

    /// <summary>The statements to add to the bucket's policy.</summary>
    public string BucketPolicy => Document(
    [
        .. OnTheBucket.Select(statement => For(statement, TaskRole)),
        For(Allow("ChecksAndFindsBackups", "s3:GetBucketVersioning ListBucket", [bucket.Arn]), role: null),
        For(Destroying with { Effect = "Deny" }, config.IamArn("role", "*")),
    ]);

    /// <summary>The statement to add to the key's policy. It is null when S3's own key encrypts the bucket.</summary>
    public string? KeyPolicy => config.BackupKey == "" ? null : Document(For(OnTheKey(["*"], ThroughS3), TaskRole));

    private string TaskRole => config.IamArn("role", "task");

    private Statement[] OnTheBucket =>
    [
        Allow("FindsItsBackups", "s3:GetBucketLocation ListBucket ListBucketMultipartUploads ListBucketVersions", [bucket.Arn]),
        Allow("ReadsItsPredecessors", "s3:GetBucketLocation GetObject ListBucket", [bucket.Arn, $"{bucket.Arn}/{config.ClusterName}/*"]),
        Writing($"{bucket.Arn}/{BackupBucket.FolderStart(config.ClusterName, config.AccountId, config.Region)}*"),
    ];

    private Statement Destroying => Allow(
        "DestroysNothingForGood",
        "s3:DeleteBucket DeleteBucketPolicy DeleteObjectVersion PutBucketPolicy PutBucketVersioning PutLifecycleConfiguration",
        [bucket.Arn, $"{bucket.Arn}/*"]);

    /// <summary>Each upload names an ACL, which gives the object to the bucket's owner.</summary>
    public static Statement Writing(string objects) => Allow(
        "WritesOnlyItsOwnFolder",
        "s3:AbortMultipartUpload DeleteObject GetObject ListMultipartUploadParts PutObject PutObjectAcl",
        [objects]);

    private static Statement OnTheKey(string[] resources, params (string, string, string[])[] when) =>
        Allow("BackupsAreEncrypted", "kms:Decrypt GenerateDataKey", resources, when);

    /// <summary>
    /// A role as the principal must exist already, and loses the right when it is made again. So the statement names the account,
    /// and a condition the role. Its Sid differs from those of other clusters in the same policy.
    /// </summary>
    private Statement For(Statement statement, string? role) => statement with
    {
        Because = statement.Because + string.Concat($"{config.ClusterName}{config.AccountId}{config.Region}".Where(char.IsLetterOrDigit)),
        Principal = ("AWS", $"arn:aws:iam::{config.AccountId}:root"),
        Conditions = role is null ? statement.Conditions : [.. statement.Conditions, ("ArnLike", "aws:PrincipalArn", [role])],
    };
}
