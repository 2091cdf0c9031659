using System.Text.RegularExpressions;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Features.Snapshots.Choice;

/// <summary>
/// Gives access to another cluster's snapshots. They are only read, because two clusters that write to one repository
/// corrupt it.
/// </summary>
internal sealed partial class RestoreSource
{
    /// <summary>
    /// The snapshot folder to copy. Nodes on the embedded AWS can only read their own cluster's folder, so the source cluster's snapshots
    /// are copied into it.
    /// </summary>
    private readonly (string From, string To)? _folderCopy;

    /// <param name="option">The option that specified the source, for use in advice.</param>
    internal RestoreSource(string from, QuorumSettings settings, string option)
    {
        var parsedLocation = SnapshotLocation.Parse(from)
            ?? throw new StageException($"{from} is not a valid snapshot location.", $"specify {SnapshotLocation.ExpectedFormat}");
        var path = $"{parsedLocation.Name}/{parsedLocation.Folder}";
        var name = NameOf(from);
        Key = KeyOf(from);
        if (settings.Cloud == CloudKind.Aws)
        {
            Repository = new(name, "s3", S3RepositorySettings(parsedLocation, settings));
            var bucket = Repository.Settings["bucket"];
            if (bucket != settings.Infra.SnapshotBucket && !Repository.Settings.ContainsKey("region")) BucketWithoutRegion = bucket;
            return;
        }

        if (IsInFolder(parsedLocation) && parsedLocation.Name == settings.Infra.Snapshots.Bucket?.Name)
        {
            Repository = ReadOnlyFolder(name, RepositoryGoal.LocalBackupPath(BucketOf(parsedLocation, settings), parsedLocation.Folder));
            return;
        }

        if (IsInFolder(parsedLocation)) RequireLocalFolder(path, settings);
        if (parsedLocation.Folder == "")
            _folderCopy = (FolderOf(parsedLocation.Name!, settings, option), Path.Combine(settings.LocalSnapshotFolder, name));

        var location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/{(_folderCopy is null ? path.TrimStart('/') : name)}";
        Repository = ReadOnlyFolder(name, location);
    }

    private RestoreSource(RepositoryGoal repository, string key) => (Repository, Key) = (repository, key);

    public RepositoryGoal Repository { get; }

    /// <summary>The name of the source bucket if its region must still be looked up in S3. Null if the region is known.</summary>
    internal string? BucketWithoutRegion { get; }

    /// <summary>Identifies the bucket and the folder.</summary>
    internal string Key { get; }

    /// <summary>Returns a short hash that identifies a snapshot location, such as the bucket and folder in <c>--restore-from</c>.</summary>
    internal static string KeyOf(string from)
    {
        var parsedLocation = SnapshotLocation.Parse(from)!;
        return ShortHash.Of($"{parsedLocation.Name}/{parsedLocation.Folder}")[..12];
    }

    /// <summary>Returns the repository name for a source. A folder path is hashed, because the name cannot contain a slash.</summary>
    internal static string NameOf(string from)
    {
        var parsedLocation = SnapshotLocation.Parse(from)!;
        return IsInFolder(parsedLocation)
            ? $"quorum-from-{parsedLocation.Name}-{KeyOf(from)}"
            : $"quorum-from-{parsedLocation.Name ?? parsedLocation.Folder}";
    }

    internal RestoreSource WithRegion(string region) =>
        new(Repository with { Settings = Repository.Settings.Concat(RepositoryGoal.InRegion(region)).ToDictionary() }, Key);

    /// <returns>False if the repository was already registered.</returns>
    public async Task<bool> OpenAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (_folderCopy is { } copy) CopyFolder(copy.From, copy.To);

        var registered = await client.RepositoriesAsync(cancellation);
        if (registered.Any(Repository.Matches)) return false;

