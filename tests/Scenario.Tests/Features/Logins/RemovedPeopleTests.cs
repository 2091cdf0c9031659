using System.Text;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Declarations;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>A person who was removed from <c>users.yml</c> does not get back in, while an application survives a revert.</summary>
public sealed class RemovedPeopleTests : LabScenario
{
    private const string Reader = "{read: [shop]}", Application = "{application: true}", WithKey = "{read: [shop], api_key: true}";
    private const string Team = $"{{ada: {Reader}, bob: {Reader}, shop: {Application}, report: {WithKey}}}";

    [Theory]
    [InlineData(Reader, Reader, true)]
    [InlineData("{roles: [viewer], own_password: true}", "{roles: [viewer], own_password: true}", true)]
    [InlineData(Reader, Application, true)]
    [InlineData(Application, Reader, true)]
    [InlineData(Application, Application, false)]
    [InlineData(WithKey, WithKey, false)]
    [InlineData("{read: [shop], roles: [viewer]}", "{read: [shop], roles: [viewer]}", false)]
    [InlineData("{roles: [viewer]}", "{roles: [viewer]}", false)]
    public async Task Login_AddedAgain_GetsANewPasswordIfItIsOrWasAPersons(string first, string second, bool isNew)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"ada: {first}");
        var firstLogin = await logins.BasicAuthAsync("ada");
        await DeployAsync("{}");

        await DeployAsync($"ada: {second}");

        Assert.Equal(isNew ? 401 : 200, await logins.StatusAsync(firstLogin));
        Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync("ada")));
    }

    [Theory]
    [InlineData("in the middle of a rotation")]
    [InlineData("deleted by hand")]
    [InlineData("added by the command")]
    public async Task Person_AddedAgain_NeverGetsAnEarlierPassword(string situation)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync($"ada: {Reader}");
        List<string?> earlier = [await logins.BasicAuthAsync("ada")];
        if (situation == "in the middle of a rotation") await Lab.MustAsync("Reader --reader-name ada --login-action rotate");
        earlier.Add(await logins.BasicAuthAsync("ada"));
        await DeployAsync("{}");
        if (situation == "deleted by hand") await Lab.SendAsync("DELETE", "/_security/user/ada-a");

        if (situation == "added by the command") await Lab.MustAsync("Reader --reader-name ada --reader-indices shop");
        else await DeployAsync($"ada: {Reader}");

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
        Assert.Contains("\"enabled\":false", await Lab.SendAsync("GET", "/_security/user/ada-a"));
        await logins.Store.DeleteAsync(logins.Names.Login("zoe"), default);

        await DeployAsync(ada);

        Assert.Equal(200, await logins.StatusAsync($"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ada-a:{password}"))}"));
    }

    [Fact]
    public async Task RenewalJob_DisablesRemovedPeopleAndChangesNoOtherLogin()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync(Team);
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
        Assert.True((await Lab.RunInJobAsync("Deploy")).Succeeded);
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
    [InlineData("cluster/ilm/broken.json", "{")]
    [InlineData("images/elasticsearch/config/words.txt", "version https://git-lfs.github.com/spec/v1\noid sha256:#\nsize 12\n")]
    public async Task RenewalJob_WithARefusedFolderOrAnIncompleteCheckout_RenewsAndFailsWithoutChangingALogin(string file, string text)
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
        Assert.Matches("(?s)removed people may still log in.*no login was disabled", job.Output);
        Assert.Empty(tasks.Intersect(await Lab.TasksAsync()));
        Assert.Equal(["ada", "bob", "report", "shop"], await WorkingAsync(logins));
    }

    [Fact]
    public async Task RenewalJob_ThatCannotDisableAPerson_RenewsAndThenFails()
    {
        await DeployAsync(Team);
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(10));
        var tasks = await Lab.TasksAsync();
        Declare("bob: {roles: [missing]}");
        Lab.Commit("Keep only Bob");

        var job = await RunRenewalJobAsync();

        Assert.False(job.Succeeded, job.Output);
        Assert.Matches("(?s)removed people may still log in.*there is no role missing", job.Output);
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

    private async Task DeployAsync(string users)
    {
        Declare(users);
        Lab.Commit("Change the users");
        await Lab.MustAsync("Deploy");
    }
}
