using System.Text;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Declarations;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>A person who was removed from <c>users.yml</c> loses access soon, and no earlier credentials work again.</summary>
public sealed class RemovedPeopleTests : LabScenario
{
    private const string Reader = "{read: [shop]}", Application = "{application: true}", WithKey = "{read: [shop], api_key: true}";
    private const string Program = "{read: [shop], program: true}", Superuser = "{roles: [superuser]}";
    private const string Team = $"{{ada: {Reader}, bob: {Reader}, shop: {Application}, report: {Program}}}";

    [Theory]
    [InlineData(Superuser, Superuser, "a new password; send that to the person")]
    [InlineData(Application, Reader, "a new password; send that to the person")]
    [InlineData(Reader, Application, "a new password; restart the programs that use it")]
    [InlineData(WithKey, "{application: true, api_key: true}", "a new password and API key; restart the programs that use it")]
    public async Task Login_AddedAgain_GetsNewCredentialsAndTheSummarySaysSo(string first, string second, string note)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"ada: {first}");
        string?[] earlier = [await logins.BasicAuthAsync("ada"), await logins.KeyAsync("ada")];
        await DeployAsync("{}", "--allow login-ada");

        var deployment = await DeployAsync($"ada: {second}");

        foreach (var credential in earlier.OfType<string>()) Assert.Equal(401, await logins.StatusAsync(credential));
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("ada")));
        Assert.Matches($"change from cluster/; enabled user ada: it gets {note}", deployment.Output);
    }

    [Theory]
    [InlineData("true")]
    [InlineData("unused")]
    [InlineData(null)]
    public async Task Login_ThatAnEarlierReleaseDisabled_GetsANewPassword(string? marker)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"shop: {Application}");
        var earlier = await logins.BasicAuthAsync("shop");
        await DeployAsync("{}", "--allow login-shop");
        if (marker is null) await logins.Store.DeleteAsync(logins.Names.Disabled("shop"), default);
        else await logins.Store.WriteAsync(logins.Names.Disabled("shop"), marker, overwrite: true, default);

        await DeployAsync($"shop: {Application}");

        Assert.Equal(401, await logins.StatusAsync(earlier));
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("shop")));
    }

    [Theory]
    [InlineData("in the middle of a rotation")]
    [InlineData("deleted by hand")]
    [InlineData("deleted by hand before the removal")]
    [InlineData("added by the command")]
    public async Task Person_AddedAgain_NeverGetsAnEarlierPassword(string situation)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"ada: {Reader}");
        List<string?> earlier = [await logins.BasicAuthAsync("ada")];
        if (situation == "in the middle of a rotation") await Lab.MustAsync("Reader --reader-name ada --login-action rotate");
        earlier.Add(await logins.BasicAuthAsync("ada"));
        if (situation == "deleted by hand before the removal") await Lab.SendAsync("DELETE", "/_security/user/ada-a");
        await DeployAsync("{}");
        if (situation == "deleted by hand") await Lab.SendAsync("DELETE", "/_security/user/ada-a");

        var run = situation == "added by the command"
            ? await Lab.MustAsync("Reader --reader-name ada --reader-indices shop")
            : await DeployAsync($"ada: {Reader}");

        if (situation != "deleted by hand before the removal") Assert.Contains("it gets a new password; send that", run.Output);
        foreach (var login in earlier) Assert.Equal(401, await logins.StatusAsync(login));
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("ada")));
    }

    [Fact]
    public async Task Person_WhoseCreationWasUndone_GetsTheInitialPasswordAtTheRetry()
    {
        const string password = "ChosenForAda0123456789", ada = "ada: {read: [shop], initial_password: 'ssm:secrets/ada'}";
        using var logins = await LabLogins.CreateAsync(Lab);
        await logins.Store.WriteSecretAsync($"{logins.Names.Path}/secrets/ada", password, overwrite: true, default);
        await logins.Store.WriteSecretAsync(logins.Names.Login("zoe"), "no login", overwrite: true, default);
        Declare($"{ada}\nzoe: {Reader}");
        await Assert.ThrowsAnyAsync<StageException>(new DeclaredCluster(Lab).ApplyAsync);
        Assert.DoesNotContain("ada-a", await Lab.SendAsync("GET", "/_security/user"));
        await logins.Store.DeleteAsync(logins.Names.Login("zoe"), default);

        await DeployAsync(ada);

        Assert.Equal(200, await logins.StatusAsync($"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ada-a:{password}"))}"));
    }

    [Fact]
    public async Task Person_DeletedByHandAfterARotation_IsNotBroughtBackByARestore()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"ada: {Reader}");
        await Lab.MustAsync("Reader --reader-name ada --login-action rotate");
        await Lab.MustAsync("Reader --reader-name ada --login-action retire");
        var earlier = await logins.BasicAuthAsync("ada");
        var snapshot = await logins.SnapshotAsync();
        await DeployAsync("{}");
        await Lab.SendAsync("DELETE", "/_security/user/ada-b");
        await DeployAsync($"ada: {Reader}");

        await Lab.MustAsync($"RestoreData --restore-features security --restore-snapshot {snapshot}");

        Assert.Equal(401, await logins.StatusAsync(earlier));
    }

    [Fact]
    public async Task Person_WhomARestoredGlobalStateDoesNotKnow_IsStillDisabled()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        var snapshot = await logins.SnapshotAsync();
        await DeployAsync($"ada: {Reader}");
        await Lab.MustAsync("Reader --reader-name eve --reader-indices shop");
        Declare("{}");
        Lab.Commit("Ada has left");

        await Lab.MustAsync($"RestoreData --restore-features global-state --restore-snapshot {snapshot}");
        await Lab.MustAsync("Deploy");

        Assert.Equal(["eve"], await WorkingAsync(logins));
    }

    [Theory]
    [InlineData("Deploy", "ilm/broken.json", "{")]
    [InlineData("Deploy", "roles/users.yml", "cluster: [")]
    [InlineData("Deploy", "index-templates/logs.json", """{"index_patterns":["shop"],"composed_of":["missing"]}""")]
    [InlineData("Deploy", "index-templates/clash.json", """{"index_patterns":["shop-*"],"priority":7}""")]
    [InlineData("RenewDue", "ilm/broken.json", "{")]
    public async Task Job_WithARefusedFileInASubfolder_DisablesRemovedPeopleAndChangesNoOtherLogin(string target, string file, string text)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await Lab.SendAsync("PUT", "/_index_template/theirs", """{"index_patterns":["shop-*"],"priority":7}""");
        await DeployAsync(Team.Replace($"ada: {Reader}", $"ada: {Superuser}", StringComparison.Ordinal));
        Declare(Team.Replace("{ada:", "{eve:", StringComparison.Ordinal));
        Lab.Copy.Write($"cluster/{file}", text);
        Lab.Commit("Replace Ada with Eve");

        var job = target == "Deploy" ? await Lab.RunInJobAsync(target) : await RunRenewalJobAsync();

        Assert.True(job.Succeeded == (target == "RenewDue"), job.Output);
        Assert.Contains("disable user ada", job.Output);
        Assert.Equal(["bob", "report", "shop"], await WorkingAsync(logins));
    }

    [Theory]
    [InlineData("user.yml")]
    [InlineData("local/users.yml")]
    [InlineData("roles/users.yml")]
    public async Task Job_WhoseUsersFileIsMisplaced_DisablesNobody(string path)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync(Team);
        File.Delete(Lab.PathOf("cluster/users.yml"));
        Lab.Copy.Write($"cluster/{path}", Team);
        Lab.Commit("Move the users");

        Assert.False((await Lab.RunInJobAsync("Deploy")).Succeeded);
        Assert.False((await RunRenewalJobAsync()).Succeeded);

        Assert.Equal(["ada", "bob", "report", "shop"], await WorkingAsync(logins));
    }

    [Fact]
    public async Task RenewalJob_DisablesRemovedPeopleAndChangesNoOtherLogin()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync(Team.Replace($"ada: {Reader}", $"ada: {Superuser}", StringComparison.Ordinal));
        Declare($"{{bob: {Reader}, eve: {{read: [shop], initial_password: 'ssm:secrets/missing'}}}}");
        Lab.Commit("Remove Ada and the applications, and add Eve");

        await Lab.MustAsync("RenewDue");
        Assert.True((await Lab.RunInJobAsync("RenewDue")).Succeeded);
        Assert.Equal(["ada", "bob", "report", "shop"], await WorkingAsync(logins));

        var job = await RunRenewalJobAsync();

        Assert.True(job.Succeeded, job.Output);
        Assert.Contains("disable user ada", job.Output);
        Assert.Equal(["bob", "report", "shop"], await WorkingAsync(logins));

        Declare($"bob: {Reader}");
        Lab.Commit("Postpone Eve");
        Assert.True((await Lab.RunInJobAsync("Deploy --allow login-report+login-shop")).Succeeded);
        Assert.Equal(["bob"], await WorkingAsync(logins));
    }

    [Fact]
    public async Task RenewalJob_KeepsAPersonWhomAHotfixAdded()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync(Team);
        Declare(Team.Replace("{ada:", $"{{eve: {Reader}, ada:", StringComparison.Ordinal));
        await Lab.MustAsync("Deploy");
        Declare($"bob: {Reader}");
        Lab.Commit("Keep only Bob");

        Assert.True((await RunRenewalJobAsync()).Succeeded);

        Assert.Equal(["bob", "eve", "report", "shop"], await WorkingAsync(logins));
    }

    [Theory]
    [InlineData("cluster/users.yml", "bob: {read: [")]
    [InlineData("images/elasticsearch/config/words.txt", "version https://git-lfs.github.com/spec/v1\noid sha256:#\nsize 12\n")]
    public async Task RenewalJob_WithARefusedUsersFileOrAnIncompleteCheckout_RenewsAndFailsWithoutChangingALogin(string file, string text)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync(Team);
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        Declare($"bob: {Reader}");
        Lab.Copy.Write(file, text.Replace("#", new string('a', 64), StringComparison.Ordinal));
        Lab.Commit("Keep only Bob");

        var job = await RunRenewalJobAsync();

        Assert.False(job.Succeeded, job.Output);
        Assert.Matches("(?s)still log in.*no login was disabled", job.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Equal(["ada", "bob", "report", "shop"], await WorkingAsync(logins));
    }

    [Fact]
    public async Task RenewalJob_ThatCannotDisableAPerson_RenewsAndThenFails()
    {
        await DeployAsync(Team);
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        await Lab.SendAsync("PUT", "/_security/user/ada-b", """{"password":"MadeByHand0123456789","roles":["viewer"]}""");
        Declare($"bob: {Reader}");
        Lab.Commit("Keep only Bob");

        var job = await RunRenewalJobAsync();

        Assert.False(job.Succeeded, job.Output);
        Assert.Matches("(?s)ada.* can still log in.*needs the name ada-b", job.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
    }

    private static async Task<List<string>> WorkingAsync(LabLogins logins)
    {
        var working = new List<string>();
        foreach (var name in (string[])["ada", "bob", "eve", "report", "shop"])
            if (await logins.BasicAuthAsync(name) is { } login && await logins.StatusAsync(login) == 200) working.Add(name);
        return working;
    }

    private Task<LabRun> RunRenewalJobAsync() => Lab.RunAsync(["RenewDue"], new()
    {
        Variables =
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = Lab.Root,
            ["GITHUB_REF"] = "refs/heads/main",
            ["QUORUM_WORKFLOW_DISABLES_PEOPLE"] = "true",
        },
    });

    private void Declare(string users) => Lab.Copy.Write("cluster/users.yml", users);

    private Task<LabRun> DeployAsync(string users, string options = "")
    {
        Declare(users);
        Lab.Commit("Change the users");
        return Lab.MustAsync($"Deploy {options}".TrimEnd());
    }
}
