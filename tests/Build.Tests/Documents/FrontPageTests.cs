using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;

namespace Build.Tests.Documents;

/// <summary>The README's sample files work exactly as they are written, and its sample output is what a run prints.</summary>
public sealed class FrontPageTests
{
    private readonly IReadOnlyDictionary<string, string> _files = new Page("README.md").Files;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)] // Each new resource changes the sample.
    public async Task Output_OfTheReadme_IsWhatAFirstDeployPrints()
    {
        await using var copy = new RepositoryCopy();
        var defaultPort = copy.Parameter("LocalPort");
        copy.Configure(("LocalPort", $"{copy.Port}"));
        WriteCurrentVersionList(copy);
        var withoutDocker = new Dictionary<string, string?>
        {
            ["DOCKER_HOST"] = $"unix://{copy.At("no.sock")}",
            ["QUORUM_PROGRESS"] = null,
        };
        var sample = Regex.Match(new Page("README.md").Text, @"\$ \./build\.sh Deploy\n(?: {4}(.+)\n)+").Groups[1].Captures;

        var deploy = await copy.RunWithAsync(withoutDocker, ["Deploy"]);

        // This output is redirected, so it also has the count of resources and the periodic progress, which a terminal does not keep.
        var printed = deploy.Lines.Where(line => line.Length > 0 && !Regex.IsMatch(line, @"^\d\d:\d\d:\d\d (?!warning)"));
        Assert.Matches(@"will create: \d+ resources", deploy.Output);
        Assert.Equal(Comparable(sample.Select(line => line.Value)), Comparable(printed).Replace($":{copy.Port}", $":{defaultPort}"));

        static string Comparable(IEnumerable<string> lines) => Regex.Replace(string.Join('\n', lines), @" +(\d+ m )?[\d.]+ s  ", " TIME ");
    }

    [Fact]
    public void FirstCommands_OfANewRepository_NeedNoAccount()
    {
        var readme = new Page("workshop/Template/files/README.md").Text;

        var commands = Regex.Matches(readme, @"(?m)^ {4}(\./build\.sh[^#\n]*)").Select(match => match.Groups[1].Value).ToList();

        Assert.NotEmpty(commands);
        Assert.All(commands, command => Assert.Equal("local", TestInput.Read(Page.Arguments(command)).Profile));
        Assert.Contains("`DeployAccount`", readme);
    }

    [Fact]
    public void Profile_OfTheReadme_IsAClusterOnAws()
    {
        var input = TestInput.Read("", "", _files[".nuke/parameters.prod.json"]);

        var settings = SettingsReader.Read(input.Root, "prod", input.Text);

        Assert.Empty(input.Problems);
        Assert.Equal((CloudKind.Aws, "search-prod"), (settings.Cloud, settings.ClusterName));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Users_OfTheReadme_AreInThePlan()
    {
        const string usersFile = "cluster/users.yml";
        await using var copy = new RepositoryCopy();
        copy.Write(usersFile, _files[usersFile]);

        var plan = await copy.RunAsync("Plan");

        Assert.True(plan.ExitCode == 0, plan.All);
        Assert.Contains("user shop", plan.All);
    }

    /// <summary>
    /// A run warns when the list of versions is 60 days old, and when Elastic's support is about to end. The README shows neither warning.
    /// </summary>
    private static void WriteCurrentVersionList(RepositoryCopy copy)
    {
        var list = JsonNode.Parse(File.ReadAllText(Path.Combine(ProcessRun.Repository, KnownVersionsFile.Name)))!;
        list["asOf"] = DateTime.UtcNow.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        list["support"]!["ends"] = new JsonObject();
        copy.Write(KnownVersionsFile.Name, list.ToJsonString());
    }
}
