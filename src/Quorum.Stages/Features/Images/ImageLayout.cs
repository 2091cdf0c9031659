using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Dockerfiles;
using Quorum.Foundation;

namespace Quorum.Features.Images;

/// <summary>
/// Determines where COPY and ADD steps place the build context's files in the image. In this class, image paths have no leading slash.
/// </summary>
internal sealed class ImageLayout
{
    /// <summary>Linux follows at most this many links on one path.</summary>
    private const int MaxLinks = 40;

    private readonly string _home;
    private readonly BuildContext _context;
    private readonly Dictionary<string, ContextEntry> _contextEntries;
    private readonly Dictionary<string, ContextEntry> _imageEntries = [];
    private readonly HashSet<ContextEntry> _brokenSourceLinks = [];
    private readonly HashSet<string> _folders;

    public ImageLayout(ImageKind kind, BuildContext context, Dockerfile dockerfile)
    {
        _home = kind.Home;
        _folders = ["", "usr/local/bin", .. CopiedFiles.WithParents($"{_home}config/jvm.options.d")];
        _context = context;
        _contextEntries = context.Entries.ToDictionary(entry => entry.Path);

        var workingFolder = _home;
        var variables = new Dictionary<string, string>();
        foreach (var step in dockerfile.FinalInstructions)
        {
            foreach (var (name, value) in step.Variables) variables[name] = Dockerfile.Expand(value, variables);

            if (step.Is("WORKDIR"))
            {
                workingFolder = CombinePath(workingFolder, Dockerfile.Expand(step.Arguments, variables));
                _folders.Add(workingFolder);
            }

            ApplyCopy(step, workingFolder, variables);
        }
    }

    /// <summary>
    /// Maps a file's path in the build context to the paths that the file has in the image's <c>config/</c> folder. For example, a COPY
    /// step may turn <c>prod.yml</c> into <c>config/elasticsearch.yml</c>.
    /// </summary>
    public ILookup<string, string> ConfigNames => field ??= FindConfigNames();

    /// <summary>Returns all files that are copied into the image with the given file name, in any folder.</summary>
    public IEnumerable<ContextEntry> FilesNamed(string name) =>
        _imageEntries.Where(each => Path.GetFileName(each.Key) == name).Select(each => each.Value);

    /// <summary>
    /// Reports symbolic links that would be broken in the image. COPY preserves the links in a folder without copying their targets.
    /// </summary>
    /// <param name="root">The team's repository.</param>
    public void CheckLinks(string root, Findings findings)
    {
        Remedy remedy = "replace the symbolic link with the real files, or COPY them to the link's target path";
        foreach (var link in _brokenSourceLinks)
        {
            var problem = $"the link to {link.Target} does not point to a file in the build context";
            findings.Refuse(link.Path, null, problem, remedy);
        }

        foreach (var (location, link) in _imageEntries.Where(each => each.Value.Kind == ContextKind.Link))
        {
            if (ExistsInImage(location)) continue;

            var problem = $"the link to {link.Target} does not point to a file that is copied into the image";
            if (PointsToLocalFile(link, root) || ConfigFolder.IsSettingsOrJvmOptions(link.Path))
                findings.Refuse(link.Path, null, problem, remedy);
            else
                findings.Warn(link.Path, null, problem, $"{remedy}. Ignore this warning if the base image already has that path");
        }
    }

    private bool ExistsInImage(string location)
    {
        var resolvedPath = ResolvePath(location, _imageEntries);
        return resolvedPath is not null && (_imageEntries.ContainsKey(resolvedPath) || _folders.Contains(resolvedPath));
    }

    private bool PointsToLocalFile(ContextEntry link, string root)
    {
        var localPath = Path.GetFullPath(Path.Combine(_context.Folder, link.Path, "..", link.Target));
        if (!Path.Exists(localPath)) return false;

        return !Path.IsPathRooted(link.Target) || localPath.StartsWith(root, StringComparison.Ordinal);
    }

