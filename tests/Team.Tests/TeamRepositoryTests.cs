using System.IO.Compression;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Team.Tests;

/// <summary>
/// Tests the instructions in docs/getting-started/your-repository.md and docs/from-a-fork.md, with real packages in a local NuGet feed.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "40")]
[Trait("Fixture", nameof(TeamRepositoryTests))]
public sealed class TeamRepositoryTests(Workstation workstation) : IClassFixture<Workstation>, IAsyncLifetime
{
    private const int MaxFiles = 27, BookCount = 20;
    private const string GreenMessage = "6 slots started, the cluster is green";

    public ValueTask InitializeAsync() => new(workstation.CloneAsync());

    public ValueTask DisposeAsync() => default;

    [Fact]
    public async Task Template_FromAFolderFeed_DeploysRollsAndTakesTheNextVersion()
    {
        var firstVersion = await PackAsync("1.0.0");
        AssertApiIsDocumented("Quorum.Build", firstVersion);
        AssertApiIsDocumented("Quorum.Infra", firstVersion);
        workstation.Write(
            "nuget.config", """<configuration><packageSources><add key="team" value="feed" /></packageSources></configuration>""");

        // Security is off, so that the test needs no login to write documents.
        Assert.Contains(GreenMessage, await workstation.TimeAsync("from a folder feed to a green cluster", ".", $"""
            DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1 dotnet new install Quorum.Templates@{firstVersion} --debug:custom-hive "$PWD/hive"
            DOTNET_SYSTEM_IO_DISABLEFILELOCKING=1 dotnet new quorum -n search --no-update-check --debug:custom-hive "$PWD/hive" && cd search
            find . -type f >../files
            ./build.sh Deploy --cluster-security off
            """));

        Assert.InRange(File.ReadAllLines(workstation.PathOf("files")).Length, 1, MaxFiles);
        Assert.Contains("\"search-prod\"", File.ReadAllText(workstation.PathOf("search/.nuke/parameters.prod.json")));
        Assert.Contains("./build.sh Status", await workstation.RunAsync("search", "./build.sh Docs red"));
        workstation.Edit("search/.nuke/parameters.json", text => text.Replace("\"on\"", "\"off\""));
        await WriteBooksAsync("search");
        await RollAsync("search");

        workstation.Edit("quorum/src/Quorum.Stages/Features/Images/EntryPoint/quorum-entrypoint.sh", text => $"{text}# the next version\n");
        workstation.Edit("quorum/build.sh", text => $"{text}# the next version\n");
        var nextVersion = await PackAsync("1.0.1");
        workstation.Edit("search/Directory.Build.props", text => text.Replace(firstVersion, nextVersion));
        workstation.Edit("search/build.sh", text => text.Replace("unset CDPATH", "# ours\nunset CDPATH"));
        Assert.Matches("(?s)Deploy would restart.*run ./build.sh Update", (await workstation.TryAsync("search", "./build.sh Plan")).All);
        Assert.Matches("Update +Changed .*kept your edits in the new build.sh", await workstation.RunAsync("search", "./build.sh Update"));
        Assert.Matches("(?s)# ours.*# the next version", File.ReadAllText(workstation.PathOf("search/build.sh")));
        Assert.Matches("RollService +Changed", await workstation.RunAsync("search", "./build.sh Deploy"));
        await AssertBooksAsync("search");
    }

