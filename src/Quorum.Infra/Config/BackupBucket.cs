namespace Quorum.Infra.Config;

/// <summary>
/// The bucket of the second snapshot repository. It belongs to no stack, so that it survives the loss of the cluster's region or account.
/// </summary>
internal sealed record BackupBucket(string Name, string Region)
{
    public const string Form = @"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]@[a-z]{2}(-[a-z]+)+-[1-9]\z";

    public string Arn => $"arn:aws:s3:::{Name}";

    /// <returns>Null unless the text has the form <c>NAME@REGION</c>.</returns>
    public static BackupBucket? Parse(string text) => text.Split('@') is [var name, var region] ? new(name, region) : null;

    /// <summary>
    /// Returns the prefix of a cluster's backup folder. The cluster's UUID follows the prefix. A cluster's role can write only under its
    /// own prefix, so a cluster in another account or region cannot change these backups.
    /// </summary>
    public static string FolderStart(string cluster, string account, string region) => $"{cluster}/{account}-{region}-";
}
