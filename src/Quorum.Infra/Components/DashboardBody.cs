using System.Text.Json;

namespace Quorum.Infra.Components;

/// <summary>What the CloudWatch dashboard shows: a graph for each metric, the cluster's own first.</summary>
internal static class DashboardBody
{
    private const int Width = 8, Height = 6, Columns = 3, Period = 300;

    /// <param name="graphs">The dimensions are names, separated by commas.</param>
    public static string Of(InfraConfig config, IEnumerable<(string Metric, string Statistic, string Dimensions)> graphs)
    {
        return JsonSerializer.Serialize(new
        {
            widgets = graphs.Select((graph, index) => new
            {
                type = "metric", x = index % Columns * Width, y = index / Columns * Height, width = Width, height = Height,
                properties = new
                {
                    title = graph.Metric, region = config.Region, period = Period, view = "timeSeries",
                    metrics = new[] { new[] { new { expression = Search(graph.Dimensions, graph.Metric, graph.Statistic) } } },
                },
            }),
        });

        // Slots come and go, and the dashboard stays the same.
        string Search(string dimensions, string metric, string statistic) =>
            $"SEARCH('{{{Observability.MetricNamespace},{dimensions}}} MetricName=\"{metric}\" Cluster=\"{config.ClusterName}\"', "
            + $"'{statistic}', {Period})";
    }
}
