using System.Text;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Features.Logins;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore;

/// <summary>A restore of the feature state security lets nobody in who was locked out before it.</summary>
public sealed class RestoredUserTests : LabScenario
{
    private const string Restore = "RestoreData --restore-features security", Users = "/_security/user", Password = "a-long-password";

    internal static readonly EndToEndTest EndToEndCase = EndToEndTest.Of<RestoredUserTests>(
        "restored-users", "a restore of security brings a deleted and a disabled user back disabled",
        scenario => scenario.Users_DeletedOrDisabledAfterTheSnapshot_ComeBackDisabledAndAreNamed());

    [Fact]
    public async Task Users_DeletedOrDisabledAfterTheSnapshot_ComeBackDisabledAndAreNamed()
    {
        await LockOutAfterASnapshotAsync();

        var run = await Lab.MustAsync(Restore);

        Assert.Equal(["anna"], await WorkingUsersAsync());
        Assert.DoesNotContain("anna", run.Output);
        await Lab.RunPrintedAsync(run, $"{Users}/ann/_enable");
        await Lab.RunPrintedAsync(run, $"{Users}/bob/_enable");
        Assert.Equal(["ann", "anna", "bob"], await WorkingUsersAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData("--restore-snapshot quorum-manual")]
    public async Task Users_AfterAKilledRestore_AreDisabledByTheNextOne(string options)
    {
        await LockOutAfterASnapshotAsync();
        await Lab.KillAfterTheRestoreRequestAsync(Restore);

        await Lab.MustAsync($"{Restore} {options}");

        Assert.Equal(["anna"], await WorkingUsersAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Users_TooManyForTheRecord_AreDisabledAlsoByAResumedRun(bool isResumed)
    {
        for (var number = 0; number < 20; number++) await PutUserAsync($"user-{number}-{new string('x', 220)}");
        await LockOutAfterASnapshotAsync();
        if (isResumed) await Lab.KillAfterTheRestoreRequestAsync(Restore);

        var run = await Lab.MustAsync(Restore);

        Assert.Equal(["anna"], await WorkingUsersAsync());
        Assert.DoesNotContain("user-0-", run.Output);
        Assert.DoesNotContain("RestoreData", (await Lab.MustAsync("Status")).Output);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ApiKeys_TooManyForTheRecord_AreListedAndFailAResumedRunUnlessTheyAreAnotherClusters(bool isAnotherCluster)
    {
        for (var number = 0; number < 200; number++) await Lab.SendAsync("POST", "/_security/api_key", $$"""{"name":"key-{{number}}"}""");
        await Lab.MustAsync("Snapshot");
        Lab.CopySnapshots("other");
        await Lab.SendAsync("DELETE", "/_security/api_key", """{"name":"key-7"}""");
        var command = isAnotherCluster ? $"{Restore} --restore-from other/" : Restore;
        await Lab.KillAfterTheRestoreRequestAsync(command);

        var run = await Lab.RunAsync(command);

        Assert.Contains("key-7 (id ", run.Output);
        Assert.Equal(isAnotherCluster, run.Succeeded);
    }

    [Fact]
    public async Task Users_ThatAnOlderReleaseHasRestored_AreListedAndTheResumedRunFails()
    {
        await LockOutAfterASnapshotAsync();
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await Lab.DowngradeRestoreRecordAsync(hasState: true);

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("ann, anna, bob", run.Output);
    }

    [Fact]
    public async Task Users_OfAnotherCluster_AreRestoredAndListed()
    {
        await LockOutAfterASnapshotAsync();
        Lab.CopySnapshots("other");

        var run = await Lab.MustAsync($"{Restore} --restore-from other/ --restore-snapshot quorum-manual");

        Assert.Equal(["ann", "anna", "bob"], await WorkingUsersAsync());
        Assert.Contains("ann, anna, bob", run.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Users_FromThisClustersOwnBackup_ComeBackDisabled()
    {
        Lab.Set("InfraOptions", BackedUpCluster.Options);
        await Lab.MustAsync("Deploy");
        await LockOutAfterASnapshotAsync();

        var run = await Lab.MustAsync($"{Restore} --restore-from backup");

        Assert.Contains("the restored user ann is disabled", run.Output);
        Assert.Equal(["anna"], await WorkingUsersAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Users_OfALostSecurityIndex_AreRestoredAndListed(bool isResumed)
    {
        await LockOutAfterASnapshotAsync();
        await Lab.RemoveSecurityReplicaAsync();
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(".security-7"));
        var command = $"{Restore} --confirm {Lab.ClusterName}";
        if (isResumed) await Lab.KillAfterTheRestoreRequestAsync(command);

        var run = await Lab.MustAsync(command);

        Assert.Equal(["ann", "anna", "bob"], await WorkingUsersAsync());
        Assert.Contains("ann, anna, bob", run.Output);
    }

    /// <summary>The snapshot has three superusers. Afterwards, ann is deleted and bob is disabled.</summary>
    private async Task LockOutAfterASnapshotAsync()
    {
        if (!Lab.IsReal) await Lab.CreateSecurityIndexAsync();
        foreach (var user in (string[])["ann", "anna", "bob"]) await PutUserAsync(user);
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"{Users}/ann");
        await Lab.SendAsync("PUT", $"{Users}/bob", """{"roles":["superuser"],"enabled":false}""");
    }

    private Task PutUserAsync(string name) =>
        Lab.SendAsync("PUT", $"{Users}/{name}", $$"""{"password":"{{Password}}","roles":["superuser"]}""");

    private async Task<List<string>> WorkingUsersAsync()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        var working = new List<string>();
        foreach (var user in (string[])["ann", "anna", "bob"])
        {
            var credentials = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{Password}"));
            if (await logins.StatusAsync($"Basic {credentials}") == 200) working.Add(user);
        }

        return working;
    }
}
