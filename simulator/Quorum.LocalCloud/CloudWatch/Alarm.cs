using System.Text.Json.Nodes;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>An alarm of the applied graph, with the words that CloudWatch has for its settings.</summary>
/// <param name="Seconds">Length of a period.</param>
internal sealed record Alarm(
    string Name, string Description, string Metric, string Statistic, string Comparison, double Threshold, int Seconds, int Periods,
    string Missing)
{
    /// <summary>How often the slots report.</summary>
    private const int ReportSeconds = 300;

    /// <summary>The topics that hear when it fires.</summary>
    public IReadOnlyList<string> AlarmActions { get; init; } = [];

    /// <summary>The topics that hear when it ends.</summary>
    public IReadOnlyList<string> OkActions { get; init; } = [];

    /// <param name="inputs">Of the graph's resource.</param>
    public static Alarm Read(string name, JsonObject inputs)
    {
        var dimensions = (inputs["dimensions"] as JsonObject ?? []).Select(each => (each.Key, $"{each.Value}"));
        return new(
            name, $"{inputs["alarmDescription"]}", MetricKey($"{inputs["namespace"]}", $"{inputs["metricName"]}", dimensions),
            $"{inputs["statistic"]}", $"{inputs["comparisonOperator"]}", Number("threshold"), (int)Number("period"),
            (int)Number("evaluationPeriods"), $"{inputs["treatMissingData"] ?? "missing"}")
        {
            AlarmActions = Texts("alarmActions"),
            OkActions = Texts("okActions"),
        };

        string[] Texts(string input) => [.. (inputs[input] as JsonArray ?? []).Select(each => $"{each}")];

        double Number(string input) => (double?)inputs[input] ?? throw new FormatException($"alarm {name} has no {input}");
    }

    public static string MetricKey(string space, string name, IEnumerable<(string Name, string Value)> dimensions) =>
        $"{space}/{name} {string.Join(',', dimensions.Order().Select(each => $"{each.Name}={each.Value}"))}";

    /// <summary><c>OK</c>, <c>ALARM</c> or <c>INSUFFICIENT_DATA</c>.</summary>
    /// <param name="reports">The last ones, the newest at the end; each has the values by metric.</param>
    public string Judge(IReadOnlyList<IReadOnlyDictionary<string, double>> reports)
    {
        var (each, periods) = (ReportsOfAPeriod, PeriodsOfReports);
        var breaches = Enumerable.Range(0, periods)
            .Select(period => Math.Max(0, reports.Count - period * each))
            .Select(end => Breaches(reports.Take(end).Skip(end - each)))
            .ToList();
        return breaches.TrueForAll(breach => breach is null) ? "INSUFFICIENT_DATA" : breaches.Contains(false) ? "OK" : "ALARM";
    }

    /// <summary>Why it is in its state, as CloudWatch says it.</summary>
    public string Explain(IReadOnlyList<IReadOnlyDictionary<string, double>> reports) =>
        reports.TakeLast(ReportsOfAPeriod * PeriodsOfReports).Any(report => report.ContainsKey(Metric))
            ? $"Threshold Crossed: {Periods} datapoints were compared with the threshold ({Threshold:0.0})."
            : $"Threshold Crossed: no datapoints were received for {Periods} periods and {Periods} missing datapoints were treated as "
                + $"[{char.ToUpperInvariant(Missing[0])}{Missing[1..]}].";

    // A period shorter than a report's would be empty now and then.
    private int ReportsOfAPeriod => Math.Max(1, Seconds / ReportSeconds);

    private int PeriodsOfReports => Seconds >= ReportSeconds ? Periods : (int)Math.Ceiling((double)Periods * Seconds / ReportSeconds);

    /// <summary>Null when nothing is known.</summary>
    private bool? Breaches(IEnumerable<IReadOnlyDictionary<string, double>> period)
    {
        var values = period.Where(report => report.ContainsKey(Metric)).Select(report => report[Metric]).ToList();
        if (values.Count == 0) return Missing switch { "breaching" => true, "notBreaching" => false, _ => null };
        var value = Statistic switch { "Sum" => values.Sum(), "Minimum" => values.Min(), "Average" => values.Average(), _ => values.Max() };
        return Comparison == "LessThanThreshold" ? value < Threshold : value > Threshold;
    }
}
