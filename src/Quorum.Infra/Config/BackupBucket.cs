namespace Quorum.Infra.Config;

/// <summary>
/// The S3 bucket for backups, which are snapshots in a second repository. The bucket is created outside the Pulumi stack, so it can be in a
/// different region or account than the cluster.
/// </summary>
internal sealed record BackupBucket(string Name, string Region)
{
    public const string Pattern = @"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]@[a-z]{2}(-[a-z]+)+-[1-9]\z";

    public string Arn => $"arn:aws:s3:::{Name}";

    /// <returns>Null unless the text has the form <c>NAME@REGION</c>.</returns>
    public static BackupBucket? Parse(string text) => text.Split('@') is [var name, var region] ? new(name, region) : null;

    /// <summary>
    /// Returns the S3 prefix of a cluster's backups: <c>CLUSTER/ACCOUNT-REGION-</c>. The caller appends the cluster's UUID. Each cluster
    /// can write only under its own prefix, so clusters that share a bucket cannot change each other's backups.
    /// </summary>
    public static string KeyPrefix(string cluster, string account, string region) => $"{cluster}/{account}-{region}-";
}
