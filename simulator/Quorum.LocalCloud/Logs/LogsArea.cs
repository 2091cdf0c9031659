using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Logs;

/// <summary>CloudWatch Logs on the wire: what the pipeline writes and reads. Groups come with the applied graph.</summary>
internal static class LogsArea
{
    private const string Target = "Logs_20140328", Invalid = "InvalidParameterException";
    private const int MaxEvents = 10_000;
    private const long EarliestStartOfNewestFirst = 1_704_067_200_000;

    public static void Map(World world, AwsOperations operations)
    {
        var store = new LogStore(world);
        world.Set(store);
        world.State.Add(store);
        operations.AddService(Target, "logs", r => [new($"logs:{r.Operation}", Arn(r))]);
        operations.Add(Target, "CreateLogStream", r =>
        {
            Group(r);
            return store.CreateStream(Named(r, "logGroupName"), Named(r, "logStreamName"))
                ? null
                : throw new AwsException("ResourceAlreadyExistsException", "The specified log stream already exists");
        });
        operations.Add(Target, "PutLogEvents", r =>
        {
            if (!Group(r).ContainsKey(Named(r, "logStreamName"))) throw Missing("log stream");
            var events = r.Items("logEvents").Select(e => (At: (long)e!["timestamp"]!, Text: (string)e["message"]!)).ToList();
            if (events.Count == 0) throw new AwsException(Invalid, "logEvents must have at least one element.");
            if (events.Zip(events.Skip(1)).Any(pair => pair.First.At > pair.Second.At))
                throw new AwsException(Invalid, "Log events in a single PutLogEvents request must be in chronological order.");
            store.Append(Named(r, "logGroupName"), Named(r, "logStreamName"), events);
            return null;
        });
        operations.Add(Target, "GetLogEvents", r =>
        {
            r.Refuse(Invalid, "startTime", "endTime");
            if (r.Flag("startFromHead")) throw AwsException.NotModelled("GetLogEvents with startFromHead", Invalid);
            var stream = Group(r).GetValueOrDefault(Named(r, "logStreamName")) ?? throw Missing("log stream");
            var (page, next) = r.Page(Enumerable.Reverse(stream.Events).ToList(), PageForm.Logs, MaxEvents);
            return new
            {
                events = page.Reverse().Select(e => new { timestamp = e.Timestamp, message = e.Message, ingestionTime = e.IngestedAt }),
                nextBackwardToken = next ?? $"{stream.Events.Count}",
            };
        });
        operations.Add(Target, "FilterLogEvents", r =>
        {
            var pattern = r.Text("filterPattern")?.Trim().Trim('"') ?? "";
            var (names, prefix) = (r.Texts("logStreamNames"), r.Text("logStreamNamePrefix") ?? "");
            var (start, end) = ((long?)r.Body["startTime"] ?? long.MinValue, (long?)r.Body["endTime"] ?? long.MaxValue);
            var hits =
                from stream in Group(r)
                where (names.Count == 0 || names.Contains(stream.Key)) && stream.Key.StartsWith(prefix, StringComparison.Ordinal)
                from e in stream.Value.Events
                where e.Timestamp >= start && e.Timestamp < end && e.Message.Contains(pattern, StringComparison.Ordinal)
                orderby e.Timestamp
                select new
                {
                    timestamp = e.Timestamp,
                    message = e.Message,
                    ingestionTime = e.IngestedAt,
                    logStreamName = stream.Key,
                    eventId = $"{e.Timestamp}/{stream.Key}",
                };
            var isNewestFirst = (bool?)r.Body["startFromHead"] == false;
            if (isNewestFirst && start < EarliestStartOfNewestFirst)
                throw new AwsException(Invalid, "startFromHead=false needs a startTime on or after Jan 1, 2024 00:00:00 UTC.");

            var (events, nextToken) = r.Page((isNewestFirst ? hits.Reverse() : hits).ToList(), PageForm.Logs, MaxEvents);
            return new { events, nextToken, searchedLogStreams = Array.Empty<object>() };
        });

        SortedDictionary<string, LogStream> Group(AwsRequest r) =>
            store.Groups.GetValueOrDefault(Named(r, "logGroupName")) ?? throw Missing("log group");
    }

    private static string Named(AwsRequest request, string member) => request.Required(member, Invalid);

    private static AwsException Missing(string what) => new("ResourceNotFoundException", $"The specified {what} does not exist.");

    // The ARN of a group itself ends in an empty stream name, as CloudWatch Logs shows it in a refusal.
    private static string Arn(AwsRequest r) =>
        $"arn:aws:logs:{r.Region}:{World.Account}:log-group:{r.Text("logGroupName")}:log-stream:{r.Text("logStreamName")}";
}
