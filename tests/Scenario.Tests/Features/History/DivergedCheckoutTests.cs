using Quorum.Base.Clients.Git;
using Quorum.Base.Cluster.Deployments;
using Quorum.Features.History;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.History;

public sealed class DivergedCheckoutTests : GuardScenario
{
    private static readonly DeployedCommit UnknownCommit = new(new DatedCommit(new('a', 40), Time: null));
    private static readonly DeployedPart UnknownPart = new(From: $"{UnknownCommit}");

    [Fact]
    [FromNothing]
    public void Part_OfAnUnknownCommit_IsForeignUnlessTheCheckoutHasItsValues()
    {
        var hotfix = new Manifest([(new(ItemKind.File, "hotfix"), "1")]);
        var hotfixed = UnknownPart with { Manifest = hotfix.Id };
        var same = new Deployed { Nodes = UnknownPart with { Manifest = Context.Desired.Nodes.Id } };
        var history = new DeploymentHistory().With(hotfix).With(Context.Desired.Nodes);

        Assert.True(Read(same, reader => reader.HistoryHasDeployedValues()));
        Assert.False(Read(same with { Stack = hotfixed }, reader => reader.HistoryHasDeployedValues()));
        Assert.False(Read(same with { Nodes = hotfixed }, reader => reader.HistoryHasDeployedValues()));
        Assert.False(Read(same with { Definitions = hotfixed }, reader => reader.HistoryHasDeployedValues()));

        Assert.False(Read(same, reader => reader.LacksEarlierLogins));
        Assert.True(Read(same with { Logins = UnknownPart }, reader => reader.LacksEarlierLogins));

        Lab.Commit("Begin");
        Assert.Empty(Read(same, reader => reader.FindInImages()));
        Assert.Single(Read(same with { Nodes = hotfixed }, reader => reader.FindInImages()));

        T Read<T>(Deployed deployed, Func<ForeignChangeReader, T> read)
        {
            using var reader = ReaderOf(deployed, history);
            return read(reader);
        }
    }

    [Fact]
    [FromNothing]
    public void Checkout_WithoutTheMainBranch_LacksNothingOfItsOwnCommit()
    {
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = _ => null };
        var head = Lab.Commit("Begin");
        Lab.Git("branch", "--move", "trunk");
        using var reader = ReaderOf(new() { Logins = new(From: head) }, new());

        Assert.False(reader.LacksEarlierLogins);
    }

    [Fact]
    [FromNothing]
    public void Refusal_WhileTheClusterIsUnreadable_WarnsOfMoreRemovalsAndOffersTheNarrowConsent()
    {
        var policy = new RemovalPolicy(Context.Settings, confirm: null, Advice.Deploy);
        var stack = new ForeignChanges(new("it is behind", "pull"), [new("remove Kibana")]) { AffectsStack = true };
        var unreadable = new ForeignChanges(stack.Divergence, []) { IsClusterUnreadable = true };

        var refusal = policy.Refusal([stack, unreadable])!;

        Assert.Contains("possibly also remove users", refusal.Message);
        Assert.Contains("stack-removals", refusal.Remedy.ToString());
        Assert.DoesNotContain("--confirm", refusal.Remedy.ToString());
        Assert.Contains("--confirm", policy.Refusal([stack with { AffectsStack = false }, unreadable])!.Remedy.ToString());
    }

    [Fact]
    public async Task StackRemoval_ThatTheMergeBaseHasToo_IsForeign_UnlikeOneMadeSince()
    {
        Lab.SetInfraOption("logRetentionDays", "7");
        var deployed = UnknownCommit with { MergeBase = Lab.Commit("Begin") };
        Lab.SetInfraOption("snapshotVersionDays", "14");
        using var reader = ReaderOf(new() { Stack = new(From: $"{deployed}") }, new());

        var removals = RemovalPolicy.AllOf(await reader.FindInStackAsync(Lab.Cancellation));

        Assert.StartsWith("shorten the retention of the logs", Assert.Single(removals).Verb);
    }

    [Fact]
    public async Task RevertNotice_NamesAnOlderCheckout_AndIsOmittedAfterASquash()
    {
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = _ => null };
        var older = Lab.Commit("Begin");
        Lab.ConfigureRecovery("70mb");
        var newer = Lab.Commit("Continue");
        var branch = UnknownCommit with { MergeBase = older };

        Assert.Contains("does not include the deployed commit", await NoticeAsync(branch));
        Assert.Null(await NoticeAsync(branch with { FilesHash = new Checkout(Lab.Root).FilesHashOf(newer) }));
        Assert.Null(await NoticeAsync(branch, Context.Desired.Definitions.Id));

        Lab.SwitchTo(older);

        Assert.Contains("to the older commit", await NoticeAsync(new(new DatedCommit(UnknownCommit.Id, Time: long.MaxValue))));
        Assert.Contains("to the older commit", await NoticeAsync(branch with { Commit = new(newer, Time: null) }));

        async Task<string?> NoticeAsync(DeployedCommit deployed, string? manifest = null)
        {
            var part = new DeployedPart(From: $"{deployed}") { Manifest = manifest };
            var step = new DeploymentStep(StepKind.Definitions, StepState.Applied) { Part = part };
            await Context.Deployed.RecordAsync(step, Lab.Cancellation);
            return await new RemovalGuard(Context, confirm: null).DescribeRevertAsync(Lab.Cancellation);
        }
    }

    private ForeignChangeReader ReaderOf(Deployed deployed, DeploymentHistory history) =>
        new(Context, new(deployed, history), isMainWorkflow: false, Advice.Deploy);
}
