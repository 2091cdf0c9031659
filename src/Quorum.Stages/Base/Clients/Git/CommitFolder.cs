using System.Security.Cryptography;

namespace Quorum.Base.Clients.Git;

/// <summary>
/// A temporary folder with the files of one commit at a time, as a complete clone has them. <c>git archive</c> cannot provide this: it
/// omits submodules and files marked export-ignore, and downloads LFS files.
/// </summary>
/// <param name="repositoryRoot">The top folder of the repository.</param>
internal sealed class CommitFolder(string repositoryRoot) : IDisposable
{
    private readonly string _folder = GitPaths.RealPath(Directory.CreateTempSubdirectory("quorum-commits-").FullName);
    private readonly Dictionary<string, GitObjects> _repositories = [];
    private readonly Dictionary<string, TreeEntry> _files = [];
    private readonly List<FileSystemInfo> _links = [];

    /// <summary>Starts an empty listing of a commit's files.</summary>
    public CommitListing List(string commit) => new(repositoryRoot, commit, Open);

    /// <summary>Returns where a path of the repository is in this folder.</summary>
    public string PathOf(string path)
    {
        var full = Path.GetFullPath(path, _folder);
        return GitPaths.IsWithin(_folder, full) ? full : throw new IOException($"{path} is outside the repository");
    }

    /// <summary>Replaces the folder's content. Files that are the same as in the last listing are not written again.</summary>
    /// <exception cref="IOException">A file cannot be read or written. This object must not be used again.</exception>
    public void ReplaceContent(CommitListing listing)
    {
        // No link may exist while files and folders are created, because writing through it could change something else.
        foreach (var link in _links) Remove(link);
        _links.Clear();
        foreach (var (path, _) in _files.Except(listing.Files).ToList())
        {
            Remove(new FileInfo(PathOf(path)));
            _files.Remove(path);
        }

        var added = listing.Files.Keys.Except(_files.Keys).ToList();
        foreach (var path in added.Concat(listing.Links.Keys)) Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        foreach (var paths in added.GroupBy(path => listing.Files[path].Objects))
        {
            var filtered = PathsWithGitFilters(paths.Key, paths);
            foreach (var path in paths) Write(path, listing.Files[path], filtered.Contains(PathIn(paths.Key, path)));
        }

        foreach (var (path, target) in listing.Links) _links.Add(Link(PathOf(path), PathOf(target ?? "outside the repository")));
    }

    public void Dispose()
    {
        foreach (var objects in _repositories.Values) objects.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private GitObjects Open(string folder) => _repositories.GetValueOrDefault(folder) ?? (_repositories[folder] = new(folder));

    private string PathIn(GitObjects repository, string path) =>
        GitPaths.Relative(repository.RepositoryRoot, Path.Combine(repositoryRoot, path));

    /// <summary>Returns the paths whose content git converts during a checkout, for example to decrypt it.</summary>
    private HashSet<string> PathsWithGitFilters(GitObjects repository, IEnumerable<string> paths) =>
    [
        .. from chunk in paths.Select(path => PathIn(repository, path)).Chunk(GitProgram.MaxPathsPerCall)
           let output = GitProgram.Read(
               repository.RepositoryRoot, ["check-attr", "-z", "filter", "ident", "working-tree-encoding", "--", .. chunk])
           from attribute in (output ?? "").Split('\0').Chunk(3)
           where attribute is [_, _, not ("unspecified" or "unset" or "lfs")]
           select attribute[0],
    ];

    private void Write(string path, TreeEntry entry, bool isFiltered)
    {
        var repository = entry.Objects;
        using (var file = File.Create(PathOf(path)))
        {
            string[] filterArguments = ["cat-file", "--filters", $"--path={PathIn(repository, path)}", entry.Id];
            if (!isFiltered) repository.CopyTo(entry.Id, file);
            else if (GitProgram.Run(repository.RepositoryRoot, filterArguments) is { ExitCode: 0 } filtered) file.Write(filtered.Output);
            else throw new IOException($"git's filter failed for {path}");
        }

        // A pointer whose content is not in this clone stays. It equals no real content, so it never passes for a deployed file.
        _files[path] = entry;
        if (LfsPointer.HashIn(PathOf(path)) is not { } hash || LfsContentPath(repository, path, hash) is not { } source) return;

        using var content = File.OpenRead(source);
        using var copy = File.Create(PathOf(path));
        content.CopyTo(copy);
    }

    private string? LfsContentPath(GitObjects repository, string path, string hash)
    {
        var gitFolder = GitProgram.Read(repository.RepositoryRoot, "rev-parse", "--git-common-dir") ?? GitPaths.DotGit;
        var stored = Path.Combine(repository.RepositoryRoot, gitFolder, "lfs", "objects", hash[..2], hash[2..4], hash);
        if (File.Exists(stored)) return stored;

        var checkedOut = Path.Combine(repositoryRoot, path);
        if (!File.Exists(checkedOut)) return null;

        using var content = File.OpenRead(checkedOut);
        return Convert.ToHexStringLower(SHA256.HashData(content)) == hash ? checkedOut : null;
    }

    private static FileSystemInfo Link(string path, string target)
    {
        // Only Windows has a separate kind of link for folders.
        var relative = Path.GetRelativePath(Path.GetDirectoryName(path)!, target);
        return OperatingSystem.IsWindows() && Directory.Exists(target)
            ? Directory.CreateSymbolicLink(path, relative)
            : File.CreateSymbolicLink(path, relative);
    }

    /// <summary>Also removes the folders that become empty, because the next commit may have a file of the same name.</summary>
    private void Remove(FileSystemInfo entry)
    {
        entry.Delete();
        var parent = Directory.GetParent(entry.FullName)!;
        if (parent.FullName != _folder && !parent.EnumerateFileSystemInfos().Any()) Remove(parent);
    }
}
