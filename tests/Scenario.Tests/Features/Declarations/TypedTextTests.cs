using Quorum.Rollout.Observing;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Text that people take from the cluster or from Quorum's own output works as input.</summary>
public sealed class TypedTextTests : LabScenario
{
    [Theory]
    [InlineData("c++docs")]
    [InlineData("a;b+")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task LostIndex_WithASeparatorInItsName_IsRestoredByThePrintedCommand(string index)
    {
        var path = $"/{Uri.EscapeDataString(index)}";
        await Lab.SendAsync("PUT", path, """{"settings":{"number_of_shards":3,"number_of_replicas":0}}""");
        await Lab.MustAsync("Snapshot");
        await Lab.LoseVolumesAsync("es-a1");
        await Lab.UntilAsync(status => status is { Health: HealthStatus.Red, Problem.Name: "shards-lost" });

        var advised = PrintedAdvice.AllCommands((await Lab.RunAsync("Status")).Output).First(command => command[0] == "RestoreData");
        var question = await Lab.RunAsync(advised);
        await Lab.MustAsync(PrintedAdvice.AllCommands(question.Output).First(command => command.Contains("--confirm")));

        await Lab.UntilAsync(status => status.Health == HealthStatus.Green);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Settings_PastedFromTheCluster_ChangeNothing()
    {
        Lab.Copy.Write("cluster/settings.json", """{ "search.max_buckets": "20000" }""");
        await Lab.MustAsync("Deploy");
        using var http = await Lab.HttpAsync();

        foreach (var request in (string[])["/_cluster/settings", "/_cluster/settings?flat_settings=true"])
        {
            var response = await http.GetStringAsync(request);
            Assert.Contains("quorum", response);
            Lab.Copy.Write("cluster/settings.json", $"GET {request}\n{response}");

            Assert.Contains("would change nothing", (await Lab.MustAsync("Plan")).Output);
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task List_InATemplatesSettings_IsNoChangeBesideOne()
    {
        const string file = "cluster/index-templates/shop.yml";
        const string template = "index_patterns: shop-*\ntemplate: {settings: {query.default_field: [title, author]}}\npriority: ";
        Lab.Copy.Write(file, $"{template}2");
        await Lab.MustAsync("Deploy");
        Lab.Copy.Write(file, $"{template}3");

        var plan = (await Lab.MustAsync("Plan")).Output;

        Assert.Contains("priority: 2 → 3", plan);
        Assert.DoesNotContain("default_field", plan);
    }

    [Theory]
    [InlineData("--deploy-region EU-Central-1")]
    [InlineData("--slot-instance-type M6i.Large")]
    [InlineData("--infra-options snapshotInterval=Nightly")]
    [InlineData("--infra-options zoneLetters=A,B,C")]
    [InlineData("--infra-options kmsKey=AWS;permissionsBoundary=Own;bastionInstanceType=T3.Micro")]
    [InlineData("""--node-groups {"data":{"InstanceType":"M6i.Large"}}""")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Value_InAnotherCase_IsTheSame(string option) =>
        Assert.DoesNotContain("restart", (await Lab.MustAsync($"Plan {option}")).Output);
}
