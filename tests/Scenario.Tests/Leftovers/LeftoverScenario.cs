using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.ECS.Model;
using Quorum.Base.Clients.Aws;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Scenarios.Leftovers;

/// <summary>Changes a cluster by hand, as people do in an incident, and follows the requests that Quorum then prints.</summary>
public abstract partial class LeftoverScenario : LabScenario
{
    internal const string Allocation = "cluster.routing.allocation.", Enable = Allocation + "enable";
    internal const string Restart = "Restart --slot-to-restart es-b1 --write-proof false", Smoke = "Smoke --write-probe false";
    internal static readonly string[] Slots = ["es-a1", "es-b1", "es-c1"];

    internal override Shape Shape => Shape.WithBooks;

    /// <param name="scope"><c>persistent</c>, <c>transient</c>, or the name of an index.</param>
    internal Task SetAsync(string scope, string name, string? value) => scope is "persistent" or "transient"
        ? Lab.SendAsync("PUT", "/_cluster/settings", $"{new JsonObject { [scope] = new JsonObject { [name] = value } }}")
        : Lab.SendAsync("PUT", $"/{scope}/_settings", $"{new JsonObject { [name] = value }}");

    internal async Task<string?> PersistentAsync(string name) =>
        (string?)(await Lab.GetAsync("/_cluster/settings?flat_settings=true"))["persistent"]![name];

    /// <summary>Runs a command that must fail before it stops a node, and returns its output.</summary>
    internal async Task<string> RefusedAsync(string command)
    {
        var tasks = await Lab.TasksAsync();
        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Equal(tasks, await Lab.TasksAsync());
        return run.Output;
    }

    /// <summary>Sends the requests for settings that the output advises, whether it prints them plainly or as commands.</summary>
    internal async Task FollowAsync(string output)
    {
        var commands = PrintedAdvice.AllCommands(output).Where(command => command.Contains("--curl-body")).ToList();
        var requests = PlainRequest().Matches(output).DistinctBy(request => request.Value).ToList();
        Assert.True(commands.Count + requests.Count > 0, output);

        foreach (var command in commands) await Lab.MustAsync(command);
        foreach (var request in requests) await Lab.SendAsync("PUT", request.Groups["path"].Value, request.Groups["body"].Value);
    }

    /// <summary>Does what the ECS console does: it registers an edited copy of the revision, and gives that to the service.</summary>
    internal async Task EditServiceAsync(string slot, Action<ContainerDefinition> edit)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var ecs = new EcsClusterReader(aws.Ecs, Lab.Settings.EcsClusterName);
        var service = (await ecs.ServicesAsync([slot], Lab.Cancellation)).Single();
        var revision = (await ecs.DefinitionAsync(service.TaskDefinition, Lab.Cancellation))!;
        edit(revision.ContainerDefinitions[0]);
        var copy = new RegisterTaskDefinitionRequest
        {
            Family = revision.Family,
            TaskRoleArn = revision.TaskRoleArn,
            ExecutionRoleArn = revision.ExecutionRoleArn,
            NetworkMode = revision.NetworkMode,
            RequiresCompatibilities = revision.RequiresCompatibilities,
            ContainerDefinitions = revision.ContainerDefinitions,
            Volumes = revision.Volumes,
            PlacementConstraints = revision.PlacementConstraints,
        };
        var registered = await aws.Ecs.RegisterTaskDefinitionAsync(copy, Lab.Cancellation);

        await Lab.StopAsync(slot);
        await UpdateServiceAsync(slot, registered.TaskDefinition.TaskDefinitionArn, desiredCount: 1);
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    internal async Task UpdateServiceAsync(string slot, string? revision, int desiredCount)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.UpdateServiceAsync(
            new() { Cluster = Lab.Settings.EcsClusterName, Service = slot, TaskDefinition = revision, DesiredCount = desiredCount },
            Lab.Cancellation);
    }

    [GeneratedRegex("""PUT (?<path>/\S*settings) (?<body>\{\S+\})""")]
    private static partial Regex PlainRequest();
}
