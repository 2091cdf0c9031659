namespace Quorum.Clients.Git;

/// <summary>Finds a path's place in a repository without git, which may refuse to work there.</summary>
internal static class GitPaths
{
    public const string DotGit = ".git";

    /// <summary>The number of links that are followed in one path, because links can form a cycle.</summary>
    public const int MaxLinks = 32;

    /// <summary>Returns the top folder of the innermost repository, worktree or submodule that has the path, or null.</summary>
    public static string? TopOf(string path)
    {
        var top = Real(path);
        while (top is not null && !IsTop(top)) top = Path.GetDirectoryName(top);
        return top;
    }

    public static bool IsTop(string folder) =>
        File.Exists(Path.Combine(folder, DotGit)) || File.Exists(Path.Combine(folder, DotGit, "HEAD"));

    /// <summary>Returns the full path without symbolic links. The path need not exist.</summary>
    public static string Real(string path)
    {
        var linksLeft = MaxLinks;
        return Resolved(Path.GetFullPath(path));

        string Resolved(string full)
        {
            full = Path.TrimEndingDirectorySeparator(full);
            if (Path.GetDirectoryName(full) is not { } parent) return full;

            var realParent = Resolved(parent);
            var entry = new FileInfo(Path.Combine(realParent, Path.GetFileName(full)));
            return entry.LinkTarget is { } target && linksLeft-- > 0 ? Resolved(Path.GetFullPath(target, realParent)) : entry.FullName;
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
