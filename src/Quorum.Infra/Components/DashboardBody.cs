using System.Text.Json;

namespace Quorum.Infra.Components;

/// <summary>What the CloudWatch dashboard shows: the work of the whole cluster, then a graph for each metric.</summary>
internal static class DashboardBody
{
    private const int Width = 8, Height = 6, Columns = 3, Period = 300;

    /// <param name="graphs">The dimensions are names, separated by commas.</param>
    public static string Of(InfraConfig config, IEnumerable<(string Metric, string Statistic, string Dimensions)> graphs)
    {
        // Each operation on a shard is a sample of the time that it took: see put_work in slot.sh.
        (string Title, string Expression)[] shown =
        [
            ("Shard searches a second", $"{Search("Cluster", "SearchTime", "SampleCount")} / {Period}"),
            ("Milliseconds for a shard search", Search("Cluster", "SearchTime", "Average")),
            ("Documents indexed a second, with replicas", $"{Search("Cluster", "IndexingTime", "SampleCount")} / {Period}"),
            ("Milliseconds to index a document", Search("Cluster", "IndexingTime", "Average")),
            .. graphs.Select(graph => (graph.Metric, Search(graph.Dimensions, graph.Metric, graph.Statistic))),
        ];
        return JsonSerializer.Serialize(new
        {
            widgets = shown.Select((graph, index) => new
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
            }),
        });

        // Slots come and go, and the dashboard stays the same.
        string Search(string dimensions, string metric, string statistic) =>
            $"SEARCH('{{{Observability.MetricNamespace},{dimensions}}} MetricName=\"{metric}\" Cluster=\"{config.ClusterName}\"', "
            + $"'{statistic}', {Period})";
    }
}
