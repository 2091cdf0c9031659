using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Operations.Destroying;

/// <summary>Reports what remains of a destroyed cluster, what it costs, and how to delete it.</summary>
internal sealed class RemainingResourceReport(QuorumSettings settings, List<RemainingResource> remaining)
{
    private bool IsLocal => settings.Cloud == CloudKind.Local;

    private BackupBucket? Bucket => settings.Infra.Snapshots.Bucket;

    /// <summary>A wildcard pattern that matches this cluster's folders in the backup bucket, and no other cluster's.</summary>
    private string BackupPattern => BackupBucket.KeyPrefix(settings.ClusterName, settings.AccountId, settings.Region) + "*";

    public IEnumerable<string> List(string verb)
    {
        yield return $"What {verb} of {settings.ClusterName}:";
        foreach (var resource in remaining) yield return $"  {resource.Description}: {resource.Price}";
        if (Bucket is { } bucket) yield return $"  any backups in s3://{bucket.Name}/{BackupPattern}: {RemainingResourceReader.PriceOfS3}";

        yield return "  any task definitions in ECS: free";
        if (IsLocal) yield break;

        if (settings.Infra.ContainerInsights)
            yield return $"  any log group under /aws/ecs/containerinsights/{settings.EcsClusterName}/: free once its events have expired";
        yield return "  the bucket and encryption key of Pulumi's state, which other clusters may use: about 1 USD a month for a KMS key";
    }

    /// <summary>
    /// Returns the commands that delete what Destroy has left behind. If data such as a volume was kept, returns advice to keep everything
    /// instead, because redeploying the cluster needs the other resources too.
    /// </summary>
    public IEnumerable<string> HowToDelete() => remaining.Exists(resource => resource.KeepsData)
        ? [$"Keep all of this if you want to deploy the cluster again. Otherwise, see {Advice.Docs("tear-down")}"]
        : [.. HowToDeleteResources(), .. HowToDeleteTheBackups()];

    private string[] HowToDeleteResources()
    {
        var kept = Bucket is null ? "No data is kept" : "No data is kept except the backups";

        // Print no AWS CLI commands for the embedded AWS: they would run against a real account, which may have a cluster of this name.
        if (IsLocal) return [$"{kept}. To delete the embedded AWS and everything in it:", $"  {Advice.Forget}"];

        var commands = remaining
            .SelectMany(resource => resource.DeleteCommands)
            .Select(command => $"  {command.With("--region", settings.Region)}");
        return [$"{kept}. The commands directly below delete the leftover resources. Run them in the account {settings.AccountId} now, "
            + $"before another cluster starts to use those resources:", .. commands];
    }

    private string[] HowToDeleteTheBackups()
    {
        if (Bucket is not { } bucket) return [];

        var command = IsLocal ? DiskDeleteCommand(bucket) : S3DeleteCommand(bucket);
        const string warning = "The snapshots in the backup bucket are the last copy of the data. "
            + "If you are sure that nobody will ever need them, run this command as the bucket's owner to delete them:";
        return ["", warning, $"  {command}"];
    }

    private ShellCommand S3DeleteCommand(BackupBucket bucket) =>
        ShellCommand.Of($"aws s3 rm s3://{bucket.Name}/{settings.ClusterName}/ --recursive")
            .With("--exclude", "*", "--include", Path.GetFileName(BackupPattern))
            .With("--region", bucket.Region);

    private ShellCommand DiskDeleteCommand(BackupBucket bucket)
    {
        var localBucket = Path.GetRelativePath(settings.Root, Path.Combine(settings.LocalBackupFolder, bucket.Name));
        var folders = $"{localBucket.Replace('\\', '/')}/{BackupPattern}";
        return ShellCommand.ForEachShell(
            posix: $"rm -r {folders}",
            powerShell: $"Remove-Item -Recurse {folders}",
            cmd: $"for /d %f in ({folders.Replace('/', '\\')}) do rmdir /s /q \"%f\"");
    }
}
