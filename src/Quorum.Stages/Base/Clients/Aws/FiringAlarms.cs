using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Clients.Aws;

/// <summary>Reads the cluster's CloudWatch alarms that are firing now.</summary>
internal static class FiringAlarms
{
    /// <summary>CloudWatch's maximum page size. One page is enough, because nobody would read a longer list.</summary>
    private const int MaxRecords = 100;

    /// <returns>The first line of each firing alarm's description, which refers to the relevant page of the manual.</returns>
    public static async Task<IReadOnlyList<FiringAlarm>> ReadAsync(QuorumSettings settings, IClock clock, CancellationToken cancellation)
    {
        var request = new JsonObject
        {
            ["AlarmNamePrefix"] = $"{settings.ClusterName}/",
            ["StateValue"] = "ALARM",
            ["MaxRecords"] = MaxRecords
        };
        var response = await CloudWatchCall.SendAsync(settings, clock, "DescribeAlarms", request, cancellation);
        var alarms = response["MetricAlarms"]!.AsArray().Select(alarm => Describe(alarm!));
        return [.. alarms.Distinct().OrderBy(alarm => alarm.Text, StringComparer.Ordinal)];
    }

    // When metrics stop arriving, every alarm on those metrics fires. Report the missing data instead of each alarm's description.
    private static FiringAlarm Describe(JsonNode alarm)
    {
        if (!$"{alarm["StateReason"]}".Contains("no datapoints were received", StringComparison.Ordinal))
            return new($"{alarm["AlarmDescription"]}".Split('\n')[0].Replace(AlarmText.MissingDataSuffix, "", StringComparison.Ordinal));

        var source = $"{alarm["AlarmName"]}".Split('/')[^2];
        return new($"{source} is silent (it sends no metrics): {Advice.Docs("alarms")}", source);
    }
}

/// <param name="SilentSource">The slot or other source whose metrics are missing. Null if a metric's value raised the alarm.</param>
internal sealed record FiringAlarm(string Text, string? SilentSource = null);
