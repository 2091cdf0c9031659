using Quorum.Infra.Components;
using Quorum.Infra.Config;
using static Quorum.Infra.Components.Policy;

namespace Quorum.Infra.Rights;

/// <summary>
/// The permissions for the backup bucket and its KMS key. Cross-account access needs each permission twice: in the role's policy, and in
/// the bucket policy or key policy.
/// </summary>
internal sealed class BackupPermissions(InfraConfig config, BackupBucket bucket)
{
    /// <summary>
    /// The condition that allows use of the KMS key only through S3. It is in the key policy only. In a role's policy it would also be
    /// copied into the permissions boundary, which is already at IAM's size limit.
    /// </summary>
    private static readonly (string, string, string[]) ViaS3Condition = ("StringLike", "kms:ViaService", ["s3.*.amazonaws.com"]);

    /// <returns>Null if no backup bucket is configured.</returns>
    public static BackupPermissions? Of(InfraConfig config) => config.Snapshots.Bucket is { } bucket ? new(config, bucket) : null;

    public Statement[] NodeStatements => [.. BucketStatements, .. When(config.BackupKey != "", KeyStatement([config.BackupKey]))];

    public Statement CheckStatements => Allow("ChecksThatBackupsHaveVersions", "s3:GetBucketVersioning", [bucket.Arn]);

    /// <summary>The statements to add to the bucket's policy.</summary>
    public string BucketPolicy => Document(
    [
        .. BucketStatements.Select(statement => ForResourcePolicy(statement, TaskRole)),
        ForResourcePolicy(Allow("ChecksAndFindsBackups", "s3:GetBucketVersioning ListBucket", [bucket.Arn]), role: null),
        ForResourcePolicy(PermanentDeletion with { Effect = "Deny" }, config.IamArn("role", "*")),
    ]);

    /// <summary>The statement to add to the key policy, or null if the bucket uses S3-managed encryption.</summary>
    public string? KeyPolicy => config.BackupKey == "" ? null : Document(ForResourcePolicy(KeyStatement(["*"], ViaS3Condition), TaskRole));

    private string TaskRole => config.IamArn("role", "task");

    private Statement[] BucketStatements =>
    [
        Allow("FindsItsBackups", "s3:GetBucketLocation ListBucket ListBucketMultipartUploads ListBucketVersions", [bucket.Arn]),
        Allow("ReadsItsPredecessors", "s3:GetBucketLocation GetObject ListBucket", [bucket.Arn, $"{bucket.Arn}/{config.ClusterName}/*"]),
        AllowWrites($"{bucket.Arn}/{BackupBucket.KeyPrefix(config.ClusterName, config.AccountId, config.Region)}*"),
    ];

    private Statement PermanentDeletion => Allow(
        "DestroysNothingForGood",
        "s3:DeleteBucket DeleteBucketPolicy DeleteObjectVersion PutBucketPolicy PutBucketVersioning PutLifecycleConfiguration",
        [bucket.Arn, $"{bucket.Arn}/*"]);

    /// <summary>
    /// Allows writing objects. Includes PutObjectAcl, because each upload sets an ACL that gives the bucket's owner control.
    /// </summary>
    public static Statement AllowWrites(string objects) => Allow(
        "WritesOnlyItsOwnFolder",
        "s3:AbortMultipartUpload DeleteObject GetObject ListMultipartUploadParts PutObject PutObjectAcl",
        [objects]);

    private static Statement KeyStatement(string[] resources, params (string, string, string[])[] conditions) =>
        Allow("BackupsAreEncrypted", "kms:Decrypt GenerateDataKey", resources, conditions);

    /// <summary>
    /// Adapts a statement for a bucket policy or key policy, and gives it a Sid that is unique to this cluster. The principal is the
    /// account, and a condition selects the role. If the role itself were the principal, it would have to exist already, and it would lose
    /// access when recreated.
    /// </summary>
    private Statement ForResourcePolicy(Statement statement, string? role) => statement with
    {
        Because = statement.Because + string.Concat($"{config.ClusterName}{config.AccountId}{config.Region}".Where(char.IsLetterOrDigit)),
        Principal = ("AWS", $"arn:aws:iam::{config.AccountId}:root"),
        Conditions = role is null ? statement.Conditions : [.. statement.Conditions, ("ArnLike", "aws:PrincipalArn", [role])],
    };
}
