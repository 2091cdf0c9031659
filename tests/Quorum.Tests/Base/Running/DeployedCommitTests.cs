using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Features.History;
using Quorum.Features.Updates;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Running;

/// <summary>Tests whether a checkout contains what was deployed, using real git clones.</summary>
public sealed class DeployedCommitTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public DeployedCommitTests()
    {
        Run(_folder.Path, "init", "--quiet", "ours");
        Commit(OurClone, "first");
        Commit(OurClone, "second");
    }

    private MainBranch WorkstationBranch => new("main", OurClone, _ => null);

    private string OurClone => _folder["ours"];

    private string TheirClone => _folder["theirs"];

    public void Dispose()
    {
        // Git makes its objects read-only, and Windows then refuses to delete them.
        foreach (var file in Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories))
            File.SetAttributes(file, FileAttributes.Normal);

        _folder.Dispose();
    }

    [Fact]
    public void Checkout_AheadOrWithOwnEdits_KnowsIt()
    {
        var deployed = Deploy();
        Clone();
        Commit(TheirClone, "third");
        _folder.Write("theirs/cluster/edit", "");

        Assert.Null(DivergenceText(deployed, TheirClone));
    }

    [Fact]
    public void Checkout_BehindOrRewritten_DoesNotKnowIt()
    {
        var deployed = Deploy();
        Clone();

        Run(TheirClone, "reset", "--quiet", "--hard", "HEAD~1");
        Assert.Contains("is older than", DivergenceText(deployed, TheirClone), StringComparison.Ordinal);

        Commit(TheirClone, "second, squashed");
        Assert.Contains("does not contain", DivergenceText(deployed, TheirClone), StringComparison.Ordinal);
    }

    [Fact]
    public void Checkout_ShallowOrWithoutGit_CannotShowIt()
    {
        var deployed = Deploy();
        Commit(OurClone, "third");
        Clone("--depth", "1");

        Assert.Contains("shallow", DivergenceText(deployed, TheirClone), StringComparison.Ordinal);
        Assert.Contains("no git history", DivergenceText(deployed, _folder.Path), StringComparison.Ordinal);
        Assert.Null(DeployedCommit.Of(_folder.Path, WorkstationBranch));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Edits_ThatWereDeployed_AreKnownOnlyWhereTheyWereMade()
    {
        Clone();
        _folder.Write("ours/cluster/edit", "");
        var deployed = Deploy();

        Assert.Contains("from this checkout", DivergenceText(deployed, OurClone), StringComparison.Ordinal);
        Assert.Contains("from another checkout", DivergenceText(deployed, TheirClone), StringComparison.Ordinal);
    }

    [Fact]
    public void Edits_OfOtherTeamsInTheRepository_DoNotCount()
    {
        _folder.Write("ours/search/cluster/users.json", "{}");
        Run(OurClone, "add", "--all");
        Commit(OurClone, "the cluster");
        _folder.Write("ours/shop/cluster/edit", "");
        _folder.Write("ours/search/notes.md", "");
        var search = new Checkout(_folder["ours/search"]);
        Assert.False(search.IsDirty());

        _folder.Write("ours/search/cluster/users.json", "edited");
        Assert.True(search.IsDirty());
        using var committed = new CommitFolder(OurClone);
        var files = committed.List(search.Head()!);
        files.Add("search/cluster", followsLinks: true);
        committed.ReplaceContent(files);
        Assert.Equal("{}", File.ReadAllText(committed.PathOf("search/cluster/users.json")));
    }

    /// <summary>
    /// Dates the deployed commit before or after all other commits, so that its timestamp can contradict the git history.
    /// </summary>
    [Theory]
    [InlineData(0L)]
    [InlineData(long.MaxValue)]
    public void Checkout_OfTheMainBranchsWorkflow_IsOlderByItsHistoryAndOnlyInAShallowCloneByItsTime(long time)
    {
        var deployed = new DeployedCommit(new DatedCommit(Deploy().Id, time));
        var unknown = new DeployedCommit(new DatedCommit(new('a', 40), time));
        Clone();
        Run(TheirClone, "reset", "--quiet", "--hard", "HEAD~1");

        Assert.False(IsOlder(deployed, OurClone));
        Assert.True(IsOlder(deployed, TheirClone));
        Assert.False(IsOlder(unknown, OurClone));
        Run(_folder.Path, "clone", "--quiet", "--no-local", "--depth", "1", "ours", "shallow");
        Assert.Equal(time > 0, IsOlder(unknown, _folder["shallow"]));
        Assert.False(IsOlder(unknown, _folder.Path));
        Assert.False(unknown.Commit.IsNewerThan(new(_folder.Path)));

        static bool IsOlder(DeployedCommit commit, string root) =>
            Divergence.Between(commit, root, isMainWorkflow: true, Advice.Deploy)?.What.Contains("is older than") == true;
    }

    [Fact]
    public void Checkout_ShallowAndOlder_IsReportedAsOlder()
    {
        Clone("--depth", "1");

        Assert.Contains(
            "is older than", DivergenceText(new(new DatedCommit(new('a', 40), long.MaxValue)), TheirClone), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("refs/heads/main", "", "work/search", true, false)]
    [InlineData("refs/heads/feature", "", "work", false, false)]
    [InlineData("refs/pull/7/merge", "main", "work", false, true)]
    [InlineData("refs/heads/main", "", "elsewhere", false, false)]
    [InlineData("refs/heads/main-2", "", "work", false, false)]
    [InlineData("refs/pull/7/merge", "main-2", "work", false, false)]
    [InlineData("refs/pull/7/merge", "main", "elsewhere", false, false)]
    public void Workflow_OnARef_IsTheMainBranchOnlyInItsOwnCheckout(
        string reference, string baseRef, string root, bool isMain, bool isPreview)
    {
        var variables = new Dictionary<string, string>
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = _folder["work"],
            ["GITHUB_REF"] = reference,
            ["GITHUB_BASE_REF"] = baseRef,
        };

        var main = new MainBranch("main", _folder[root], variables.GetValueOrDefault);

        Assert.Equal((isMain, isPreview), (main.IsJobOnMain, main.IsPullRequestToMain));

        variables.Remove("GITHUB_ACTIONS");
        Assert.False(main.IsWorkflowsCheckout);
    }

    [Fact]
    public void Parse_AnyText_GivesOnlyAnIdThatGitCannotTakeForAnOption()
    {
        string[] words = [new('a', 40), new('-', 40), "edited-in", "made", "after", "base", "files", "7", "--all", "", "\n", "é", "0f"];
        var random = new Random(56);
        var texts = Enumerable.Range(0, 20_000).Select(_ => string.Join(' ', random.GetItems(words, random.Next(9))));

        var parsed = texts.Select(DeployedCommit.Parse).OfType<DeployedCommit>().ToList();

        Assert.NotEmpty(parsed);
        Assert.All(parsed, commit => Assert.Matches("^[0-9a-f]{40}$", commit.Id));
        Assert.Contains(parsed, commit => commit.NewerDeployedCommit is not null);
        Assert.All(parsed, commit => Assert.Matches("^[0-9a-f]{40}$", commit.Newest.Id));
        Assert.All(parsed, commit => Assert.Equal(commit, DeployedCommit.Parse($"{commit}")));
    }

    [Fact]
    public void Workflow_WithoutTheDeployedCommit_IsTrustedOnlyInAShallowCloneAfterACleanDeploymentOfMain()
    {
        var mainCommit = new DeployedCommit(new DatedCommit(new('a', 40), 0));
        Clone("--depth", "1");

        Assert.True(IsTrusted(mainCommit, TheirClone));
        Assert.False(IsTrusted(mainCommit, OurClone));
        Assert.False(IsTrusted(mainCommit with { MergeBase = new('b', 40) }, TheirClone));
        Assert.False(IsTrusted(mainCommit with { EditedCheckoutId = "elsewhere" }, TheirClone));

        static bool IsTrusted(DeployedCommit commit, string root) =>
            Divergence.Between(commit, root, isMainWorkflow: true, Advice.Deploy) is null;
    }

    [Fact]
    public void Workstation_ThatHasNotFetchedANewerCommit_IsReportedAsOlder() =>
        Assert.Contains(
            "is older than",
            DivergenceText(new(new DatedCommit(new('a', 40), long.MaxValue)), OurClone),
            StringComparison.Ordinal);

    private static string? DivergenceText(DeployedCommit deployed, string root) =>
        Divergence.Between(deployed, root, isMainWorkflow: false, Advice.Deploy)?.What;

    private static void Run(string folder, params string[] arguments) => Assert.Equal(0, Git.Run(folder, arguments));

    private static void Commit(string folder, string subject) => Run(
        folder, "-c", "user.name=Test", "-c", "user.email=test@example.com",
        "commit", "--quiet", "--no-gpg-sign", "--allow-empty", "--message", subject);

    private DeployedCommit Deploy() => DeployedCommit.Parse($"{DeployedCommit.Of(OurClone, WorkstationBranch)}")!;

    private void Clone(params string[] options) =>
        Run(_folder.Path, ["clone", "--quiet", "--no-local", .. options, "ours", "theirs"]);
}
