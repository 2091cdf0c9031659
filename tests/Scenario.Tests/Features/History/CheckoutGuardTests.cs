using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.History;

[FromNothing]
public sealed class CheckoutGuardTests : GuardScenario
{
    private static readonly DeployedCommit UnknownCommit = new(new DatedCommit(new('a', 40), Time: null));

    [Fact]
    public void Repository_ThatGitCannotRead_MayLackAHotfix()
    {
        Lab.Copy.Write(".git", "gitdir: missing");

        Assert.Null(DivergenceFrom(UnknownCommit, isMainWorkflow: true));
        Assert.NotNull(DivergenceFrom(UnknownCommit));
        Assert.NotNull(DivergenceFrom(UnknownCommit with { EditedCheckoutId = "elsewhere" }, isMainWorkflow: true));
        Assert.NotNull(DivergenceFrom(UnknownCommit with { MergeBase = UnknownCommit.Id }, isMainWorkflow: true));
        Assert.Null(new CheckoutReview(Context).DescribeMissing("absent"));
    }

    [Fact]
    public void SparseCheckout_ThatGitCannotRead_LacksOnlyAbsentFolders()
    {
        Lab.Copy.Write(".git/HEAD", "damaged");
        Lab.Copy.Write(".git/info/sparse-checkout", "/images");

        Assert.NotNull(new CheckoutReview(Context).DescribeMissing("absent"));
        Assert.Null(new CheckoutReview(Context).DescribeMissing(SourceFolders.Nodes));
    }

    [Fact]
    public void File_ThatIsNotCheckedOut_IsMissingUnlessItIsDocumentation()
    {
        string[] files = ["cluster/notes.md", "cluster/users.json"];
        foreach (var file in files) Lab.Copy.Write(file, "{}");
        Lab.Copy.Write("cluster/settings.json", "{}");
        Lab.Commit("Begin");
        Lab.Git(["update-index", "--skip-worktree", .. files]);

        File.Delete(Lab.PathOf(files[0]));
        Assert.Null(new CheckoutReview(Context).DescribeMissing("cluster"));
        File.Delete(Lab.PathOf(files[1]));
        Assert.NotNull(new CheckoutReview(Context).DescribeMissing("cluster"));
    }

    [Fact]
    public void Definitions_BehindABrokenLink_AreMissing()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Creating a symbolic link needs a privilege on Windows.");
        Directory.CreateDirectory(Lab.PathOf("cluster"));
        File.CreateSymbolicLink(Lab.PathOf("cluster/users.json"), "../gone.json");

