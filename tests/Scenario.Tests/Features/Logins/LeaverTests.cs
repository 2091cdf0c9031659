namespace Quorum.Scenarios.Features.Logins;

/// <summary>The workflows name each person who can log in although <c>main</c> has removed them.</summary>
public sealed class LeaverTests : LabScenario
{
    private const string Person = "{read: [shop]}", Team = $"{{ada: {Person}, adam: {Person}, shop: {{application: true}}}}";

    [Fact]
    public async Task NightlySmoke_NamesARemovedPersonUntilTheyAreDisabled()
    {
        await DeployAsync(Team);
        Assert.Matches("leavers<<.*\nnone\n", await NightlyOutputsAsync());
        Commit($"adam: {Person}");

        var outputs = await NightlyOutputsAsync();

        Assert.Contains("ada can still log in", outputs);
        Assert.DoesNotMatch("(adam|shop) can still", outputs);
        Assert.True((await RunJobAsync("RenewDue")).Succeeded);
        Assert.Matches("leavers<<.*\nnone\n", await NightlyOutputsAsync());
    }

    [Fact]
    public async Task NightlySmoke_DoesNotNameAPersonWhomAHotfixAddedOrWhoWasDisabledByHand()
    {
        await DeployAsync(Team);
        Lab.Copy.Write("cluster/users.yml", Team.Replace("{ada:", $"{{eve: {Person}, ada:", StringComparison.Ordinal));
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_security/user/ada-a/_disable");
        Commit($"adam: {Person}");

        Assert.Matches("leavers<<.*\nnone\n", await NightlyOutputsAsync());
    }

    [Fact]
    public async Task RenewalJob_ThatCannotDisableARemovedPerson_FailsAndNamesThem()
    {
        await DeployAsync(Team);
        var pointer = $"version https://git-lfs.github.com/spec/v1\noid sha256:{new string('a', 64)}\nsize 12\n";
        Lab.Copy.Write("images/elasticsearch/config/words.txt", pointer);
        Commit($"adam: {Person}");

        var job = await RunJobAsync("RenewDue");

        Assert.False(job.Succeeded, job.Output);
        Assert.Contains("ada can still log in", job.Output);
    }

    private async Task<string> NightlyOutputsAsync()
    {
        Lab.Copy.Write(".nuke/temp/outputs", "");
        var job = await RunJobAsync("Smoke");
        Assert.True(job.Succeeded, job.Output);
        return File.ReadAllText(Lab.PathOf(".nuke/temp/outputs"));
    }

    private Task<LabRun> RunJobAsync(string target) => Lab.RunAsync([target], new()
    {
        Variables =
        {
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_WORKSPACE"] = Lab.Root,
            ["GITHUB_REF"] = "refs/heads/main",
            ["GITHUB_OUTPUT"] = Lab.PathOf(".nuke/temp/outputs"),
            ["QUORUM_WORKFLOW_DISABLES_PEOPLE"] = "true",
        },
    });

    private void Commit(string users)
    {
        Lab.Copy.Write("cluster/users.yml", users);
        Lab.Commit("Change the users");
    }

    private async Task DeployAsync(string users)
    {
        Commit(users);
        await Lab.MustAsync("Deploy");
    }
}
