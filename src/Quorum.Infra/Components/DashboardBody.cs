using System.Text.Json;

namespace Quorum.Infra.Components;

/// <summary>Lays out the CloudWatch dashboard: cluster-wide search and indexing first, then a graph for each metric.</summary>
internal static class DashboardBody
{
    private const int Width = 8, Height = 6, Columns = 3, Period = 300;

    /// <param name="graphs">The metrics to graph. Each has a comma-separated list of dimension names.</param>
    public static string Of(
        InfraConfig config, IEnumerable<(string Metric, string Statistic, string Dimensions)> graphs)
    {
        // In the SearchTime and IndexingTime metrics, SampleCount is the number of shard operations and Average is their mean duration. The
        // function put_work in report.sh publishes both metrics.
        (string Title, string Expression)[] allGraphs =
        [
            ("Shard searches a second", $"{SearchExpression("Cluster", "SearchTime", "SampleCount")} / {Period}"),
            ("Milliseconds for a shard search", SearchExpression("Cluster", "SearchTime", "Average")),
            ("Documents indexed a second, with replicas",
                $"{SearchExpression("Cluster", "IndexingTime", "SampleCount")} / {Period}"),
            ("Milliseconds to index a document", SearchExpression("Cluster", "IndexingTime", "Average")),
            .. graphs.Select(graph => (graph.Metric, SearchExpression(graph.Dimensions, graph.Metric, graph.Statistic))),
        ];

        var widgets = allGraphs.Select((graph, index) => new
        {
            type = "metric",
            x = index % Columns * Width,
            y = index / Columns * Height,
            width = Width,
            height = Height,
            properties = new
            {
                title = graph.Title,
                region = config.Region,
                period = Period,
                view = "timeSeries",
                metrics = new[] { new[] { new { expression = graph.Expression } } },
            },
        });
        return JsonSerializer.Serialize(new { widgets });

        // A search expression finds the slots dynamically, so the dashboard does not change when slots are added or removed.
        string SearchExpression(string dimensions, string metric, string statistic) =>
            $"SEARCH('{{{Observability.MetricNamespace},{dimensions}}} "
            + $"MetricName=\"{metric}\" Cluster=\"{config.ClusterName}\"', '{statistic}', {Period})";
    }
}
