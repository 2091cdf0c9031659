using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Kibana;
using Quorum.Foundation;
using Quorum.Pipeline.RollService;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// Covers problems of a first deployment: instances that do not launch, DNS names that do not exist yet, and no connection to the cluster.
/// </summary>
[FromNothing]
public sealed class NewAccountTests : LabScenario
{
    private const string NoCapacity = "do not have sufficient m6i.large capacity";

    [Fact]
    [NeedsProcess("the bastion's shell", Tier.Scheduled)]
    public async Task Deploy_WhenTheUsersCannotBeCreated_FailsAfterTheRoll()
    {
        await Lab.MustAsync("Deploy");
        await Lab.SetZonesAvailableAsync(false, "abc");
        await Lab.TerminateAsync([(await Lab.BastionAsync())!]);

        // A slot's instance now acts as the bastion, but has no permission to read the superuser's password.
        var failure = await Lab.FailureOfAsync("Deploy --cluster-access ssm");

        Assert.StartsWith("The roll is done, but Quorum's users and roles could not be checked or updated.", failure.Summary);
        Assert.Contains("cannot read an SSM parameter", failure.Summary);
    }

    [Fact]
    public async Task Deploy_KibanaWithoutATunnel_IsRefusedBeforeTheRoll()
    {
        var refused = await Lab.FailureOfAsync("Deploy --cluster-access ssm --kibana true");

        Assert.StartsWith(
            "No slot was touched, because Quorum needs a Session Manager tunnel to create Kibana's service token", refused.Summary);
        Assert.Contains(refused.Next, line => line.Contains("1.2.764.0"));
        Assert.Empty(await Lab.TasksAsync());
    }

    [Fact]
    public async Task Kibana_ThatFailsAfterTheRoll_IsNotBlamedOnTheClusterFolder()
    {
        var settings = await ProvisionAsync("--kibana", "true");
        using var context = new StageContext(settings, Lab.Clock);
        var cluster = await context.FindClusterAsync(default);
        var task = KibanaTask.Of("kibana", settings);

        // No node is running, so Quorum cannot create Kibana's service token.
        var failure = await Assert.ThrowsAnyAsync<StageException>(() => cluster.Kibana!.DeployAsync(task, Lab.SilentProgress, default));

        Assert.StartsWith("The roll is done, but Kibana's deployment did not finish.", new AfterRollException(failure).Message);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Deploy_WhenEc2RefusesTheInstances_ReportsAwssReason()
    {
        await Lab.MustAsync("ProvisionInfra");
        await Lab.SetZonesAvailableAsync(false, "abc");
        await Lab.TerminateAsync(await Lab.InstancesAsync("running"));
        var run = await Lab.TryDeployAsync();

        Assert.Equal("halted", run.Roll?.Outcome);
        Assert.Matches($"no instance for .*es-b1.*{NoCapacity}", run.Failure?.Summary);
        Assert.Contains(run["ProvisionInfra"].Facts, fact => fact.Key == StageOutcome.Warning && fact.Value.Contains(NoCapacity));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Status_OfASlotWithoutAnInstance_ReportsAwssReason()
    {
        await Lab.MustAsync("Deploy");
        var instances = await Lab.InstancesAsync("running");
        await Lab.SetZonesAvailableAsync(false, "c");
        await Lab.TerminateAsync(instances.Where(instance => instance.Placement.AvailabilityZone.EndsWith('c')));

        var status = await Lab.UntilAsync(seen => seen.Problem?.Name == "no-instance");

        Assert.Contains(NoCapacity, status.Problem!.Why);
    }

    /// <summary>A slot's instance writes its DNS record to the private hosted zone before its agent registers with ECS.</summary>
    [Fact]
    [NeedsProcess("the tunnel")]
    public async Task Name_OfASlotThatHasNotRegistered_IsNotLookedUp()
    {
        string[] options = ["--cluster-access", "ssm", "--session-plugin", WriteFakeSessionPlugin()];
        var settings = await ProvisionAsync(options);
        using var requests = new SentRequests(settings.LocalEndpoint);
        using var context = new StageContext(settings, Lab.Clock);
        await DeregisterAsync(context, "es-a1");
        await context.Bastion.AwaitAsync(first: true, Lab.SilentProgress, default);
        var cluster = await context.FindClusterAsync(default);

        var nodes = await cluster.NodesAsync(default);

        Assert.Equal(["es-b1.quorum-test.internal", "es-c1.quorum-test.internal"], nodes.Select(node => node.Host));
        var session = Assert.Single(requests.All, sent => sent.Operation == "StartSession");
        Assert.Equal("es-b1.quorum-test.internal", $"{session.Request["Parameters"]!["host"]![0]}");

        await ProvisionAsync(options);
        Assert.Equal(3, (await cluster.NodesAsync(default)).Count);
    }

    private static async Task DeregisterAsync(StageContext context, string slot)
    {
        var instances = await context.EcsCluster.InstancesAsync(default);
        var request = new DeregisterContainerInstanceRequest
        {
            Cluster = context.Settings.EcsClusterName,
            ContainerInstance = instances.Single(instance => EcsClusterReader.SlotOf(instance) == slot).ContainerInstanceArn,
        };
        await context.Aws.Ecs.DeregisterContainerInstanceAsync(request);
    }

    private async Task<QuorumSettings> ProvisionAsync(params string[] options)
    {
        await Lab.MustAsync(["ProvisionInfra", .. options]);
        return Lab.LastResults.Settings!;
    }

    private string WriteFakeSessionPlugin()
    {
        var file = Lab.PathOf("plugin");
        File.WriteAllText(file, "#!/bin/sh\n[ \"$1\" != --version ] || exec echo 1.2.764.0\necho 'Port 9201 opened'\nexec sleep 600\n");
        if (!System.OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        return file;
    }
}
