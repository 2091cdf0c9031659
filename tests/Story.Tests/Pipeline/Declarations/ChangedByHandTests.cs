using System.Text.Json.Nodes;
using Quorum.Commands;
using Quorum.Commands.Deploy;
using Quorum.Foundation;

namespace Quorum.Pipeline.Tests;

/// <summary>What somebody changes in the cluster is named by Plan and by the smoke test.</summary>
[Trait("Kind", "Scenario")]
public sealed class ChangedByHandTests(DeployedCluster fixture) : IClassFixture<DeployedCluster>
{
    private const string Till = "/_security/user/till-a";

    private readonly Deployment _deployment = fixture.Deployment;
    private readonly DeclaredCluster _cluster = new(fixture.Deployment);

    [Theory]
    [InlineData(Till + "/_password", """{"password":"by hand"}""", "the password of till-a is not the one in SSM")]
    [InlineData(Till, """{"roles":["superuser"]}""", "till-a was replaced by hand")]
    [InlineData(Till, """{"roles":["quorum_application_till"],"password":"chosen by hand"}""", "till-a was replaced")]
    [InlineData(Till, null, "it was deleted by hand")]
    public async Task User_ChangedByHand_IsNamedAndMended(string path, string? body, string why)
    {
        await DeployAsync("user-by-hand");
        var before = await _cluster.GetAsync(Till);
        await _cluster.SendAsync(path, body);

        Assert.StartsWith(body is null ? "create user till" : $"update user till: {why}", await _cluster.PlanAsync());
        Assert.StartsWith($"user till: {why}", (await _cluster.DriftAsync()).ForTheIssue);
        await _cluster.RequireAsync();
        await _cluster.ApplyAsync();

        Assert.True(await _cluster.CanLogInAsync("till"));
        Assert.Equal(before, await _cluster.GetAsync(Till));
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task User_DisabledByHand_IsNamedAndStaysSoUntilItIsEnabled()
    {
        await DeployAsync("user-by-hand");
        var user = JsonNode.Parse((await _cluster.GetAsync(Till))!)!["till-a"]!;
        await _cluster.SendAsync(Till,
            $$"""{"roles":{{user["roles"]}},"metadata":{{user["metadata"]}},"enabled":false}""");

        Assert.Matches(
            $"leave user till: till-a was disabled by hand.* Curl {Till}/_enable", await _cluster.PlanAsync());
        Assert.StartsWith("user till: till-a was disabled by hand", (await _cluster.DriftAsync()).ForTheIssue);
        Assert.Contains((await _cluster.ApplyAsync()).Facts, IsWarningOf("till-a was disabled"));
        Assert.False(await _cluster.CanLogInAsync("till"));

        await _cluster.SendAsync($"{Till}/_enable", "");
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task User_MadeByHandUnderTheSecondName_IsNotTakenOver()
    {
        await DeployAsync("user-by-hand");
        await _cluster.SendAsync("/_security/user/till-b", """{"password":"made by hand","roles":[]}""");

        var refused = await Assert.ThrowsAsync<StageException>(_cluster.RequireAsync);

        await _cluster.SendAsync("/_security/user/till-b", null);
        Assert.Contains("till-b, which somebody made by hand", refused.Message);
    }

    [Fact]
    public async Task Setting_HiddenByATransientOne_IsNamedByPlanDeployAndSmoke()
    {
        const string hidden = "the transient value 5 was set by hand, and is in force instead";
        await DeployAsync("transient-hides");
        await _cluster.SendAsync("/_cluster/settings", """{"transient":{"search.max_buckets":5}}""");

        Assert.Contains($"leave setting search.max_buckets: {hidden}", await _cluster.PlanAsync());
        Assert.Contains((await _cluster.ApplyAsync()).Facts, IsWarningOf(hidden));
        var smoke = await _deployment.OnClusterAsync((context, _) =>
            new SingleRun(context).RunAsync(new SmokeCommand(context.Settings.Root, null, WriteProbe: false), default));
        Assert.Contains(smoke.Facts, IsWarningOf(hidden));

        await _cluster.SendAsync("/_cluster/settings", """{"transient":{"search.max_buckets":null}}""");
        await AssertNoDriftAsync();
    }

    [Fact]
    public async Task Drift_OfACheckoutThatIsAhead_IsOnlyWhatWasChangedInTheCluster()
    {
        _cluster.Put(("roles/one.yml", "cluster: [monitor]"), ("roles/two.yml", "cluster: [monitor]"));
        await _cluster.ApplyAsync();
        _cluster.Add("roles/one.yml", "cluster: [manage]");
        _cluster.Add("roles/three.yml", "cluster: [manage]");
        await _cluster.SendAsync("/_security/role/two", """{"cluster":["all"]}""");

        Assert.StartsWith("role two: it was changed by hand", Assert.Single((await _cluster.DriftAsync()).Changes));
    }

    private static Predicate<KeyValuePair<string, string>> IsWarningOf(string words) =>
        fact => fact.Key == StageOutcome.Warning && fact.Value.Contains(words, StringComparison.Ordinal);

    private async Task DeployAsync(string name)
    {
        _cluster.PutCase(name);
        await _cluster.ApplyAsync();
        await AssertNoDriftAsync();
    }

    private async Task AssertNoDriftAsync()
    {
        Assert.Equal("nothing to change\n", await _cluster.PlanAsync());
        Assert.Equal("none", (await _cluster.DriftAsync()).ForTheIssue);
    }
}
