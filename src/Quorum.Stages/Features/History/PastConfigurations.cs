using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>Reads the configuration of commits. They take turns in one temporary folder, so results must not be lazy.</summary>
internal sealed class PastConfigurations(QuorumSettings settings) : IDisposable
{
    private static readonly string[] Folders = [SourceFolders.Infra, SourceFolders.Definitions, SourceFolders.Nodes, SourceFolders.Kibana];

    private readonly Dictionary<string, (CommitListing Files, Configuration Configuration)> _commits = [];
    private CommitFolder? _folder;

    /// <summary>Whether to read what a commit declares by itself, without this run's options and environment variables.</summary>
    public bool IgnoresOverrides { get; init; }

    /// <returns>Null if the clone lacks the commit, or if the commit's files are invalid for this Quorum release.</returns>
    public T? Read<T>(string commit, Func<Configuration, T> selector)
        where T : class
    {
        try
        {
            return Require(commit, selector);
        }
        catch (StageException)
        {
            return null;
        }
    }

    /// <exception cref="StageException">This part of the commit cannot be read.</exception>
    public T Require<T>(string commit, Func<Configuration, T> selector)
    {
        try
        {
            if (_commits.TryGetValue(commit, out var known)) _folder!.ReplaceContent(known.Files);
            else _commits[commit] = known = Export(commit);

            return selector(known.Configuration);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The folder may be half written, so the next commit gets a new one.
            Dispose();
            throw new StageException(error.Message, "", error);
        }
    }

    /// <summary>Reads the commits lazily, and skips any commit that cannot be read.</summary>
    public IEnumerable<T> Read<T>(IEnumerable<string> commits, Func<Configuration, T> selector)
        where T : class => commits.Select(commit => Read(commit, selector)).OfType<T>();

    /// <summary>
    /// Returns the settings and file hashes with which a part of the cluster was deployed. If the deployment history lacks them, they are
    /// read from the deployed commit, provided that the deployment included no uncommitted edits.
    /// </summary>
    public Manifest? ManifestOf(DeployedPart? deployed, DeploymentHistory history, Func<Configuration, Manifest> selector) =>
        history.ManifestOf(deployed) ?? (deployed?.Commit is { EditedCheckoutId: null } commit ? Read(commit.Id, selector) : null);

    /// <summary>Returns the settings that this run has with the parameters files of another folder.</summary>
    /// <exception cref="StageException">Those files are invalid.</exception>
    public static QuorumSettings SettingsIn(string root, QuorumSettings settings, bool ignoresOverrides)
    {
        // Settings that were created in code do not come from a file, so they are the same for every commit.
        var pastSettings = settings.Origin is null ? settings : settings.Origin.WithFiles(ReadFile, ignoresOverrides);
        if (pastSettings is null)
            throw new StageException($"its parameters files for the profile {settings.Profile} are missing or invalid", "");

        if (ignoresOverrides) pastSettings = pastSettings with { AccountId = settings.AccountId, Region = settings.Region };
        return pastSettings with { Root = root };

        string? ReadFile(string path)
        {
            var file = Path.Combine(root, Path.GetRelativePath(settings.Root, path));
            return File.Exists(file) ? TextFile.ReadAll(file) : null;
        }
    }

    public void Dispose()
    {
        _folder?.Dispose();
        _folder = null;
        _commits.Clear();
    }

    private (CommitListing, Configuration) Export(string commit)
    {
        var repositoryRoot = GitPaths.RepositoryRootOf(settings.Root)
            ?? throw new StageException("this folder is not in a git repository", "");
        var prefix = GitPaths.Relative(repositoryRoot, GitPaths.RealPath(settings.Root));
        var target = _folder ??= new(repositoryRoot);
        var files = target.List(commit);

        var profiles = $"{prefix}/{SourceFolders.Profiles}";
        foreach (var name in files.NamesIn(profiles).Where(SourceFolders.IsProfile)) files.Add($"{profiles}/{name}", followsLinks: false);

        var missing = new List<(string Folder, MissingContent Content)>();
        foreach (var folder in Folders)
        {
            var unavailable = files.Add($"{prefix}/{folder}", followsLinks: folder == SourceFolders.Definitions);
            missing.AddRange(unavailable.Select(each => (folder, new MissingContent(target.PathOf(each.Path), each.Kind))));
        }

        target.ReplaceContent(files);
        var root = target.PathOf(prefix);
        var needed = missing.Where(each => SourceFolders.IsRequired(root, each.Folder, each.Content));
        var unreadable = needed.ToLookup(each => each.Folder, each => each.Content.Describe(root));
        return (files, new Configuration(SettingsIn(root, settings, IgnoresOverrides)) { UnreadableFolders = unreadable });
    }
}
