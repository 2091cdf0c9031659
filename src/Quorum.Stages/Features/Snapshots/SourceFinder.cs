using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Features.Snapshots;

/// <summary>Finds the repository that the user specified. Only the bucket is queried, so the source cluster need not exist.</summary>
/// <param name="option">The option that specified the source, for use in advice.</param>
internal sealed class SourceFinder(CommandRun run, string option)
{
    /// <summary>
    /// The value that a user types, as in <c>--restore-from backup</c>, to select this cluster's snapshots in the backup bucket.
    /// </summary>
    private const string BackupKeyword = "backup";

    private QuorumSettings Settings => run.Settings;

    /// <exception cref="StageException">The source is unknown or ambiguous, or the nodes may not read it.</exception>
    public async Task<RestoreSource> FindAsync(string from)
    {
        if (Settings.Infra.Snapshots.Bucket is { } bucket && ClusterNameFrom(from, bucket) is { } cluster)
            from = await SingleBackupFolderAsync(bucket, cluster);

        var source = new RestoreSource(from, Settings, option);
        if (source.BucketWithoutRegion is not { } name) return source;

        using var s3 = run.Context.Aws.SigningClient("s3");
        var region = await ForeignBucket.RegionOfAsync(s3, name, run.Cancellation);
        return region is null || region == Settings.Region ? source : source.WithRegion(region);
    }

    private string? ClusterNameFrom(string from, BackupBucket bucket)
    {
        if (from == BackupKeyword) return Settings.ClusterName;

        var location = SnapshotLocation.Parse(from);
        var isClusterFolder = location is { Folder: not "" } && location.Name == bucket.Name && !location.Folder.Contains('/');
        return isClusterFolder ? location!.Folder : null;
    }

    /// <summary>
    /// Returns the backup folder for a cluster name. If several clusters have had that name, each has its own folder, and the method throws
    /// so that the user chooses one.
    /// </summary>
    private async Task<string> SingleBackupFolderAsync(BackupBucket bucket, string cluster)
    {
        var folders = (await FoldersAsync(bucket, cluster)).OrderByDescending(folder => folder.Value).ToList();
        if (folders is [var only]) return SourceOf(only.Key);
        if (folders is [])
            throw new StageException(
                $"Bucket {bucket.Name} has no backup of a cluster named {cluster}.",
                $"check the cluster name and \"backupBucket\" in InfraOptions: {Advice.Docs("backups")}");

        var uuid = await run.Context.Store.ReadBootstrappedAsync(run.Cancellation);
        var ownFolder = BackupBucket.KeyPrefix(Settings.ClusterName, Settings.AccountId, Settings.Region) + uuid;
        var lines = folders.Select(folder => $"{Environment.NewLine}  {folder.Key}: last written {Durations.Day(folder.Value)}"
            + (IsOwnFolder(folder.Key) ? ", by this cluster" : ""));
        var choices = folders.OrderBy(folder => IsOwnFolder(folder.Key)).Select(folder => RemedyForFolder(folder.Key));
        throw new StageException(
            $"Nothing was changed: {bucket.Name} has the backups of {folders.Count} clusters named {cluster}, "
                + $"and you must choose one:{string.Concat(lines)}",
            Remedy.Join(choices));

        bool IsOwnFolder(string folder) => folder == ownFolder;

        string SourceOf(string folder) => $"{bucket.Name}/{folder}/@{bucket.Region}";

        Remedy RemedyForFolder(string folder) =>
            $"use {(IsOwnFolder(folder) ? "this cluster's own" : "another cluster's")} backup: "
            + $"{Advice.Rerun.With(option, SourceOf(folder))}";
    }

    private async Task<Dictionary<string, DateTimeOffset>> FoldersAsync(BackupBucket bucket, string cluster)
    {
        if (Settings.Cloud == CloudKind.Local) return LocalFolders(Path.Combine(Settings.LocalBackupFolder, bucket.Name), cluster);

        using var s3 = run.Context.Aws.S3In(bucket.Region);
        return await AwsFailures.Explain(
            $"The folders of {bucket.Name} could not be listed",
            "s3:ListBucket, also in the bucket's policy",
            () => new ForeignBucket(s3, bucket.Name).RepositoriesInAsync(cluster, run.Cancellation));
    }

    private static Dictionary<string, DateTimeOffset> LocalFolders(string bucket, string cluster)
    {
        var parent = new DirectoryInfo(Path.Combine(bucket, cluster));
        var folders = parent.Exists ? parent.GetDirectories() : [];
        return folders.ToDictionary(folder => $"{cluster}/{folder.Name}", folder => new DateTimeOffset(folder.LastWriteTimeUtc));
    }
}
