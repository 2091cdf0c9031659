using Amazon.CloudWatchLogs;
using Amazon.CloudWatchLogs.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Logs;

/// <param name="Stream">The log stream name in the form slot/container/task, such as <c>es-a1/elasticsearch/…</c>.</param>
internal sealed record LogLine(DateTimeOffset At, string Stream, string Text)
{
    public string Slot => Stream.Split('/')[0];
}

/// <summary>Reads the slots' latest log lines from CloudWatch Logs.</summary>
internal sealed class SlotLogs(IAmazonCloudWatchLogs logs, string group, IClock clock)
{
    private const int MaxPages = 50, TailLines = 200, MaxSearchPages = 500;

    /// <summary>CloudWatch refuses to return the newest lines first for a period that begins earlier.</summary>
    private static readonly DateTimeOffset EarliestStart = new(2024, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Returns the last log lines of one task, oldest first.</summary>
    internal async Task<IReadOnlyList<string>> TailAsync(string stream, CancellationToken cancellation)
    {
        var lines = new List<string>();
        var request = new GetLogEventsRequest { LogGroupName = group, LogStreamName = stream, Limit = TailLines };
        for (var page = 0; page < MaxPages && lines.Count < TailLines; page++)
        {
            var response =
                await AwsFailures.Classify("logs:GetLogEvents", () => logs.GetLogEventsAsync(request, cancellation), cancellation);
            lines.InsertRange(0, (response.Events ?? []).Select(each => each.Message));
            // An empty page does not mean that the start of the stream was reached. Only an unchanged token does.
            if (response.NextBackwardToken == request.NextToken) break;
            request.NextToken = response.NextBackwardToken;
        }
        return lines;
    }

    /// <summary>Returns true if IAM denies reading the logs. IAM decides before the stream is looked up, so any name will do.</summary>
    internal Task<bool> AreDeniedAsync(CancellationToken cancellation) => AwsFailures.OrElse(
        failure => failure.InnerException is AmazonCloudWatchLogsException { ErrorCode: "AccessDeniedException" }, async () =>
    {
        await TailAsync("any", cancellation);
        return false;
    });

    /// <param name="slot">Null for all slots.</param>
    /// <param name="lines">The maximum number of lines to return.</param>
    /// <returns>The newest lines, oldest first, and whether they are all lines of the period.</returns>
    /// <exception cref="StageException">The log group cannot be read.</exception>
    public async Task<(List<LogLine> Lines, bool AreAll)> LastAsync(
        string? slot, int lines, TimeSpan period, CancellationToken cancellation)
    {
        var found = new List<FilteredLogEvent>();
        var request = new FilterLogEventsRequest
        {
            LogGroupName = group,
            LogStreamNamePrefix = slot is null ? null : $"{slot}/",
            StartTime = Math.Max((clock.Now - period).ToUnixTimeMilliseconds(), EarliestStart.ToUnixTimeMilliseconds()),
            StartFromHead = false,
        };
        try
        {
            // An empty page with a token is not the end: CloudWatch searches the group piece by piece.
            for (var page = 0; page < MaxSearchPages && found.Count <= lines; page++)
            {
                var response = await logs.FilterLogEventsAsync(request, cancellation);
                found.AddRange(response.Events ?? []);
                request.NextToken = response.NextToken;
                if (string.IsNullOrEmpty(response.NextToken)) break;
            }
        }
        catch (AmazonCloudWatchLogsException refused)
        {
            throw new StageException(
                $"The log group {group} could not be read: {refused.Message}",
                $"check that you have the permission logs:FilterLogEvents; if the group does not exist, create it: {Advice.ProvisionInfra}",
                refused);
        }

        var newest =
            from each in found.Take(lines).Reverse()
            let time = DateTimeOffset.FromUnixTimeMilliseconds(each.Timestamp ?? 0)
            select new LogLine(time, each.LogStreamName ?? "", (each.Message ?? "").TrimEnd());
        return ([.. newest], found.Count <= lines && string.IsNullOrEmpty(request.NextToken));
    }
}
