using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Settings;

namespace Quorum.Clients.Aws;

/// <summary>Reads the cluster's CloudWatch alarms that are firing now.</summary>
internal static class FiringAlarms
{
    /// <summary>CloudWatch's maximum page size. One page is enough, because nobody would read a longer list.</summary>
    private const int Most = 100;

    /// <returns>The first line of each firing alarm's description, which refers to the relevant page of the manual.</returns>
    public static async Task<IReadOnlyList<string>> ReadAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        var request = new JsonObject { ["AlarmNamePrefix"] = $"{settings.ClusterName}/", ["StateValue"] = "ALARM", ["MaxRecords"] = Most };
        var response = await CloudWatchCall.SendAsync(settings, "DescribeAlarms", request, cancellation);
        return [.. response["MetricAlarms"]!.AsArray().Select(alarm => Describe(alarm!)).Distinct().Order(StringComparer.Ordinal)];
    }

    // When metrics stop arriving, every alarm on those metrics fires. Report the missing data instead of each alarm's description.
    private static string Describe(JsonNode alarm) =>
        $"{alarm["StateReason"]}".Contains("no datapoints were received", StringComparison.Ordinal)
            ? $"{$"{alarm["AlarmName"]}".Split('/')[^2]} is silent (it sends no metrics): {Advice.Docs("alarms")}"
            : $"{alarm["AlarmDescription"]}".Split('\n')[0].Replace(AlarmText.OrSilent, "", StringComparison.Ordinal);
}
