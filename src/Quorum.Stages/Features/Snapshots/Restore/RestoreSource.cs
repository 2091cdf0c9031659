using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Snapshots;

/// <summary>
/// Gives access to another cluster's snapshots. They are only read, because two clusters that write to one repository
/// corrupt it.
/// </summary>
public sealed partial class RestoreSource
{
    /// <summary>
    /// Nodes of the embedded AWS see only their own snapshot folder, so they get a copy of the other.
    /// </summary>
    private readonly (string From, string To)? _copy;

    /// <exception cref="StageException">The source is unknown, or the nodes may not read it.</exception>
    public RestoreSource(string from, QuorumSettings settings)
    {
        var name = $"quorum-from-{from.TrimEnd('/')}";
        var folder = from.EndsWith('/') ? from[..^1] : null;
        var values = new Dictionary<string, string?> { ["readonly"] = "true" };
        Repository = new(name, settings.Cloud == CloudKind.Aws ? "s3" : "fs", values);

        if (settings.Cloud == CloudKind.Local)
        {
            values["location"] = $"{TaskDefinitionSpec.ContainerSnapshotPath}/{folder ?? name}";
            if (folder is null) _copy = (FolderOf(from, settings), Path.Combine(settings.LocalSnapshotFolder, name));
        }
        else if (folder is not null)
        {
            values["bucket"] = settings.Infra.SnapshotBucket;
            values["base_path"] = folder;
        }
        else
        {
            var bucket = BucketOf(from, settings);
            values["bucket"] = bucket;

            var region = Region().Match(bucket);
            if (region.Success)
            {
                values["region"] = region.Value;
                values["endpoint"] = $"https://s3.{region.Value}.amazonaws.com";
            }
        }
    }

    public RepositoryGoal Repository { get; }

    /// <returns>False when it was registered already.</returns>
    public async Task<bool> OpenAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (_copy is { } copy) CopyFolder(copy.From, copy.To);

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
            if (_copy is { } copy && Directory.Exists(copy.To)) Directory.Delete(copy.To, recursive: true);
        }
        catch (ElasticsearchException)
        {
            // Elasticsearch keeps a repository that a running restore or a mounted index reads from.
        }
    }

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

    private static string BucketOf(string from, QuorumSettings settings)
    {
        var readable = settings.Infra.RestoreFrom;
        var matching = readable
            .Where(name => name == from || name.StartsWith($"{from}-snapshots-", StringComparison.Ordinal))
            .ToList();
        if (matching.Count == 1) return matching[0];

        throw new StageException(
            $"{from} does not name one of the buckets that the nodes may read: {RestoreSelection.Listed(readable)}.",
            $"add restoreFrom=CLUSTER-snapshots-ACCOUNT-REGION to InfraOptions, "
                + $"then as an administrator: {Advice.ProvisionInfra}");
    }

    private static string FolderOf(string cluster, QuorumSettings settings)
    {
        var others = Directory.GetDirectories(Path.GetDirectoryName(settings.LocalFolder)!)
            .Select(folder => settings with { Profile = Path.GetFileName(folder) })
            .Where(other => other.Profile != settings.Profile && Directory.Exists(other.LocalSnapshotFolder))
            .ToList();
        var matching = others.FindAll(other => AppliedGraph.ClusterName(other) == cluster);
        if (matching.Count == 1) return matching[0].LocalSnapshotFolder;

        var known = others.Select(AppliedGraph.ClusterName).OfType<string>().ToList();
        var choices = known is [] ? "" : $" Its other clusters with snapshots are {RestoreSelection.Listed(known)}.";
        var ownFolder = Path.GetRelativePath(settings.Root, settings.LocalSnapshotFolder);
        var again = Advice.Again.With("--restore-from", "moved/");
        throw new StageException(
            $"This checkout has no snapshots of a local cluster named {cluster}.{choices}",
            $"correct the name, or copy that cluster's snapshots to {ownFolder}/moved, then {again}");
    }

    [GeneratedRegex(@"(?<=-\d{12}-)[a-z]{2}(-[a-z]+)+-\d+\z")]
    private static partial Regex Region();
}
