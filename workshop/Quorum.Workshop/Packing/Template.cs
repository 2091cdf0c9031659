using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Updates;

namespace Quorum.Workshop.Packing;

/// <summary>The files of a team's repository. Most are this repository's own, so nothing stands twice.</summary>
internal static partial class Template
{
    /// <summary>Replaced when packing. <c>dotnet new</c> replaces <c>{{name}}</c>.</summary>
    public const string Version = "{{version}}";

    /// <summary>The newest release that <c>images/known-versions.json</c> lists without a fault. A test holds it to that.</summary>
    private const string FirstElasticsearch = "9.5.7";

    private const string BaseLock = "images/elasticsearch/base.lock.json";
    private const string OwnFiles = "workshop/Template/files";
    private const string TheirCall = "uses: {{repository}}/${file}@{{commit}}";

    private static readonly string[] AsTheyAre =
    [
        "build.cmd", "build.ps1", "build.sh", "global.json", "build/Build.cs", "build/_build.csproj",
        "infra/Infra.csproj", "infra/Program.cs", "infra/Pulumi.yaml",
        "images/elasticsearch/.dockerignore", "images/elasticsearch/Dockerfile",
        "images/elasticsearch/plugins.txt", "images/elasticsearch/config/elasticsearch.yml",
        "images/elasticsearch/config/jvm.options.d/quorum.options",
    ];

    /// <summary><c>./build.sh Update</c> keeps these and the workflows up to date. The others are the team's from the first day.</summary>
    private static readonly string[] Updated =
    [
        ".gitattributes", ".gitignore", "Directory.Build.props", "build.cmd", "build.ps1", "build.sh", "global.json",
        "build/_build.csproj", "infra/Infra.csproj",
    ];

    private static readonly JsonSerializerOptions Readable =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly JsonDocumentOptions WithComments =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    private static readonly string[] Profiles = [".nuke/parameters.json", ".nuke/parameters.staging.json", ".nuke/parameters.prod.json"];

    /// <summary>Better for a new cluster. This repository's own profiles lack them, because clusters that run would have to move.</summary>
    private static readonly (string Profile, string Key, string Value)[] ForNewClusters =
    [
        ("staging", "RepositoryName", "{{name}}/staging"), ("prod", "RepositoryName", "{{name}}/prod"),
    ];

    /// <summary>The same for options of the infrastructure. A released cluster keeps its nightly snapshots.</summary>
    private static readonly (string Profile, string Key, string Value)[] OptionsForNewClusters =
    [
        ("staging", "natGateways", "one"), ("staging", "snapshotInterval", "30m"), ("prod", "snapshotInterval", "30m"),
    ];

    private static readonly string[] Workflows = ["deploy", "nightly", "plan", "refresh"];

    /// <param name="source">Where the workflows that a team calls are; null: where this clone is from.</param>
    /// <returns>Texts by path.</returns>
    public static SortedDictionary<string, string> Files(string root, WorkflowSource? source = null)
    {
        source ??= WorkflowSource.Of(root);
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in AsTheyAre) files[path] = Read(path);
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
            files[path] = OwnWorkflow().Replace(OnlyOurs().Replace(Read(path).ReplaceLineEndings("\n"), ""), TheirCall);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, OwnFiles), "*", SearchOption.AllDirectories))
            files[Path.GetRelativePath(Path.Combine(root, OwnFiles), file)] = Read(file)
                .Replace("{{packed-repository}}", source.Repository, StringComparison.Ordinal)
                .Replace("{{packed-commit}}", source.Commit, StringComparison.Ordinal);
        var texts = Updated.ToDictionary(path => path, path => files[path].ReplaceLineEndings("\n"));
        foreach (var path in workflows)
        {
            texts[path] = files[path]
                .Replace("{{repository}}", TemplateLock.NoRepository, StringComparison.Ordinal)
                .Replace("{{commit}}", TemplateLock.NoCommit, StringComparison.Ordinal);
        }
        var json = JsonSerializer.Serialize(new TemplateLock(source.Repository, source.Commit, texts), Readable);
        files[TemplateLock.InRepository] = $"{json}\n";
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

    /// <summary>A digest that this repository has pinned belongs to its own version, so the new entry has none.</summary>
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

    // This repository deploys a cluster too. A new one must not point at its account or its state.
    [GeneratedRegex("""(?<="(DeployAccount|InfraOptions)": *")(?!0{12})[^"]+|(?<="InfraOptions": *\{)[^}]+""")]
    private static partial Regex OurAccount();

    // A marked line, and what is indented below it.
    [GeneratedRegex(@"(?m)^(?<indent> *)\S.* # not in the template\n(\k<indent> .*\n|\n)*")]
    private static partial Regex OnlyOurs();

    [GeneratedRegex(@"uses: \./(?<file>\S+)")]
    private static partial Regex OwnWorkflow();
}
