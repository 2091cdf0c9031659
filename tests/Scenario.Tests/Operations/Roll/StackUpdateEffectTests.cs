using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.LocalCloud.Resources;
using Quorum.Operations.Roll;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests what a stack update changes outside of the stack.</summary>
public sealed class StackUpdateEffectTests : GuardScenario
{
    [Fact]
    public async Task Update_ThatDeletesNoSubnetOrVolume_TouchesKibanaOnlyToRemoveIt()
    {
        await AddKibanaInOtherSubnetsAsync();
        var adding = new Runner();
        var removing = new Runner();

        await adding.RunAsync(() => UpdateAsync(hasKibana: true));
        await removing.RunAsync(() => UpdateAsync(hasKibana: false));

        Assert.DoesNotContain(adding.Writes, write => write.Name == "UpdateService kibana");
        Assert.Contains(removing.Writes.TakeWhile(write => write.Resource != "sg-kibana"), write => write.Name == "DeleteService kibana");
    }

    [Fact]
    public async Task Update_WhileASlotHasNoDnsRecord_WritesItAndSaysSo()
    {
        var inventory = Lab.World.Get<Inventory>();
        Lab.World.Do(() => inventory.Sites[0].UnnamedInstances = [inventory.InstanceOf("es-b1")!.Id]);

        var outcome = await UpdateAsync(hasKibana: false);

        Assert.Equal(3, inventory.SlotsWithDns(inventory.Sites[0]).Count());
        Assert.Equal(StageResult.Changed, outcome.Result);
        Assert.Contains(outcome.Facts, fact => fact.Value.Contains("lacked the DNS records of es-b1"));
    }

    /// <summary>Updates the stack, and checks that the history lists no volume as deleted.</summary>
    private async Task<StageOutcome> UpdateAsync(bool hasKibana)
    {
        var context = ContextOf(Context.Settings with { Kibana = hasKibana, Provision = new() { Refresh = false } });
        var update = new StackUpdate(context, Lab.SilentProgress);

        var result = await update.RunAsync(new SlotGuard(context), (_, _) => Task.FromResult(context.Settings), Lab.Cancellation);

        Assert.Null(context.Deployed.StepOf(StepKind.Volumes));
        return result.Outcome;
    }

    private async Task AddKibanaInOtherSubnetsAsync()
    {
        var ecs = Context.Aws.Ecs;
        var labels = new Dictionary<string, string> { [TaskDefinitionSpec.VersionLabel] = Lab.DefaultVersion };
        await ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = "kibana",
            RuntimePlatform = new() { CpuArchitecture = "X86_64" },
            ContainerDefinitions = [new() { Name = "kibana", Image = "kibana", Memory = 64, DockerLabels = labels }],
        });
        await ecs.CreateServiceAsync(
            new() { Cluster = Lab.ClusterName, ServiceName = "kibana", TaskDefinition = "kibana", DesiredCount = 0 });

        var backend = new EmbeddedBackend(Context.Settings, Lab.Clock);
        var state = await backend.ReadAsync();
        var outputs = JsonObject.Create(state.Graph.Outputs)!;
        outputs["kibana"] = JsonSerializer.SerializeToNode(new KibanaOutputs("role", "group", ["subnet-1"]), JsonSerializerOptions.Web);
        await backend.SaveAsync(new(state.Graph with { Outputs = JsonSerializer.SerializeToElement(outputs) }, []));
    }
}
