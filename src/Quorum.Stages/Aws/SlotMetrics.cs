using System.Text.Json.Nodes;
using Quorum.Infra.Components;
using Quorum.Rollout;
using Quorum.Settings;

namespace Quorum.Aws;

/// <summary>The history of a metric that each slot reports.</summary>
internal static class SlotMetrics
{
    public const string Right = "cloudwatch:GetMetricData";

    private const int Hour = 3600;

    /// <param name="start">The beginning of an hour.</param>
    /// <returns>By slot: the highest value of each hour, or NaN where it reported none.</returns>
    public static async Task<Dictionary<string, double[]>> HourlyAsync(
        QuorumSettings settings, string metric, string[] slots, DateTimeOffset start, int hours, CancellationToken cancellation)
    {
        var values = slots.ToDictionary(slot => slot, _ => Enumerable.Repeat(double.NaN, hours).ToArray());
        var byId = slots.Index().ToDictionary(slot => Id(slot.Index), slot => values[slot.Item]);
        var asked = Request(settings.ClusterName, metric, slots, start, hours);
        for (var more = slots.Length > 0; more;)
        {
            var page = await CloudWatchCall.SendAsync(settings, "GetMetricData", asked, cancellation);
            foreach (var result in Items(page["MetricDataResults"]))
            {
                if ($"{result["StatusCode"]}" is not ("Complete" or "PartialData"))
                    throw new TransientPortException($"{Right}: {result["StatusCode"]}");
                foreach (var (time, value) in Items(result["Timestamps"]).Zip(Items(result["Values"])))
                    byId[$"{result["Id"]}"][((long)(double)time - start.ToUnixTimeSeconds()) / Hour] = (double)value;
            }
            asked["NextToken"] = (string?)page["NextToken"];
            more = $"{page["NextToken"]}".Length > 0;
        }
        return values;
    }

    public static JsonObject Request(string cluster, string metric, string[] slots, DateTimeOffset start, int hours) => new()
    {
        ["StartTime"] = start.ToUnixTimeSeconds(),
        ["EndTime"] = start.AddHours(hours).ToUnixTimeSeconds(),
        ["MetricDataQueries"] = new JsonArray([.. slots.Select((slot, index) => new JsonObject
        {
            ["Id"] = Id(index),
            ["MetricStat"] = new JsonObject
            {
                ["Period"] = Hour,
                ["Stat"] = "Maximum",
                ["Metric"] = new JsonObject
                {
                    ["Namespace"] = Observability.MetricNamespace,
                    ["MetricName"] = metric,
                    ["Dimensions"] = new JsonArray(Dimension("Cluster", cluster), Dimension("Slot", slot)),
                },
            },
        })]),
    };

    private static string Id(int index) => $"slot{index}";

    private static JsonObject Dimension(string name, string value) => new() { ["Name"] = name, ["Value"] = value };

    private static IEnumerable<JsonNode> Items(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];
}