    [Fact]
    public async Task New_InALargerRepository_DeploysInAColleaguesCloneWithTheTeamsOwnTargetsAndResources()
    {
        const string newRepo = "company/ops/Shop_Search", repo = "colleague/ops/Shop_Search";
        await CreateCompanyAsync();
        var output = await workstation.RunAsync("quorum", $"./build.sh New --new-folder ../{newRepo}");
        Assert.Matches("commit .nuke/packages.* its workflows are in .*company/.github/workflows", output);
        Assert.Contains("a new or empty folder", (await workstation.TryAsync("quorum", $"./build.sh New --new-folder ../{newRepo}")).All);

        // Simulate a commit and a clone on two Windows machines. The colleague's NuGet cache does not have these packages.
        await workstation.RunAsync("company", """
            git ls-files --others --exclude-standard .github ops ':!*.nupkg' >../files
            git add --chmod=-x -A
            git -c user.name=t -c user.email=t@example.org commit -q --no-gpg-sign -m all
            git clone -q -c core.autocrlf=true . ../colleague
            """);
        Assert.InRange(File.ReadAllLines(workstation.PathOf("files")).Length, 1, MaxFiles);
        Assert.True(File.Exists(workstation.PathOf($"{repo}/build.cmd")));
        const string deploy = "NUGET_PACKAGES=$NUGET_PACKAGES-colleague bash build.sh Deploy";
        var refused = await workstation.TryAsync(repo, deploy);
        Assert.Contains("colleague/nuget.config", refused.Error);
        workstation.Write($"{repo}/nuget.config", Regex.Match(refused.Error, "(?s)<configuration>.*</configuration>").Value);
        Assert.Contains(GreenMessage, await workstation.TimeAsync("from a colleague's clone to a green cluster", repo, deploy));
        Assert.Equal("?? ops/Shop_Search/nuget.config\n", await workstation.RunAsync(repo, "git status --porcelain && chmod +x build.sh"));

        workstation.Write($"{repo}/other.config", "<configuration />");
        workstation.Write($"{repo}/build/Tools.cs", """
            using Nuke.Common.Tools.DotNet;

            partial class Build
            {
                Target Update => _ => _.Executes(() => DotNetTasks.DotNetNuGetAddSource(
                    source => source.SetSource(RootDirectory).SetName("by-a-wrapper").SetConfigFile(RootDirectory / "other.config")));
            }
            """);
        workstation.Edit($"{repo}/build/Build.cs", UncommentExample);
        workstation.Edit($"{repo}/build/Build.cs", text =>
            text.Replace("// Add ", "Target Restore => _ => _; // as in most Nuke builds. Add "));
        workstation.Edit($"{repo}/infra/Program.cs", UncommentExample);
        Assert.Matches(@"\+.* audit", await workstation.RunAsync(repo, "./build.sh Plan"));
        Assert.Matches(
            "Defined in this repository:\n(  (Announce|Restore|Update) *\n){3}\nOptions",
            await workstation.RunAsync(repo, "./build.sh --help"));
        Assert.Contains("by-a-wrapper", await workstation.RunAsync(repo, "./build.sh Update >&2 && cat other.config"));
        Assert.Contains("shop-search-local is deployed", await RollAsync(repo));
        Assert.Contains(
            "/quorum/shop-search-local/audit", File.ReadAllText(workstation.PathOf($"{repo}/.nuke/temp/local/local/applied-graph.json")));

        File.Delete(workstation.PathOf($"{repo}/build/Tools.cs"));
        workstation.Write($"{repo}/build/Build.cs", """
            class Build : NukeBuild, IRollService
            {
                public static int Main() => Execute<Build>(build => ((IRollService)build).RollService);
            }
            """);
        Assert.Matches("RollService +Unchanged", await workstation.RunAsync(repo, "./build.sh"));
        Assert.Matches("ProvisionInfra +Planned", await workstation.RunAsync(repo, "./build.sh --dry-run 1 --volume-size 200"));
        Assert.Contains("not a target of this build", (await workstation.TryAsync(repo, "./build.sh Destroy")).All);

        workstation.Edit($"{repo}/infra/Program.cs", text => text.Replace("new() { Parent = cluster }", "new()"));
        Assert.Contains("audit would be missing from the plan", (await workstation.TryAsync(repo, "./build.sh")).All);

        File.Delete(workstation.PathOf("company/nuget.config"));
        await AssertNukeIsFixedAsync(newRepo);
        await AssertMissingVersionIsRefusedAsync(newRepo);

        static string UncommentExample(string code) => Regex.Replace(code, "// (?!Add )", "");
    }

    [Fact]
    public async Task Fork_ThatFollowsThePage_KeepsItsCluster()
    {
        const string release = "4be3468", state = $"tests/cases/released/{release}/settled.tgz";
        var fork = await workstation.TryAsync("fork", $"git -C \"$CHECKOUT\" archive {release} | tar -x");
        Assert.SkipUnless(fork.ExitCode == 0, $"this clone lacks the commit {release}");
        await workstation.RunAsync("fork", "git init -q");
        ReleasedState.Unpack(Path.Combine(ProcessRun.Repository, state), workstation.PathOf("fork"));
        var page = File.ReadAllText(Path.Combine(ProcessRun.Repository, "docs", "from-a-fork.md"));

        var output = await workstation.RunAsync("fork", Regex.Match(page, "(?s)```sh\n(.*?)```").Groups[1].Value);

        Assert.Matches("SmokeTestCluster +Unchanged", output);
        await AssertBooksAsync("fork");
        Assert.Equal(
            "build/Build.cs\ninfra/Program.cs\n", await workstation.RunAsync("fork", "git ls-files --others --exclude-standard '*.cs'"));
    }

    /// <summary>Creates a company repository whose top-level files could each break a build in a subfolder.</summary>
    private async Task CreateCompanyAsync()
    {
        var sources = await workstation.RunAsync("company", "git init -q && dotnet nuget list source");
        var sourceMappings = Regex.Matches(sources, @"\d+\. +(.+) \[").Select(name => name.Groups[1].Value)
            .Select(name => $"""<packageSource key="{name}"><package pattern="*" /></packageSource>""");
        workstation.Write(
            "company/nuget.config",
            $"<configuration><packageSourceMapping>{string.Concat(sourceMappings)}</packageSourceMapping></configuration>");
        workstation.Write("company/.gitignore", "*.nupkg\n**/packages/*\nbuild/\n");
        workstation.Write("company/Directory.Build.targets", """<Project><Import Project="only-for-the-shop.targets" /></Project>""");
        workstation.Write("company/Directory.Packages.props", """
            <Project><PropertyGroup><ManagePackageVersionsCentrally>true</ManagePackageVersionsCentrally></PropertyGroup></Project>
            """);
    }

