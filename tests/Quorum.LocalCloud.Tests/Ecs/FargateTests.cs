using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.LocalCloud.Tests.Host;
using Task = System.Threading.Tasks.Task;

namespace Quorum.LocalCloud.Tests.Ecs;

public sealed class FargateTests
{
    [Fact]
    public async Task DefinitionsAndServices_ThatFargateCannotRun_AreRefused()
    {
        await using var ecs = await EcsFixture.StartAsync();
        (Action<RegisterTaskDefinitionRequest> Corrupt, string Refusal)[] definitions =
        [
            (each => each.NetworkMode = NetworkMode.Host, "only supports network mode 'awsvpc'"),
            (each => each.Cpu = null, "at the task level"),
            (each => each.Memory = "1024", "1024 CPU, 1024 memory"),
            (each => each.Memory = "2500", "1024 CPU, 2500 memory"),
            (each => each.ContainerDefinitions[0].DockerSecurityOptions = ["no-new-privileges"], "dockerSecurityOptions"),
            (each => each.ContainerDefinitions[0].StopTimeout = 240, "stop timeout"),
        ];
        foreach (var (corrupt, refusal) in definitions)
        {
            var definition = Definition();
            corrupt(definition);
            var refused = await Assert.ThrowsAsync<ClientException>(() => ecs.Client.RegisterTaskDefinitionAsync(definition));
            Assert.Contains(refusal, refused.Message);
        }

        await ecs.Client.RegisterTaskDefinitionAsync(Definition());
        await ecs.Client.RegisterTaskDefinitionAsync(EcsFixture.Definition("of-a-slot"));
        Assert.Contains("does not support launch_type FARGATE", await RefusalAsync("of-a-slot", new() { Subnets = ["a"] }));
        Assert.Contains("Network Configuration must be provided", await RefusalAsync("f", null));
        Assert.Contains("subnets must have", await RefusalAsync("f", new() { SecurityGroups = ["g"] }));

        async Task<string> RefusalAsync(string family, AwsVpcConfiguration? network) =>
            (await Assert.ThrowsAsync<InvalidParameterException>(() => ecs.Client.CreateServiceAsync(new()
            {
                Cluster = Graphs.Cluster,
                ServiceName = "x",
                TaskDefinition = family,
                LaunchType = LaunchType.FARGATE,
                NetworkConfiguration = network is null ? null : new() { AwsvpcConfiguration = network },
            }))).Message;
    }

    private static RegisterTaskDefinitionRequest Definition() => new()
    {
        Family = "f",
        NetworkMode = NetworkMode.Awsvpc,
        RequiresCompatibilities = [Compatibility.FARGATE.Value],
        Cpu = "1024",
        Memory = "2048",
        ContainerDefinitions = [new() { Name = "c", Image = "r/c" }],
    };
}
