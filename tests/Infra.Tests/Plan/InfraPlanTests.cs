using Quorum.Base.Clients.Pricing;
using Quorum.Base.Stack.Costs;
using Quorum.Infra.Export;

namespace Infra.Tests.Plan;

public sealed class InfraPlanTests
{
    [Theory]
    [InlineData("tree.approved.txt")]
    [InlineData("topology.approved.txt")]
    [InlineData("billed.approved.txt")]
    public async Task Render_SmallCluster_IsTheApprovedText(string file)
    {
        var graph = await Configs.Small.GraphAsync();
        var text = file switch
        {
            "tree.approved.txt" => PlanTree.Render(graph),
            "topology.approved.txt" => Topology.Mermaid(graph),
            _ => Bill.Render(graph, Prices.BuiltIn),
        };
        // APPROVE=<folder> writes the new texts, for the next build to compare with.
        if (Environment.GetEnvironmentVariable("APPROVE") is { Length: > 0 } folder) File.WriteAllText(Path.Combine(folder, file), text);
        Assert.Equal(Configs.Data(file), text);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task MakeAsync_AfterAnApply_ShowsOnlyTheChange()
    {
        var root = Directory.CreateTempSubdirectory("quorum-plan-").FullName;
        try
        {
            var settings = Configs.Local(root);
            var before = await InfraPlan.MakeAsync(settings, default);
            var all = before.Graph.Resources.Count(resource => resource.Custom);
            Assert.StartsWith($"{all} to add, 0 to change, 0 to remove.", before.RenderDiff(), StringComparison.Ordinal);
            Directory.CreateDirectory(settings.LocalFolder);
            var applied = await GraphExport.ExportAsync(settings.Infra, "local");
            await File.WriteAllTextAsync(Path.Combine(settings.LocalFolder, "applied-graph.json"), applied);
            Assert.Equal("No resource changes.\n", (await InfraPlan.MakeAsync(settings, default)).RenderDiff());
            var after = await InfraPlan.MakeAsync(settings with { VolumeSizeGiB = 200 }, default);
            Assert.StartsWith("0 to add, 6 to change, 0 to remove.\n  ~ ebs Volume es-a1-data: size\n", after.RenderDiff());
            Assert.Contains("Policies: 11 checked, none broken.", after.Render(), StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }
}
