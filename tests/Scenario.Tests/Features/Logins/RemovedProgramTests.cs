namespace Quorum.Scenarios.Features.Logins;

/// <summary>Removing a program's login needs <c>--allow login-NAME</c>, because no revert brings its credentials back.</summary>
public sealed class RemovedProgramTests : LabScenario
{
    private const string Shop = "shop: {application: true, api_key: true}", Ada = "ada: {roles: [superuser]}";

    [Theory]
    [InlineData("{application: true}", true)]
    [InlineData("{append: [logs]}", true)]
    [InlineData("{monitoring: true}", true)]
    [InlineData("{roles: [viewer], program: true}", true)]
    [InlineData("{roles: [viewer], program: false}", false)]
    [InlineData("{read: [shop], api_key: true}", false)]
    public async Task Login_Removed_NeedsAConsentIfItIsAProgramsLogin(string entry, bool isProgram)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Push($"feed: {entry}");
        await Lab.MustAsync("Deploy");
        Push("{}");

        var deployment = await Lab.RunAsync("Deploy");

        Assert.True(deployment.Succeeded != isProgram, deployment.Output);
        Assert.Equal(isProgram ? 200 : 401, await logins.StatusAsync(await logins.BasicAuthAsync("feed")));
    }

    [Fact]
    public async Task Program_MarkedLater_KeepsItsPasswordAndItsKindThroughARotation()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Push("feed: {roles: [viewer]}");
        await Lab.MustAsync("Deploy");
        var password = await logins.BasicAuthAsync("feed");
        Push("feed: {roles: [viewer], program: true}");
        await Lab.MustAsync("Deploy");
        Assert.Equal(200, await logins.StatusAsync(password));

        foreach (var action in (string[])["create", "rotate", "retire"])
            await Lab.MustAsync($"Reader --reader-name feed --login-action {action}");
        Push("{}");

        Assert.Contains("--allow login-feed", (await Lab.RunAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Program_WithItsOwnPassword_IsRefused()
    {
        Push("feed: {roles: [viewer], program: true, own_password: true}");

        Assert.Contains("own_password is only for a person", (await Lab.RunAsync("Plan")).Output);
    }

    [Fact]
    public async Task Typo_InAProgramsName_IsRefusedAndItsRevertPasses()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Push($"{Shop}\n{Ada}");
        await Lab.MustAsync("Deploy");
        var (key, ada) = (await logins.KeyAsync("shop"), await logins.BasicAuthAsync("ada"));
        Push(Shop.Replace("shop", "shopp", StringComparison.Ordinal));

        var plan = await Lab.MustAsync("Plan");
        var job = await Lab.RunInJobAsync("Deploy");

        Assert.Contains("--allow login-shop", plan.Output);
        Assert.False(job.Succeeded);
        Assert.Matches("(?s)BuildImage failed.*allow[ =]login-shop", job.Output);
        Assert.Equal(200, await logins.StatusAsync(key));
        Assert.Equal(401, await logins.StatusAsync(ada));

        Push(Shop);
        Assert.True((await Lab.RunInJobAsync("Deploy")).Succeeded, Lab.Transcript);
        Assert.Equal(200, await logins.StatusAsync(key));
    }

    [Fact]
    public async Task Consent_CountsOnlyOnTheCommandLineAndForTheProgramThatItNames()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Push($"feed: {{append: [logs]}}\n{Shop}");
        await Lab.MustAsync("Deploy");
        var key = await logins.KeyAsync("shop");
        Lab.Set("Allow", "login-feed+login-shop");
        Push("{}");

        foreach (var options in (string[])["", $" --confirm {Lab.ClusterName}", " --allow login-feed+login-sho+login-shop2+shop"])
            Assert.False((await Lab.RunAsync($"Deploy{options}")).Succeeded, options);
        Assert.Equal(200, await logins.StatusAsync(key));

        await Lab.MustAsync("Deploy --allow login-feed+login-shop");
        Assert.Equal(401, await logins.StatusAsync(key));
    }

    [Fact]
    public async Task Program_RemovedWhileTheClusterIsDown_KeepsItsLoginAndItsRole()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        Lab.Copy.Write("cluster/roles/watch.json", """{"cluster":["monitor"]}""");
        Push($"feed: {{roles: [watch], program: true}}\n{Ada}");
        await Lab.MustAsync("Deploy");
        File.Delete(Lab.PathOf("cluster/roles/watch.json"));
        Push("{}");
        await Lab.StopAsync("es-a1", "es-b1", "es-c1");

        var deployment = await Lab.RunAsync("Deploy");

        Assert.False(deployment.Succeeded);
        Assert.Contains("Deploy --allow login-feed", deployment.Output);
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("feed"), "GET /_cluster/health"));
        Assert.Equal(401, await logins.StatusAsync(await logins.BasicAuthAsync("ada")));

        await Lab.MustAsync("Deploy --allow login-feed");
        Assert.Equal(401, await logins.StatusAsync(await logins.BasicAuthAsync("feed")));
    }

    private void Push(string users)
    {
        Lab.Copy.Write("cluster/users.yml", users);
        Lab.Commit("Change the users");
    }
}