        await client.PutRepositoryAsync(Repository.Name, Repository.Type, Repository.Settings, cancellation);
        return true;
    }

    public async Task CloseAsync(ElasticsearchClient client)
    {
        try
        {
            await client.DeleteRepositoryAsync(Repository.Name, CancellationToken.None);
            if (_folderCopy is { } copy && Directory.Exists(copy.To)) Directory.Delete(copy.To, recursive: true);
        }
        catch (ElasticsearchException)
        {
            // Elasticsearch refuses to unregister a repository that a running restore or a mounted index uses. Leave it registered.
        }
    }

    private static RepositoryGoal ReadOnlyFolder(string name, string location) =>
        new(name, "fs", new Dictionary<string, string?> { ["readonly"] = "true", ["location"] = location });

    private static bool IsInFolder(SnapshotLocation parsedLocation) => parsedLocation is { Name: not null, Folder: not "" };

    private static void CopyFolder(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
            copy.Directory!.Create();

            var isCopied = copy.Exists && copy.Length == new FileInfo(file).Length;
            if (!isCopied) File.Copy(file, copy.FullName, overwrite: true);
        }
    }

    private static Dictionary<string, string?> S3RepositorySettings(SnapshotLocation parsedLocation, QuorumSettings settings)
    {
        var ownBucket = settings.Infra.SnapshotBucket;
        var isOwn = parsedLocation.Folder != "" && (parsedLocation.Name ?? ownBucket) == ownBucket;
        var bucket = isOwn ? ownBucket : BucketOf(parsedLocation, settings);
        var values = new Dictionary<string, string?> { ["readonly"] = "true", ["bucket"] = bucket };
        if (parsedLocation.Folder != "") values["base_path"] = parsedLocation.Folder;

        var region = parsedLocation.Region ?? BucketRegionPattern().Match(bucket).Value;
        return isOwn || region == "" ? values : values.Concat(RepositoryGoal.InRegion(region)).ToDictionary();
    }

    private static string BucketOf(SnapshotLocation parsedLocation, QuorumSettings settings)
    {
        var readableLocations = settings.Infra.RestoreFrom;
        if (settings.Infra.Snapshots.Bucket is { } backups)
            readableLocations = [.. readableLocations, $"{backups.Name}/{settings.ClusterName}"];

        var matching = readableLocations.Select(entry => entry.Split('/')[0]).Distinct().Where(MatchesBucket).Where(MayBeRead).ToList();
        if (matching.Contains(parsedLocation.Name!)) return parsedLocation.Name!;
        if (matching.Count == 1) return matching[0];
        if (matching.Count > 1)
            throw new StageException(
                $"{parsedLocation.Name} matches several buckets: {Words.List(matching)}.",
                $"replace {parsedLocation.Name} with the full name of one bucket");

        var from = $"{parsedLocation.Name}/{parsedLocation.Folder}".TrimEnd('/');
        var (entry, hint) = parsedLocation.Folder == ""
            ? ("BUCKET", " (a cluster's bucket is named CLUSTER-snapshots-ACCOUNT-REGION)")
            : (from, "");
        throw new StageException(
            $"The nodes have no permission to read snapshots from {from}. "
                + $"Additional buckets that they may read: {Words.ShortList(readableLocations)}.",
            $"add \"restoreFrom\": [\"{entry}\"] to InfraOptions{hint}, then as an administrator run {Advice.ProvisionInfra}");

        bool MatchesBucket(string bucket) =>
            bucket == parsedLocation.Name || bucket.StartsWith($"{parsedLocation.Name}-snapshots-", StringComparison.Ordinal);

        bool MayBeRead(string bucket) =>
            readableLocations.Any(allowed =>
                $"{bucket}/{parsedLocation.Folder}/".StartsWith($"{allowed.TrimEnd('/')}/", StringComparison.Ordinal));
    }

    /// <summary>
    /// Throws if the user has not copied the bucket's snapshots into the local cluster's snapshot folder. A local cluster cannot read from
    /// S3.
    /// </summary>
    private static void RequireLocalFolder(string path, QuorumSettings settings)
    {
        var folder = Path.Combine(settings.LocalSnapshotFolder, path);
        if (Directory.Exists(folder)) return;

        throw new StageException(
            $"A local cluster cannot reach S3, and has no copy of {path}.",
            $"copy the snapshots to {Path.GetRelativePath(settings.Root, folder)}, then {Advice.Rerun}");
    }

    private static string FolderOf(string cluster, QuorumSettings settings, string option)
    {
        var others = Directory.GetDirectories(Path.GetDirectoryName(settings.LocalFolder)!)
            .Select(folder => settings with { Profile = Path.GetFileName(folder) })
            .Where(other => other.Profile != settings.Profile && Directory.Exists(other.LocalSnapshotFolder))
            .ToList();
        var matching = others.FindAll(other => AppliedGraph.ClusterName(other) == cluster);
        if (matching.Count == 1) return matching[0].LocalSnapshotFolder;

        var known = others.Select(AppliedGraph.ClusterName).OfType<string>().ToList();
        var choices = known is [] ? "" : $" The other local clusters with snapshots are {Words.ShortList(known)}.";
        var ownFolder = Path.GetRelativePath(settings.Root, settings.LocalSnapshotFolder);
        var retry = Advice.Rerun.With(option, "moved/");
        throw new StageException(
            $"This checkout has no snapshots of a local cluster named {cluster}.{choices}",
            $"correct the name and run again; or, if you have the snapshot repository of {cluster} elsewhere, "
            + $"copy its files to a new folder such as {ownFolder}/moved, then {retry}");
    }

    [GeneratedRegex(@"(?<=-\d{12}-)[a-z]{2}(-[a-z]+)+-\d+\z")]
    private static partial Regex BucketRegionPattern();
}
