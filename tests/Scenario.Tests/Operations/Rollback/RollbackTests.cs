using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Slots;
using Quorum.Infra.Config;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests what a rollback reverts, and how long it stays in effect.</summary>
public sealed class RollbackTests : LabScenario
{
    private const string RecoverySetting = "indices.recovery.max_bytes_per_sec", QueueSetting = "thread_pool.write.queue_size";
    private const string SecretSetting = "xpack.notification.slack.account.ops.secure_url";

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Comment_AfterARollback_LeavesTheNodesAlone()
    {
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        var tasks = await Lab.TasksAsync();

        var output = await DeployAsync(AddComments);

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Matches($"warning: the nodes were rolled back.*{RecoverySetting}", output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task NewChange_BesideAllRejectedOnes_IsRefusedUntilItIsAllowed()
    {
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        var tasks = await Lab.TasksAsync();
        await Team.PushAsync((Action)LengthenTheQueue + (() => Team.RemoveUser("bob")));

        foreach (var command in (string[])["Plan", "Deploy --dry-run", "Deploy"])
        {
            var refused = await Team.RunInJobAsync(command);

            Assert.False(refused.Succeeded, refused.Output);
            Assert.Matches($"(?s)  rolled back: {RecoverySetting}.*new: {QueueSetting}.*--allow rolled-back", refused.Output);
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.False(await Team.CanLogInAsync("bob"));

        await StoreSecretAsync("a-new-value");
        Assert.False((await Team.RunInJobAsync("Deploy")).Succeeded);
        Assert.True(await HasTheSecretAsync());
        Assert.Matches($"warning: .*reapplies.*{RecoverySetting}", (await Lab.MustAsync("Deploy --allow rolled-back")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LoadBalancer_WhoseHealthCheckTheRolledBackNodesLack_IsRefused()
    {
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        Lab.SetInfraOption("loadBalancer", "true");

        Assert.Contains("new: the health check of the load balancer (added)", (await Lab.RunAsync("Deploy")).Output);

        Lab.SetInfraOption("loadBalancer", null);
        Lab.Set("NodeGroups", """{"data":{"LoadBalancer":false}}""");
        Assert.Contains("new: the load balancing of the group data", (await Lab.RunAsync("Deploy")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAHeap_LimitsThePreviousOneToThePresentInstance()
    {
        await DeployAsync(() => Lab.Set("NodeGroups", """{"data":{"InstanceType":"r6i.xlarge","Heap":"12g"}}"""));
        await DeployAsync(() => Lab.Set("NodeGroups", """{"data":{"InstanceType":"m6i.large","Heap":"1g"}}"""));

        await Lab.MustAsync("Rollback");

        var revisions = await Lab.OnClusterAsync(cluster => new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation));
        var heap = $"-Xmx{InstanceTypes.Find("m6i.large")!.MaxHeapMiB}m";
        Assert.All(revisions.Values, revision => Assert.Contains(heap, TaskDefinitionContent.Of(revision.Definition)));
        Assert.Matches("RollService +Unchanged", await DeployAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revert_OfOneRejectedChange_EndsTheRollbackAndWarnsOfTheOther()
    {
        await DeployAsync((Action)MakeBadChange + LengthenTheQueue);
        await Lab.MustAsync("Rollback");

        var output = await DeployAsync(() => Lab.RemoveNodeSetting(RecoverySetting));

        Assert.Matches($"warning: .*reapplies.*{QueueSetting}", output);
        Assert.DoesNotContain("rolled back from", (await Lab.MustAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Hotfix_FromBeforeTheRejectedCommit_DoesNotEndTheRollback()
    {
        var goodCommit = Team.Head;
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        Lab.Git("switch", "--create", "hotfix", goodCommit);
        LengthenTheQueue();
        Lab.Commit("Fix it");
        await Lab.MustAsync("Deploy");
        var tasks = await Lab.TasksAsync();

        await DeployAsync(LengthenTheQueue);

        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Theory]
    [InlineData("Restart --slot-to-restart es-b1", 0)]
    [InlineData("RefreshInstances --slot-to-refresh es-b1", 0)]
    [InlineData("Deploy", 300)]
    [InlineData("Deploy --slots-per-zone 2", 0)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterAnotherRoll_RevertsTheDeploymentAndNoMore(string command, int days)
    {
        await DeployAsync(LengthenTheQueue);
        var goodDigest = await ImageDigestAsync();
        await DeployAsync(MakeBadChange);
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(days));
        await Lab.MustAsync(command);

        await Lab.MustAsync($"Rollback --confirm {Lab.ClusterName}");
        await Lab.MustAsync("Restart --slot-to-restart es-a1");
        var tasks = await Lab.TasksAsync();
        await Lab.MustAsync("Rollback");

        Assert.Equal(goodDigest, await ImageDigestAsync());
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterAMoveToSmallerInstances_FitsTheirMemory()
    {
        await DeployAsync(() => Lab.Set("SlotInstanceType", "r6i.xlarge"));
        var goodDigest = await ImageDigestAsync();
        await DeployAsync(MakeBadChange);
        await DeployAsync(() => Lab.Set("SlotInstanceType", "m6i.large"));

        await Lab.MustAsync($"Rollback --confirm {Lab.ClusterName}");

        Assert.Equal(goodDigest, await ImageDigestAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAWrongSecret_RestartsNothingAndPrintsHowToCopyThePreviousValue()
    {
        await StoreSecretAsync("the-right-value");
        await Lab.MustAsync("Deploy");
        await StoreSecretAsync("the-wrong-value");
        await Lab.MustAsync("Deploy");
        var tasks = await Lab.TasksAsync();

        var rollback = await Lab.MustAsync("Rollback");

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Equal("the-wrong-value", StoredSecret());
        foreach (var command in PrintedAdvice.First(rollback.Output)!.Commands) await Lab.MustAsync(command);
        Assert.Equal("the-right-value", StoredSecret());
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Contains(
            "has no version 9", (await Lab.RunAsync($"Keystore --keystore-setting {SecretSetting} --keystore-version 9")).Output);
        Assert.Contains($"{SecretSetting} version 1 → 2", (await Lab.MustAsync("History")).Output);
        Assert.DoesNotMatch("the-(right|wrong)-value", Lab.Transcript);

        string? StoredSecret() => Lab.World.Get<ParameterStore>().Value($"{Lab.Settings.ParameterPath}/keystore/{SecretSetting}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Secret_StoredAfterARollback_ReachesTheNodes()
    {
        var goodDigest = await ImageDigestAsync();
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        await StoreSecretAsync("a-new-value");

        var plan = await Lab.MustAsync("Plan");
        await Lab.MustAsync("Deploy");

        Assert.True(await HasTheSecretAsync());
        Assert.Contains($"restart es-a1, es-b1, es-c1: for the changed keystore: {SecretSetting}", plan.Output);
        Assert.Equal(goodDigest, await ImageDigestAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Secret_ThatTheRejectedDeploymentAdded_StaysOffTheNodesUntilItIsStoredAgain(bool changesTheImage)
    {
        var goodDigest = await ImageDigestAsync();
        await StoreSecretAsync("the-wrong-value");
        await DeployAsync(changesTheImage ? MakeBadChange : null);

        await Lab.MustAsync("Rollback");
        await DeployAsync();
        Assert.False(await HasTheSecretAsync());
        await Lab.MustAsync("RotateSecrets");
        Assert.False(await HasTheSecretAsync());

        await StoreSecretAsync("the-right-value");
        await DeployAsync();
        Assert.True(await HasTheSecretAsync());
        Assert.Equal(goodDigest, await ImageDigestAsync());
    }

    /// <summary>The altered content hashes simulate a newer Quorum release, which builds a different image from the same files.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfTheLastRelease_OutlastsTheUpdate(bool hasCommits)
    {
        await StoreSecretAsync("the-wrong-value");
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");
        Team.DowngradeRecordToLastRelease();
        Team.RewriteRecord(text => text.Replace("\"content\":\"", "\"content\":\"0"));
        if (!hasCommits) Team.RewriteRecord(text => text.Replace("\"from\"", "\"unknown\""));
        var tasks = await Lab.TasksAsync();

        await DeployAsync(AddComments);
        Assert.Equal(tasks, await Lab.TasksAsync());

        var corrected = await DeployAsync(() => Lab.ConfigureRecovery("60mb"));
        Assert.Equal(hasCommits, !corrected.Contains("--allow rolled-back"));
        Assert.Equal(hasCommits, !tasks.SequenceEqual(await Lab.TasksAsync()));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_AfterAFixThatNoRuleLetThrough_RevertsWhatTheNodesRun()
    {
        var goodDigest = await ImageDigestAsync();
        await DeployAsync(MakeBadChange);
        await Lab.FillAsync("single", documents: 1, replicas: 0);
        await Team.PushAsync(LengthenTheQueue);
        Assert.False((await Lab.RunAsync("Deploy")).Succeeded);
        await Lab.SendAsync("DELETE", "/single");

        await Lab.MustAsync($"Rollback --confirm {Lab.ClusterName}");

        Assert.Equal(goodDigest, await ImageDigestAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfADeploymentBeforeARotation_IsRefusedAndOfOneAfterItIsNot()
    {
        await DeployAsync(LengthenTheQueue);
        var goodDigest = await ImageDigestAsync();
        await Lab.MustAsync("RotateSecrets --clients-restarted");
        await Lab.RunAsync("RotateSecrets --clients-restarted");

        var refused = await Lab.RunAsync("Rollback");
        await DeployAsync(MakeBadChange);
        await Lab.MustAsync("Rollback");

        Assert.Contains("ran with certificates that have been rotated since (SSM parameter …/tls/1/es-", refused.Output);
        Assert.Contains("revert the unwanted change in the repository", refused.Output);
        Assert.Equal(goodDigest, await ImageDigestAsync());
    }

    private void MakeBadChange() => Lab.ConfigureRecovery("70mb");

    private void LengthenTheQueue() => Lab.SetNodeSetting($"{QueueSetting}: 20000");

    private void AddComments()
    {
        foreach (var file in (string[])["config/jvm.options.d/quorum.options", "config/elasticsearch.yml", "Dockerfile", "plugins.txt"])
            File.AppendAllText(Lab.PathOf($"images/elasticsearch/{file}"), "\n# Ask the search team first.\n");
    }

    private async Task<string> DeployAsync(Action? edit = null)
    {
        await Team.PushAsync(edit);
        var run = await Team.RunInJobAsync("Deploy");
        Assert.True(run.Succeeded, run.Output);
        return run.Output;
    }

    private Task<LabRun> StoreSecretAsync(string value)
    {
        Lab.Copy.Write(".nuke/temp/secret.txt", value);
        return Lab.MustAsync($"Keystore --keystore-setting {SecretSetting} --keystore-file .nuke/temp/secret.txt");
    }

    private Task<bool> HasTheSecretAsync() => Lab.OnClusterAsync(async (context, cluster) =>
    {
        var revisions = await cluster.Site.CurrentRevisionsAsync(Lab.Cancellation);
        var revision = await context.EcsCluster.DefinitionAsync(revisions["es-c1"], Lab.Cancellation);
        return revision!.ContainerDefinitions[0].Secrets.Exists(secret => secret.Name.EndsWith(SecretSetting, StringComparison.Ordinal));
    });

    private async Task<string> ImageDigestAsync() => Lab.Slots(await Lab.StatusAsync()).Select(slot => slot.Digest).Distinct().Single();
}
