using System.Text;
using Amazon.CloudWatchLogs;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Rollout;

namespace Quorum.LocalCloud.Tests.Ecs;

public sealed class UnplacedTaskTests
{
    [Theory]
    [InlineData(
        "ECS_APPARMOR_CAPABLE=true", 512, "does not report support for com.amazonaws.ecs.capability.selinux, which the task requires")]
    [InlineData("ECS_APPARMOR_CAPABLE=true\nECS_SELINUX_CAPABLE=true", 99_999, "has insufficient memory available")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Read_TaskThatFitsNoInstance_ReportsWhatIsMissing(string userData, int memory, string why)
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        var graph = Graphs.WithSlots("es-a1", "es-b1");
        graph["resources"]!.AsArray().Single(each => $"{each!["name"]}" == "es-b1-template")!["inputs"]!["userData"] =
            Convert.ToBase64String(Encoding.UTF8.GetBytes(userData));
        await Graphs.ApplyAsync(ecs.Cloud, graph);
        var definition = EcsFixture.Definition("f");
        definition.ContainerDefinitions[0].DockerSecurityOptions = ["no-new-privileges"];
        definition.ContainerDefinitions[0].Memory = memory;
        await ecs.CreateServiceAsync("es-b1", definition);
        using var logs = new AmazonCloudWatchLogsClient(ecs.Cloud.Key, ecs.Cloud.Config<AmazonCloudWatchLogsConfig>());
        var adapter = new EcsAdapter(ecs.Client, Graphs.Cluster, new(logs, "/quorum/test", SystemClock.Instance), SystemClock.Instance);
        var goal = new Goal(Graphs.Cluster, [new RollSlot("es-b1", "b", Roles.Parse([]), null, "", ElasticsearchVersion.Unknown)]);

        string? reason = null;
        await TestCloud.UntilAsync(
            async () => (reason = (await adapter.ReadAsync(goal, default)).Slots[0].Unplaced) is not null, "a reason");

        Assert.EndsWith(why, reason);
    }
}
