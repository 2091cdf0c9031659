using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Team.Tests;

/// <summary>Compiles and runs every sample of <c>extending.md</c> with real packages, as a team would.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "40")]
public sealed class ExtendingPageTests(Workstation workstation) : IClassFixture<Workstation>
{
    private const string PagePath = "docs/guides/extending.md";

    private const string ApplicationProject = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup><OutputType>Exe</OutputType></PropertyGroup>
        </Project>
        """;

    private readonly Page _page = new(PagePath);
    private readonly Page _resource = new($"{PagePath}#Add a resource");
    private readonly Page _stages = new($"{PagePath}#Use individual stages");

    [Fact]
    public async Task Samples_InANewRepositoryAndInAnApplicationsBuild_DoWhatThePageSays()
    {
        Assert.Equal(_page.Files.Count + 2, Regex.Count(_page.Text, "```csharp"));
        await workstation.CloneAsync();
        await workstation.RunAsync("quorum", "./build.sh New --new-folder ../search");

        // The new repository must need nothing from the clone that made it.
        await workstation.RunAsync(".", "rm -rf quorum origin");

        await RunInTheRepositoryAsync();
        await RunInAnApplicationAsync();
    }

    private async Task RunInTheRepositoryAsync()
    {
        await using var chat = new Inbox();
        foreach (var (path, text) in _page.Files) workstation.Write($"search/{path}", text);
        workstation.Edit(
            "search/infra/Program.cs", text => Regex.Replace(text, @"(?s)public void AddTo\(.*?\n    }", _ => _resource.Block("csharp")));
        var deploy = $"CHAT_URL={chat.Url} ./build.sh Deploy --slots-per-zone 1";

        var plan = await workstation.RunAsync("search", "./build.sh Plan");
        var deployed = await workstation.RunAsync("search", deploy);
        var country = await workstation.RunAsync("search", "./build.sh Curl /countries/_doc/fr --curl-as elastic");
        var json = await RunWithAChildAndAProjectAsync();
        var failed = await workstation.TryAsync("search", $"{deploy} --elasticsearch-version 7.17.29");
        await workstation.RunAsync("search", "./build.sh LocalDown --forget");

        Assert.Matches(@"\+.* audit", plan);
        Assert.DoesNotContain("lacks the tag", plan);
        Assert.Matches("Migrate +Done .* countries: 2", deployed);
        Assert.Contains("France", country);
        Assert.Equal("net11.0", $"{JsonNode.Parse(json)!["stages"]![0]!["summary"]}".Split(' ')[^1]);
        Assert.NotEqual(0, failed.ExitCode);
        Assert.Equal(["✅", "❌"], chat.Messages.Select(message => $"{message["text"]}"[..1]));
    }

    /// <summary>Uses the lines that the page gives for a child program and for reading a project.</summary>
    /// <returns>The standard output of a run with <c>--json</c>.</returns>
    private async Task<string> RunWithAChildAndAProjectAsync()
    {
        var start = Regex.Match(_page.Text, "`(ProcessTasks[^`]+)`").Groups[1].Value;
        var reference = Regex.Match(_page.Text, "`(<PackageReference Include=\"NuGet[^`]+)`").Groups[1].Value;
        var initialize = Regex.Match(_page.Text, @"`(\.Executes\(ProjectModelTasks[^`]+)`").Groups[1].Value;
        workstation.Edit("search/build/_build.csproj", text => text.Replace("</Project>", $"<ItemGroup>{reference}</ItemGroup></Project>"));
        workstation.Write("search/build/Inspect.cs", $$"""
            using Nuke.Common.ProjectModel;
            using Nuke.Common.Tooling;

            partial class Build
            {
                Target Inspect => _ => _.Before<ISnapshots>(each => each.Snapshot){{initialize}}.Executes(() =>
                {
                    {{start}};
                    var project = ProjectModelTasks.ParseProject(RootDirectory / "infra/Infra.csproj");
                    ReportSummary(_ => new Dictionary<string, string> { ["framework"] = project.GetPropertyValue("TargetFramework") });
                });
            }
            """);
        var run = await workstation.TryAsync("search", "./build.sh Inspect Snapshot --json");
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }

    private async Task RunInAnApplicationAsync()
    {
        const string run = "dotnet run --project build --";
        workstation.Write("shop/build/_build.csproj", ApplicationProject.Replace("</Project>", $"{_stages.Block("xml")}</Project>"));
        workstation.Write("shop/build/Build.cs", _stages.Block("csharp"));
        await workstation.RunAsync("shop", """
            cp -R ../search/{Directory.Build.props,.nuke,images,infra} .
            rm -r .nuke/temp infra/{bin,obj}
            """);

        try
        {
            var released = await workstation.RunAsync("shop", $"{run} --slots-per-zone 1 --confirm search-local");

            Assert.Matches(@"(?s)RollService +Changed.*search-local runs \S+@sha256:", released);
            var stack = File.ReadAllText(workstation.PathOf("shop/.nuke/temp/local/local/applied-graph.json"));
            Assert.Contains("/quorum/search-local/audit", stack);
        }
        finally
        {
            await workstation.TryAsync("shop", $"{run} LocalDown --forget");
        }

        workstation.Write("shop/.nuke/parameters.json", "{}");
        Assert.Contains("compiled", await workstation.RunAsync("shop", $"{run} Compile"));
    }
}
