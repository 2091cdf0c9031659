using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Quorum.Testing;

/// <summary>Runs a command line from a documentation page. The line excludes <c>./build.sh</c>.</summary>
internal delegate Task<(bool Succeeded, string Output)> RunLine(string line);

/// <summary>
/// Follows a page of <c>docs/tasks</c> from top to bottom: writes its files, runs its commands, and checks its sample output. Each sample
/// line must have been printed since the page's previous file or sample. In a sample, <c>…</c> matches any text.
/// </summary>
/// <param name="root">A checkout. Its profiles are pointed at the embedded AWS, and nothing else differs from the page.</param>
internal sealed partial class TaskPage(string root, RunLine run)
{
    private const string Folder = "docs/tasks", StagingProfileFile = ".nuke/parameters.staging.json";

    /// <summary>The cluster that every page begins with.</summary>
    private const string InitialProfile = """
        { "ClusterName": "search-staging", "DeployRegion": "eu-central-1", "ElasticsearchVersion": "9.5.6", "SlotsPerZone": 1 }
        """;

    private static readonly string[] SetupCommands =
    [
        "Deploy",
        "Application --application-name shop",
        "Curl /shop-books/_doc/1?refresh --curl-method PUT --curl-body {} --curl-as shop --confirm search-staging",
        "Snapshot",
    ];

    public static IEnumerable<string> Names => Directory.GetFiles(Path.Combine(ProcessRun.Repository, Folder), "*.md")
        .Select(file => Path.GetFileNameWithoutExtension(file))
        .Order(StringComparer.Ordinal);

    public async Task FollowAsync(string name)
    {
        Write(StagingProfileFile, InitialProfile);
        foreach (var line in SetupCommands) await RunAsync($"{line} --profile staging", succeeds: true);

        var printed = "";
        var steps = StepPattern().Matches(new Page($"{Folder}/{name}.md").Text);
        foreach (var step in steps.Select(match => match.Groups))
        {
            if (step["line"].Success)
            {
                var comment = step["remark"].Value;
                if (!comment.Contains("(AWS)")) printed += await RunAsync(step["line"].Value, succeeds: comment != "fails");
                continue;
            }

            if (step["path"].Success) Write(step["path"].Value, step["text"].Value);
            else AssertSamplePrinted(step["text"].Value, printed);
            printed = "";
        }

        Assert.Contains(steps, step => step.Groups["text"].Success && !step.Groups["path"].Success);
    }

    public static void AssertSamplePrinted(string sample, string printed)
    {
        foreach (var line in sample.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var parts = WhitespacePattern().Replace(line, " ").Split('…', StringSplitOptions.TrimEntries).Select(Regex.Escape);
            var isPrinted = Regex.IsMatch(WhitespacePattern().Replace(printed, " "), string.Join(".*", parts));
            Assert.True(isPrinted, $"The page shows a line that is not printed: {line}\n{printed}");
        }
    }

    private async Task<string> RunAsync(string line, bool succeeds)
    {
        var (succeeded, output) = await run(line);
        TestContext.Current.TestOutputHelper?.WriteLine($"$ ./build.sh {line}\n{output}");
        Assert.True(succeeded == succeeds, $"{line}\n{output}");
        return output;
    }

    private void Write(string path, string text)
    {
        var file = Path.Combine(root, path);
        text = text.Replace("123456789012", "000000000000", StringComparison.Ordinal);
        if (path.StartsWith(".nuke/parameters.", StringComparison.Ordinal)) text = MergeProfile(file, text);

        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }

    private static string MergeProfile(string file, string sample)
    {
        var profile = JsonNode.Parse(File.Exists(file) ? File.ReadAllText(file) : "{}")!;
        foreach (var (key, value) in JsonNode.Parse(sample)!.AsObject())
        {
            if (key != "InfraOptions" || profile[key] is not JsonObject options) profile[key] = value!.DeepClone();
            else foreach (var (option, given) in value!.AsObject()) options[option] = given!.DeepClone();
        }

        profile["Cloud"] = "local";
        profile["DeployAccount"] = "000000000000";
        profile["ClusterAccess"] = "direct";
        profile["LocalPort"] ??= $"{TestPorts.FindFree()}";
        return profile.ToJsonString();
    }

    [GeneratedRegex("""
        ^(`(?<path>[^`\s]+)`\n\n```\w+|```text)\n(?<text>[^`]*)```
        | ^\ {4}\./build\.sh\ (?<line>.+?)(\ +\#\ (?<remark>.*))?$
        """, RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StepPattern();

    [GeneratedRegex("[ \t]+")]
    private static partial Regex WhitespacePattern();
}
