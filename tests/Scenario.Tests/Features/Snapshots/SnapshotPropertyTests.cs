using Quorum.Foundation;
using Quorum.LocalCloud.CloudWatch;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using Quorum.Models.Kernel;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>
/// Checks that each repository always has a recent complete snapshot and a limited number of snapshots, even while a busy cluster is
/// rolled. Alarms and smoke tests must report no false failure, and no request may list all snapshots.
/// </summary>
public sealed class SnapshotPropertyTests(ITestOutputHelper output) : LabScenario
{
    private const int StepsADay = 48;

    /// <summary>Just before retention runs, a repository has 3 days of frequent snapshots, plus far fewer from other policies.</summary>
    private const int MaxKeptSnapshots = (3 * StepsADay) + 100, MaxListedSnapshots = 12;

    private static readonly string[] Repositories = [OwnRepository, BackupRepository],
        Alarms = ["snapshot-age", "snapshot-late", "backup-late"];

    private readonly HashSet<string> _partialSnapshots = [];
    private TimeSpan _greatestAge;

    private SimulatedNodes Nodes => Lab.World.Get<SimulatedNodes>();

    internal override Shape Shape => BackedUpCluster.Shape;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Snapshots_OfADayWithARoll_AreNeverLate() => RunAsync(days: 1, daysBetweenRolls: 1);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "200")]
    public async Task Snapshots_OfAYearWithRolls_AreNeverLateAndThinOut()
    {
        Lab.SetInfraOption("snapshotDays", "180");
        await Lab.MustAsync("Deploy");

        await RunAsync(days: 365, daysBetweenRolls: 7);

        var byPolicy = FullSnapshotsIn(OwnRepository)
            .Where(snapshot => snapshot.Policy is not null)
            .CountBy(snapshot => snapshot.Policy!)
            .ToDictionary();
        Assert.InRange(byPolicy["quorum-frequent"], 2 * StepsADay, 3 * StepsADay);
        Assert.InRange(byPolicy["quorum-nightly"], 35, 36);
        Assert.InRange(byPolicy["quorum-monthly"], 5, 6);
    }

    [Theory]
    [InlineData(OwnRepository, "snapshot-late")]
    [InlineData(BackupRepository, "backup-late")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Repository_ThatGetsNoSnapshots_IsNamedAlthoughTheOtherIsFresh(string repository, string alarm)
    {
        await Lab.SendAsync("DELETE", $"/_slm/policy/{repository}-frequent");

        var violation = await Assert.ThrowsAsync<GuaranteeViolatedException>(() => RunAsync(days: 1, daysBetweenRolls: 7, seed: 1));
        await Lab.AdvanceTimeAsync(TimeSpan.FromHours(1));
        await Lab.UntilAlarmAsync(alarm, "ALARM");
        var smoke = await Lab.RunAsync("Smoke");

        Assert.StartsWith($"{repository} has", violation.Message, StringComparison.Ordinal);
        Assert.Matches($@"Smoke failed: snapshot-age: {repository}/\S+ is [\d.]+ h old, but the limit is 2 h", smoke.Output);
        Assert.Contains("which is older than the schedule allows", (await Lab.MustAsync("Status")).Output, StringComparison.Ordinal);
        await Lab.MustAsync(PrintedAdvice.First(smoke.Output)!.Commands[0]);
        await Lab.UntilAlarmAsync(alarm, "OK");
        Assert.Contains($"{repository}-frequent", await Lab.PoliciesAsync());
    }

    private async Task RunAsync(int days, int daysBetweenRolls, ulong? seed = null)
    {
        var random = new SeededRandom(seed ?? SampleSeed.Value);
        Nodes.Model.ShardSnapshotFailed += (_, shard) => _partialSnapshots.Add(shard.Snapshot.Uuid);
        await using var load = await BackgroundLoad.BeginAsync(Lab, random.NextUInt64());

        var rolls = 0;
        for (var day = 1; day <= days; day++)
        {
            var rollStep = day % daysBetweenRolls == 0 ? random.Next(StepsADay) : -1;
            for (var step = 0; step < StepsADay; step++)
            {
                // In a multi-day scenario, background load runs for two hours around each roll, and for a twelfth of the remaining time.
                var isNearARoll = rollStep >= 0 && Math.Abs(step - rollStep) <= 2;
                load.IsPaused = days > 1 && !isNearARoll && random.Next(12) > 0;

                // A roll begins during a snapshot to the first repository, and shortly before a snapshot to the second.
                await AdvanceToNextSnapshotAsync(leadTime: TimeSpan.FromSeconds(step == rollStep ? 10 + random.Next(60) : 0));
                if (step == rollStep) await RollAsync(++rolls);
                while (Repositories.Any(repository => FullSnapshotsIn(repository).Exists(snapshot => snapshot.EndedAt is null)))
                    await PollAsync();
                await PollAsync();
            }

            await RequireSnapshotLimitsAsync();
        }

        var kept = string.Join(" and ", Repositories.Select(repository => $"{FullSnapshotsIn(repository).Count} in {repository}"));
        output.WriteLine($"[COUNT] {days} days of snapshots");
        output.WriteLine(
            $"{rolls} rolls, {_partialSnapshots.Count} partial; the greatest age was {Durations.Text(_greatestAge)}; kept: {kept}");
    }

    /// <summary>Advances the clock to the second repository's next snapshot, at 10 or 40 minutes past the hour.</summary>
    private Task AdvanceToNextSnapshotAsync(TimeSpan leadTime)
    {
        var sinceLast = TimeSpan.FromTicks((Lab.Clock.Now - TimeSpan.FromMinutes(10)).UtcTicks % Interval.Ticks);
        var remaining = Interval - sinceLast - leadTime;
        var jump = remaining < TimeSpan.Zero ? TimeSpan.Zero : remaining;
        CheckAgeAndAlarms(lookAhead: jump);
        return Lab.AdvanceTimeAsync(jump);
    }

    private Task PollAsync()
    {
        CheckAgeAndAlarms(lookAhead: TimeSpan.Zero);
        return Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
    }

    /// <summary>
    /// Checks the snapshots' age and the alarms. A roll may interrupt one snapshot, so the age limit is two intervals plus the duration of
    /// a snapshot.
    /// </summary>
    private void CheckAgeAndAlarms(TimeSpan lookAhead)
    {
        foreach (var repository in Repositories)
        {
            var complete = FullSnapshotsIn(repository)
                .Where(snapshot => snapshot.EndedAt is not null && !_partialSnapshots.Contains(snapshot.Uuid));
            var age = Nodes.Model.Now + lookAhead - complete.Max(snapshot => snapshot.StartedAt);
            _greatestAge = age > _greatestAge ? age : _greatestAge;
            Require(age < 2.5 * Interval, $"{repository} has no whole snapshot of the last {Durations.Text(age)}");
        }

        var firing = Lab.World.Do(() => Lab.World.Get<AlarmStore>().All.Where(each => each.State == "ALARM").ToList());
        var falseAlarms = firing.Select(each => each.Alarm.Name).Where(name => Alarms.Contains(name.Split('/')[^1])).ToList();
        Require(falseAlarms is [], $"a false alarm at {Lab.Clock.Now:u}: {string.Join(", ", falseAlarms)}");
    }

    private async Task RollAsync(int number)
    {
        Lab.ConfigureRecovery($"{50 + number}mb");
        Assert.Contains("3 slots rolled", (await Lab.MustAsync("Deploy")).Output, StringComparison.Ordinal);
    }

    /// <summary>
    /// Checks that few snapshots are kept and listed. The background load's snapshots are deleted first, because no retention policy covers
    /// them.
    /// </summary>
    private async Task RequireSnapshotLimitsAsync()
    {
        await Lab.SendAsync("DELETE", $"/_snapshot/{OwnRepository}/{BackgroundLoad.Prefix}*");
        Nodes.MostSnapshotsRead = 0;
        await Lab.MustAsync("Smoke");

        Require(Nodes.MostSnapshotsRead <= MaxListedSnapshots, $"the smoke test has listed {Nodes.MostSnapshotsRead} snapshots at once");
        foreach (var repository in Repositories)
            Require(
                FullSnapshotsIn(repository).Count <= MaxKeptSnapshots,
                $"{repository} keeps {FullSnapshotsIn(repository).Count} snapshots");
    }

    /// <summary>Returns the full-cluster snapshots, read directly from the simulator.</summary>
    private List<Snapshot> FullSnapshotsIn(string repository) => Lab.World.Do(() => Nodes.Model.Cluster!.Repositories[repository].Snapshots
        .FindAll(snapshot => snapshot.Name.StartsWith("quorum-", StringComparison.Ordinal)));
}
