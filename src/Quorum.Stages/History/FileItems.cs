using System.Text;
using Quorum.Cluster.Deployments;
using Quorum.Images;
using Quorum.Images.Config;
using Quorum.Input.Text;
using Quorum.Settings;

namespace Quorum.History;

/// <summary>Lists the team's own files for a manifest. What Quorum adds to an image is left out, so an update changes no item.</summary>
internal static class FileItems
{
    private const string Infra = "infra";

    public static IEnumerable<(Item, string)> OfNodes(QuorumSettings settings)
    {
        // BuildImage reports what is wrong with the files.
        var ignored = new Findings();
        var context = ProfilesSettings.Apply(BuildContext.ReadWhatIsThere(settings.ImageFolder), settings, ignored);
        var dockerfile = new Dockerfile(Encoding.UTF8.GetString(TextFile.WithoutMark(context.Dockerfile)));
        var folder = $"images/{settings.Product}";

        yield return FileItem(folder, BuildContext.DockerfileName, new(context.Dockerfile));

        // The list of plugins counts even if .dockerignore names it.
        var plugins = Path.Combine(settings.ImageFolder, PluginList.FileName);
        yield return FileItem(folder, PluginList.FileName, new(File.Exists(plugins) ? File.ReadAllBytes(plugins) : []));

        var copied = CopiedFiles.Select(ImageKind.Elasticsearch, context, IsCopied, ignored);
        foreach (var entry in ConfigFolder.WithLinkedFiles(copied).Entries.Where(entry => entry.Kind == ContextKind.File))
        {
            var items = entry.Path == SettingsFile.Path ? NodeSettings(entry, ignored) : [FileItem(folder, entry.Path, entry.Content)];
            foreach (var item in items) yield return item;
        }

        bool IsCopied(string path) => dockerfile.Copies(path) || PluginZips.IsZip(path);
    }

    public static IEnumerable<(Item, string)> OfKibana(QuorumSettings settings) =>
        from entry in BuildContext.ReadWhatIsThere(settings.OfKibana.ImageFolder).Entries
        where entry.Kind == ContextKind.File && IsSource(Path.GetFileName(entry.Path))
        select FileItem("images/kibana", entry.Path, entry.Content);

    public static IEnumerable<(Item, string)> OfInfra(string root)
    {
        var folder = new DirectoryInfo(Path.Combine(root, Infra));
        return
            from file in folder.Exists ? SourcesIn(folder) : []
            let path = Path.GetRelativePath(folder.FullName, file.FullName).Replace('\\', '/')
            let text = File.ReadAllText(file.FullName).ReplaceLineEndings("\n")
            select FileItem(Infra, path, new(Encoding.UTF8.GetBytes(text)));
    }

    private static IEnumerable<FileSystemInfo> SourcesIn(DirectoryInfo folder) => folder.EnumerateFileSystemInfos()
        .Where(item => item.LinkTarget is null && IsSource(item.Name))
        .SelectMany(item => item is DirectoryInfo below ? SourcesIn(below) : [item]);

    /// <summary>Notes, and what editors, the compiler and Pulumi write, are not deployed. The pins count as settings.</summary>
    private static bool IsSource(string name) =>
        name.Split('.') is not (["bin" or "obj"] or ["" or "Pulumi", ..] or [.., "md" or "user" or "bak" or "orig"] or [.., "lock", "json"])
        && !name.EndsWith('~');

    private static IEnumerable<(Item, string)> NodeSettings(ContextEntry entry, Findings findings)
    {
        var file = TextFile.Read(entry.Path, entry.Content.Head(TextFile.MaxBytes + 1), findings);
        var settings = file is null ? [] : SettingsFile.Read(file, findings);
        return settings.Select(setting => (new Item(ItemKind.NodeSetting, setting.Name), Manifest.Hash(setting.Values)));
    }

    private static (Item, string) FileItem(string folder, string path, FileContent content) =>
        (new(ItemKind.File, $"{folder}/{path}"), FileHash.Of(path, content));
}
