using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Updates;

namespace Quorum.Workshop.Packing;

/// <summary>The template files for a team's repository. Most are taken from Quorum's own repository to avoid duplication.</summary>
internal static partial class Template
{
    /// <summary>The version placeholder, which is replaced during packing. <c>dotnet new</c> replaces <c>{{name}}</c> later.</summary>
    public const string Version = "{{version}}";

    /// <summary>
    /// The newest Elasticsearch release that has no known problem in <c>images/known-versions.json</c>. A test verifies this.
    /// </summary>
    private const string FirstElasticsearch = "9.5.7";

    private const string BaseLock = "images/elasticsearch/base.lock.json";
    private const string OwnFiles = "workshop/Template/files";
    private const string RemoteWorkflowCall = "uses: {{repository}}/${file}@{{commit}}";

    private static readonly string[] CopiedUnchanged =
    [
        "build.cmd", "build.ps1", "build.sh", "global.json", "build/Build.cs", "build/_build.csproj",
        "infra/Infra.csproj", "infra/Program.cs", "infra/Pulumi.yaml",
        "images/elasticsearch/.dockerignore", "images/elasticsearch/Dockerfile",
        "images/elasticsearch/plugins.txt", "images/elasticsearch/config/elasticsearch.yml",
        "images/elasticsearch/config/jvm.options.d/quorum.options",
    ];

    /// <summary>
    /// The files that <c>./build.sh Update</c> maintains, in addition to the workflows. The team maintains all other files.
    /// </summary>
    private static readonly string[] UpdatedFiles =
    [
        ".gitattributes", ".gitignore", "Directory.Build.props", "build.cmd", "build.ps1", "build.sh", "global.json",
        "build/_build.csproj", "infra/Infra.csproj",
    ];

    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonDocumentOptions WithComments =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly string[] Profiles = [".nuke/parameters.json", ".nuke/parameters.staging.json", ".nuke/parameters.prod.json"];

    /// <summary>
    /// Recommended settings for new clusters. This repository's own profiles omit them, because existing clusters would have to migrate.
    /// </summary>
    private static readonly (string Profile, string Key, string Value)[] ForNewClusters =
    [
        ("staging", "RepositoryName", "{{name}}/staging"), ("prod", "RepositoryName", "{{name}}/prod"),
    ];

    /// <summary>
    /// Recommended infrastructure options for new clusters. A cluster from an earlier release keeps its nightly snapshots.
    /// </summary>
    private static readonly (string Profile, string Key, string Value)[] OptionsForNewClusters =
    [
        ("staging", "natGateways", "one"), ("staging", "snapshotInterval", "30m"), ("prod", "snapshotInterval", "30m"),
    ];

    private static readonly string[] Workflows = ["deploy", "nightly", "plan", "refresh"];

    /// <param name="source">The location of the reusable workflows, or null to use this clone's remote repository.</param>
    /// <returns>The content of each file, by path.</returns>
    public static SortedDictionary<string, string> Files(string root, WorkflowSource? source = null)
    {
        source ??= WorkflowSource.Of(root);
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in CopiedUnchanged) files[path] = Read(path);
        foreach (var path in Profiles) files[path] = OurAccount().Replace(OurName().Replace(Read(path), "{{name}}"), "");
        foreach (var path in Profiles) files[path] = OurElasticsearch().Replace(files[path], FirstElasticsearch);
        files[BaseLock] = ForTheFirstVersion(Read(BaseLock));
        foreach (var (profile, key, value) in ForNewClusters) Change(profile, parameters => parameters[key] = value);
        foreach (var options in OptionsForNewClusters.GroupBy(option => option.Profile))
        {
            var members = options.Select(option => KeyValuePair.Create<string, JsonNode?>(option.Key, option.Value));
            Change(options.Key, parameters => parameters["InfraOptions"] = new JsonObject(members));
        }
        var workflows = Workflows.Select(name => $".github/workflows/{name}.yml").ToList();
        foreach (var path in workflows)
            files[path] =
                OwnWorkflow().Replace(ExcludedFromTemplate().Replace(Read(path).ReplaceLineEndings("\n"), ""), RemoteWorkflowCall);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, OwnFiles), "*", SearchOption.AllDirectories))
            files[Path.GetRelativePath(Path.Combine(root, OwnFiles), file)] = Read(file)
                .Replace("{{packed-repository}}", source.Repository, StringComparison.Ordinal)
                .Replace("{{packed-commit}}", source.Commit, StringComparison.Ordinal);
        var texts = UpdatedFiles.ToDictionary(path => path, path => files[path].ReplaceLineEndings("\n"));
        foreach (var path in workflows)
        {
            texts[path] = files[path]
                .Replace("{{repository}}", TemplateLock.NoRepository, StringComparison.Ordinal)
                .Replace("{{commit}}", TemplateLock.NoCommit, StringComparison.Ordinal);
        }
        var json = JsonSerializer.Serialize(new TemplateLock(source.Repository, source.Commit, texts), Readable);
        files[TemplateLock.RelativePath] = $"{json}\n";
        return files;

        string Read(string path) => File.ReadAllText(Path.Combine(root, path));

        void Change(string profile, Action<JsonNode> edit)
        {
            var path = $".nuke/parameters.{profile}.json";
            var parameters = JsonNode.Parse(files[path], documentOptions: WithComments)!;
            edit(parameters);
            files[path] = $"{parameters.ToJsonString(Readable)}\n";
        }
    }

    /// <summary>
    /// Returns the base image lock file for a new repository. It has no digest yet, because a digest pinned here is only valid for this
    /// repository's Elasticsearch version.
    /// </summary>
    private static string ForTheFirstVersion(string baseLock)
    {
        const string official = "docker.elastic.co/elasticsearch/elasticsearch:";
        var document = JsonNode.Parse(baseLock, documentOptions: WithComments)!;
        var images = document["images"]!.AsObject();
        var ours = images.Select(image => image.Key).Where(name => name.StartsWith(official, StringComparison.Ordinal));
        foreach (var name in ours.ToList()) images.Remove(name);

        images.Insert(0, official + FirstElasticsearch, new JsonObject
        {
            ["digest"] = null,
            ["pinned"] = null,
            ["why"] = "not looked up yet: ./build.sh PinBaseImage does that; a deployment to AWS is refused until then",
        });
        return $"{document.ToJsonString(Readable)}\n";
    }

    [GeneratedRegex("""(?<="ElasticsearchVersion": *")[^"]+""")]
    private static partial Regex OurElasticsearch();

    [GeneratedRegex("""(?<="(ClusterName|RepositoryName)": *")[^"]+(?=[-/])""")]
    private static partial Regex OurName();

    // Quorum's repository deploys its own cluster. A team's repository must not inherit that cluster's AWS account or Pulumi state.
    [GeneratedRegex("""(?<="(DeployAccount|InfraOptions)": *")(?!0{12})[^"]+|(?<="InfraOptions": *\{)[^}]+""")]
    private static partial Regex OurAccount();

    // Matches a line marked "# not in the template" and the indented block below it.
    [GeneratedRegex(@"(?m)^(?<indent> *)\S.* # not in the template\n(\k<indent> .*\n|\n)*")]
    private static partial Regex ExcludedFromTemplate();

    [GeneratedRegex(@"uses: \./(?<file>\S+)")]
    private static partial Regex OwnWorkflow();
}