    private ILookup<string, string> FindConfigNames()
    {
        var names =
            from location in _imageEntries.Keys
            where location.StartsWith($"{_home}config/", StringComparison.Ordinal)
            let file = _imageEntries.GetValueOrDefault(ResolvePath(location, _imageEntries) ?? "")
            where file?.Kind == ContextKind.File
            select (file.Path, Name: location[_home.Length..]);
        return names.ToLookup(each => each.Path, each => each.Name);
    }

    /// <summary>Records what a COPY or ADD puts into the image. It ignores any other instruction.</summary>
    private void ApplyCopy(Instruction step, string workingFolder, Dictionary<string, string> variables)
    {
        if (step.Target is not { } rawTarget) return;

        var expanded = Dockerfile.Expand(rawTarget, variables);
        var target = CombinePath(workingFolder, expanded);
        var isFolder = expanded.Split('/')[^1] is "" or ".";
        if (isFolder) _folders.Add(target);

        foreach (var source in step.Sources) Copy(Dockerfile.Expand(source, variables), target);
    }

    private void Copy(string source, string target)
    {
        var isEntireContext = source.Trim('.', '/').Length == 0;
        if (isEntireContext)
        {
            CopyFolder("", target);
            return;
        }

        var matches = Dockerfile.Matcher(source);
        var matchedPaths = _contextEntries.Keys.Where(matches).Select(path => CopiedFiles.WithParents(path).First(matches));
        foreach (var path in matchedPaths.Distinct()) CopyPath(path, target);
    }

    private void CopyPath(string path, string target)
    {
        // If a COPY source is a symbolic link, Docker follows it, but only within the build context.
        var resolvedPath = ResolvePath(path, _contextEntries);
        var entry = resolvedPath is null ? null : _contextEntries.GetValueOrDefault(resolvedPath);
        if (entry is { Kind: ContextKind.File })
        {
            var location = _folders.Contains(target) ? CombinePath(target, Path.GetFileName(path)) : target;
            Put(location, entry);
        }
        else if (entry is not null || resolvedPath == path)
        {
            CopyFolder($"{resolvedPath}/", target);
        }
        else
        {
            _brokenSourceLinks.Add(_contextEntries[path]);
        }
    }

    private void CopyFolder(string prefix, string target)
    {
        _folders.Add(target);
        foreach (var entry in _context.Entries.Where(entry => entry.Path.StartsWith(prefix, StringComparison.Ordinal)))
            Put(CombinePath(target, entry.Path[prefix.Length..]), entry);
    }

    private void Put(string location, ContextEntry entry)
    {
        if (entry.Kind == ContextKind.Folder) _folders.Add(location);
        else _imageEntries[location] = entry;
    }

    private static string CombinePath(string folder, string path)
    {
        var joined = path.StartsWith('/') ? path : $"{folder}/{path}";
        return ResolvePath(joined, []) ?? "";
    }

    /// <returns>The path with links, "." and ".." resolved. Null if the path leads above the root or its links form a loop.</returns>
    private static string? ResolvePath(string path, Dictionary<string, ContextEntry> entries)
    {
        var resolvedParts = new List<string>();
        var remainingParts = new Stack<string>(Enumerable.Reverse(path.Split('/')));
        var linksFollowed = 0;
        while (remainingParts.TryPop(out var part))
        {
            if (part is "" or ".") continue;

            if (part == "..")
            {
                if (resolvedParts.Count == 0) return null;

                resolvedParts.RemoveAt(resolvedParts.Count - 1);
                continue;
            }

            var entry = entries.GetValueOrDefault(string.Join('/', resolvedParts.Append(part)));
            if (entry is not { Kind: ContextKind.Link })
            {
                resolvedParts.Add(part);
                continue;
            }

            linksFollowed++;
            if (linksFollowed > MaxLinks) return null;

            if (entry.Target.StartsWith('/')) resolvedParts.Clear();
            foreach (var next in Enumerable.Reverse(entry.Target.Split('/'))) remainingParts.Push(next);
        }

        return string.Join('/', resolvedParts);
    }
}
