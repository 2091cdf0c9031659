using Quorum.Features.History;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Features.History;

/// <summary>The hotfix guard in busy repositories, on other branches than main, and where git refuses to work.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class HotfixSearchTests : CheckoutScenario
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Job_WhereGitRefuses_KeepsAHotfix(bool hasOtherOwner)
    {
        Assert.SkipWhen(hasOtherOwner && !(OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess), "chown needs root on Linux.");
        await DeployAHotfixAsync(() => Team.SetRetention(days: 365));
        if (hasOtherOwner) ProcessRun.Must("chown", ["12345", Lab.Root]);
        else HideGitFolder();
        Assert.SkipUnless(Team.Head is null, "This machine's git trusts every folder.");

        AssertRefused(await Lab.RunInJobAsync("Deploy"), "365", "safe.directory");
    }

    [Fact]
    public async Task Job_WhereGitRefusesAfterAConfirmedHotfix_OnlyWarns()
    {
        await DeployAHotfixAsync(() => Team.AddUser("ada"));
        var job = JobOn("main");
        HideGitFolder();
        Assert.True((await Lab.RunAsync(["Deploy", "--confirm", Lab.ClusterName], job)).Succeeded);
        Team.RemoveUser("bob");

        Assert.Contains("safe.directory", await MustInJobAsync("Deploy"));
    }

    [Fact]
    public async Task Job_AfterAWorkstationWhereGitRefused_KeepsItsChange()
    {
        HideGitFolder();
        Team.SetRetention(days: 365);
        await Lab.MustAsync("Deploy");
        RestoreGitFolder();

        AssertRefused(await Team.RunInJobAsync("Deploy"), "365");
    }

    [Theory]
    [InlineData("master")]
    [InlineData("trunk")]
    public async Task Job_OnAnotherDefaultBranch_FindsASquashedHotfixOrNamesTheOption(string branch)
    {
        Lab.Git("branch", "--move", branch);
        await SquashAndCorrectAHotfixAsync();

        var run = await Lab.RunAsync(["Deploy"], JobOn(branch));

        if (branch == "master") Assert.True(run.Succeeded, run.Output);
        else AssertRefused(run, "gitHubBranch");
    }

    [Fact]
    public async Task Job_AfterManyUnrelatedMerges_FindsASquashedHotfix()
    {
        var start = Team.Head;
        await SquashAndCorrectAHotfixAsync();
        for (var number = 0; number < 55; number++)
        {
            Lab.SwitchTo(start);
            Lab.Copy.Write($"shop/{number}.txt", "of another team");
            var otherCommit = Lab.Commit("Change the shop");
            Lab.Git("switch", "main");
            Lab.Git("merge", "--no-ff", "--no-edit", "--no-gpg-sign", otherCommit);
        }

        await MustInJobAsync("Deploy --dry-run");
    }

    [Fact]
    public async Task Job_WithTheFolderBehindALink_FindsASquashedHotfix()
    {
        MoveBehindALink("cluster", "shared");
        Lab.Commit("Link it");
        await SquashAndCorrectAHotfixAsync();

        await MustInJobAsync("Deploy --dry-run");
    }

    [Fact]
    public async Task Search_OfMoreCommitsThanItReads_SaysSo()
    {
        await SquashAndCorrectAHotfixAsync();
        for (var days = 31; days < 82; days++)
        {
            Team.SetRetention(days);
            Lab.Commit("Keep it longer");
        }

        AssertRefused(await Lab.RunInJobAsync("Deploy --dry-run"), "only the newest 50 commits");
    }

    [Fact]
    public void Search_OfCommitsWithALargeFile_KeepsOneCopy()
    {
        const int size = 1 << 20;
        using var pastConfigurations = new PastConfigurations(Lab.Settings);
        var manifests = new HashSet<string>();
        foreach (var letter in "abcde")
        {
            Lab.Copy.Write(WordListFile, new(letter, size));
            var commit = Lab.Commit("Change the words");
            manifests.Add(pastConfigurations.Read(commit, earlier => earlier.Nodes)!.Id);

            var folder = new DirectoryInfo(pastConfigurations.Read(commit, earlier => earlier.Settings.Root)!);
            while (!folder.Name.StartsWith("quorum-commits-", StringComparison.Ordinal)) folder = folder.Parent!;
            Assert.InRange(folder.GetFiles("*", SearchOption.AllDirectories).Sum(file => file.Length), size, 2 * size);
        }

        Assert.Equal(5, manifests.Count);
    }

    [Fact]
    public void Search_OfACommitWhoseSubmoduleIsMissing_DoesNotTakeItForEmpty()
    {
        MakeUnfetchedSubmodule("cluster");
        using var pastConfigurations = new PastConfigurations(Lab.Settings);

        Assert.Null(pastConfigurations.Read(Team.Head, earlier => earlier.Declared));
        Assert.NotNull(pastConfigurations.Read(Team.Head, earlier => earlier.Stack));
    }

    [Fact]
    public void Search_OfGeneratedCommitsInASubfolder_ReadsWhatEachCheckoutHad()
    {
        var random = new SeededRandom(SampleSeed.Value).Fork("commits");
        string[] names = ["a", "b c", "ü", "-x", "[y]", "100644 z"];
        var settings = Lab.Settings with { Root = Lab.PathOf("ops/search"), Origin = null };
        var expected = new Dictionary<string, string>();
        for (var number = 0; number < 12; number++)
        {
            foreach (var name in names.Where(_ => RandomBelow(2) == 0))
            {
                var path =
                    string.Join('/', Enumerable.Range(0, RandomBelow(3)).Select(_ => names[RandomBelow(names.Length)]).Prepend(name));
                Lab.Copy.Write($"ops/search/infra/{path}", string.Concat(Enumerable.Repeat("\n\0", RandomBelow(3) << 15)));
            }

            Lab.Copy.Write("ops/search/infra/Program.cs", "class Program;");
            expected[Lab.Commit("Change the files")] = new Configuration(settings).Stack.Id;
            Folders.Delete(Lab.PathOf("ops/search/infra"));
        }

        using var pastConfigurations = new PastConfigurations(settings);
        Assert.Null(pastConfigurations.Read(new string('1', 40), earlier => earlier.Stack));
        Assert.All(expected, commit => Assert.Equal(commit.Value, pastConfigurations.Require(commit.Key, earlier => earlier.Stack).Id));

        int RandomBelow(int limit) => (int)(random.NextUInt64() % (ulong)limit);
    }

    private RunHooks JobOn(string branch) => new()
    {
        Variables =
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = Lab.Root,
            ["GITHUB_REF"] = $"refs/heads/{branch}",
            ["GITHUB_SHA"] = Team.Head,
        },
    };

    private async Task SquashAndCorrectAHotfixAsync()
    {
        await DeployAHotfixAsync(() => Team.SetRetention(days: 365));
        Team.DeleteBranch("hotfix");
        foreach (var days in (int[])[365, 30])
        {
            Team.SetRetention(days);
            Lab.Commit($"Keep {days} days");
        }
    }
}
