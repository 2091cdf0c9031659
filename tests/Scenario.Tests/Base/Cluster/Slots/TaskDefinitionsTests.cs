using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Models.Ecs;

namespace Quorum.Scenarios.Base.Cluster.Slots;

public sealed class TaskDefinitionsTests : LabScenario
{
    private const string Slot = "es-a1", Family = $"{Lab.ClusterName}-{Slot}";

    [Fact]
    public async Task Revision_ThatIsDeregisteredAfterItWasRead_IsRegisteredAgain()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        var definitions = new TaskDefinitions(context.Aws.Ecs, context.EcsCluster);
        var read = (await context.EcsCluster.DefinitionAsync(Family, Lab.Cancellation))!;
        Assert.Equal(read.TaskDefinitionArn, await EnsureAsync());

        Lab.World.Do(() => Lab.World.Get<EcsModel>().DeregisterTaskDefinition(read.TaskDefinitionArn));

        Assert.EndsWith($"{Family}:{read.Revision + 1}", await EnsureAsync(), StringComparison.Ordinal);

        Task<string> EnsureAsync() => definitions.EnsureAsync(read, Lab.ClusterName, Slot, register: true, Lab.Cancellation);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Revision_ThatARollReplaces_IsReadOnce()
    {
        Lab.ConfigureRecovery("62mb");
        var exchanges = Lab.Conditions.Exchanges = [];

        await Lab.MustAsync("Deploy");

        var reads = exchanges.Where(each => each.Call.EndsWith(".DescribeTaskDefinition", StringComparison.Ordinal));
        Assert.Single(reads, read => read.ReadRequestText!.Contains($"{Family}:1\"", StringComparison.Ordinal));
    }
}
