namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Tests a team's definitions beside those that come with Elasticsearch and Fleet.</summary>
public sealed class BuiltInTests : LabScenario
{
    private const string FleetMetadata = """ "_meta":{"managed":true,"managed_by":"fleet"} """;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Export_OfCopiedAndCustomDefinitions_WritesFilesThatPlanAdopts()
    {
        const string phases = """ "phases":{"delete":{"min_age":"9d","actions":{"delete":{}}}} """;
        await Lab.SendAsync("PUT", "/_ilm/policy/logs-shop", $$"""{"policy":{ {{phases}}, "_meta":{"managed":true} } }""");
        await Lab.SendAsync("PUT", "/_ilm/policy/checks", $$"""{"policy":{ {{phases}}, {{FleetMetadata}} } }""");
        await PutComponentAsync("logs-web.access@custom", """{"number_of_shards":2}""");
        await PutComponentAsync("logs-web.access@package", """{"number_of_shards":2}""");
        await PutComponentAsync("logs-web.error@custom", "{}");

        var export = await Lab.MustAsync("Export");
        var plan = await Lab.MustAsync("Plan");

        Assert.Contains("wrote 4 files", export.Output);
        Assert.Contains("adopt lifecycle policy logs-shop", plan.Output);
        Assert.Contains("adopt component template logs-web.access@custom", plan.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfALargeTemplateWithOpenTelemetryMappings_StoresIt()
    {
        var indent = new string(' ', 500_000);
        var template = $$"""{"index_patterns":"app-*",{{indent}}"composed_of":["logs-otel@mappings"]}""";
        Lab.Copy.Write("cluster/index-templates/app.json", template);

        await Lab.MustAsync("Deploy");

        Assert.Contains("logs-otel@mappings", await Lab.SendAsync("GET", "/_index_template/app"));
    }

    [Theory]
    [FromNothing]
    [InlineData("master data", true)]
    [InlineData("master data ingest", false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_OfNodeGroups_WarnsIfNoneHasTheIngestRole(string roles, bool warns)
    {
        Lab.Set("NodeGroups", $$"""{"data":{"Roles":"{{roles}}"} }""");

        var plan = await Lab.MustAsync("Plan");

        Assert.Equal(warns, plan.Output.Contains("no node group has the role ingest"));
    }

    private Task<string> PutComponentAsync(string name, string settings) =>
        Lab.SendAsync("PUT", $"/_component_template/{name}", $$"""{"template":{"settings":{{settings}} }, {{FleetMetadata}} }""");
}
