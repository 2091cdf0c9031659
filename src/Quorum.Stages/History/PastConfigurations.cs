using Quorum.Clients.Git;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>Reads what earlier commits declared. Each is exported to a temporary folder when it is first needed.</summary>
internal sealed class PastConfigurations(QuorumSettings settings) : IDisposable
{
    private static readonly string[] Folders = [".nuke", "cluster", "images", "infra"];

    private readonly Checkout _checkout = new(settings.Root);
    private readonly Dictionary<string, Configuration?> _commits = [];
    private DirectoryInfo? _folder;

    /// <returns>Null if the clone lacks the commit, or if this release refuses its files.</returns>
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

    /// <summary>Reads each commit only when the caller gets to it, and leaves out those that cannot be read.</summary>
    public IEnumerable<T> Read<T>(IEnumerable<string> commits, Func<Configuration, T> part)
        where T : class => commits.Select(commit => Read(commit, part)).OfType<T>();

    /// <summary>Returns what was deployed. If the history lacks it, a commit that was deployed without edits says the same.</summary>
    public Manifest? ManifestOf(DeployedPart? deployed, DeploymentHistory history, Func<Configuration, Manifest> part) =>
        history.ManifestOf(deployed) ?? (deployed?.Commit is { EditedIn: null } commit ? Read(commit.Id, part) : null);

    public void Dispose() => _folder?.Delete(recursive: true);

    private Configuration? Export(string commit)
    {
        if (_checkout.TimeOf(commit) is null) return null;

        // The settings of a program come from no file, so they are the same for every commit.
        var then = settings.Origin is null ? settings : settings.Origin.WithFiles(path => _checkout.Show(commit, path));
        if (then is null) return null;

        _folder ??= Directory.CreateTempSubdirectory("quorum-commits-");
        var root = _folder.CreateSubdirectory(commit).FullName;
        foreach (var folder in Folders) _checkout.Export(commit, folder, root);
        return new(then with { Root = root });
    }
}