        Assert.NotNull(new CheckoutReview(Context).DescribeMissing("cluster"));
    }

    [Fact]
    public void Clone_MayBeOlderOnlyIfItIsTooShallowToFindTheFork()
    {
        var head = Lab.Commit("Begin");
        Assert.False(DivergenceFrom(UnknownCommit)!.MayBeOlder);

        Lab.Copy.Write(".git/shallow", $"{head}\n");

        Assert.True(DivergenceFrom(UnknownCommit)!.MayBeOlder);
        Assert.False(DivergenceFrom(UnknownCommit with { MergeBase = head })!.MayBeOlder);
    }

    [Fact]
    public void Master_IsTheMainBranchOnlyWithoutABranchNamedMain()
    {
        Lab.Commit("Begin");
        Assert.False(SimulateJob("GITHUB_REF", "refs/heads/master").IsJobOnMain);

        Lab.Git("branch", "--move", "master");

        Assert.True(SimulateJob("GITHUB_REF", "refs/heads/master").IsJobOnMain);
        Assert.False(SimulateJob("GITHUB_REF", "refs/heads/feature").IsJobOnMain);
    }

    [Fact]
    public void Checkout_CountsAsEditedByOptionsOrIgnoredFiles_ExceptInMainsJobs()
    {
        Lab.Commit("Begin");
        Lab.Copy.Write(".git/info/exclude", "ignored.json");
        Lab.Copy.Write("cluster/roles/ignored.json", """{"cluster":["monitor"]}""");
        var settings = Context.Settings;

        SetCommandLine("Deploy");
        Assert.NotNull(CommitComparison.WhyEdited(settings));
        Assert.NotNull(DeployedCommit.Of(Lab.Root, MainBranch.Of(settings), differsFromCommit: true)!.EditedCheckoutId);

        SetCommandLine("Deploy --volume-size 200");
        Assert.Null(CommitComparison.WhyEdited(settings));
        Assert.NotNull(DeployedCommit.Of(Lab.Root, MainBranch.Of(settings))!.EditedCheckoutId);

        var main = SimulateJob("GITHUB_REF", "refs/heads/main");
        Assert.Null(CommitComparison.WhyEdited(settings));
        Assert.Null(DeployedCommit.Of(Lab.Root, main, differsFromCommit: true)!.EditedCheckoutId);

        SimulateJob("GITHUB_BASE_REF", "main");
        Assert.Null(CommitComparison.WhyEdited(settings));
    }

    [Fact]
    public void Login_ThatAnotherBranchChanged_MayOnlyBeDisabledByABranchThatDeclaredIt()
    {
        Lab.Copy.Write("cluster/users.json", """{"ada":{"read":["a"]},"bob":{"read":["a"]}}""");
        var divergence = DivergenceFrom(UnknownCommit with { MergeBase = Lab.Commit("Begin") })!;
        using var reader = new ForeignChangeReader(Context, new(new(), new()), isMainWorkflow: true, Advice.Deploy);
        List<Removal> removals = [new("disable") { ItemId = "user bob" }, new("disable") { ItemId = "user eve" }];

        Assert.True(IsIntended(Verb.Create, "new", divergence));
        Assert.True(IsIntended(Verb.Disable, "bob", divergence));
        Assert.False(IsIntended(Verb.Enable, "bob", divergence));
        Assert.False(IsIntended(Verb.Disable, "eve", divergence));
        Assert.False(IsIntended(Verb.Create, "new", new("no common history", "clone")));

        bool IsIntended(Verb verb, string user, Divergence branchDivergence) =>
            reader.IsIntended(new(verb, new(Kind.User, user), null, null, null), [new(branchDivergence, removals)]);
    }

    [Fact]
    public async Task DeployedChange_MayBeUndoneByATypedOption_ButNotInMainsJob()
    {
        Lab.Commit("Begin");
        var earlier = Context.Settings.WithInfraOptions("logRetentionDays=7") with { VolumeSizeGiB = 50 };
        var manifest = new Configuration(earlier).Stack;
        var deployedStack = new Deployed { Stack = new(From: $"{UnknownCommit}") { Manifest = manifest.Id } };
        var nodesRecord = RecordOf(
            UnknownCommit, [(new(ItemKind.NodeSetting, "logRetentionDays"), "1"), (new(ItemKind.Shape, "any"), "1")]);

        SetCommandLine("Deploy --volume-size 200 --infra-options logRetentionDays=30");

        Assert.Equal(["logRetentionDays"], UndoneItems(nodesRecord));
        Assert.Equal(0, await CountRemovalsAsync(isMainWorkflow: false));
        Assert.Equal(2, await CountRemovalsAsync(isMainWorkflow: true));

        async Task<int> CountRemovalsAsync(bool isMainWorkflow)
        {
            var record = new DeploymentRecord(deployedStack, new DeploymentHistory().With(manifest));
            using var reader = new ForeignChangeReader(Context, record, isMainWorkflow, Advice.Deploy);
            return (await reader.FindInStackAsync(Lab.Cancellation))[0].Removals.Count;
        }
    }

    [Fact]
    public void DeployedChange_MayBeUndoneByAnOlderCommit_OnlyIfAPersonChoseIt()
    {
        var older = Lab.Commit("Begin");
        Lab.ConfigureRecovery("70mb");
        var newer = new DeployedCommit(new DatedCommit(Lab.Commit("Continue"), Time: null));
        Lab.SwitchTo(older);
        (Item, string)[] change = [(new(ItemKind.NodeSetting, "any"), "1")];
        var record = RecordOf(newer, change);
        var partial = new NodeChange { State = NodeChangeState.Partial, Attempts = [record.Deployed.Nodes!] };
        var withoutManifest = new Deployed { Nodes = new(From: $"{newer}") };

        SimulateJob("GITHUB_REF", "refs/heads/main");
        Assert.Single(UndoneItems(record with { Deployed = new() { LastChange = partial } }));
        Assert.Empty(UndoneItems(new(withoutManifest, new())));
        Assert.Single(UndoneItems(new(withoutManifest with { IsDamaged = true }, new())));

        SetCommandLine("Deploy");
        Lab.Git("branch", "--force", "main", older);
        Assert.Empty(UndoneItems(record));
        Assert.Single(UndoneItems(RecordOf(UnknownCommit, change)));

        Lab.Commit("Diverge");
        Assert.Single(UndoneItems(RecordOf(UnknownCommit, change)));
    }

    private static void SetCommandLine(string command)
    {
        Invocation.Current = Invocations.Of(TestInput.Read(command));
        Invocation.Current.GetVariable = _ => null;
    }

    private MainBranch SimulateJob(string variable, string value)
    {
        var job = new Dictionary<string, string> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_WORKSPACE"] = Lab.Root, [variable] = value };
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = job.GetValueOrDefault };
        return MainBranch.Of(Context.Settings);
    }

    private Divergence? DivergenceFrom(DeployedCommit commit, bool isMainWorkflow = false) =>
        Divergence.Between(commit, Lab.Root, isMainWorkflow, Advice.Deploy);

    private DeploymentRecord RecordOf(DeployedCommit commit, (Item, string)[] changes)
    {
        var manifest = Manifest.Join(new(changes), Context.Desired.Nodes);
        return new(new() { Nodes = new(From: $"{commit}") { Manifest = manifest.Id } }, new DeploymentHistory().With(manifest));
    }

    private List<string?> UndoneItems(DeploymentRecord record, bool isMainWorkflow = false)
    {
        using var reader = new ForeignChangeReader(Context, record, isMainWorkflow, Advice.Deploy);
        return [.. reader.FindInImages().SelectMany(part => part.Removals).Select(removal => removal.ItemId)];
    }
}
