using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Tests that Plan and the smoke test report manual changes to the cluster.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class ChangedByHandTests : LabScenario
{
    private const string TillUserPath = "/_security/user/till-a";

    private DeclaredCluster Cluster => field ??= new(Lab);

    [Theory]
    [InlineData(TillUserPath + "/_password", """{"password":"by hand"}""",
        "its password in Elasticsearch (user name till-a) no longer matches the original in SSM")]
    [InlineData(TillUserPath, """{"roles":["superuser"]}""", "it was overwritten by hand in Elasticsearch, where its name is till-a")]
    [InlineData(TillUserPath, """{"roles":["quorum_application_till"],"password":"chosen by hand"}""",
        "it was overwritten by hand in Elasticsearch, where its name is till-a")]
    [InlineData(TillUserPath, null, "it was deleted by hand")]
    public async Task User_ChangedByHand_IsNamedAndRepaired(string path, string? body, string why)
    {
        await DeployAsync("user-by-hand");
        var before = await Cluster.GetAsync(TillUserPath);
        await Cluster.PutOrDeleteAsync(path, body);

        Assert.StartsWith(body is null ? "create user till" : $"update user till: {why}", await Cluster.PlanAsync());
        Assert.StartsWith($"user till: {why}", (await Cluster.DriftAsync()).IssueText);
        await Cluster.CheckBeforeRollAsync();
        await Cluster.ApplyAsync();

        Assert.True(await Cluster.CanLogInAsync("till"));
        Assert.Equal(before, await Cluster.GetAsync(TillUserPath));
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task User_DisabledByHand_IsNamedAndStaysSoUntilItIsEnabled()
    {
        await DeployAsync("user-by-hand");
        var user = JsonNode.Parse((await Cluster.GetAsync(TillUserPath))!)!["till-a"]!;
        await Cluster.PutOrDeleteAsync(TillUserPath,
            $$"""{"roles":{{user["roles"]}},"metadata":{{user["metadata"]}},"enabled":false}""");

        const string why = "Deploy does not enable this user, because it was disabled by hand in Elasticsearch, where its name is till-a";
        Assert.Matches($"leave user till: {why}.* Curl {TillUserPath}/_enable", await Cluster.PlanAsync());
        Assert.StartsWith($"user till: {why}", (await Cluster.DriftAsync()).IssueText);
        Assert.Contains((await Cluster.ApplyAsync()).Facts, IsWarningOf(why));
        Assert.False(await Cluster.CanLogInAsync("till"));

        await Cluster.PutOrDeleteAsync($"{TillUserPath}/_enable", "");
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task User_CreatedByHandUnderTheSecondName_IsNotTakenOver()
    {
        await DeployAsync("user-by-hand");
        await Cluster.PutOrDeleteAsync("/_security/user/till-b", """{"password":"made by hand","roles":[]}""");

        var refused = await Assert.ThrowsAsync<StageException>(Cluster.CheckBeforeRollAsync);

        await Cluster.PutOrDeleteAsync("/_security/user/till-b", null);
        Assert.Contains("till-b, but somebody created a user of that name by hand", refused.Message);
    }

    [Fact]
    public async Task Setting_HiddenByATransientOne_IsNamedByPlanDeployAndSmoke()
    {
        const string overrideWarning = "the transient value 5 was set by hand, and overrides the value in cluster/";
        await DeployAsync("transient-hides");
        await Cluster.PutOrDeleteAsync("/_cluster/settings", """{"transient":{"search.max_buckets":5}}""");

        Assert.Contains($"leave setting search.max_buckets: {overrideWarning}", await Cluster.PlanAsync());
        Assert.Contains((await Cluster.ApplyAsync()).Facts, IsWarningOf(overrideWarning));
        var smoke = await Lab.OutcomeOfAsync("Smoke --write-probe false");
        Assert.Contains(smoke.Facts, IsWarningOf(overrideWarning));

        await Cluster.PutOrDeleteAsync("/_cluster/settings", """{"transient":{"search.max_buckets":null}}""");
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task Drift_OfACheckoutThatIsAhead_IsOnlyWhatWasChangedInTheCluster()
    {
        Cluster.ReplaceFiles(("roles/one.yml", "cluster: [monitor]"), ("roles/two.yml", "cluster: [monitor]"));
        await Cluster.ApplyAsync();
        Cluster.AddFile("roles/one.yml", "cluster: [manage]");
        Cluster.AddFile("roles/three.yml", "cluster: [manage]");
        await Cluster.PutOrDeleteAsync("/_security/role/two", """{"cluster":["all"]}""");

        Assert.StartsWith("role two: it was changed by hand", Assert.Single((await Cluster.DriftAsync()).Changes));
    }

    private static Predicate<KeyValuePair<string, string>> IsWarningOf(string phrase) =>
        fact => fact.Key == StageOutcome.Warning && fact.Value.Contains(phrase, StringComparison.Ordinal);

    private async Task DeployAsync(string name)
    {
        Cluster.LoadCase(name);
        await Cluster.ApplyAsync();
        await AssertNoDriftAsync();
    }

    private async Task AssertNoDriftAsync()
    {
        Assert.Equal("nothing to change\n", await Cluster.PlanAsync());
        Assert.Equal("none", (await Cluster.DriftAsync()).IssueText);
    }
}
