using System.Text;
using System.Text.Json.Nodes;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>A restore of the feature state security brings back no password, permission or token that was taken away.</summary>
public sealed class RevertedAccessTests : LabScenario
{
    private const string Restore = "RestoreData --restore-features security", Users = "/_security/user", Roles = "/_security/role";
    private const string Tokens = "/_security/service/elastic/kibana/credential/token";
    private const string Leaked = "a-leaked-password", Chosen = "a-better-password";

    internal static readonly EndToEndTest EndToEndCase = EndToEndTest.Of<RevertedAccessTests>(
        "reverted-access", "a restore of security brings back no changed password, wider role or deleted service token",
        async scenario =>
        {
            await scenario.UsersAndTokens_ChangedAfterTheSnapshot_DoNotWorkAndAreNamed(isResumed: false);
            await scenario.ManagedLogins_RestoredFromACheckoutThatIsBehind_EndAsTheyWereExceptAChangedOwnPassword(isResumed: false);

            // The next tests deploy to the same cluster, which a checkout that is behind may not do.
            scenario.Lab.Git("reset", "--hard", "ORIG_HEAD");
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task UsersAndTokens_ChangedAfterTheSnapshot_DoNotWorkAndAreNamed(bool isResumed)
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        foreach (var role in (string[])["ops", "ops-2"]) await Lab.SendAsync("PUT", $"{Roles}/{role}", """{"cluster":["all"]}""");
        await PutUserAsync("ann", "superuser");
        await PutUserAsync("anna", "ops-2");
        await PutUserAsync("bob", "superuser");
        await PutUserAsync("cyd", "viewer", "ops");
        await ChangePasswordAsync("beats_system", Leaked);
        var (kept, deleted, replaced) = (await TokenAsync("kept"), await TokenAsync("deleted"), await TokenAsync("replaced"));
        await Lab.MustAsync("Snapshot");
        await ChangePasswordAsync("ann", Chosen);
        await ChangePasswordAsync("beats_system", Chosen);
        await Lab.SendAsync("PUT", $"{Users}/bob", """{"roles":["viewer"]}""");
        await Lab.SendAsync("PUT", $"{Roles}/ops", """{"cluster":["monitor"]}""");
        foreach (var name in (string[])["deleted", "replaced"]) await Lab.SendAsync("DELETE", $"{Tokens}/{name}");
        foreach (var name in (string[])["replaced", "newer"]) await TokenAsync(name);
        if (isResumed) await Lab.KillAfterTheRestoreRequestAsync(Restore);

        var run = await Lab.MustAsync(Restore);

        foreach (var user in (string[])["ann", "bob", "cyd", "beats_system"])
        {
            Assert.Equal(401, await logins.StatusAsync(Basic(user, Leaked)));
            Assert.Contains($"the restored user {user} is disabled", run.Output);
        }

        Assert.Equal(200, await logins.StatusAsync(Basic("anna", Leaked)));
        Assert.Equal(200, await logins.StatusAsync(kept));
        Assert.Equal(401, await logins.StatusAsync(deleted));
        Assert.Equal(401, await logins.StatusAsync(replaced));
        Assert.Matches("deleted them again: elastic/kibana/deleted.*elastic/kibana/replaced", run.Output);
        Assert.Matches("must be created again: .*elastic/kibana/newer", run.Output);
        Assert.DoesNotContain("quorum_restore", await Lab.SendAsync("GET", "/_cluster/settings"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ManagedLogins_RestoredFromACheckoutThatIsBehind_EndAsTheyWereExceptAChangedOwnPassword(bool isResumed)
    {
        const string person = "{roles: [viewer], own_password: true}";
        using var logins = await LabLogins.CreateAsync(Lab);
        await DeployAsync("all", $"{{ada: {person}, eve: {person}, max: {{roles: [superuser, support]}}}}");
        foreach (var user in (string[])["ada-a", "eve-a"]) await ChangePasswordAsync(user, Leaked);
        var initial = await logins.BasicAuthAsync("ada");
        await Lab.MustAsync("Snapshot");
        await ChangePasswordAsync("ada-a", Chosen);
        await DeployAsync("monitor", $"{{ada: {person}, eve: {person}, max: {{roles: [support]}}, zoe: {{roles: [viewer]}}}}");
        Lab.Git("reset", "--hard", "HEAD~1");
        if (isResumed) await Lab.KillAfterTheRestoreRequestAsync(Restore);

        var run = await Lab.MustAsync(Restore);

        Assert.Contains("cluster/ was not applied", run.Output);
        Assert.Contains("\"cluster\":[\"monitor\"]", await Lab.SendAsync("GET", $"{Roles}/support"));
        Assert.Contains("\"roles\":[\"support\"]", await Lab.SendAsync("GET", $"{Users}/max-a"));
        Assert.Equal(401, await logins.StatusAsync(Basic("ada-a", Leaked)));
        Assert.Equal(401, await logins.StatusAsync(initial));
        Assert.Equal(200, await logins.StatusAsync(Basic("eve-a", Leaked)));
        Assert.Contains("ada has a new password", run.Output);
        foreach (var login in (string[])["ada", "max", "zoe"])
            Assert.Equal(200, await logins.StatusAsync(await logins.BasicAuthAsync(login)));
    }

    [Fact]
    public async Task Password_ChangedBetweenAKilledRestoreAndItsResumption_DoesNotWorkAgain()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await PutUserAsync("ann", "superuser");
        await Lab.MustAsync("Snapshot");
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await ChangePasswordAsync("ann", Chosen);

        await Lab.MustAsync(Restore);

        Assert.Equal(401, await logins.StatusAsync(Basic("ann", Leaked)));
    }

    [Fact]
    public async Task ResumedRestore_WhoseNoteIsLost_ListsTheUsersAndTokensAndFails()
    {
        await PutUserAsync("ann", "superuser");
        await TokenAsync("by-hand");
        await Lab.MustAsync("Snapshot");
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"transient":{"cluster.metadata.quorum_restore":null}}""");

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("after the snapshot: ann", run.Output);
        Assert.Contains("elastic/kibana/by-hand", run.Output);
    }

    [Fact]
    public async Task UsersAndTokens_OfAnotherCluster_WorkAsInTheSnapshotAndAreListed()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        await PutUserAsync("ann", "superuser");
        var token = await TokenAsync("theirs");
        await Lab.MustAsync("Snapshot");
        Lab.CopySnapshots("other");
        await ChangePasswordAsync("ann", Chosen);
        await Lab.SendAsync("DELETE", $"{Tokens}/theirs");

        var run = await Lab.MustAsync($"{Restore} --restore-from other/ --restore-snapshot quorum-manual");

        Assert.Equal(200, await logins.StatusAsync(Basic("ann", Leaked)));
        Assert.Equal(200, await logins.StatusAsync(token));
        Assert.Contains("elastic/kibana/theirs", run.Output);
    }

    private static string Basic(string user, string password) =>
        $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}";

    private Task PutUserAsync(string name, params string[] roles) =>
        Lab.SendAsync("PUT", $"{Users}/{name}", $$"""{"password":"{{Leaked}}","roles":["{{string.Join("\",\"", roles)}}"]}""");

    private Task ChangePasswordAsync(string user, string password) =>
        Lab.SendAsync("POST", $"{Users}/{user}/_password", $$"""{"password":"{{password}}"}""");

    /// <returns>The Authorization header of a new service token.</returns>
    private async Task<string> TokenAsync(string name) =>
        $"Bearer {JsonNode.Parse(await Lab.SendAsync("POST", $"{Tokens}/{name}"))!["token"]!["value"]}";

    private async Task DeployAsync(string supportPrivilege, string users)
    {
        Lab.Copy.Write("cluster/roles/support.json", $$"""{"cluster":["{{supportPrivilege}}"]}""");
        Lab.Copy.Write("cluster/users.yml", users);
        Lab.Commit("Change the users");
        await Lab.MustAsync("Deploy");
    }
}
