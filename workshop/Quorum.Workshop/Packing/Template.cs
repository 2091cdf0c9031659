using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Features.Updates;

namespace Quorum.Workshop.Packing;

/// <summary>The template files for a team's repository. Most are taken from Quorum's own repository to avoid duplication.</summary>
internal static partial class Template
{
    /// <summary>The version placeholder, which is replaced during packing. <c>dotnet new</c> replaces <c>{{name}}</c> later.</summary>
    public const string VersionPlaceholder = "{{version}}";

    /// <summary>
    /// The newest Elasticsearch release that has no known problem in <c>images/known-versions.json</c>. A test verifies this.
    /// </summary>
    private const string InitialEsVersion = "9.5.7";

    private const string BaseLockPath = "images/elasticsearch/base.lock.json";
    private const string TemplateFolder = "workshop/Template/files";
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
    private static readonly string[] ManagedFiles =
    [
        ".gitattributes", ".gitignore", "Directory.Build.props", "build.cmd", "build.ps1", "build.sh", "global.json",
        "build/_build.csproj", "infra/Infra.csproj",
    ];

    private static readonly JsonSerializerOptions IndentedJson =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonDocumentOptions LenientJson =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly string[] Profiles = [".nuke/parameters.json", ".nuke/parameters.staging.json", ".nuke/parameters.prod.json"];

    /// <summary>
    /// Recommended settings for new clusters. This repository's own profiles omit them, because existing clusters would have to migrate.
    /// </summary>
    private static readonly (string Profile, string Key, string Value)[] SettingsForNewClusters =
    [
        ("staging", "RepositoryName", "{{name}}/staging"), ("prod", "RepositoryName", "{{name}}/prod"),
    ];

    /// <summary>
    /// The infrastructure options of new clusters. They replace those of this repository's profiles, which may name an account.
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
        foreach (var path in Profiles)
            files[path] = AccountValuesPattern().Replace(QuorumNamePattern().Replace(Read(path), "{{name}}"), "");
        foreach (var path in Profiles) files[path] = EsVersionPattern().Replace(files[path], InitialEsVersion);
        files[BaseLockPath] = InitialBaseLock(Read(BaseLockPath));
        foreach (var (profile, key, value) in SettingsForNewClusters) EditProfile(profile, parameters => parameters[key] = value);
        foreach (var options in OptionsForNewClusters.GroupBy(option => option.Profile))
        {
            var members = options.Select(option => KeyValuePair.Create<string, JsonNode?>(option.Key, option.Value));
            EditProfile(options.Key, parameters => parameters["InfraOptions"] = new JsonObject(members));
        }
        var workflows = Workflows.Select(name => $".github/workflows/{name}.yml").ToList();
        foreach (var path in workflows)
            files[path] =
                LocalWorkflowCall().Replace(ExcludedFromTemplate().Replace(Read(path).ReplaceLineEndings("\n"), ""), RemoteWorkflowCall);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, TemplateFolder), "*", SearchOption.AllDirectories))
            files[Path.GetRelativePath(Path.Combine(root, TemplateFolder), file)] = Read(file)
                .Replace("{{packed-repository}}", source.Repository, StringComparison.Ordinal)
                .Replace("{{packed-commit}}", source.Commit, StringComparison.Ordinal);
        var texts = ManagedFiles.ToDictionary(path => path, path => files[path].ReplaceLineEndings("\n"));
        foreach (var path in workflows)
        {
            texts[path] = files[path]
                .Replace("{{repository}}", TemplateLock.RepositoryPlaceholder, StringComparison.Ordinal)
                .Replace("{{commit}}", TemplateLock.CommitPlaceholder, StringComparison.Ordinal);
        }
        var json = JsonSerializer.Serialize(new TemplateLock(source.Repository, source.Commit, texts), IndentedJson);
        files[TemplateLock.RelativePath] = $"{json}\n";
        return files;

        string Read(string path) => File.ReadAllText(Path.Combine(root, path));

        void EditProfile(string profile, Action<JsonNode> edit)
        {
            var path = $".nuke/parameters.{profile}.json";
            var parameters = JsonNode.Parse(files[path], documentOptions: LenientJson)!;
            edit(parameters);
            files[path] = $"{parameters.ToJsonString(IndentedJson)}\n";
        }
    }

    /// <summary>
    /// Returns the base image lock file for a new repository. It has no digest yet, because a digest pinned here is only valid for this
    /// repository's Elasticsearch version.
    /// </summary>
    private static string InitialBaseLock(string baseLock)
    {
        const string imagePrefix = "docker.elastic.co/elasticsearch/elasticsearch:";
        var document = JsonNode.Parse(baseLock, documentOptions: LenientJson)!;
        var images = document["images"]!.AsObject();
        var pinnedImages = images.Select(image => image.Key).Where(name => name.StartsWith(imagePrefix, StringComparison.Ordinal));
        foreach (var name in pinnedImages.ToList()) images.Remove(name);

        images.Insert(0, imagePrefix + InitialEsVersion, new JsonObject
        {
            ["digest"] = null,
            ["pinned"] = null,
            ["why"] = "not looked up yet: ./build.sh PinBaseImage does that; a deployment to AWS is refused until then",
        });
        return $"{document.ToJsonString(IndentedJson)}\n";
    }

    [GeneratedRegex("""(?<="ElasticsearchVersion": *")[^"]+""")]
    private static partial Regex EsVersionPattern();

    [GeneratedRegex("""(?<="(ClusterName|RepositoryName)": *")[^"]+(?=[-/])""")]
    private static partial Regex QuorumNamePattern();

    // Quorum's repository deploys its own cluster. A team's repository must not inherit that cluster's AWS account or Pulumi state.
    [GeneratedRegex("""(?<="(DeployAccount|InfraOptions)": *")(?!0{12})[^"]+|(?<="InfraOptions": *\{)[^}]+""")]
    private static partial Regex AccountValuesPattern();

    // Matches a line marked "# not in the template" and the indented block below it.
    [GeneratedRegex(@"(?m)^(?<indent> *)\S.* # not in the template\n(\k<indent> .*\n|\n)*")]
    private static partial Regex ExcludedFromTemplate();

    [GeneratedRegex(@"uses: \./(?<file>\S+)")]
    private static partial Regex LocalWorkflowCall();
}
