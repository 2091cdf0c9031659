namespace Quorum.Base.Clients.Git;

/// <summary>Finds a path's place in a repository without git, which may refuse to work there.</summary>
internal static class GitPaths
{
    public const string DotGit = ".git";

    /// <summary>The number of links that are followed in one path, because links can form a cycle.</summary>
    public const int MaxLinks = 32;

    /// <summary>Returns the top folder of the innermost repository, worktree or submodule that has the path, or null.</summary>
    public static string? RepositoryRootOf(string path)
    {
        var repositoryRoot = RealPath(path);
        while (repositoryRoot is not null && !IsRepositoryRoot(repositoryRoot)) repositoryRoot = Path.GetDirectoryName(repositoryRoot);
        return repositoryRoot;
    }

    public static bool IsRepositoryRoot(string folder) =>
        File.Exists(Path.Combine(folder, DotGit)) || File.Exists(Path.Combine(folder, DotGit, "HEAD"));

    /// <summary>Returns the full path without symbolic links. The path need not exist.</summary>
    public static string RealPath(string path)
    {
        var linksLeft = MaxLinks;
        return ResolveLinks(Path.GetFullPath(path));

        string ResolveLinks(string full)
        {
            full = Path.TrimEndingDirectorySeparator(full);
            if (Path.GetDirectoryName(full) is not { } parent) return full;

            var realParent = ResolveLinks(parent);
            var entry = new FileInfo(Path.Combine(realParent, Path.GetFileName(full)));
            return entry.LinkTarget is { } target && linksLeft-- > 0 ? ResolveLinks(Path.GetFullPath(target, realParent)) : entry.FullName;
        }
    }

    /// <summary>Returns a relative path with forward slashes, as git writes it.</summary>
    public static string Relative(string folder, string path) =>
        Path.GetRelativePath(folder, path).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>Returns whether the path is the folder itself, or lies below it.</summary>
    public static bool IsWithin(string folder, string path)
    {
        var relative = Relative(folder, path);
        return relative.Split('/')[0] != ".." && !Path.IsPathRooted(relative);
    }

    public static bool HasContent(string folder) =>
        Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any(entry => Path.GetFileName(entry) != DotGit);
}
