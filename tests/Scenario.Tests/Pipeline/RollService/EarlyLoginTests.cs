using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Features.Logins;
using Quorum.Scenarios.Outages;

namespace Quorum.Scenarios.Pipeline.RollService;

/// <summary>Deploy adds and removes logins without waiting for the roll.</summary>
public sealed class EarlyLoginTests : LabScenario
{
    private const int StatusOk = 200, StatusUnauthorized = 401;

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_CancelledWhileASlotHasNoInstance_HasExchangedTheLoginsAndNothingElse()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Lab.Copy.Write("cluster/roles/former.json", """{"cluster":["monitor"]}""");
        Lab.Copy.Write(SimulatedTeam.Users, """{"cyd":{"roles":["former"],"api_key":true}}""");
        Assert.Contains("3 changes from cluster/; disabled user bob", (await Lab.MustAsync("Deploy")).Output);
        var (password, key) = (await logins.BasicAuthAsync("cyd"), await logins.KeyAsync("cyd"));

        new AffectedSlot(Lab, "es-c1").Apply(Outage.FindByName("no-capacity").Begin);
        File.Move(Lab.PathOf("cluster/roles/former.json"), Lab.PathOf("cluster/roles/watch.json"));
        Lab.Copy.Write(SimulatedTeam.Users, """{"ada":{"roles":["watch"],"api_key":true}}""");
        Team.SetRetention(days: 365);
        Assert.False((await Lab.RunAsync("Deploy", interruptAt: "waiting for es-c1")).Succeeded);

        Assert.Equal(StatusUnauthorized, await logins.StatusAsync(password));
        Assert.Equal(StatusUnauthorized, await logins.StatusAsync(key));
        Assert.Equal(StatusOk, await logins.StatusAsync(await logins.BasicAuthAsync("ada"), "GET /_cluster/health"));
        Assert.Equal(StatusOk, await logins.StatusAsync(await logins.KeyAsync("ada"), "GET /_cluster/health"));
        Assert.Null((await Lab.GetAsync("/_security/role"))["former"]);
        Assert.DoesNotContain("365d", await Lab.SendAsync("GET", "/_ilm/policy/shop"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task OlderCommit_AfterAFailedRollHasRemovedALogin_DoesNotGiveItBack()
    {
        var old = Team.Head;
        await Team.PushAsync(() => Team.RemoveUser("bob"));
        await Team.PushAsync(() => Lab.BreakConfiguration());
        Assert.False((await Team.RunInJobAsync("Deploy")).Succeeded);

        var refused = await Team.RunInJobAsync("Deploy", old);

        Assert.False(refused.Succeeded);
        Assert.Contains("re-enable user bob", refused.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_OfALoginThatTheOldNodesRefuse_WarnsAndRollsAndKeepsThePreviousLogin()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Lab.Copy.Write("cluster/roles/watch.json", """{"cluster":["privilege_of_a_later_version"]}""");
        Lab.Copy.Write(SimulatedTeam.Users, """{"ada":{"roles":["watch"]}}""");
        Lab.Set("ElasticsearchVersion", "8.19.26");

        var deployment = await Lab.RunAsync("Deploy", interruptAt: "rejoined and recovered");

        Assert.Matches("(?s)try again after the roll.*refuses role watch.*rejoined and recovered", deployment.Output);
        Assert.Equal(StatusOk, await logins.StatusAsync(await logins.BasicAuthAsync("bob")));
    }

    [Fact]
    public async Task Deploy_WhileTheClusterIsDown_WarnsAndAppliesTheLoginsAfterTheRoll()
    {
        Team.RemoveUser("bob");
        Lab.Commit("Bob has left");
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        var deployment = await Lab.MustAsync("Deploy");

        Assert.Matches("(?s)warning: .*try again after the roll.*disabled user bob", deployment.Output);
    }
}
