using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Scenarios.Operations.Destroying;

/// <summary>A cluster that is destroyed and deployed again has its data if the volumes were kept. Otherwise it starts empty.</summary>
public sealed class DestroyTests : LabScenario
{
    private static readonly string[] Volumes = ["es-a1-data", "es-b1-data", "es-c1-data"];

    [Fact]
    public async Task Cluster_DestroyedAndDeployedAgain_HasItsDataUnlessThatWasNamed()
    {
        await Lab.CreateIndexAsync("kept");

        // ECS does not delete a cluster that has services, so Destroy must wait until the deleted services have drained.
        using (var requests = new SentRequests(Lab.Settings.LocalEndpoint))
        {
            Assert.Equal(StageResult.Changed, (await DestroyAsync()).Result);
            Assert.Equal("DescribeServices", requests.All.Last(sent => sent.Service == "ecs").Operation);
        }
        var statusError = await Assert.ThrowsAsync<StageException>(Lab.StatusAsync);
        Assert.Matches("was destroyed. Destroy kept .* still cost money in a real AWS account: .*es-a1-data", statusError.Message);

        await Lab.MustAsync("Deploy");
        Assert.Equal(2, await Lab.StartedCopiesAsync("kept"));

        await DestroyAsync(Volumes);
        var redeployOutcomes = await Lab.MustDeployAsync();
        Assert.Equal(StageResult.Changed, redeployOutcomes["RollService"].Result);
        Assert.Equal(0, await Lab.StartedCopiesAsync("kept"));
    }

    [Fact]
    [FromNothing]
    public async Task Destroy_WithFewerSlotsAndSmallerVolumesThanDeployed_KeepsEveryVolume()
    {
        await Lab.MustAsync("ProvisionInfra --slots-per-zone 2 --volume-size 200");

        await DestroyAsync();

        Assert.Equal(6, Directory.GetDirectories(Path.Combine(Lab.Copy.LocalFolder, "volumes")).Length);
    }

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    public async Task Destroy_DuringAScaleIn_IsRefusedUnlessItDeletesEveryVolume()
    {
        await Lab.MustAsync("Deploy");
        Lab.Set("SlotsPerZone", "1");
        await Lab.MustAsync("ProvisionInfra");
        var tasks = await Lab.TasksAsync();
        string[] everyVolume = [.. Volumes.SelectMany(volume => (string[])[volume, volume.Replace('1', '2')])];

        foreach (var command in (string[])["Destroy --dry-run", $"Destroy --confirm {Lab.ClusterName}"])
        {
            var refused = await Lab.RunAsync(command);
            Assert.Contains("es-a2, es-b2, es-c2 will leave the cluster", refused.Output);
            Assert.All(everyVolume, volume => Assert.Contains(volume, refused.Output));
        }

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Equal(StageResult.Changed, (await DestroyAsync(everyVolume)).Result);
    }

    /// <summary>ECS deregisters a terminated instance automatically only if the instance's agent was connected.</summary>
    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Instances_WithSilentAgents_AreDeregisteredByProvisionInfraWhenDeadAndByDestroyAnyway()
    {
        await Lab.MustAsync("ProvisionInfra");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var dead = (await Lab.InstancesAsync("running")).Single(instance => instance.Tags.Value("quorum:slot") == "es-a1");
        await Lab.DisconnectAgentAsync("es-a1");
        await Lab.DisconnectAgentAsync("es-b1");
        await Lab.TerminateAsync([dead]);

        var outcome = await Lab.OutcomeOfAsync("ProvisionInfra");

        Assert.EndsWith($"; deregistered the terminated instance {dead.InstanceId} of es-a1", outcome.Summary, StringComparison.Ordinal);
        var registered = await context.EcsCluster.InstancesAsync(default);
        Assert.Equal(["es-a1", "es-b1", "es-c1"], registered.Select(EcsClusterReader.SlotOf).Order(StringComparer.Ordinal));
        await DestroyAsync();
        Assert.Empty(await Lab.InstancesAsync("running"));
    }

    /// <summary>
    /// On the embedded AWS, the stack disappears with its last resource. Destroy deletes Quorum's SSM records only afterwards.
    /// </summary>
    [Fact]
    [FromNothing]
    public async Task Destroy_AfterARunThatDiedBehindTheLastResource_ForgetsTheCluster()
    {
        await Lab.MustAsync("LocalUp");
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await context.Aws.Ssm.WriteAsync($"{Lab.Settings.ParameterPath}/bootstrapped", "uuid", overwrite: true, Lab.Cancellation);

        await DestroyAsync([.. Volumes, "snapshot-bucket"]);

        // The first context would wait for SSM to show its own write.
        using var nextRun = new StageContext(Lab.Settings, Lab.Clock);
        Assert.Null(await nextRun.Store.ReadBootstrappedAsync(Lab.Cancellation));
    }

    private Task<StageOutcome> DestroyAsync(params string[] volumesToDelete)
    {
        string[] deleteData = volumesToDelete is [] ? [] : ["--delete-data", string.Join('+', volumesToDelete)];
        return Lab.OutcomeOfAsync(["Destroy", "--confirm", Lab.ClusterName, .. deleteData]);
    }
}
