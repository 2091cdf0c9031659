using System.Text.RegularExpressions;

namespace Quorum.Workshop.Packing;

/// <summary>The files of a team's repository. Most are this repository's own, so nothing stands twice.</summary>
internal static partial class Template
{
    /// <summary>Replaced when packing. <c>dotnet new</c> replaces <c>{{name}}</c>.</summary>
    public const string Version = "{{version}}";

    private const string OwnFiles = "workshop/Template/files";
    private const string TheirCall = "uses: {{repository}}/${file}@{{commit}}";

    private static readonly string[] AsTheyAre =
    [
        ".gitignore", "build.ps1", "build.sh", "global.json", "build/Build.cs", "build/_build.csproj",
        "infra/Infra.csproj", "infra/Program.cs", "infra/Pulumi.yaml",
        "images/elasticsearch/.dockerignore", "images/elasticsearch/Dockerfile", "images/elasticsearch/base.lock.json",
        "images/elasticsearch/plugins.txt", "images/elasticsearch/config/elasticsearch.yml",
        "images/elasticsearch/config/jvm.options.d/quorum.options",
    ];

    private static readonly string[] Profiles = [".nuke/parameters.json", ".nuke/parameters.staging.json", ".nuke/parameters.prod.json"];

    private static readonly string[] Workflows = ["deploy", "nightly", "plan", "refresh"];

    /// <param name="source">Where the workflows that a team calls are; null: where this clone is from.</param>
    /// <returns>Texts by path.</returns>
    public static SortedDictionary<string, string> Files(string root, WorkflowSource? source = null)
    {
        source ??= WorkflowSource.Of(root);
        var files = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var path in AsTheyAre) files[path] = Read(path);
        foreach (var path in Profiles) files[path] = OurAccount().Replace(OurName().Replace(Read(path), "{{name}}"), "");
        foreach (var path in Workflows.Select(name => $".github/workflows/{name}.yml"))
            files[path] = OwnWorkflow().Replace(OnlyOurs().Replace(Read(path).ReplaceLineEndings("\n"), ""), TheirCall);
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, OwnFiles), "*", SearchOption.AllDirectories))
            files[Path.GetRelativePath(Path.Combine(root, OwnFiles), file)] = Read(file)
                .Replace("{{packed-repository}}", source.Repository, StringComparison.Ordinal)
                .Replace("{{packed-commit}}", source.Commit, StringComparison.Ordinal);
        return files;

        string Read(string path) => File.ReadAllText(Path.Combine(root, path));
    }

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
