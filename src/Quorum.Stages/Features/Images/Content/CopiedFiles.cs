using System.Text.RegularExpressions;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Foundation;

namespace Quorum.Features.Images.Content;

/// <summary>
/// Reduces the build context to the files that COPY or ADD steps use. Otherwise, editing an unused file would change the tag and roll the
/// cluster to an identical image.
/// </summary>
internal static partial class CopiedFiles
{
    /// <param name="isCopied">Returns whether a Dockerfile step copies the given path of the build context.</param>
    public static BuildContext Select(
        ImageKind kind, BuildContext context, Func<string, bool> isCopied, Findings findings)
    {
        // Keep all files if a symbolic link may be in use, because the link could point to any of them. For Kibana's image, this means a
        // link that the Dockerfile copies. The check for Elasticsearch's image is more cautious, and counts every link.
        var links = context.Entries.Where(entry => entry.Kind == ContextKind.Link);
        if (links.Any(link => kind == ImageKind.Elasticsearch || isCopied(link.Path))) return context;

        var copied = context.Entries
            .Select(entry => entry.Path)
            .Where(isCopied)
            .SelectMany(WithParents)
            .ToHashSet();
        var uncopied = context.Entries
            .Where(entry => entry.Kind != ContextKind.Folder && !copied.Contains(entry.Path))
            .ToList();
        ReportFilesLeftOut(kind, context.Folder, uncopied, copied, findings);

        var uncopiedDockerfile = uncopied.Where(entry => entry.Path == BuildContext.DockerfileName);
        return context with
        {
            Entries = [.. context.Entries.Where(entry => copied.Contains(entry.Path))],
            ControlFiles = [.. context.ControlFiles, .. uncopiedDockerfile],
        };
    }

    /// <summary>Returns <c>a</c>, <c>a/b</c> and <c>a/b/c</c> for <c>a/b/c</c>.</summary>
    public static IEnumerable<string> WithParents(string path)
    {
        var slashes = path.Index().Where(each => each.Item == '/');
        return slashes.Select(slash => path[..slash.Index]).Append(path);
    }

    private static void ReportFilesLeftOut(
        ImageKind kind, string folder, List<ContextEntry> uncopied, HashSet<string> copied, Findings findings)
    {
        var ignored = IgnoredByCatchAll(folder).Except(copied);
        var forgottenPaths = uncopied.Select(entry => entry.Path).Concat(ignored).Where(path => IsMeantForTheImage(kind, path));

        // A folder from which nothing is copied gets one warning for all its files.
        var outermost = forgottenPaths.Select(path => WithParents(path).First(part => !copied.Contains(part)));
        foreach (var path in outermost.Distinct().Order(StringComparer.Ordinal))
        {
            const string problem = "no COPY step includes this path, so it is not in the image";
            if (kind == ImageKind.Kibana)
            {
                Remedy nextSteps = "put settings in kibana.yml and other files in config/, or delete this path";
                findings.Refuse(path, null, problem, nextSteps);
                continue;
            }

            // ProfilesSettings checks whether a profile uses the file.
            if (ProfilesSettings.IsProfileFile(path)) continue;

            var remedy = path.Split('/')[0] == "config"
                ? $"add to the Dockerfile: {kind.CopyConfigStep}"
                : "move it into config/, or add a COPY to the Dockerfile";
            if (path == "elasticsearch.yml") findings.Refuse(path, null, problem, remedy);
            else findings.Warn(path, null, problem, remedy);
        }
    }

    private static bool IsMeantForTheImage(ImageKind kind, string path)
    {
        var isReadByQuorum = kind == ImageKind.Elasticsearch && path is PluginList.FileName or "base.lock.json";
        return !isReadByQuorum && !NonImageFiles().IsMatch(path);
    }

    // If .dockerignore excludes everything with *, a user may forget to add an exception for a new file. In that case, return the folder's
    // top-level names, so that the caller can report any that are missing from the image.
    private static IEnumerable<string> IgnoredByCatchAll(string folder)
    {
        var ignoresEverything = DockerIgnore.Read(folder).Ignores("any file");
        if (!ignoresEverything) return [];

        return new DirectoryInfo(folder).GetFileSystemInfos().Select(item => item.Name);
    }

    // Matches files that need no COPY step: files that Quorum reads itself, Markdown notes, and files created by editors and tools.
    [GeneratedRegex(@"^(Dockerfile|scan-exceptions\.json)\z|(^|/)(\.|Thumbs\.db\z)|(\.md|~)\z")]
    private static partial Regex NonImageFiles();
}
