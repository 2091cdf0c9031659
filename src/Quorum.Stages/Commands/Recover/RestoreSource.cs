using System.Text.RegularExpressions;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Roll;
using Quorum.Settings;

namespace Quorum.Snapshots;

/// <summary>Another cluster's snapshots. They are only ever read: two clusters that write to one repository corrupt it.</summary>
public sealed partial class RestoreSource
{
    /// <summary>Nodes of the embedded AWS see only their own snapshot folder, so they get a copy of the other.</summary>
    private readonly (string From, string To)? _copy;

    /// <exception cref="StageException">It is unknown, or the nodes may not read it.</exception>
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
        else if (folder is not null) (values["bucket"], values["base_path"]) = (settings.Infra.SnapshotBucket, folder);
        else if (Region().Match(values["bucket"] = BucketOf(from, settings)) is { Success: true, Value: var region })
            (values["region"], values["endpoint"]) = (region, $"https://s3.{region}.amazonaws.com");
    }

    public RepositoryGoal Repository { get; }

    /// <returns>False when it was registered already.</returns>
    public async Task<bool> OpenAsync(ElasticsearchClient client, CancellationToken cancellation)
    {
        if (_copy is var (from, to))
            foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
            {
                var copy = new FileInfo(Path.Combine(to, Path.GetRelativePath(from, file)));
                copy.Directory!.Create();
                if (!copy.Exists || copy.Length != new FileInfo(file).Length) File.Copy(file, copy.FullName, overwrite: true);
            }
        if ((await client.RepositoriesAsync(cancellation)).Any(Repository.Matches)) return false;
        await client.PutRepositoryAsync(Repository.Name, Repository.Type, Repository.Settings, cancellation);
        return true;
    }

    public async Task CloseAsync(ElasticsearchClient client)
    {
        try
        {
            await client.DeleteRepositoryAsync(Repository.Name, CancellationToken.None);
            if (_copy is var (_, to) && Directory.Exists(to)) Directory.Delete(to, recursive: true);
        }
        catch (ElasticsearchException)
        {
            // Elasticsearch keeps a repository that a running restore or a mounted index reads from.
        }
    }

    private static string BucketOf(string from, QuorumSettings settings) =>
        settings.Infra.RestoreFrom.Where(name => name == from || name.StartsWith($"{from}-snapshots-", StringComparison.Ordinal)).ToList()
            is [var only]
            ? only
            : throw new StageException(
                $"{from} does not name one of the buckets that the nodes may read: {RestoreSelection.Listed(settings.Infra.RestoreFrom)}.",
                $"add restoreFrom=CLUSTER-snapshots-ACCOUNT-REGION to InfraOptions, then as an administrator: {Advice.ProvisionInfra}");

    private static string FolderOf(string cluster, QuorumSettings settings)
    {
        var others = Directory.GetDirectories(Path.GetDirectoryName(settings.LocalFolder)!)
            .Select(folder => settings with { Profile = Path.GetFileName(folder) })
            .Where(other => other.Profile != settings.Profile && Directory.Exists(other.LocalSnapshotFolder)).ToList();
        return others.FindAll(other => AppliedGraph.ClusterName(other) == cluster) is [var only]
            ? only.LocalSnapshotFolder
            : throw new StageException(
                $"{cluster} does not name one of this checkout's other local clusters: "
                    + $"{RestoreSelection.Listed(others.Select(AppliedGraph.ClusterName).OfType<string>())}.",
                $"name one, or copy the snapshots to {Path.GetRelativePath(settings.Root, settings.LocalSnapshotFolder)}/moved, then "
                    + Advice.Again.With("--restore-from", "moved/"));
    }

    [GeneratedRegex(@"(?<=-\d{12}-)[a-z]{2}(-[a-z]+)+-\d+\z")]
    private static partial Regex Region();
}
