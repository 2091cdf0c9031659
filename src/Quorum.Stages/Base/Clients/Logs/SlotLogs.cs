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
    /// <summary>
    /// How far back to search for the latest log lines. The shortest period is tried first, because CloudWatch returns the oldest lines
    /// first and the entire period must be read.
    /// </summary>
    private static readonly TimeSpan[] SearchWindows =
        [TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(1), TimeSpan.FromHours(6), TimeSpan.FromDays(2)];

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
    /// <param name="period">How far to look back. Null for one hour.</param>
    /// <exception cref="StageException">The log group cannot be read.</exception>
    public async Task<IReadOnlyList<LogLine>> LastAsync(string? slot, int lines, CancellationToken cancellation, TimeSpan? period = null)
    {
        IReadOnlyList<LogLine> found = [];
        var longest = period ?? TimeSpan.FromHours(1);
        foreach (var window in SearchWindows.Where(shorter => shorter < longest).Append(longest))
        {
            found = await LastInWindowAsync(window, slot, lines, cancellation);
            if (found.Count >= lines) break;
        }

        return found;
    }

    private async Task<IReadOnlyList<LogLine>> LastInWindowAsync(TimeSpan window, string? slot, int lines, CancellationToken cancellation)
    {
        var found = new Queue<LogLine>();
        var request = new FilterLogEventsRequest
        {
            LogGroupName = group,
            LogStreamNamePrefix = slot is null ? null : $"{slot}/",
            StartTime = (clock.Now - window).ToUnixTimeMilliseconds(),
        };
        try
        {
            // An empty page with a token is not the end: CloudWatch searches the group piece by piece.
            for (var page = 0; page < MaxSearchPages; page++)
            {
                var response = await logs.FilterLogEventsAsync(request, cancellation);
                foreach (var each in response.Events ?? [])
                {
                    found.Enqueue(
                        new LogLine(
                            DateTimeOffset.FromUnixTimeMilliseconds(each.Timestamp ?? 0),
                            each.LogStreamName ?? "",
                            (each.Message ?? "").TrimEnd()));
                    if (found.Count > lines) found.Dequeue();
                }
                if (string.IsNullOrEmpty(response.NextToken)) return [.. found];
                request.NextToken = response.NextToken;
            }
        }
        catch (AmazonCloudWatchLogsException refused)
        {
            throw new StageException(
                $"The log group {group} could not be read: {refused.Message}",
                $"check that you have the permission logs:FilterLogEvents; if the group does not exist, create it: {Advice.ProvisionInfra}",
                refused);
        }
        throw new StageException(
            $"Quorum could not read the newest lines of the log group {group}. CloudWatch returns the oldest lines first, "
                + $"and the last {Words.RoundedDuration(window)} of logs exceed Quorum's limit of {MaxSearchPages} result pages.",
            slot is null ? $"choose a slot: {Advice.Logs.With("--logs-of", "SLOT")}" : "read the logs in the CloudWatch console");
    }
}
