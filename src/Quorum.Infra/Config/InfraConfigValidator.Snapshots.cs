namespace Quorum.Infra.Config;

// Validates the buckets and keys for backups and restores.
internal static partial class InfraConfigValidator
{
    /// <summary>
    /// Limits the number and length of the bucket paths in the restoreFrom option. Each path is written into the permissions boundary,
    /// which IAM limits to 6144 characters.
    /// </summary>
    private const int MaxRestoreSources = 2, MaxPathLengthWithBackup = 128;

    private const string BucketPathPattern = @"^(?!.{256})[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_.=-]+)*/?\z";

    private static IEnumerable<Rule> RestoreSources(InfraConfig config)
    {
        yield return new(
            AreValidSources(config.RestoreFrom, BucketPathPattern),
            "restoreFrom", string.Join(',', config.RestoreFrom),
            $"up to {MaxRestoreSources} snapshot buckets, each written as BUCKET or BUCKET/FOLDER without s3://, "
                + "e.g. my-backups/prod or quorum-prod-snapshots-123456789012-eu-central-1");
        yield return new(
            AreValidSources(config.RestoreKeys, KeyArnPattern),
            "restoreKeys", string.Join(',', config.RestoreKeys),
            $"up to {MaxRestoreSources} KMS key ARNs of the form arn:aws:kms:REGION:ACCOUNT:key/ID; an alias is not accepted");
    }

    private static IEnumerable<Rule> Backup(InfraConfig config)
    {
        if (config.Snapshots.Bucket is not { } bucket) yield break;

        yield return new(
            bucket.Name != config.SnapshotBucket,
            "backupBucket", config.BackupBucket,
            "a bucket in another region or account, not the cluster's own snapshot bucket");
        yield return new(
            !Matches(config.BackupKey, KeyArnPattern) || PartOf(config.BackupKey, ArnRegionIndex) == bucket.Region,
            "backupKey", config.BackupKey,
            $"a key in {bucket.Region}, because the KMS key must be in the same region as the backup bucket");
        yield return new(
            config.RestoreFrom is [] or [{ Length: <= MaxPathLengthWithBackup }] && config.RestoreKeys.Count <= 1,
            "restoreFrom", string.Join(',', config.RestoreFrom),
            $"at most one bucket (up to {MaxPathLengthWithBackup} characters) while backupBucket is set, "
                + "because more would exceed IAM's policy size limit. Restore from one bucket at a time. "
                + "If you list KMS keys in restoreKeys, keep only that bucket's key");
    }

    private static bool AreValidSources(IReadOnlyList<string> sources, string pattern) =>
        sources.Count <= MaxRestoreSources && sources.All(source => Matches(source, pattern));
}
