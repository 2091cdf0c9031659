using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Features.Alarms;

/// <summary>
/// Raises the test alarm. CloudWatch then publishes to the topic as it does for a real alarm, which tests the topic's policy and KMS key.
/// Publishing a message directly would test neither.
/// </summary>
internal sealed class TestAlarm(AwsClients aws, string name, IClock clock, CancellationToken cancellation)
{
    private const string SuccessMessage = "Successfully executed action";

    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(2), PollInterval = TimeSpan.FromSeconds(1);

    /// <returns>The topics that accepted the message.</returns>
    /// <exception cref="StageException">The alarm does not exist, or a topic did not accept the message.</exception>
    public async Task<IReadOnlyList<string>> RaiseAsync()
    {
        var alarm = await FindAsync();
        var topics = Items(alarm, "AlarmActions").Select(action => $"{action}").ToList();
        if (topics.Count == 0 || (bool?)alarm["ActionsEnabled"] == false)
        {
            throw new StageException(
                $"The alarm {name} notifies nobody, because its actions were removed or disabled by hand.",
                Advice.ProvisionInfra);
        }

        // CloudWatch notifies only on a state change, and the alarm may still be raised from the previous test.
        if ($"{alarm["StateValue"]}" == "ALARM") await SetStateAsync("OK", "Another test begins.");

        var time = clock.Now.UtcDateTime.ToString("O", CultureInfo.InvariantCulture);
        var reason = $"Sent by TestAlarm at {time}.";
        await SetStateAsync("ALARM", reason);

        var reports = await WaitForReportsAsync(reason, topics);
        var failures = reports.FindAll(report => !report.StartsWith(SuccessMessage, StringComparison.Ordinal));
        if (failures.Count == 0) return topics;

        throw new StageException(
            $"CloudWatch could not send the alarm {name}: {string.Join('\n', failures)}",
            $"check that the topic exists, and that its policy and its KMS key allow CloudWatch to publish: {Advice.Docs("alarms")}");
    }

    private async Task<JsonNode> FindAsync()
    {
        var response = await CallAsync("DescribeAlarms", new() { ["AlarmNamePrefix"] = name });
        return Items(response, "MetricAlarms").Find(alarm => $"{alarm["AlarmName"]}" == name)
            ?? throw new StageException(
                $"There is no alarm {name}. Quorum deploys the test alarm only when the alarms have a recipient.",
                $"set \"alarmEmails\" or \"alarmTopicArn\" in InfraOptions, then run {Advice.DeployNewOption}");
    }

    private Task<JsonNode> SetStateAsync(string state, string reason) =>
        CallAsync("SetAlarmState", new() { ["AlarmName"] = name, ["StateValue"] = state, ["StateReason"] = reason });

    /// <returns>The result that CloudWatch reports for each topic.</returns>
    private async Task<List<string>> WaitForReportsAsync(string reason, List<string> topics)
    {
        var wait = new Wait("CloudWatch to send the alarm", TimeLimit, PollInterval, clock);
        await foreach (var _ in wait.PollsAsync(cancellation))
        {
            var actions = await ActionsSinceRaisedAsync(reason);
            var reports = topics
                .Select(topic => actions.Find(action => action.Split(' ', '.').Contains(topic)))
                .OfType<string>()
                .ToList();
            if (reports.Count == topics.Count) return reports;
        }

        throw new StageException(
            $"The alarm {name} was raised, but CloudWatch has not reported sending it after {Words.RoundedDuration(TimeLimit)}.",
            $"read the alarm's history in the CloudWatch console, then {Advice.Rerun}");
    }

    /// <summary>
    /// Returns the alarm's actions since this test raised the alarm. Only CloudWatch's timestamps are compared, because a wrong local clock
    /// could otherwise include the actions of an earlier test.
    /// </summary>
    private async Task<List<string>> ActionsSinceRaisedAsync(string reason)
    {
        var request = new JsonObject { ["AlarmName"] = name, ["ScanBy"] = "TimestampDescending" };
        var history = Items(await CallAsync("DescribeAlarmHistory", request), "AlarmHistoryItems")
            .ToLookup(item => $"{item["HistoryItemType"]}");
        var stateChange = history["StateUpdate"]
            .LastOrDefault(item => $"{item["HistoryData"]}".Contains(reason, StringComparison.Ordinal));
        if (stateChange is null) return [];

        var laterActions = history["Action"].Where(item => TimeOf(item) >= TimeOf(stateChange));
        return [.. laterActions.Select(item => $"{item["HistorySummary"]}")];
    }

    private Task<JsonNode> CallAsync(string operation, JsonObject request) => AwsFailures.Explain(
        $"The alarm {name} could not be tested",
        $"cloudwatch:{operation}",
        () => CloudWatchCall.SendAsync(aws.SigningClient, operation, request, cancellation));

    private static double TimeOf(JsonNode item) => (double)item["Timestamp"]!;

    private static List<JsonNode> Items(JsonNode parent, string list) =>
        [.. (parent[list] as JsonArray ?? []).OfType<JsonNode>()];
}
