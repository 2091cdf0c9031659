namespace Quorum.Infra.Config;

/// <summary>The bucket of the second repository. It belongs to no stack, so that it outlives the cluster's region and account.</summary>
internal sealed record BackupBucket(string Name, string Region)
{
    public const string Form = @"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]@[a-z]{2}(-[a-z]+)+-[1-9]\z";

    public string Arn => $"arn:aws:s3:::{Name}";

    /// <returns>Null unless the text has the form <c>NAME@REGION</c>.</returns>
    public static BackupBucket? Parse(string text) => text.Split('@') is [var name, var region] ? new(name, region) : null;

    /// <summary>
    /// A cluster's folder begins like this, and ends with its UUID. Its role may write nowhere else, so a cluster of another
    /// account or region cannot touch it.
    /// </summary>
    public static string FolderStart(string cluster, string account, string region) => $"{cluster}/{account}-{region}-";
}
