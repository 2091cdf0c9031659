using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Clients.Aws;

/// <summary>Reads the history of a metric that each slot reports.</summary>
internal static class SlotMetrics
{
    public const string Permission = "cloudwatch:GetMetricData";

    private const int SecondsPerHour = 3600;

    /// <param name="start">The start of the period, which must be on the hour.</param>
    /// <returns>For each slot, the maximum of each hour, or NaN for an hour without data.</returns>
    public static async Task<Dictionary<string, double[]>> ReadHourlyMaximaAsync(
        QuorumSettings settings,
        IClock clock,
        string metric,
        string[] slots,
        DateTimeOffset start,
        int hours,
        CancellationToken cancellation)
    {
        var values = slots.ToDictionary(slot => slot, _ => Enumerable.Repeat(double.NaN, hours).ToArray());
        var valuesByQueryId = slots.Index().ToDictionary(slot => Id(slot.Index), slot => values[slot.Item]);
        var request = Request(settings.ClusterName, metric, slots, start, hours);

        var hasMore = slots.Length > 0;
        while (hasMore)
        {
            var page = await CloudWatchCall.SendAsync(settings, clock, "GetMetricData", request, cancellation);
            foreach (var result in Items(page["MetricDataResults"])) CopyValues(result, start, valuesByQueryId);

            var nextToken = (string?)page["NextToken"];
            request["NextToken"] = nextToken;
            hasMore = !string.IsNullOrEmpty(nextToken);
        }

        return values;
    }

    public static JsonObject Request(string cluster, string metric, string[] slots, DateTimeOffset start, int hours)
    {
        var queries = slots.Select((slot, index) => Query(Id(index), cluster, metric, slot));
        return new()
        {
            ["StartTime"] = start.ToUnixTimeSeconds(),
            ["EndTime"] = start.AddHours(hours).ToUnixTimeSeconds(),
            ["MetricDataQueries"] = new JsonArray([.. queries]),
        };
    }

    private static void CopyValues(JsonNode result, DateTimeOffset start, Dictionary<string, double[]> valuesByQueryId)
    {
        var status = $"{result["StatusCode"]}";
        if (status is not ("Complete" or "PartialData")) throw new TransientPortException($"{Permission}: {status}");

        var id = $"{result["Id"]}";
        foreach (var (time, value) in Items(result["Timestamps"]).Zip(Items(result["Values"])))
        {
            var secondsSinceStart = (long)(double)time - start.ToUnixTimeSeconds();
            valuesByQueryId[id][secondsSinceStart / SecondsPerHour] = (double)value;
        }
    }

    private static JsonObject Query(string id, string cluster, string metric, string slot) => new()
    {
        ["Id"] = id,
        ["MetricStat"] = new JsonObject
        {
            ["Period"] = SecondsPerHour,
            ["Stat"] = "Maximum",
            ["Metric"] = new JsonObject
            {
                ["Namespace"] = Observability.MetricNamespace,
                ["MetricName"] = metric,
                ["Dimensions"] = new JsonArray(Dimension("Cluster", cluster), Dimension("Slot", slot)),
            },
        },
    };

    private static string Id(int index) => $"slot{index}";

    private static JsonObject Dimension(string name, string value) => new() { ["Name"] = name, ["Value"] = value };

    private static IEnumerable<JsonNode> Items(JsonNode? list) => list?.AsArray().OfType<JsonNode>() ?? [];
}
