using Quorum.Base.Cluster.Deployments;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Tests.Operations.Rollback;

public sealed class RejectionGuardTests
{
    // A configuration is written with one digit for each setting: "10" has the first setting changed, and the second not.
    [Theory]
    [InlineData("00", "11", true)]
    [InlineData("00", "10", false)]
    [InlineData("00", "01", false)]
    [InlineData("00", "12", false)]
    [InlineData("10", "11", true)]
    [InlineData("11", "11", false)]
    [InlineData(null, "11", true)]
    public void Rollback_HoldsUntilOneRejectedSettingIsCorrected(string? running, string wanted, bool blocksUpdates) =>
        Assert.Equal(blocksUpdates, BlocksUpdates(running, wanted, new Rejection(Part("11"), Part("00"))));

    [Fact]
    public void EarlierRollback_HoldsWhenItsChangeReturns()
    {
        Rejection[] all = [new(Part("1"), Part("0")), new(Part("2"), Part("0")), new(Part("3"), Part("0"))];

        Assert.True(BlocksUpdates("0", "2", all));
        Assert.False(BlocksUpdates("0", "4", all));
    }

    [Theory]
    [InlineData("0", "1", true)]
    [InlineData("0", "4", false)]
    [InlineData("1", "1", false)]
    public void EarlierRollback_WithoutAManifest_HoldsOnlyItsExactContent(string running, string wanted, bool blocksUpdates) =>
        Assert.Equal(blocksUpdates, BlocksUpdates(running, wanted, new(new("1"), Part("0")), new(Part("3"), Part("0"))));

    [Theory]
    [InlineData("1", "0", null, false)]
    [InlineData("1", "older image", "0", false)]
    [InlineData("1", "2", "2", true)]
    [InlineData("0", "older image", "0", true)]
    public void Rollback_WithoutAManifest_EndsOnlyWithACompleteRevert(
        string rejected, string restored, string? goodSettings, bool blocksUpdates) =>
        Assert.Equal(blocksUpdates, BlocksUpdates("0", "0", new Rejection(new(rejected), new(restored) { Manifest = goodSettings })));

    [Fact]
    public void Rollback_OfAnImageWithTheSameSettings_HoldsThatImage() =>
        Assert.True(BlocksUpdates("0", "0", new Rejection(Part("0"), Part("0") with { Content = "older image" })));

    [Theory]
    [InlineData("older image", 2, true)]
    [InlineData("older image", 3, false)]
    [InlineData("0", 2, false)]
    public void Rollback_OfASecret_HoldsOnlyAnImageThatCameWithIt(string goodContent, long storedVersion, bool blocksUpdates)
    {
        var deployed = new Deployed
        {
            Rejections = [new(Part("0"), Part("0") with { Content = goodContent })],
            RejectedSecrets = new Dictionary<string, long> { ["key"] = 2 },
        };
        var facts = FactsOf(deployed, "0") with { StoredSecrets = new Dictionary<string, long> { ["key"] = storedVersion } };

        Assert.Equal(blocksUpdates, RollbackVerdict.Of(facts).BlocksNodeUpdates);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Rollback_OfAnUpdateOfQuorum_HoldsUntilAnotherReleaseDeploys(bool isTheRejectedRelease)
    {
        var bad = Part("0") with { Release = isTheRejectedRelease ? QuorumRelease.Current : "1.6.0" };
        var good = Part("0") with { Content = "older image", Release = "1.5.0" };

        Assert.Equal(isTheRejectedRelease, BlocksUpdates("0", "0", new Rejection(bad, good)));
    }

    [Fact]
    public void EndedRollback_WithoutAManifest_HoldsNoChange() =>
        Assert.Empty(RollbackVerdict.UncorrectedChanges(FactsOf(new(), "1"), new(new("1"), Part("0"))));

    [Fact]
    public void Rollback_RefusesOnlyNewChangesWhileItHolds()
    {
        var verdict = new RollbackVerdict(BlocksNodeUpdates: true, ["old"], ["new"]);

        Assert.NotNull(verdict.Refusal(new(), Advice.Deploy));
        Assert.Null((verdict with { BlocksNodeUpdates = false }).Refusal(new(), Advice.Deploy));
        Assert.Null((verdict with { OtherChanges = [] }).Refusal(new(), Advice.Deploy));
    }

    [Theory]
    [InlineData("11", null, true)]
    [InlineData("10", null, false)]
    [InlineData("12", null, false)]
    [InlineData("11", "10", true)]
    [InlineData("11", "11", false)]
    public void EndedRollback_HoldsItsUncorrectedChangesUnlessTheyWereDeployedSince(string wanted, string? deployedSince, bool holds)
    {
        var rollback = new DeploymentStep(StepKind.Rollback, StepState.Applied) { Rejection = new(Part("11"), Part("00")) };
        var since = new DeploymentStep(StepKind.Nodes, StepState.Applied) { Part = Part(deployedSince) };
        var failedRetry = new DeploymentStep(StepKind.Nodes, StepState.Undone) { Part = Part("11") };
        var history = new DeploymentHistory
        {
            Entries = [.. new[] { rollback, since, failedRetry }.Select(step => new HistoryEntry().With(step))],
            Manifests = ((string[])["00", "10", "11"]).ToDictionary(digits => digits, digits => ManifestOf(digits).ToStored()),
        };
        var facts = FactsOf(new() { Nodes = Part("00") }, wanted);

        Assert.Equal(holds, history.Rejections.Any(rejection => RollbackVerdict.UncorrectedChanges(facts, rejection) is not []));
    }

    [Fact]
    public void Content_WouldBeRejected_OnlyIfAnUnrecordedRollbackCanUndoIt()
    {
        var change = new NodeChange { Attempts = [Part("1")], Revisions = new Dictionary<string, string>() };

        Assert.True(WouldBeRejected("1", new() { LastChange = change }));
        Assert.False(WouldBeRejected("2", new() { LastChange = change }));
        Assert.False(WouldBeRejected("1", new() { LastChange = change with { Revisions = null } }));
        Assert.False(WouldBeRejected("1", new() { LastChange = change, Rejections = [new(Part("1"))] }));

        static bool WouldBeRejected(string content, Deployed deployed) =>
            new NextDeployment(new(deployed, new()), Wanted: null!, Manifest.Empty, content, Rollback: null).RollbackWouldReject;
    }

    private static DeployedPart Part(string? digits) => new(digits) { Manifest = digits };

    private static Manifest ManifestOf(string digits) =>
        new(digits.Select((digit, index) => (new Item(ItemKind.NodeSetting, $"setting-{index}"), $"{digit}")));

    private static RollbackFacts FactsOf(Deployed deployed, string wanted) => new(deployed, wanted, ManifestOf(wanted))
    {
        ManifestOf = part => part?.Manifest is { } digits ? ManifestOf(digits) : null,
    };

    private static bool BlocksUpdates(string? running, string wanted, params Rejection[] rejections) =>
        RollbackVerdict.Of(FactsOf(new() { Nodes = Part(running), Rejections = rejections }, wanted)).BlocksNodeUpdates;
}
