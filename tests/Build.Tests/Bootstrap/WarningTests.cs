using Build.Tests.Workflows;

namespace Build.Tests.Bootstrap;

/// <summary>A warning fails our own test jobs, but never a user's build or a deployment.</summary>
public sealed class WarningTests
{
    private const string StrictProperty = "TreatWarningsAsErrors";

    [Theory]
    [Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("Directory.Build.props", "GITHUB_ACTIONS", "warning")]
    [InlineData("Directory.Build.props", StrictProperty, "error")]
    [InlineData("Directory.Build.props", "RunAnalyzers", "error")]
    [InlineData("workshop/Template/files/Directory.Build.props", "GITHUB_ACTIONS", "warning")]
    public async Task Warning_OfTheCompiler_IsAnErrorOnlyOnRequest(string propsFile, string variable, string severity)
    {
        using var folder = new TemporaryFolder();
        File.Copy(Path.Combine(ProcessRun.Repository, propsFile), folder.At("Directory.Build.props"));
        folder.Write("Directory.Build.targets", "<Project />");
        folder.Write("Warned.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        folder.Write("Warned.cs", "#warning from a newer SDK");
        var variables = new Dictionary<string, string?> { [variable] = "true" };

        var run = await ProcessRun.RunAsync(ProcessRun.Start("dotnet", folder.Path, ["build", "--disable-build-servers"], variables));

        Assert.Contains($"{severity} CS1030", run.Output);
        Assert.Equal(severity == "warning", run.ExitCode == 0);
    }

    [Fact]
    public void Workflows_OnlyThoseThatTest_AreStrict()
    {
        var workflows = Directory.GetFiles(Path.Combine(ProcessRun.Repository, ".github", "workflows"));

        var strict = workflows.Where(file => Yaml.Parse(File.ReadAllText(file))["env"][StrictProperty].Text == "true");

        Assert.Equal(["ci.yml", "long-tests.yml", "official-images.yml"], strict.Select(Path.GetFileName).Order());
    }
}
