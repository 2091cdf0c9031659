using System.IO.Enumeration;
using Quorum.Base.Input.Text;

namespace Quorum.Base.Clients.Git;

/// <summary>Finds content that a folder on disk lacks, although <c>git status</c> may report nothing.</summary>
internal static class WorkingTree
{
    /// <param name="folder">A path below the root, with forward slashes. It need not exist.</param>
    /// <param name="followsLinks">Whether the targets of the links in the folder belong to it.</param>
    public static List<MissingContent> MissingIn(string root, string folder, bool followsLinks)
    {
        var path = Path.GetFullPath(folder, GitPaths.RealPath(root));
        var missing = CaseMismatches(path).ToList();
        var visited = new HashSet<string>();
        Visit(path);
        return [.. missing.Distinct()];

        void Visit(string start)
        {
            var realPath = GitPaths.RealPath(start);
            if (!visited.Add(realPath)) return;

            missing.AddRange(NotCheckedOut(realPath));
            if (IsLink(start) && !Path.Exists(realPath)) missing.Add(new(start, MissingKind.BrokenLink));
            foreach (var entry in EntriesOf(realPath))
            {
                if (followsLinks && IsLink(entry)) Visit(entry);
                else if (IsLfsPointer(entry)) missing.Add(new(entry, MissingKind.LfsPointer));
            }
        }
    }

    /// <summary>Compares git's index with the disk, without reading any file.</summary>
    /// <param name="path">A full path without links.</param>
    public static IEnumerable<MissingContent> NotCheckedOut(string path)
    {
        // A path may be missing because a folder above it is an unfetched submodule. Only the repository around that folder knows this.
        var outermost = path;
        while (Path.GetDirectoryName(outermost) is { } parent && !GitPaths.HasContent(parent)) outermost = parent;
        if (GitPaths.RepositoryRootOf(Path.GetDirectoryName(outermost) ?? outermost) is not { } repositoryRoot) yield break;

        foreach (var entry in GitIndex.EntriesUnder(repositoryRoot, [outermost]))
        {
            var isRelated = GitPaths.IsWithin(path, entry.Path) || GitPaths.IsWithin(entry.Path, path);
            if (isRelated && KindOf(entry) is { } kind) yield return new(entry.Path, kind);
        }
    }

    private static MissingKind? KindOf(IndexEntry entry) => entry switch
    {
        { HasConflict: true } => MissingKind.Conflict,
        { IsSkipped: true } when !Path.Exists(entry.Path) => MissingKind.Sparse,
        { Mode: GitMode.Submodule } when !GitPaths.HasContent(entry.Path) => MissingKind.Submodule,
        { Mode: GitMode.Link } when IsLinkWrittenAsFile(entry.Path) => MissingKind.LinkAsFile,
        _ => null,
    };

    /// <summary>Where git cannot create a link, it writes the link's target into a plain file.</summary>
    private static bool IsLinkWrittenAsFile(string path) => File.Exists(path)
        && !IsLink(path)
        && GitProgram.Read(Path.GetDirectoryName(path)!, "cat-file", "blob", $":./{Path.GetFileName(path)}") == TextFile.ReadAll(path);

    private static IEnumerable<MissingContent> CaseMismatches(string path)
    {
        var parent = Path.GetDirectoryName(path);
        var siblings = Directory.Exists(parent) ? Directory.GetDirectories(parent) : [];
        if (siblings.Contains(path)) return [];

        var misspelt = siblings.Where(sibling => sibling.Equals(path, StringComparison.OrdinalIgnoreCase));
        return misspelt.Select(sibling => new MissingContent(sibling, MissingKind.WrongLetterCase));
    }

    private static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    private static bool IsLfsPointer(string path)
    {
        try
        {
            return LfsPointer.HashIn(IsLink(path) ? GitPaths.RealPath(path) : path) is not null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The code that reads the file reports this error, if the file is needed at all.
            return false;
        }
    }

    private static IEnumerable<string> EntriesOf(string path)
    {
        if (!Directory.Exists(path)) return [path];

        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        return new FileSystemEnumerable<string>(path, (ref FileSystemEntry entry) => entry.ToFullPath(), options)
        {
            ShouldRecursePredicate = (ref FileSystemEntry entry) => entry.FileName is not GitPaths.DotGit && !IsLink(entry.ToFullPath()),
        };
    }
}
