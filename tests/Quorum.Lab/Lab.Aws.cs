using Amazon.EC2.Model;
using Amazon.ECS;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Testing;

// Helpers that let a scenario query and change AWS directly, without Quorum's commands.
internal sealed partial class Lab
{
    /// <summary>Waits until one of the cluster's alarms is in the specified state.</summary>
    /// <param name="name">The alarm's name without the cluster prefix, e.g. <c>es-a1/disk</c>.</param>
    public async Task UntilAlarmAsync(string name, string state)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client(Settings.Region);
        while (true)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{Settings.LocalEndpoint}/")
            {
                Content = new StringContent($$"""{"AlarmNamePrefix":"{{Settings.ClusterName}}/{{name}}","StateValue":"{{state}}"}"""),
            };
            request.Headers.Add("X-Amz-Target", "GraniteServiceVersion20100801.DescribeAlarms");
            using var answer = await http.SendAsync(request);
            var text = await answer.Content.ReadAsStringAsync();
            if (text.Contains(name, StringComparison.Ordinal)) return;
            Assert.True(answer.IsSuccessStatusCode, $"{name} is not {state}: {text}");
            await PauseAsync();
        }
    }

    /// <summary>Makes the simulated nodes store users and roles in a security index that has no replica.</summary>
    public Task CreateSecurityIndexAsync() => CallCloudAsync(HttpMethod.Put, "security-index");

    /// <summary>Disconnects the slot's ECS agent.</summary>
    public Task DisconnectAgentAsync(string slot) => CallCloudAsync(HttpMethod.Delete, $"agents/{slot}");

    /// <summary>Runs a command while AWS rejects every change to one resource.</summary>
    public async Task<LabRun> WhileRefusingAsync(string resource, Func<Task<LabRun>> command)
    {
        await CallCloudAsync(HttpMethod.Put, $"refusals/{resource}");
        var run = await command();
        await CallCloudAsync(HttpMethod.Delete, $"refusals/{resource}");
        return run;
    }

    /// <summary>Sets whether AWS can launch instances in the zones with the specified letters.</summary>
    public async Task SetZonesAvailableAsync(bool isAvailable, string zones)
    {
        foreach (var letter in zones)
            await CallCloudAsync(isAvailable ? HttpMethod.Put : HttpMethod.Delete, $"zones/{Settings.Region}{letter}");
    }

    public async Task TerminateAsync(IEnumerable<Instance> instances)
    {
        using var aws = new AwsClients(Settings, Clock);
        await aws.Ec2.TerminateInstancesAsync(new() { InstanceIds = [.. instances.Select(instance => instance.InstanceId)] });
    }

    /// <summary>Returns the bastion's instance, or null if no bastion is running.</summary>
    public async Task<Instance?> BastionAsync() => (await InstancesAsync("running", "quorum:role")).SingleOrDefault();

    /// <summary>Returns the instance that received the latest SSM command.</summary>
    public async Task<Instance> LastSsmTargetAsync()
    {
        using var aws = new AwsClients(Settings, Clock);
        var last = (await aws.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations.MaxBy(command => command.RequestedDateTime)!;
        var found = await aws.Ec2.DescribeInstancesAsync(new DescribeInstancesRequest { InstanceIds = [last.InstanceId] });
        return found.Reservations.Single().Instances.Single();
    }

    /// <summary>Returns the ARN and revision of every running task. A deployment without changes must not alter this list.</summary>
    public async Task<IReadOnlyList<string>> TasksAsync()
    {
        using var aws = new AwsClients(Settings, Clock);
        var tasks = await new EcsClusterReader(aws.Ecs, Settings.EcsClusterName).TasksAsync([DesiredStatus.RUNNING], default);
        return
        [
            .. tasks.Where(task => task.LastStatus == "RUNNING")
                .Select(task => $"{task.Group} {task.TaskArn} {task.TaskDefinitionArn}").Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Recovers from the loss of all instances: waits for Auto Scaling to replace them, then deploys.</summary>
    public async Task RecoverAllSlotsAsync()
    {
        await UntilAsync(async () => (await InstancesAsync("running")).Count >= Settings.ZoneCount * Settings.SlotsPerZone);
        await MustAsync("Deploy");
    }

    /// <summary>Returns the tasks that stopped within the last hour.</summary>
    public async Task<IReadOnlyList<Amazon.ECS.Model.Task>> StoppedTasksAsync()
    {
        using var aws = new AwsClients(Settings, Clock);
        return await new EcsClusterReader(aws.Ecs, Settings.EcsClusterName).TasksAsync([DesiredStatus.STOPPED], default);
    }

    public static IEnumerable<string> Revisions(IEnumerable<string> tasks) =>
        tasks.Select(task => task[(task.LastIndexOf('/') + 1)..]).Order(StringComparer.Ordinal);

    /// <summary>Returns the instances that have the specified state and tag key. The default tag selects the slots' instances.</summary>
    public async Task<IReadOnlyList<Instance>> InstancesAsync(string state, string tag = "quorum:slot")
    {
        using var aws = new AwsClients(Settings, Clock);
        var found = await aws.Ec2.DescribeInstancesAsync(new DescribeInstancesRequest
        {
            Filters = [new Filter("tag-key", [tag]), new Filter("instance-state-name", [state])],
        });
        return [.. (found.Reservations ?? []).SelectMany(reservation => reservation.Instances)];
    }

    public async Task<ClusterLogin?> LoginAsync(ClusterUse use)
    {
        using var aws = new AwsClients(Settings, Clock);
        var names = new SecretNames(Settings.ParameterPath, Settings.ClusterName);
        return await new LoginReader(new SecretStore(aws.Ssm, new Redaction()), names).ReadAsync(use, default);
    }
}
