using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Models.Kernel;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>A restore with --restore-before uses the newest snapshot that cannot contain a write from after the given time.</summary>
public sealed class RestoreTimeTests : LabScenario
{
    internal override Shape Shape => BackedUpCluster.Shape;

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_BeforeAnyTime_UsesTheLastSnapshotThatHadFinished()
    {
        var counts = new Dictionary<string, long>();
        for (var round = 1; round <= 4; round++)
        {
            await Lab.SendAsync("PUT", $"/books/_doc/later-{round}", "{}");
            await Lab.AdvanceTimeAsync(Interval);
            foreach (var name in await Lab.SnapshotNamesAsync(OwnRepository)) counts.TryAdd(name, Lab.BookCount + round);
        }

        var random = new SeededRandom(SampleSeed.Value);
        var frequentSnapshots = (await Lab.SnapshotsAsync(OwnRepository)).FindAll(snapshot =>
            $"{snapshot["metadata"]?["policy"]}" == "quorum-frequent");
        foreach (var (position, snapshot) in frequentSnapshots.Index().Skip(1))
        {
            // The requested time is either the second in which a snapshot starts, or a random time before the next snapshot.
            var startedAt = DateTimeOffset.FromUnixTimeSeconds((long)snapshot["start_time_in_millis"]! / 1000);
            var isLast = position == frequentSnapshots.Count - 1;
            var (time, expected) = position == 1 || isLast
                ? (startedAt, frequentSnapshots[position - 1])
                : (startedAt.AddSeconds(2 + random.Next(1700)), snapshot);
            var timeText = $"{time.ToOffset(TimeSpan.FromHours(random.Next(24) - 11)):yyyy-MM-ddTHH:mm:sszzz}";

            var run = await Lab.MustAsync(
                $"RestoreData --restore-indices books --restore-prefix at{position}- --restore-before {timeText}");

            Assert.Contains($"from {expected["snapshot"]}", run.Output, StringComparison.Ordinal);
            Assert.Equal(counts[$"{expected["snapshot"]}"], await Lab.CountAsync($"at{position}-books"));
        }

        Assert.Equal(4, frequentSnapshots.Count);
    }

    [Fact]
    public async Task Restore_BeforeTheFirstSnapshotOrInTheFuture_IsRefused()
    {
        const string command = "./build.sh RestoreData --profile prod --restore-indices books --restore-prefix before- "
            + "--restore-before 2027-01-31T14:05Z";
        var arguments = new Page("docs/guides/restore.md#Restore as of a time").Take(command);

        Assert.Contains("lies in the future", (await Lab.RunAsync(arguments)).Output, StringComparison.Ordinal);
        var tooEarlyRun = await Lab.RunAsync([.. arguments[..^1], "2020-01-31T14:05Z"]);
        Assert.Contains(
            "no snapshot in repository quorum finished before 2020-01-31 14:05:00 UTC. The oldest snapshot finished at",
            tooEarlyRun.Output);

        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(70));
        await Lab.MustAsync(arguments);
        Assert.Equal(Lab.BookCount, await Lab.CountAsync("before-books"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_BeforeATimeAsAnotherToolPrintsIt_ReadsThatTime()
    {
        string[] times =
        [
            "2020-01-31 15:05:00 +0100", "2020-01-31 15:05:00.123456+01", "2020-01-31T15:05:00,000+0100", "2020-01-31 10:35-0330",
            "2020-01-31T14:05:00.123456789Z", "Fri Jan 31 15:05:00 2020 +0100", "Fri, 31 Jan 2020 14:05:00 GMT",
            "[31/Jan/2020:09:05:00 -0500]", "Fri Jan 31 14:05:00 UTC 2020",
        ];

        foreach (var time in times)
            Assert.Contains("before 2020-01-31 14:05:00 UTC", (await Lab.RunAsync(["RestoreData", "--restore-before", time])).Output);
    }

    [Theory]
    [InlineData("2027-01-31 08:05:00 CST", false)]
    [InlineData("2027-01-31 15:05:00 UTC+1", false)]
    [InlineData("2027-01-31 14:05:00,000", false)]
    [InlineData("2027-01-31T14:05Z", true)]
    [InlineData("2027-01-31T15:05:00+01:00", true)]
    [InlineData("2027-01-31T14:05:00.000Z", true)]
    [InlineData("2027-01-31 14:05:00 UTC", true)]
    [InlineData("2027-01-31T14:05", false)]
    [InlineData("14:05Z", false)]
    [InlineData("2027-02-31T14:05Z", false)]
    [FromNothing]
    public void Time_AsPeopleTypeIt_NeedsItsZone(string timeText, bool isValid)
    {
        RestoreRequest Read() => RestoreRequest.Read(null, "books", null, null, null, timeText, replaces: false);

        if (isValid) Assert.Equal("2027-01-31T14:05:00Z", Read().BeforeText);
        else Assert.Contains("with its zone", Assert.Throws<InputException>(Read).Message, StringComparison.Ordinal);
    }
}
