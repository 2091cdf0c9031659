using System.Text;

namespace Quorum.Base.Clients.Git;

/// <summary>Collects a commit's files below chosen paths, through links and submodules. Paths start at the repository's top.</summary>
/// <param name="repositoryRoot">The full path of the repository's top folder.</param>
/// <param name="openRepository">Returns the objects of the repository or submodule in a folder.</param>
internal sealed class CommitListing(string repositoryRoot, string commit, Func<string, GitObjects> openRepository)
{
    private readonly List<(string Path, MissingKind Kind)> _missing = [];
    private readonly HashSet<string> _visited = [];

    public Dictionary<string, TreeEntry> Files { get; } = [];

    /// <summary>The target of each link, or null if it is outside the repository.</summary>
    public Dictionary<string, string?> Links { get; } = [];

    /// <summary>Adds a file or a folder, if the commit has it.</summary>
    /// <param name="followsLinks">Whether folders are added that links in this folder lead to. Linked files are always added.</param>
    /// <returns>What is not available in this clone.</returns>
    public List<(string Path, MissingKind Kind)> Add(string path, bool followsLinks)
    {
        _missing.Clear();
        _visited.Clear();
        if (Find(path, isNeeded: true) is var (realPath, entry)) Add(realPath, entry, followsLinks);
        return [.. _missing];
    }

    public IEnumerable<string> NamesIn(string folder) =>
        Find(folder, isNeeded: false) is var (realPath, entry)
            ? Children(realPath, entry, isNeeded: false).Keys
            : Enumerable.Empty<string>();

    private void Add(string path, TreeEntry entry, bool followsLinks)
    {
        if (!_visited.Add(path)) return;

        if (entry.Mode == GitMode.Link)
        {
            if (Find(path, followsLinks) is var (realPath, target) && (followsLinks || !IsFolder(target)))
                Add(realPath, target, followsLinks);
        }
        else if (IsFolder(entry))
        {
            foreach (var (name, child) in Children(path, entry, isNeeded: true)) Add(Join(path, name), child, followsLinks);
        }
        else
        {
            Files[path] = entry;
        }
    }

    /// <returns>The path without links and its entry, or null if there is none.</returns>
    private (string Path, TreeEntry Entry)? Find(string path, bool isNeeded, int linksLeft = GitPaths.MaxLinks)
    {
        (string Path, TreeEntry Entry) found = ("", new(openRepository(repositoryRoot), GitMode.Folder, commit));
        var names = new Queue<string>(path.Split('/').Where(name => name is not ("" or ".")));
        while (names.TryDequeue(out var next))
        {
            if (!Children(found.Path, found.Entry, isNeeded).TryGetValue(next, out var child)) return null;

            found = (Join(found.Path, next), child);
            if (child.Mode != GitMode.Link) continue;

            var target = Links[found.Path] = TargetOf(found.Path, child);
            if (target is null && isNeeded) _missing.Add((found.Path, MissingKind.OutsideLink));
            return target is null || linksLeft == 0 ? null : Find(string.Join('/', names.Prepend(target)), isNeeded, linksLeft - 1);
        }

        return found;
    }

    private string? TargetOf(string path, TreeEntry link)
    {
        var targetText = Encoding.UTF8.GetString(link.Objects.ReadBytes(link.Id));
        if (Path.IsPathRooted(targetText) || targetText.Contains('\0')) return null;

        var target = Path.GetFullPath(Path.Combine(repositoryRoot, path, "..", targetText));
        return GitPaths.IsWithin(repositoryRoot, target) ? GitPaths.Relative(repositoryRoot, target) : null;
    }

    private Dictionary<string, TreeEntry> Children(string path, TreeEntry entry, bool isNeeded)
    {
        if (entry.Mode == GitMode.Folder) return entry.Objects.ReadTree(entry.Id);
        if (entry.Mode != GitMode.Submodule) return [];

        var folder = Path.GetFullPath(path, repositoryRoot);
        if (GitPaths.IsRepositoryRoot(folder) && GitProgram.Read(folder, "cat-file", "-e", entry.Id) is not null)
            return openRepository(folder).ReadTree(entry.Id);

        if (isNeeded) _missing.Add((path, MissingKind.Submodule));
        return [];
    }

    private static bool IsFolder(TreeEntry entry) => entry.Mode is GitMode.Folder or GitMode.Submodule;

    private static string Join(string folder, string name) => folder == "" ? name : $"{folder}/{name}";
}