    /// <summary>Checks that only NukeVersion selects Nuke. The test packages are empty, so the restore uses a separate cache.</summary>
    private async Task AssertNukeIsFixedAsync(string repo)
    {
        var properties = $"{repo}/Directory.Build.props";
        var original = File.ReadAllText(workstation.PathOf(properties));
        var expected = Regex.IsMatch(original, "<QuorumVersion>.*-standins") ? "8.0.0" : "10.1.0";
        foreach (var version in (string[])["9.9.0", "11.0.0"])
        {
            using var package =
                ZipFile.Open(workstation.PathOf($"{repo}/.nuke/packages/Nuke.Common.{version}.nupkg"), ZipArchiveMode.Create);
            using var nuspec = new StreamWriter(package.CreateEntry("Nuke.Common.nuspec").Open());
            nuspec.Write($"<package><metadata><id>Nuke.Common</id><version>{version}</version></metadata></package>");
        }

        await workstation.RunAsync(repo, "NUGET_PACKAGES=$NUGET_PACKAGES-nuke dotnet restore build && rm .nuke/packages/Nuke.*");
        Assert.Contains($"\"Nuke.Common/{expected}\"", File.ReadAllText(workstation.PathOf($"{repo}/build/obj/project.assets.json")));

        workstation.Edit(properties, text => text.Replace($">{expected}</NukeVersion>", ">8.0.0.1</NukeVersion>"));
        Assert.Contains("set NukeVersion in Directory.Build.props", (await workstation.TryAsync(repo, "./build.sh --help")).Error);
        workstation.Write(properties, original);
    }

    /// <summary>
    /// Checks that a missing Quorum version is refused, even with the first template's project files, which allow any higher version.
    /// </summary>
    private async Task AssertMissingVersionIsRefusedAsync(string repo)
    {
        workstation.Edit($"{repo}/Directory.Build.props", text => Regex.Replace(text, "(?<=<QuorumVersion>)[0-9.]+", "0.9.0-gone"));
        Assert.Contains("No feed has this version of Quorum", (await workstation.TryAsync(repo, "./build.sh --help")).Error);
        foreach (var project in (string[])["build/_build.csproj", "infra/Infra.csproj"])
            workstation.Edit($"{repo}/{project}", text => text.Replace("[$(QuorumVersion)]", "$(QuorumVersion)"));
        var withoutPackages = await workstation.TryAsync(repo, "./build.sh --help");
        Assert.Matches("(?s)QuorumVersion is 0.9.0-gone.*, but .*No feed has", withoutPackages.Error);
    }

    private void AssertApiIsDocumented(string name, string version)
    {
        using var package = ZipFile.OpenRead(workstation.PathOf($"feed/{name}.{version}.nupkg"));
        using var xml = package.Entries.Single(entry => entry.Name == $"{name}.xml").Open();
        var documented = XDocument.Load(xml).Descendants("member")
            .Where(member => !string.IsNullOrWhiteSpace(member.Value))
            .Select(member => member.Attribute("name")!.Value["P:".Length..]);

        var typesAndProperties = Directory.GetFiles(workstation.PathOf($"quorum/src/{name}"), "PublicAPI.*.txt")
            .SelectMany(File.ReadLines)
            .Select(line => line.Split(".get -> ")[0])
            .Where(line => line.StartsWith(name, StringComparison.Ordinal) && !line.Contains(' '));
        Assert.NotEmpty(typesAndProperties);
        Assert.Empty(typesAndProperties.Except(documented));
    }

    private async Task<string> PackAsync(string release)
    {
        await workstation.RunAsync("quorum", $"./build.sh Pack --pack-folder ../feed --pack-version {release}");
        var template = Assert.Single(Directory.GetFiles(workstation.PathOf("feed"), $"Quorum.Templates.{release}*"));
        Assert.Equal(Directory.GetFiles(workstation.PathOf("feed"), "Pulumi.*").Length > 0, template.Contains("-standins."));
        return Path.GetFileNameWithoutExtension(template)["Quorum.Templates.".Length..];
    }

    private async Task<string> RollAsync(string repo)
    {
        workstation.Edit($"{repo}/images/elasticsearch/config/elasticsearch.yml", text => $"{text}logger.a.changed.line: info\n");
        var output = await workstation.TimeAsync("a changed configuration", repo, "./build.sh Deploy");
        Assert.Matches("RollService +Changed", output);
        return output;
    }

    // Use the Curl target, because a node's own address may not exist on this machine, or may belong to another cluster.
    private async Task WriteBooksAsync(string repo)
    {
        var writes = Enumerable.Range(1, BookCount).Select(id =>
            $"./build.sh Curl '/books/_doc/{id}?refresh=true' --curl-method PUT --curl-body '{{}}'"
                + $" --curl-as elastic --confirm {repo}-local");
        await workstation.RunAsync(repo, string.Join('\n', writes));
    }

    private async Task AssertBooksAsync(string repo)
    {
        var answer = await workstation.RunAsync(repo, "./build.sh Curl '/_cat/indices/books?format=json' --no-logo");
        var books = JsonNode.Parse(answer)![0]!;
        Assert.Equal(("green", $"{BookCount}"), ((string?)books["health"], (string?)books["docs.count"]));
    }
}
