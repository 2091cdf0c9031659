namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Files that people bring from other tools and older clusters.</summary>
public sealed class PastedFileTests : LabScenario
{
    private const string JvmOptionsFile = "images/elasticsearch/config/jvm.options.d/gc.options", SlmPolicyFile = "cluster/slm/own.yml";
    private const string Schedule = "name: own\nrepository: quorum\nschedule: 0 30 2 * * ?";
    private const string TwoRoles = "ops: {cluster: [monitor]}\nproxy: {run_as: [ann]}";
    private const string KibanaRole = """{"name":"ops","metadata":{},"elasticsearch":{"cluster":[],"indices":[]},"kibana":[]}""";

    [Theory]
    [InlineData(SlmPolicyFile, $"{Schedule} CET", "has the year CET.*UTC")]
    [InlineData(SlmPolicyFile, $"{Schedule} +01:00", "has the year .01:00.*UTC")]
    [InlineData(JvmOptionsFile, "-XX:+UseConcMarkSweepGC", "line 1: -XX:.UseConcMarkSweepGC was removed from Java")]
    [InlineData(JvmOptionsFile, "8-:-XX:CMSInitiatingOccupancyFraction=75", "was removed from Java")]
    [InlineData(JvmOptionsFile, "-XX:+PrintGCDateStamps", "was removed from Java")]
    [InlineData("cluster/roles/ops.json", KibanaRole, "Kibana's format.*GET /_security/role/")]
    [InlineData("cluster/roles/ops.yml", "ops: {cluster_permissions: [cluster_monitor]}", "OpenSearch's format")]
    [InlineData("cluster/roles/roles.yml", TwoRoles, "a roles.yml.*roles/NAME.yml")]
    [InlineData("cluster/roles.yml", TwoRoles, "each role.*roles/NAME.yml")]
    public async Task File_ThatCannotWork_IsRefusedWithItsCause(string file, string text, string expectedText)
    {
        Lab.Copy.Write(file, text);

        var plan = await Lab.RunAsync("Plan");

        Assert.False(plan.Succeeded, plan.Output);
        Assert.Matches(expectedText, plan.Output);
    }

    [Theory]
    [InlineData(SlmPolicyFile, $"{Schedule} * CET", "ignores CET.*UTC")]
    [InlineData(SlmPolicyFile, $"{Schedule} 2030-2040", "snapshot policy own")]
    [InlineData(JvmOptionsFile, "8-13:-XX:+UseConcMarkSweepGC\n-XX:+PrintGCDetails", "would restart")]
    [InlineData(JvmOptionsFile, "-XX:+UseConcMarkSweepGC\n-XX:+IgnoreUnrecognizedVMOptions", "would restart")]
    [InlineData("cluster/roles/ops.yml", "elasticsearch: {cluster: [monitor]}", "role ops")]
    [InlineData(SlmPolicyFile, $"{Schedule}\nretention: {{expire_after: 30d}}", "create snapshot policy own")]
    [InlineData("cluster/component-templates/a.yml", "template: {lifecycle: {data_retention: 7d}}", "create component template a")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task File_ThatCanWork_PassesThePlan(string file, string text, string expectedText)
    {
        Lab.Copy.Write(file, text);

        Assert.Matches(expectedText, (await Lab.MustAsync("Plan")).Output);
    }

    [Fact, FromNothing]
    public async Task RemovedJvmOption_ForAVersionThatRunsOnAnOlderJava_IsOnlyAWarning()
    {
        Lab.Copy.Write(JvmOptionsFile, "-XX:+UseConcMarkSweepGC");

        Assert.Contains("was removed from Java", (await Lab.MustAsync("Plan --elasticsearch-version 7.17.29")).Output);
    }
}
