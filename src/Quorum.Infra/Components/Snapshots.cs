using Pulumi;
using Pulumi.Aws.S3;
using Pulumi.Aws.S3.Inputs;

namespace Quorum.Infra.Components;

/// <summary>The snapshot bucket. It is encrypted, versioned, and closed to the public and to plain HTTP.</summary>
internal sealed class Snapshots : Part
{
    private const int AbortUploadsDays = 7;

    public Snapshots(InfraConfig config, Encryption encryption, Resource parent)
        : base("Snapshots", "snapshots", config, parent)
    {
        Bucket = new Bucket("snapshot-bucket", new()
        {
            BucketName = config.SnapshotBucket,
            ForceDestroy = false,
            Tags = Tags("snapshot-bucket"),
        }, Kept);

        var publicAccessBlock = config.ManagePublicAccessBlock ? BlockPublicAccess() : null;
        var versioning = EnableVersioning();
        Encrypt(encryption);
        ExpireLeftovers(versioning);
        RequireTls(publicAccessBlock);
        RegisterOutputs();
    }

    /// <summary>The S3 object that Elasticsearch rewrites after every snapshot. Its age shows how old the last snapshot is.</summary>
    public const string LatestKey = "index.latest";

    public const string BlockName = "snapshot-bucket-closed";

    public Bucket Bucket { get; }

    private BucketPublicAccessBlock BlockPublicAccess() => new(BlockName, new()
    {
        Bucket = Bucket.Id,
        BlockPublicAcls = true,
        BlockPublicPolicy = true,
        IgnorePublicAcls = true,
        RestrictPublicBuckets = true,
    }, Child);

    private BucketVersioning EnableVersioning() => new("snapshot-bucket-versions", new()
    {
        Bucket = Bucket.Id,
        VersioningConfiguration = new BucketVersioningVersioningConfigurationArgs { Status = "Enabled" },
    }, Child);

    private void Encrypt(Encryption encryption)
    {
        var algorithm = new BucketServerSideEncryptionConfigurationRuleApplyServerSideEncryptionByDefaultArgs
        {
            SseAlgorithm = encryption.KeyArn is null ? "AES256" : "aws:kms",
        };
        if (encryption.KeyArn is { } key) algorithm.KmsMasterKeyId = key;

        _ = new BucketServerSideEncryptionConfiguration("snapshot-bucket-encryption", new()
        {
            Bucket = Bucket.Id,
            Rules = new BucketServerSideEncryptionConfigurationRuleArgs
            {
                ApplyServerSideEncryptionByDefault = algorithm,
                BucketKeyEnabled = encryption.KeyArn is not null,
            },
        }, Child);
    }

    /// <summary>
    /// Expires only noncurrent object versions, the delete markers that they leave behind, and abandoned uploads. Current objects must
    /// never expire, because Elasticsearch's snapshot lifecycle management decides which files are still needed.
    /// </summary>
    private void ExpireLeftovers(BucketVersioning versioning)
    {
        _ = new BucketLifecycleConfiguration("snapshot-bucket-lifecycle", new()
        {
            Bucket = Bucket.Id,
            Rules = new BucketLifecycleConfigurationRuleArgs
            {
                Id = "superseded",
                Status = "Enabled",
                Filter = new BucketLifecycleConfigurationRuleFilterArgs { Prefix = "" },
                Expiration = new BucketLifecycleConfigurationRuleExpirationArgs { ExpiredObjectDeleteMarker = true },
                NoncurrentVersionExpiration = new BucketLifecycleConfigurationRuleNoncurrentVersionExpirationArgs
                {
                    NoncurrentDays = Config.SnapshotVersionDays,
                },
                AbortIncompleteMultipartUpload = new BucketLifecycleConfigurationRuleAbortIncompleteMultipartUploadArgs
                {
                    DaysAfterInitiation = AbortUploadsDays,
                },
            },
        }, After(versioning));
    }

    private void RequireTls(BucketPublicAccessBlock? publicAccessBlock)
    {
        _ = new BucketPolicy("snapshot-bucket-policy", new()
        {
            Bucket = Bucket.Id,
            Policy = Bucket.Arn.Apply(TlsOnlyPolicy),
        }, publicAccessBlock is null ? Child : After(publicAccessBlock));
    }

    internal static string TlsOnlyPolicy(string arn)
    {
        var plainHttp = Policy.Allow("DenyPlainHttp", "s3:*", [arn, $"{arn}/*"],
            ("Bool", "aws:SecureTransport", ["false"]));
        return Policy.Document(plainHttp with { Effect = "Deny", Principal = ("AWS", "*") });
    }
}
