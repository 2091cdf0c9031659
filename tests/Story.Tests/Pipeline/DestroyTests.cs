using Quorum.Aws;
using Quorum.Clients.Aws;
using Quorum.Commands.Deploy;
using Quorum.Commands.Local;
using Quorum.Commands.Operate;
using Quorum.Foundation;

namespace Quorum.Pipeline.Tests;

/// <summary>A cluster taken down and deployed again: with its data when it was kept, and as a new one when it was not.</summary>
[Collection<MortalCluster>]
[Trait("Kind", "Scenario")]
public sealed class DestroyTests(DeployedCluster cluster)
{
    private static readonly string[] Volumes = ["es-a1-data", "es-b1-data", "es-c1-data"];
    private readonly Deployment _deployment = cluster.Deployment;

    [Fact]
    public async Task Cluster_DestroyedAndDeployedAgain_HasItsDataUnlessThatWasNamed()
    {
        await _deployment.CreateIndexAsync("kept");

        // AWS deletes no cluster with services, and the embedded AWS neither. A deleted service drains before it is gone.
        using (var requests = new SentRequests(_deployment.Settings.LocalEndpoint))
        {
            Assert.Equal(StageResult.Changed, (await DestroyAsync()).Result);
            Assert.Equal("DescribeServices", requests.All.Last(sent => sent.Service == "ecs").Operation);
        }
        var destroyed = await Assert.ThrowsAsync<StageException>(_deployment.StatusAsync);
        Assert.Matches("was destroyed. Destroy kept .* would still cost money: .*es-a1-data", destroyed.Message);

        await _deployment.DeployAsync();
        Assert.Equal(2, await _deployment.StartedCopiesAsync("kept"));

        await DestroyAsync(Volumes);
        var (again, _) = await _deployment.DeployAsync();
        Assert.Equal(StageResult.Changed, again["RollService"].Result);
        Assert.Equal(0, await _deployment.StartedCopiesAsync("kept"));
    }

    [Fact]
    public async Task Destroy_WithFewerSlotsAndSmallerVolumesThanDeployed_KeepsEveryVolume()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        await new LocalUpCommand().RunOnAsync(deployment.Settings);
        using (var larger = new StageContext(deployment.Settings with { SlotsPerZone = 2, VolumeSizeGiB = 200 }, SystemClock.Instance))
            await new ProvisionInfraCommand().RunOnAsync(larger);

        await deployment.OnClusterAsync(
            (context, _) => new DestroyCommand(null, Confirm: context.Settings.ClusterName).RunOnAsync(context));

        Assert.Equal(6, Directory.GetDirectories(Path.Combine(deployment.Copy.LocalFolder, "volumes")).Length);
    }

    /// <summary>ECS deregisters an instance at its end only while its agent is connected.</summary>
    [Fact]
    public async Task Instances_WithSilentAgents_AreDeregisteredByProvisionInfraWhenDeadAndByDestroyAnyway()
    {
        await using var deployment = new Deployment(slotsPerZone: 1);
        await new LocalUpCommand().RunOnAsync(deployment.Settings);
        using var context = new StageContext(deployment.Settings, SystemClock.Instance);
        await new ProvisionInfraCommand().RunOnAsync(context);
        var dead = (await deployment.InstancesAsync("running")).Single(instance => instance.Tags.Value("quorum:slot") == "es-a1");
        await deployment.SilenceAgentAsync("es-a1");
        await deployment.SilenceAgentAsync("es-b1");
        await deployment.TerminateAsync([dead]);

        var (outcome, _) = await new ProvisionInfraCommand().RunOnAsync(context);

        Assert.EndsWith($"; deregistered the dead instance {dead.InstanceId} of es-a1", outcome.Summary, StringComparison.Ordinal);
        var registered = await context.EcsCluster.InstancesAsync(default);
        Assert.Equal(["es-a1", "es-b1", "es-c1"], registered.Select(EcsClusterReader.SlotOf).Order(StringComparer.Ordinal));
        await new DestroyCommand(null, Confirm: context.Settings.ClusterName).RunOnAsync(context);
        Assert.Empty(await deployment.InstancesAsync("running"));
    }

    private async Task<StageOutcome> DestroyAsync(params string[] named)
    {
        using var context = new StageContext(_deployment.Settings, SystemClock.Instance);
        return await new DestroyCommand(string.Join('+', named), Confirm: context.Settings.ClusterName).RunOnAsync(context);
    }
}
