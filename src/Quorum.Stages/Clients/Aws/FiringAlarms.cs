using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Settings;

namespace Quorum.Clients.Aws;

/// <summary>What CloudWatch's alarms of the cluster say now.</summary>
internal static class FiringAlarms
{
    /// <summary>As many as CloudWatch tells at once. Nobody reads more.</summary>
    private const int Most = 100;

    /// <returns>The first line of each, which names the page that helps; empty when none fires.</returns>
    public static async Task<IReadOnlyList<string>> ReadAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        var asked = new JsonObject { ["AlarmNamePrefix"] = $"{settings.ClusterName}/", ["StateValue"] = "ALARM", ["MaxRecords"] = Most };
        var answer = await CloudWatchCall.SendAsync(settings, "DescribeAlarms", asked, cancellation);
        return [.. answer["MetricAlarms"]!.AsArray().Select(alarm => Say(alarm!)).Distinct().Order(StringComparer.Ordinal)];
    }

    // Who is silent raises all of its alarms, and nothing of what they say is known then.
    private static string Say(JsonNode alarm) =>
        $"{alarm["StateReason"]}".Contains("no datapoints were received", StringComparison.Ordinal)
            ? $"{$"{alarm["AlarmName"]}".Split('/')[^2]} is silent: {Advice.Docs("alarms")}"
            : $"{alarm["AlarmDescription"]}".Split('\n')[0].Replace(AlarmText.OrSilent, "", StringComparison.Ordinal);
}
