using Amazon.CloudWatchLogs;
using Amazon.CloudWatchLogs.Model;
using Quorum.Base.Clients.Logs;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Clients.Logs;

public sealed class SlotLogsTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ManualClock _clock = new();
    private readonly List<(string? Token, string? Prefix)> _asked = [];

    [Fact]
    public async Task Last_EmptyPageWithATokenInBetween_ReadsOnAndKeepsTheNewest()
    {
        var (lines, areAll) = await Logs(
            new() { Events = [Line(3, "es-b1/elasticsearch/t2", "three")], NextToken = "1" },
            new() { Events = [], NextToken = "2" },
            new() { Events = [Line(2, "es-a1/elasticsearch/t1", "two\n"), Line(1, "es-a1/elasticsearch/t1", "one")], NextToken = "3" })
            .LastAsync(null, 2, Hour, default);
        Assert.False(areAll);
        Assert.Equal([("es-a1", "two"), ("es-b1", "three")], lines.Select(line => (line.Slot, line.Text)));
        Assert.Equal([null, "1", "2"], _asked.Select(page => page.Token));
    }

    [Fact]
    public async Task Last_OneSlot_AsksForItsStreamsOnly()
    {
        Assert.Empty((await Logs(new FilterLogEventsResponse()).LastAsync("es-a1", 2, Hour, default)).Lines);
        // es-a1 and not es-a10.
        Assert.Equal(["es-a1/"], _asked.Select(each => each.Prefix).Distinct());
    }

    [Fact]
    public async Task Last_OfAPeriodWithEndlessPages_AreTheLinesThatWereFound()
    {
        var client = Scripted.Client<IAmazonCloudWatchLogs>(asked =>
            asked is FilterLogEventsRequest { NextToken: null, StartFromHead: false }
                ? new FilterLogEventsResponse { Events = [Line(0, "es-a1/", "newest")], NextToken = "more" }
                : new FilterLogEventsResponse { NextToken = "more" });

        var (lines, areAll) = await new SlotLogs(client, "/quorum/q/elasticsearch", _clock).LastAsync(null, 20, Hour, default);

        Assert.Equal(("newest", false), (Assert.Single(lines).Text, areAll));
    }

    [Fact]
    public async Task Last_GroupIsMissing_SaysWhichAndWhatToDo()
    {
        var failed = await Assert.ThrowsAsync<StageException>(() => Logs().LastAsync(null, 2, Hour, default));
        Assert.Contains("/quorum/q/elasticsearch", failed.Message);
        Assert.Contains("logs:FilterLogEvents", failed.Remedy.ToString());
    }

    private FilteredLogEvent Line(int second, string stream, string text) =>
        new() { Timestamp = (_clock.Now + TimeSpan.FromSeconds(second)).ToUnixTimeMilliseconds(), LogStreamName = stream, Message = text };

    /// <summary>Answers page by page; without pages the group does not exist.</summary>
    private SlotLogs Logs(params FilterLogEventsResponse[] pages)
    {
        var client = Scripted.Client<IAmazonCloudWatchLogs>(asked =>
        {
            var request = (FilterLogEventsRequest)asked;
            _asked.Add((request.NextToken, request.LogStreamNamePrefix));
            return pages.Length == 0 ? throw new ResourceNotFoundException(
                "The specified log group does not exist.") : pages[(_asked.Count - 1) % pages.Length];
        });
        return new SlotLogs(client, "/quorum/q/elasticsearch", _clock);
    }
}
