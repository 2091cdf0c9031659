namespace Quorum.Scenarios.Features.History;

/// <summary>What a checkout lacks is never deployed as empty, and a placeholder is never deployed as content.</summary>
public sealed class UnreadableCheckoutTests : CheckoutScenario
{
    private const string Synonyms = "cluster/synonyms/books.txt";

    [Theory]
    [InlineData("submodule", "git submodule update")]
    [InlineData("inner submodule", "cluster/ilm is a submodule")]
    [InlineData("image submodule", "images is a submodule")]
    [InlineData("linked submodule", "shared is a submodule")]
    [InlineData("submodule without git", "git submodule update")]
    [InlineData("sparse", "git sparse-checkout")]
    [InlineData("sparse without git", "absent from this sparse checkout")]
    [InlineData("sparse image", "quorum.options")]
    [InlineData("pointer", "git lfs pull")]
    [InlineData("image pointer", "git lfs pull")]
    [InlineData("capital", "git mv Cluster")]
    [InlineData("link as file", "core.symlinks")]
    [InlineData("broken link", "cluster/ilm is a link")]
    [InlineData("merge", "unresolved conflict")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfAnIncompleteCheckout_StopsBeforeAnyChangeAndNamesTheCause(string situation, string cause)
    {
        var tasks = await Lab.TasksAsync();
        Arrange(situation);

        foreach (var command in (string[])["Plan", "Deploy --dry-run", "Deploy"]) AssertRefused(await Lab.RunInJobAsync(command), cause);

        Assert.Contains("held-back", Lab.LastStepOutputs());
        Assert.True(await Team.CanLogInAsync("bob"));
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact, Trait(Tier.Name, Tier.Scheduled)]
    public async Task Job_WithoutTheImagesFiles_RenewsCertificatesAndChangesNoLogin()
    {
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(300));
        Team.RemoveUser("bob");
        MakeUnfetchedSubmodule("images");

        AssertRefused(await Lab.RunInJobAsync("Deploy"), "the nodes' certificates are now valid until");

        Assert.True(await Team.CanLogInAsync("bob"));
    }

    [Fact, Trait(Tier.Name, Tier.Scheduled)]
    public async Task Repairs_InAnIncompleteCheckout_WorkAndARestoreSkipsTheFolder()
    {
        await Team.PushAsync(() => Lab.ConfigureRecovery("70mb"));
        await MustInJobAsync("Deploy");
        await Lab.MustAsync("Snapshot");
        MakeUnfetchedSubmodule("cluster");
        MakeUnfetchedSubmodule("images");

        foreach (var command in (string[])["Status", "Smoke", "StartSlots", "RenewDue", "Rollback"]) await Lab.MustAsync(command);
        var restore = await Lab.RunAsync($"RestoreData --restore-features security --confirm {Lab.ClusterName}");

        Assert.False(restore.Succeeded);
        Assert.Contains("cluster/ was not applied", restore.Output);
        Assert.True(await Team.CanLogInAsync("bob"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_WithUnfetchedSubmodulesThatItDoesNotNeed_CountsAsItsCommit()
    {
        File.AppendAllText(Lab.PathOf("images/elasticsearch/.dockerignore"), "tools\n");
        foreach (var folder in (string[])["vendor", "images/shop", "images/elasticsearch/tools"])
        {
            Lab.Copy.Write($"{folder}/file", "private");
            MakeUnfetchedSubmodule(folder);
        }

        Assert.DoesNotContain("as edited", (await Lab.MustAsync("Deploy --dry-run")).Output);
    }

    private void Arrange(string situation)
    {
        Action arrange = situation switch
        {
            "submodule" => () => MakeUnfetchedSubmodule("cluster"),
            "inner submodule" => () => MakeUnfetchedSubmodule("cluster/ilm"),
            "image submodule" => () => MakeUnfetchedSubmodule("images"),
            "linked submodule" => LinkToASubmodule,
            "submodule without git" => LoseASubmoduleAndGit,
            "sparse" => () => MakeSparse("--cone", ".nuke", "images", "infra"),
            "sparse without git" => MakeSparseAndUnreadable,
            "sparse image" => () => MakeSparse("--no-cone", "/*", "!*.options"),
            "pointer" => () => CommitLfsPointer(Synonyms),
            "image pointer" => () => CommitLfsPointer(WordListFile),
            "capital" => CapitalizeClusterFolder,
            "link as file" => CheckOutALinkAsAFile,
            "broken link" => BreakALink,
            _ => BeginConflictingMerge,
        };
        arrange();
    }

    private void LinkToASubmodule()
    {
        MoveBehindALink("cluster", "shared");
        MakeUnfetchedSubmodule("shared");
    }

    private void LoseASubmoduleAndGit()
    {
        MakeUnfetchedSubmodule("cluster");
        HideGitFolder();
    }

    private void MakeSparse(params string[] arguments)
    {
        // The lab's files are copies with new time stamps, and git does not remove a file that may have changed.
        Lab.Git("update-index", "-q", "--refresh");
        Lab.Git(["sparse-checkout", "set", .. arguments]);
    }

    private void MakeSparseAndUnreadable()
    {
        Arrange("sparse");
        Lab.Git("config", "core.repositoryFormatVersion", "99");
    }

    private void CapitalizeClusterFolder()
    {
        Lab.Git("mv", "cluster", "between");
        Lab.Git("mv", "between", "Cluster");
        Lab.Commit("Rename it");
    }

    private void CheckOutALinkAsAFile()
    {
        Lab.Copy.Write(WordListFile, "novel, book");
        MoveBehindALink(WordListFile, $"{ConfigFolder}/all.txt");
        Lab.Commit("Link it");
        Lab.Git("config", "core.symlinks", "false");
        File.Delete(Lab.PathOf(WordListFile));
        Lab.Git("restore", WordListFile);
    }

    private void BreakALink()
    {
        MoveBehindALink("cluster/ilm", "shared");
        Folders.Delete(Lab.PathOf("shared"));
    }

    private void BeginConflictingMerge()
    {
        Lab.Git("branch", "other");
        foreach (var branch in (string[])["other", "main"])
        {
            Lab.Git("switch", branch);
            Lab.Copy.Write(WordListFile, $"novel, {branch}\n");
            Lab.Commit("Add words");
        }

        Assert.NotNull(Record.Exception(() => Lab.Git("merge", "other")));
    }
}
