using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.History;
using Quorum.Features.Images.Config;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Tests.Pipeline.Plan.Guards;

public sealed class DeploymentGuardTests
{
    private static readonly QuorumSettings Settings = new()
    {
        Root = "unused",
        Profile = "local",
        Cloud = CloudKind.Local,
        ClusterName = "quorum-local",
        Region = "us-east-1",
        AccountId = "000000000000",
        LocalPort = 4599,
        LocalRuntime = "auto",
        ZoneCount = 3,
        SlotsPerZone = 2,
        InstanceType = "m6i.large",
        VolumeSizeGiB = 100,
        VpcCidr = "10.42.0.0/16",
        RepositoryName = "quorum/elasticsearch",
        ElasticsearchVersion = "8.17.2",
        BaseImage = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
        Platform = "linux/amd64",
        Access = "direct",
        WriteProbe = true,
    };

    private static readonly ForeignChanges NoRemovals = new(new("it is behind", "pull"), []);
    private static readonly ForeignChanges TwoUserRemovals = NoRemovals with { Removals = [new("disable", "ada"), new("disable", "bob")] };

    [Theory]
    [InlineData(null, null, true, true)]
    [InlineData("quorum-local", null, false, false)]
    [InlineData(null, "allow=stack-removals", true, false)]
    [InlineData(null, "allow=stack-removals", false, true)]
    public void Removal_NeedsConsentForItsOwnPart(string? confirm, string? options, bool isStackChange, bool isRefused)
    {
        var policy = new RemovalPolicy(Settings.WithInfraOptions(options), confirm, Advice.Deploy);

        Assert.Equal(isRefused, policy.Refusal([NoRemovals, TwoUserRemovals with { AffectsStack = isStackChange }]) is not null);
    }

    [Fact]
    public void Removal_AfterTheRoll_MustHaveBeenListedBefore()
    {
        var policy = new RemovalPolicy(Settings, Settings.ClusterName, Advice.Deploy);
        HashSet<string> first = ["disable ada"];
        HashSet<string> bothRemovals = ["disable ada", "disable bob"];

        Assert.Null(policy.RefusalBeforeApply([TwoUserRemovals], bothRemovals));
        Assert.NotNull(policy.RefusalBeforeApply([TwoUserRemovals], first));
        Assert.NotNull(policy.RefusalBeforeApply([TwoUserRemovals, NoRemovals with { IsClusterUnreadable = true }], bothRemovals));
    }

    [Theory]
    [InlineData("other-cluster", true, false)]
    [InlineData("earlier-cluster", true, false)]
    [InlineData("quorum-lost", true, false)]
    [InlineData("security-lost", false, true)]
    [InlineData("stopped", false, false)]
    public void Roll_IsRefusedOnlyForAProblemThatNoRestartRepairs(string name, bool isDataProblem, bool isSecurityProblem)
    {
        var problem = new DiagnosedProblem(name, "what", "why", "next", "red");

        Assert.Equal(isDataProblem, NodeGuards.CheckNodesCanRejoin(problem) is not null);
        Assert.Equal(isSecurityProblem, NodeGuards.CheckSecurityIndex(problem) is not null);
    }

    [Theory]
    [InlineData("Destroy", WorkConditions.DeletingDataMarker, true)]
    [InlineData("Destroy", null, false)]
    [InlineData("Restart", null, false)]
    public void UnfinishedCommand_BlocksADeploymentOnlyIfItWasDeletingTheData(string command, string? goal, bool blocks)
    {
        var work = new HistoryGuards.OtherWork(LockHolder: null, [new(command, "ada", default) { Goal = goal }]);

        Assert.Equal(blocks, HistoryGuards.Evaluate(work) is not null);
    }

    [Theory]
    [InlineData("old", "books", true)]
    [InlineData("old", "", false)]
    [InlineData("old-2", "books", false)]
    public void Move_ThatHasBegunToAllowWrites_BlocksOnlyItself(string source, string goal, bool blocks)
    {
        var earlier = new WorkRecord("MoveIn", "ada", default) { Options = [new("--move-from", "old")], Goal = goal };

        Assert.Equal(blocks, WorkConditions.HasBegunToAllowWrites(Advice.To("MoveIn").With("--move-from", source), earlier));
    }

    [Fact]
    public void FullRestore_ReplacesOnlyAnUnfinishedFullRestore()
    {
        var fullRestore = new WorkRecord("RestoreData", "ada", default);

        Assert.True(WorkConditions.CoversTheRestore(Advice.To("RestoreData"), fullRestore));
        Assert.False(
            WorkConditions.CoversTheRestore(Advice.To("RestoreData"), fullRestore with { Options = [new("--restore-indices", "books")] }));
    }

    [Theory]
    [InlineData("8.17.3", "green", true)]
    [InlineData("8.17.3", SkippableRules.SnapshotBeforeUpgrade, false)]
    [InlineData("8.17.2", "green", false)]
    public void KeptVolumes_AreUpgradedWithoutASnapshotOnlyOnRequest(string targetVersion, string skipped, bool isRefused)
    {
        var settings = Settings with { ElasticsearchVersion = targetVersion, SkipRules = [skipped] };

        Assert.Equal(isRefused, VersionGuards.Evaluate(new VersionStep(settings, ["8.17.2"], AreOfKeptVolumes: true)) is not null);
    }

    [Fact]
    public void UpgradeAssistant_CanBeSkipped_ButAnOldIndexCannot()
    {
        var critical = new UpgradeData(Settings, 9, new([], [new("a setting is removed", "unset it")], Unread: null));
        var skipped = critical with { Settings = Settings with { SkipRules = [SkippableRules.UpgradeAssistant] } };

        Assert.NotNull(VersionGuards.Evaluate(critical));
        Assert.Null(skipped.FindRefusal());
        Assert.Equal("every index is compatible with 9.x", skipped.Describe());
        Assert.NotNull(VersionGuards.Evaluate(skipped with { Obstacles = new([new("an index is old", "reindex")], [], Unread: null) }));
    }

    [Theory]
    [InlineData("cluster.name", true)]
    [InlineData("s3.client.default.anything", true)]
    [InlineData("s3.client.default.secret_key", false)]
    [InlineData("plugin.of.the.team", false)]
    public void Keystore_RefusesASettingThatIsKnownNotToBeSecure(string setting, bool isRefused) =>
        Assert.Equal(isRefused, SecretSettings.WhyNotForTheKeystore(setting) is not null);

    [Theory]
    [InlineData("ada", "abc", "false", true)]
    [InlineData("ada", "", "true", false)]
    [InlineData("actions[bot]", "abc", "false", false)]
    [InlineData("actions[bot]", "abc", "true", true)]
    public void Job_MayRevertOnlyToACommitThatAPersonChose(string actor, string commit, string byPerson, bool mayRevert)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, $$$"""{"inputs":{"commit":"{{{commit}}}","chosen-by-person":"{{{byPerson}}}"}}""");
        var job = new Dictionary<string, string> { ["GITHUB_ACTIONS"] = "true", ["GITHUB_EVENT_PATH"] = file, ["GITHUB_ACTOR"] = actor };

        var isManual = RunTrigger.IsManual(job.GetValueOrDefault);
        File.Delete(file);

        Assert.Equal(mayRevert, isManual);
    }
}
