using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>Reads the configuration of earlier commits. Each commit is exported to a temporary folder on first use.</summary>
internal sealed class PastConfigurations(QuorumSettings settings) : IDisposable
{
    private static readonly string[] Folders = [".nuke", "cluster", "images", "infra"];

    private readonly Checkout _checkout = new(settings.Root);
    private readonly Dictionary<string, Configuration?> _commits = [];
    private DirectoryInfo? _folder;

    /// <returns>Null if the clone lacks the commit, or if the commit's files are invalid for this Quorum release.</returns>
    public T? Read<T>(string commit, Func<Configuration, T> part)
        where T : class
    {
        if (!_commits.TryGetValue(commit, out var configuration)) _commits[commit] = configuration = Export(commit);

        try
        {
            return configuration is null ? null : part(configuration);
        }
        catch (StageException)
        {
            return null;
        }
    }

    /// <summary>Reads the commits lazily, and skips any commit that cannot be read.</summary>
    public IEnumerable<T> Read<T>(IEnumerable<string> commits, Func<Configuration, T> part)
        where T : class => commits.Select(commit => Read(commit, part)).OfType<T>();

    /// <summary>
    /// Returns the settings and file hashes with which a part of the cluster was deployed. If the deployment history lacks them, they are
    /// read from the deployed commit, provided that the deployment included no uncommitted edits.
    /// </summary>
    public Manifest? ManifestOf(DeployedPart? deployed, DeploymentHistory history, Func<Configuration, Manifest> part) =>
        history.ManifestOf(deployed) ?? (deployed?.Commit is { EditedIn: null } commit ? Read(commit.Id, part) : null);

    public void Dispose() => _folder?.Delete(recursive: true);

    private Configuration? Export(string commit)
    {
        if (_checkout.TimeOf(commit) is null) return null;

        // Settings that were created in code do not come from a file, so they are the same for every commit.
        var then = settings.Origin is null ? settings : settings.Origin.WithFiles(path => _checkout.Show(commit, path));
        if (then is null) return null;

        _folder ??= Directory.CreateTempSubdirectory("quorum-commits-");
        var root = _folder.CreateSubdirectory(commit).FullName;
        foreach (var folder in Folders) _checkout.Export(commit, folder, root);
        return new(then with { Root = root });
    }
}
