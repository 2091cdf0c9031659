using Quorum.Features.Snapshots;
using Quorum.Infra.Config;
using Quorum.Scenarios.Operations.Restore;

using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>
/// Follows the documentation to change the snapshot settings of a cluster that has only nightly snapshots, as in earlier releases.
/// </summary>
public sealed class SnapshotSettingsTests : LabScenario
{
    internal override Shape Shape => Shape.WithBooks;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Interval_OfThePage_AppliesAtOnceAndItsSnapshotsExpireAfterARevert()
    {
        var page = new Page("docs/snapshots.md");
        Assert.Equal(RepositoryGoal.Nightly, Assert.Single(await (await Lab.ClientAsync()).SlmPoliciesAsync(default)));
        await Lab.AdvanceTimeAsync(TimeSpan.FromHours(10));

        Lab.EditAsShownOn(page);
        foreach (var command in page.Commands) await Lab.MustAsync(page.Take(command));
        await Lab.AdvanceTimeAsync(Interval);

        Assert.Contains("snapshots: the newest complete snapshot in repository quorum is ", Lab.Transcript, StringComparison.Ordinal);
        Assert.Equal(["quorum-frequent", "quorum-monthly", "quorum-nightly"], await Lab.PoliciesAsync());

        // A command on a workstation uses the deployed settings, even if the local checkout has different settings.
        Lab.Set("InfraOptions", "");
        await Lab.MustAsync("Snapshot");
        Assert.Equal("35d", $"{(await Lab.GetAsync("/_slm/policy"))["quorum-nightly"]!["policy"]!["retention"]!["expire_after"]}");
        var plan = await Lab.MustAsync("Plan");
        Assert.Contains("shorten the retention of snapshots: 90 → 14 days", plan.Output, StringComparison.Ordinal);

        await Lab.RunPrintedAsync(await Lab.RunAsync("Deploy"), "--allow slm-quorum-");
        Assert.Equal(["quorum-frequent", "quorum-nightly"], await Lab.PoliciesAsync());
        await Lab.AdvanceDaysAsync(4);
        await Lab.MustAsync("Deploy");
        Assert.Equal(["quorum-nightly"], await Lab.PoliciesAsync());
        Assert.DoesNotContain(await Lab.SnapshotNamesAsync(OwnRepository), name =>
            name.StartsWith("quorum-frequent", StringComparison.Ordinal));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Backup_OfThePage_IsProvedAndLeavesItsFilesWhenItIsGivenUp()
    {
        var page = new Page("docs/guides/backups.md");
        Lab.EditAsShownOn(page);
        foreach (var command in page.Commands) await Lab.MustAsync(page.Take(command));

        Assert.Contains("The policy of acme-backups needs the statements in artifacts/backup/bucket-policy.json.", Lab.Transcript);
        Assert.Contains("WritesOnlyItsOwnFolder", File.ReadAllText(Lab.PathOf("artifacts/backup/bucket-policy.json")));
        Assert.Contains($"in {BackupRepository}: books was restored from snapshot quorum-first-", Lab.Transcript);
        Assert.Contains($"snapshots: the newest complete snapshot in repository {BackupRepository} is ", Lab.Transcript);
        await Lab.MustAsync("RestoreData --restore-from backup --restore-indices books --restore-prefix saved-");
        Assert.Equal(Lab.BookCount, await Lab.CountAsync("saved-books"));

        Lab.Set("InfraOptions", "");
        await Lab.MustAsync("Deploy");
        Assert.Equal(["quorum-nightly"], await Lab.PoliciesAsync());
        Assert.Equal([OwnRepository], (await Lab.GetAsync("/_snapshot")).AsObject().Select(repository => repository.Key));
        Assert.NotEmpty(Directory.GetFiles(Lab.Settings.LocalBackupFolder, "snap-*", SearchOption.AllDirectories));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policies_OfEveryInterval_AreTakenByANodeAndRunThatOften()
    {
        var client = await Lab.ClientAsync();
        await client.PutRepositoryAsync(BackupRepository, "fs", new Dictionary<string, string?> { ["location"] = "second" }, default);
        var intervals = SnapshotSchedule.IntervalsHint.Split([", ", " or "], StringSplitOptions.None);
        foreach (var (interval, name) in intervals.SelectMany(
            _ => (string[])[OwnRepository, BackupRepository], (interval, name) => (interval, name)))
        {
            // With snapshots of the interval before, the new schedule would need a consent.
            foreach (var snapshot in (await Lab.GetAsync($"/_snapshot/{name}/_all"))["snapshots"]!.AsArray())
                await Lab.SendAsync("DELETE", $"/_snapshot/{name}/{snapshot!["snapshot"]}");

            var goal = new RepositoryGoal(name, "fs", new Dictionary<string, string?>()) { Schedule = new(interval, Days: 400) };
            var policies = new SnapshotPolicies(client, goal);
            await policies.EnsureAsync([], default);

            var id = new OwnPolicies(name, goal.Schedule).Active().First().Id;
            var first = await NextRunAsync(id);
            await Lab.AdvanceTimeAsync(first - Lab.Clock.Now);

            Assert.Matches(SnapshotSchedule.IntervalPattern, interval);
            Assert.Equal(goal.Schedule.Period, await NextRunAsync(id) - first);
        }
    }

    private async Task<DateTimeOffset> NextRunAsync(string policy) =>
        DateTimeOffset.FromUnixTimeMilliseconds((long)(await Lab.GetAsync("/_slm/policy"))[policy]!["next_execution_millis"]!);
}
