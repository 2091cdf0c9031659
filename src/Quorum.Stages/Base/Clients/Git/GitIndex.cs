namespace Quorum.Base.Clients.Git;

/// <summary>The modes by which git tells the kinds of entries apart.</summary>
internal static class GitMode
{
    public const string Folder = "40000", Executable = "100755", Link = "120000", Submodule = "160000";
}

/// <param name="Path">The full path.</param>
/// <param name="IsSkipped">Whether git does not look at the file, as outside a sparse checkout.</param>
internal sealed record IndexEntry(string Path, string Mode, bool IsSkipped = false, bool HasConflict = false);

/// <summary>Lists the files that git tracks, whether or not they are on disk.</summary>
internal static class GitIndex
{
    /// <summary>Returns the entries at and below a path, also those of fetched submodules. Outside a repository there are none.</summary>
    /// <param name="path">A full path without links.</param>
    public static List<IndexEntry> EntriesUnder(string path) =>
        GitPaths.RepositoryRootOf(path) is { } repositoryRoot ? EntriesUnder(repositoryRoot, [path]) : [];

    /// <inheritdoc cref="EntriesUnder(string)"/>
    public static List<IndexEntry> EntriesUnder(string repositoryRoot, IEnumerable<string> paths)
    {
        var relative = paths.Select(path => GitPaths.Relative(repositoryRoot, path));
        var output = GitProgram.Read(repositoryRoot, ["--literal-pathspecs", "ls-files", "-z", "--stage", "-t", "--", .. relative]);
        var entries = output is null
            ? DeclaredSubmodules(repositoryRoot).FindAll(entry => paths.Any(path => GitPaths.IsWithin(path, entry.Path)))
            : [.. output.Split('\0', StringSplitOptions.RemoveEmptyEntries).Select(record => Parse(repositoryRoot, record))];

        var fetched = entries.Where(entry =>
            entry.Mode == GitMode.Submodule && entry.Path != repositoryRoot && GitPaths.IsRepositoryRoot(entry.Path));
        return [.. entries, .. fetched.SelectMany(submodule => EntriesUnder(submodule.Path, [submodule.Path]))];
    }

    /// <param name="record">A status letter, the mode, the id and the merge stage, then a tab and the path.</param>
    private static IndexEntry Parse(string repositoryRoot, string record)
    {
        var fields = record.Split([' ', '\t'], 5);
        return new(Path.GetFullPath(fields[4], repositoryRoot), fields[1], IsSkipped: fields[0] == "S", HasConflict: fields[3] != "0");
    }

    /// <summary>Reads <c>.gitmodules</c> as a plain file from outside the repository, for when git refuses to read the index.</summary>
    private static List<IndexEntry> DeclaredSubmodules(string repositoryRoot)
    {
        var file = Path.Combine(repositoryRoot, ".gitmodules");
        var records =
            GitProgram.Records(Path.GetPathRoot(repositoryRoot)!, "config", "-z", "--file", file, "--get-regexp", @"^submodule\..*\.path$");
        var paths = records.Select(record => Path.GetFullPath(record.Split('\n')[^1], repositoryRoot));
        return [.. paths.Where(Directory.Exists).Select(path => new IndexEntry(path, GitMode.Submodule))];
    }
}
