using System.Text.RegularExpressions;
using Quorum.Features.Documentation;
using Quorum.Foundation;

namespace Build.Tests.Documents;

public sealed class ManualTests
{
    private const int Width = 80;

    private static readonly Manual QuorumManual = Manual.Of(ProcessRun.Repository, typeof(ManualTests).Assembly);

    private static readonly Manual TeamManual = new(QuorumManual.Pages) { IsTeamRepository = true };

    /// <summary>All source lines that a team may see. Comments in the packages' code are excluded.</summary>
    private static IEnumerable<string> ShippedLines =>
        from folder in (string[])["src", "simulator", "infra", "images/elasticsearch", "workshop/Template", ".github/scripts"]
        from file in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, folder), "*", SearchOption.AllDirectories)
        where !Regex.IsMatch(Path.GetRelativePath(ProcessRun.Repository, file), @"[/\\](bin|obj)[/\\]|\.csproj$")
        from line in File.ReadLines(file)
        where folder is not ("src" or "simulator") || !line.TrimStart().StartsWith("//", StringComparison.Ordinal)
        select line;

    [Fact]
    public void Product_NamingAPage_NamesOneThatExists()
    {
        var mentions = ShippedLines.Concat(Page.All.SelectMany(page => page.Commands))
            .SelectMany(line => Regex.Matches(line, @"build\.sh Docs ([a-z][\w/-]*)")).Select(match => match.Groups[1].Value).ToHashSet();
        Assert.Contains("red", mentions);
        Assert.All(mentions, name => Assert.NotEmpty(QuorumManual.Show(name, Width)));
    }

    [Theory]
    [InlineData("Advice.Docs", """Advice\.Docs\("([^"]+)"\)""", "tear-down")]
    [InlineData("DiagnosedProblem", """,\s+"([a-z-]+)"\)(;|\s+\{ IsLasting)""", "quorum-lost")]
    [InlineData("DiagnosedProblem", """Page = "([^"]+)"[,;]""", "zone-lost")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Advice_NamingAPage_NamesOneThatATeamHas(string fileMarker, string pattern, string example)
    {
        var mentions = Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "src"), "*.cs", SearchOption.AllDirectories)
            .Select(File.ReadAllText)
            .Where(source => source.Contains(fileMarker, StringComparison.Ordinal))
            .SelectMany(source => Regex.Matches(source, pattern))
            .Select(match => match.Groups[1].Value)
            .ToList();

        Assert.Contains(example, mentions);
        Assert.Empty(mentions.Except(TeamManual.VisiblePages.Select(page => page.Name)));
    }

    /// <summary>The alarms that the first release deployed name these files, so the files cannot move.</summary>
    [Theory]
    [InlineData("docs/alarms.md")]
    [InlineData("docs/snapshots.md")]
    [InlineData("docs/runbooks/disk-full.md")]
    [InlineData("docs/runbooks/expired-certificate.md")]
    [InlineData("docs/runbooks/red.md")]
    [InlineData("docs/runbooks/slot-will-not-start.md")]
    [InlineData("docs/runbooks/zone-lost.md")]
    public void Path_InADeployedAlarm_StillExists(string path) => Assert.Contains(path, QuorumManual.Pages.Select(page => page.File));

    [Fact]
    public void Product_Anywhere_NamesNoPathThatATeamLacks() =>
        Assert.DoesNotContain(ShippedLines, line => Regex.IsMatch(line, @"(?<![\w/])(docs/\w|src/Quorum\S+\.cs\b)"));

    [Theory]
    [InlineData("red", "The cluster is red")]
    [InlineData("RED", "The cluster is red")]
    [InlineData("docs/runbooks/red.md", "The cluster is red")]
    [InlineData(@"runbooks\red.md#first", "The cluster is red")]
    [InlineData("changelog", "Changelog")]
    [InlineData("runbooks", "Runbooks")]
    [InlineData("docs/runbooks/README.md", "Runbooks")]
    public void Page_ByNameOrPath_IsShown(string name, string title) => Assert.StartsWith($"{title}\n═", QuorumManual.Show(name, Width));

    [Fact]
    public void Page_ByATargetsName_NamesThatTarget() => Assert.All(
        TestInput.Build.Targets,
        target => Assert.Matches($@"\b{target}\b", QuorumManual.Show(target.ToLowerInvariant(), Width)));

    [Fact]
    public void List_OfATeam_HasItsSectionsInReadingOrder() => Assert.Equal(
        ["getting-started:", "tasks:", "guides:", "runbooks:", "reference:"],
        TeamManual.Show(null, Width).Split('\n').Where(line => line.EndsWith(':')));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Pages_OfATeam_NameNoTargetOrParameterThatItLacks()
    {
        Assert.Superset(new HashSet<string> { "Rehearse", "FromLive" }, BuildSchema.OfTheWorkshop.ToHashSet());
        var mentions = from page in TeamManual.VisiblePages
                       let renderedText = TeamManual.Show(page.Name, Width)
                       from name in BuildSchema.OfTheWorkshop
                       where Regex.IsMatch(renderedText, $@"(`|build\.sh ){name}\b|--{InputProblem.Kebab(name)}(?![\w-])")
                       select (Page: page.Name, Name: name);

        // These two pages are exempt, because their first steps run in a clone of Quorum, before the team has its own repository.
        Assert.DoesNotContain(
            mentions, found => found is not ("your-repository" or "from-a-fork", "New" or "NewFolder" or "Pack" or "PackFolder"));
        Assert.DoesNotContain("rehearsal", TeamManual.Show(null, Width));
        Assert.Contains("Its commands run only there.", TeamManual.Show("rehearsal", Width));
        Assert.Contains("`Rehearse`", QuorumManual.Show("targets", Width));
    }

    [Theory]
    [InlineData("runbok", "./build.sh Docs runbooks")]
    [InlineData("disk", "./build.sh Docs disk-full")]
    [InlineData("../SECURITY.txt", "all pages: ./build.sh Docs")]
    public void Page_Unknown_GetsTheNearest(string name, string expectedAdvice) =>
        Assert.Equal(expectedAdvice, Assert.Throws<StageException>(() => QuorumManual.Show(name, Width)).Remedy.ToString().Split('\n')[0]);

    [Fact]
    public void Pages_OnANarrowTerminal_KeepEveryWordAndCommand()
    {
        Assert.Distinct(QuorumManual.Pages.Select(page => page.Name));
        Assert.All(QuorumManual.Pages, page =>
        {
            var renderedText = QuorumManual.Show(page.Name, 40);
            var prose = Regex.Replace(page.Text, @"```mermaid[^`]*```|<!--.*-->|\]\([^)]*\)|```\w+|<br>", " ");
            Assert.All(Regex.Matches(prose, @"\p{L}+").Select(word => word.Value).Distinct(), word => Assert.Contains(word, renderedText));
            Assert.All(new Page(page.File).Commands, command => Assert.Contains(command, renderedText));
            Assert.DoesNotContain("| ---", renderedText);
        });
    }

    [Theory]
    [InlineData("[Help](sub/b.md#top) [here](#top)", "Help (./build.sh Docs b) here\n")]
    [InlineData("```mermaid\nflowchart LR\n  accDescr: A calls B.\n  A --> B\n```", "In the picture: A calls B.\n")]
    [InlineData("[It](../B.cs)", "It (B.cs in Quorum's source)\n")]
    [InlineData("3. Now **run** this: `./build.sh Deploy`", "3. Now run this:\n   `./build.sh Deploy`\n")]
    [InlineData("| a | b |\n| - | - |\n| one | two |", "a    b\n────────\none  two\n")]
    [InlineData(
        "| a | b |\n| - | - |\n| one | too long for columns of this width |", "a: one\n  b: too long for columns of\n    this width\n")]
    public void Markdown_In30Columns_IsLaidOut(string text, string renderedText) =>
        Assert.Equal(renderedText, new Manual([new("docs/a.md", text), new("docs/sub/b.md", "# B")]).Show("a", 30));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Docs_WithBrokenSettingsAndATeamsOwnDocs_ShowsThePackagesPage()
    {
        await using var copy = new RepositoryCopy();
        copy.Write(".nuke/parameters.json", "{ broken");
        copy.Write("docs/targets.md", "# Our aims");
        var run = await copy.RunWithAsync(null, ["Docs", "targets"]);
        Assert.True(run.ExitCode == 0, run.All);
        Assert.StartsWith("Targets", run.Output);
        Assert.DoesNotContain("Rehearse", run.Output);
    }

    [Fact]
    public async Task Page_EditedInQuorumsRepository_ShowsWithoutACompile()
    {
        await using var copy = new RepositoryCopy();
        copy.Write("src/Quorum.Build/Quorum.Build.csproj", "");
        copy.Write("docs/red.md", "# Edited");
        Assert.EndsWith("\n  red        Edited\n", Manual.Of(copy.Root, typeof(ManualTests).Assembly).Show(null, Width));
    }
}
