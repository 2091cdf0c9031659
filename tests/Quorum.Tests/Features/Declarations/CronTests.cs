using System.Globalization;
using Quorum.Base.Input.Values;

namespace Quorum.Tests.Features.Declarations;

public sealed class CronTests
{
    // This date is a Thursday.
    private static readonly DateTimeOffset Noon = new(2026, 1, 15, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 30 1 * * ?", "2026-01-16 01:30")]
    [InlineData("0 0 12 * * ?", "2026-01-16 12:00")]
    [InlineData("0 5/20 * * * ?", "2026-01-15 12:05")]
    [InlineData("0 0 22-2 ? * sat-mon", "2026-01-17 00:00")]
    [InlineData("0 0 0 1 MAR,JUL ? 2027", "2027-03-01 00:00")]
    [InlineData("0 0 0 29 2 ?", "2028-02-29 00:00")]
    [InlineData("0 0 0 L * ?", "2026-01-31 00:00")]
    [InlineData("0 0 0 L-2 * ?", "2026-01-29 00:00")]
    [InlineData("0 0 0 LW * ?", "2026-01-30 00:00")]
    [InlineData("0 0 0 1W 8 ?", "2026-08-03 00:00")]
    [InlineData("0 0 0 ? * 6#3", "2026-01-16 00:00")]
    [InlineData("0 0 0 ? * 2L", "2026-01-26 00:00")]
    [InlineData("0 0/60 * * * ?", "2026-01-15 13:00")]
    [InlineData("0 0 0/24 * * ?", "2026-01-16 00:00")]
    [InlineData("0 0 3 ? JANUARY MONDAY", "2026-01-19 03:00")]
    [InlineData("0 30 1 * * ? * Europe/Berlin", "2026-01-16 01:30")]
    [InlineData("6h", "2026-01-15 18:00")]
    [InlineData("0 0 0 30 2 ?", null)]
    [InlineData("0 0 0 ? * 8#2", null)]
    [InlineData("0 0 0 * * ? 20266", null)]
    [InlineData("0 0 0 * * ? 1969", null)]
    [InlineData("0 0 0 * * ? 2027-2199", "2027-01-01 00:00")]
    [InlineData("0 0 0 * * ? 0/5", "2030-01-01 00:00")]
    [InlineData("0 */0 * * * ?", "2026-01-15 12:01")]
    [InlineData("0 0 0 1 JANL ?", "2027-01-01 00:00")]
    [InlineData("0 0 0 ? * LW", "2026-01-17 00:00")]
    [InlineData("0 0 0 ? * L-3", "2026-01-17 00:00")]
    [InlineData("0 0 0 ? * 0#1", null)]
    public void Schedule_ThatIsValid_HasItsNextRun(string schedule, string? next)
    {
        var cron = new Cron(schedule);

        Assert.Null(cron.Problem);
        Assert.Equal(next, cron.Next(Noon)?.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture));
    }

    [Theory]
    [InlineData("", "has 0 of the 6 fields")]
    [InlineData("30 1 * * *", "has 5 of the 6 fields")]
    [InlineData("0 0 0 * * *", "must have ?")]
    [InlineData("0 0 0 ? * ?", "must have ?")]
    [InlineData("0 0 0 1,L * ?", "has the day 1,L")]
    [InlineData("0 0 0 *,? * ?", "has the day *,?")]
    [InlineData("L 0 0 * * ?", "has the second L")]
    [InlineData("0 0 7/#7 * * ?", "has the hour 7/#7")]
    [InlineData("0 0 1--1 * * ?", "has the hour 1--1")]
    [InlineData("0 0 0 * , ?", "has the month ,")]
    [InlineData("0 */60 * * * ?", "has the minute */60")]
    [InlineData("0 0 1,24 * * ?", "has the hour 1,24")]
    [InlineData("0 0 0 ? * 0-5", "has the weekday 0")]
    [InlineData("0 0 0 ? * 2#1,3#1", "has the weekday 2#1,3#1")]
    [InlineData("0 0 0 * * ? 2030-2029", "has the year 2030-2029")]
    public void Schedule_ThatIsInvalid_ReportsWhyAndNeverRuns(string schedule, string problem)
    {
        var cron = new Cron(schedule);

        Assert.StartsWith(problem, cron.Problem);
        Assert.Null(cron.Next(Noon));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Schedule_WithRandomFields_NeverThrowsAndRunsOnlyLater()
    {
        string[] pieces = ["*", "?", "0", "1", "7", "31", "60", "9999", "99999999999", "-", "/", ",", "L", "W", "#", "FRI", "٣", " ", "d"];
        string[] valid = ["0 0 0 * * ? *", "0 0 0 ? * * *"];
        var random = new Random(1);
        var schedulesWithNextRun = 0;
        for (var round = 0; round < 2000; round++)
        {
            var fields = valid[round % valid.Length].Split(' ');
            fields[random.Next(fields.Length)] = string.Concat(random.GetItems(pieces, random.Next(1, 5)));
            var text = string.Join(' ', fields);
            var cron = new Cron(text);

            if (cron.Next(Noon) is not { } next) continue;
            Assert.True(cron.Problem is null && next > Noon && cron.Next(next.AddSeconds(-1)) == next, text);
            schedulesWithNextRun++;
        }
        Assert.InRange(schedulesWithNextRun, 100, 1900);
    }
}
