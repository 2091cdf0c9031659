using System.Text.RegularExpressions;

namespace Build.Tests.Workflows;

/// <summary>
/// ci.yml must install every tool that the tests need, because a test whose tool is missing is skipped without failing the run.
/// </summary>
public sealed partial class TestToolTests
{
    private const string Script = ".github/scripts/install-test-tools.sh";

    /// <summary>The tools that are preinstalled on ubuntu-24.04, according to the repository actions/runner-images.</summary>
    private static readonly string[] PreinstalledTools =
        ["aws", "bash", "flock", "git", "javac", "jq", "node", "openssl", "pwsh", "python3", "shellcheck", "skopeo"];

    [Fact]
    public void Tools_ThatTestsNeed_AreOnTheRunnerOrInstalled()
    {
        var commands = File.ReadLines(Path.Combine(ProcessRun.Repository, Script)).Where(line => !line.StartsWith('#'));
        var installed = commands.SelectMany(line => line.Split(' ', '='));
        var needed = Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "tests"), "*.cs", SearchOption.AllDirectories)
            .SelectMany(File.ReadLines)
            .Where(line => SkipCall().IsMatch(line))
            .SelectMany(line => ToolName().Matches(line))
            .Select(match => match.Groups["tool"].Value)
            .ToHashSet();

        Assert.Superset(new HashSet<string> { "boto3", "botocore", "fish", "skopeo" }, needed);
        Assert.Empty(needed.Except(PreinstalledTools).Except(installed));
    }

    [Fact]
    public void Tools_InCi_AreInstalledBeforeTheTests()
    {
        var text = File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", "ci.yml"));
        var runs = Yaml.Parse(text)["jobs"]["test"]["steps"].Items.Select(step => step["run"].Text).OfType<string>();

        Assert.Contains(Script, runs.TakeWhile(run => !run.StartsWith("exec ./build.sh Test", StringComparison.Ordinal)));
    }

    /// <summary>The runner's own Node.js is older than the one that our users have.</summary>
    [Theory]
    [InlineData("ci.yml")]
    [InlineData("long-tests.yml")]
    public void Jobs_ThatInstallTheTestTools_ChooseNodeFirst(string workflow)
    {
        var text = File.ReadAllText(Path.Combine(ProcessRun.Repository, ".github", "workflows", workflow));

        var afterChoosingNode = Regex.Count(text, $@"node-version-file: \.node-version\s+- run: {Script}");

        Assert.Equal(Regex.Count(text, Script), afterChoosingNode);
    }

    [GeneratedRegex(@"Assert\.Skip|Tool\.Needs")]
    private static partial Regex SkipCall();

    [GeneratedRegex("""(?<=OnPath\("|Needs\("|"/usr/bin/|"import |pip install )(?<tool>[\w-]+)""")]
    private static partial Regex ToolName();
}
