using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Content;

namespace Quorum.Features.History;

/// <summary>The folders that a deployment reads, and which of their files it cannot do without.</summary>
internal static class SourceFolders
{
    public const string Profiles = ".nuke", Infra = "infra", Definitions = ClusterFolder.Name;
    public const string Nodes = "images/elasticsearch", Kibana = "images/kibana";

    public static string[] StackFolders => [Profiles, Infra];

    public static string[] ImageFolders(QuorumSettings settings) => settings.Kibana ? [Nodes, Kibana] : [Nodes];

    public static string[] All(QuorumSettings settings) => [.. StackFolders, Definitions, .. ImageFolders(settings)];

    public static bool IsProfile(string name) => name.Split('.') is ["parameters", .., "json"];

    public static bool IsRequired(string root, string folder, MissingContent missing)
    {
        var realFolder = GitPaths.RealPath(Path.Combine(root, folder));
        var path = GitPaths.Relative(realFolder, missing.Path);
        if (Path.GetExtension(path) == ".md") return false;
        if (path == "." || !GitPaths.IsWithin(realFolder, missing.Path)) return true;

        return folder switch
        {
            Profiles => IsProfile(path),

            // Other tools may keep their files in infra/ too. The compiler reports code that the Pulumi program lacks.
            Infra => Path.GetExtension(path) == ".cs" || path == "ami.lock.json",
            Nodes or Kibana => IsReadByQuorum(path) || !DockerIgnore.Read(realFolder).Ignores(path),
            _ => true,
        };
    }

    private static bool IsReadByQuorum(string path) =>
        path is BuildContext.DockerfileName or DockerIgnore.FileName or PluginList.FileName or "base.lock.json" or "kibana.yml"
        || ProfilesSettings.IsProfileFile(path);
}
