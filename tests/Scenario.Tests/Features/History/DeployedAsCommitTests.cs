namespace Quorum.Scenarios.Features.History;

/// <summary>A workstation's deployment counts as its commit only if it deployed what that commit declares.</summary>
public sealed class DeployedAsCommitTests : CheckoutScenario
{
    private const string EditedMarker = "as edited";

    [Fact]
    public async Task Push_AfterADeploymentWithAVariable_KeepsItsSlots()
    {
        var scaleOutRun = await Lab.RunAsync(["Deploy"], new() { Variables = { ["SLOTS_PER_ZONE"] = "2" } });
        await Team.PushAsync();

        AssertRefused(await Lab.RunInJobAsync("Deploy"), "remove 3 slots");
        Assert.Matches($"{EditedMarker}.*SlotsPerZone 1 → 2", scaleOutRun.Output);
    }

    /// <summary>Through RunCommand, each further read is a command on the bastion.</summary>
    [Fact, Trait(Tier.Name, Tier.EveryCommit)]
    public async Task UnchangedDeploy_AfterOwnEdits_ReadsTheDefinitionsNoMoreOftenThanAfterACommit()
    {
        var afterACommit = await CountReadsOfASecondDeployAsync();
        Lab.Copy.Write("cluster/README.md", "An edit that is not committed.");

        Assert.InRange(await CountReadsOfASecondDeployAsync(), 1, afterACommit);

        async Task<int> CountReadsOfASecondDeployAsync()
        {
            await Lab.MustAsync("Deploy");
            var exchanges = Lab.Conditions.Exchanges = [];
            await Lab.MustAsync("Deploy");
            return exchanges.Count(exchange => exchange is { Node: not null, Call: "GET /_cluster/settings" });
        }
    }

    [Theory, Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("cluster/scripts/find.mustache", "find")]
    [InlineData(WordListFile, "words.txt")]
    public async Task Job_AfterAnIgnoredFileWasDeployed_DoesNotRemoveIt(string path, string name)
    {
        File.AppendAllText(Lab.PathOf(".gitignore"), $"{path}\n");
        Lab.Copy.Write(path, """{"query":{"match_all":{}}}""");
        Lab.Commit("Ignore it");
        var deployed = await Lab.MustAsync("Deploy");
        File.Delete(Lab.PathOf(path));

        AssertRefused(await Lab.RunInJobAsync("Deploy"), name);
        Assert.Matches($"{EditedMarker}.*{name}", deployed.Output);
    }

    [Theory]
    [InlineData("msbuild.log")]
    [InlineData("msbuild.binlog")]
    [InlineData("TestResults/run.trx")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Job_AfterADeploymentBesideAToolsIgnoredFile_IsNotRefused(string name)
    {
        File.AppendAllText(Lab.PathOf(".gitignore"), $"infra/{name}\n");
        Lab.Copy.Write($"infra/{name}", "Build succeeded.");
        Lab.Commit("Ignore it");
        var deployed = await Lab.MustAsync("Deploy");
        File.Delete(Lab.PathOf($"infra/{name}"));

        await MustInJobAsync("Deploy");
        Assert.DoesNotContain(EditedMarker, deployed.Output);
    }

    [Fact]
    public async Task Deploy_ThroughALinkThatLeavesTheRepository_IsEditedAndSaysWhy()
    {
        using var outside = new TemporaryFolder();
        Lab.CopyFolder(Lab.PathOf("cluster"), outside.Path);
        Folders.Delete(Lab.PathOf("cluster"));
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Git does not store a junction as a link.");
        Folders.Link(Lab.PathOf("cluster"), outside.Path);
        Lab.Commit("Link it");

        Assert.Matches($"{EditedMarker}.*cluster is a link", (await Lab.MustAsync("Deploy --dry-run")).Output);
    }

    [Theory, Trait(Tier.Name, Tier.Scheduled)]
    [InlineData("links")]
    [InlineData("submodules")]
    [InlineData("lfs")]
    [InlineData("attributes")]
    [InlineData("worktree")]
    public async Task Deploy_OfACompleteCheckout_CountsAsItsCommitUntilAFileDiffersUnseen(string layout)
    {
        Lab.Copy.Write(WordListFile, "novel, book\n");
        var hooks = new RunHooks { Variables = { ["DEPLOY_REGION"] = Lab.Settings.Region, ["SLOTS_PER_ZONE"] = "1" } };
        Lab.Set("DeployRegion", "ap-south-1");
        Arrange(layout);
        Lab.Git("add", "--all");
        Lab.Git("commit", "--allow-empty", "--no-gpg-sign", "--no-verify", "--message", "Arrange it");

        var deployed = await Lab.RunAsync(["Deploy"], hooks);

        Assert.True(deployed.Succeeded && !deployed.Output.Contains(EditedMarker), deployed.Output);
        Assert.Contains($"{Team.Head[..8]}  completed", (await Lab.RunAsync(["History"], hooks)).Output);
        Lab.Git("update-index", "--assume-unchanged", "infra/Program.cs");
        File.AppendAllText(Lab.PathOf("infra/Program.cs"), "class Queue;");
        Assert.Matches($"{EditedMarker}.*Program.cs", (await Lab.RunAsync(["Deploy", "--dry-run"], hooks)).Output);
    }

    [Fact, Trait(Tier.Name, Tier.Scheduled)]
    public async Task Job_WithItsOwnGeneratedFile_IsNeverAsked()
    {
        File.AppendAllText(Lab.PathOf(".gitignore"), "cluster/scripts\n");
        Lab.Commit("Ignore it");
        Lab.Copy.Write("cluster/scripts/find.mustache", """{"query":{"match_all":{}}}""");
        Assert.DoesNotContain(EditedMarker, await MustInJobAsync("Deploy"));
        Folders.Delete(Lab.PathOf("cluster/scripts"));

        await MustInJobAsync("Deploy");
    }

    private void Arrange(string layout)
    {
        switch (layout)
        {
            case "links":
                MoveBehindALink("cluster/ilm", "policies");
                MoveBehindALink(Lab.ParameterFile, "profile.json");
                MoveBehindALink(WordListFile, $"{ConfigFolder}/all.txt");
                MoveBehindALink("images", "pictures");
                break;
            case "submodules":
                MakeSubmodule("cluster");
                MakeSubmodule(ConfigFolder);
                break;
            case "lfs":
                Assert.SkipWhen(ProcessRun.OnPath("git-lfs") is null, "git-lfs is not on PATH.");
                Lab.Git("lfs", "install", "--local");
                Lab.Git("lfs", "track", WordListFile);
                break;
            case "attributes":
                Lab.Git("config", "filter.secret.clean", "tr a-z n-za-m");
                Lab.Git("config", "filter.secret.smudge", "tr a-z n-za-m");
                Lab.Copy.Write(".gitattributes", "cluster export-ignore\nwords.txt filter=secret\n");
                break;
            default:
                Lab.Git("clone", "--bare", ".", ".nuke/temp/bare");
                Lab.Git("--git-dir", ".nuke/temp/bare", "worktree", "add", ".nuke/temp/tree", "main");
                Folders.Delete(Lab.PathOf(".git"));
                File.Move(Lab.PathOf(".nuke/temp/tree/.git"), Lab.PathOf(".git"));
                break;
        }
    }
}
