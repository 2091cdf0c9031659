using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>PutMetricData and GetMetricData, with the limits of CloudWatch's API reference.</summary>
internal static class MetricCalls
{
    public const string ValidationError = "ValidationError", InvalidValueError = "InvalidParameterValueException";

    private const string MissingParameterError = "MissingRequiredParameterException",
        InvalidCombinationError = "InvalidParameterCombinationException";
    private const int MaxMetricsPerCall = 1000, MaxQueries = 500, MaxPoints = 100_800,
        MaxDimensions = 30, MaxNameLength = 255, MaxValueLength = 1024;
    private const int ReportPeriod = 300, Hour = 3600, Day = 24 * Hour;

    private static readonly PageForm PointPaging = new("MaxDatapoints", "NextToken", ValidationError, "InvalidNextToken");

    public static object? Put(AwsRequest request)
    {
        request.Refuse(InvalidValueError, "EntityMetricData");
        var (metricNamespace, now) = (request.Required("Namespace", MissingParameterError), request.World.UtcNow.ToUnixTimeSeconds());
        Require(
            !metricNamespace.StartsWith("AWS/", StringComparison.Ordinal),
            "The value AWS/ for parameter Namespace is invalid.",
            InvalidValueError);
        Require(request.Items("MetricData").Count > 0, "MetricData is required", MissingParameterError);
        Require(
            request.Items("MetricData").Count <= MaxMetricsPerCall,
            $"MetricData must not have more than {MaxMetricsPerCall} members.",
            InvalidValueError);
        // Validate all data points before storing any of them.
        var data = NestedObjects(request, "MetricData").Select(datum =>
        {
            datum.Refuse(InvalidValueError, "Values", "Counts", "StorageResolution");
            var time = (long?)(double?)datum.Body["Timestamp"] ?? now;
            Require(time >= now - 14 * Day, "The parameter Timestamp must specify a time within the past two weeks.", InvalidValueError);
            Require(
                time <= now + 2 * Hour,
                "The parameter Timestamp must specify a time no more than two hours in the future.",
                InvalidValueError);
            return (Key: Key(metricNamespace, datum, InvalidValueError), Time: time, Samples: SamplesOf(datum));
        }).ToList();
        foreach (var (key, time, samples) in data)
        {
            request.World.Get<MetricStore>().Add(key, time, samples);
            if (Math.Abs(now - time) < ReportPeriod) request.World.Get<AlarmStore>().Put(key, samples.Sum / samples.Count);
        }
        return null;
    }

    public static object Get(AwsRequest request)
    {
        request.Refuse(ValidationError, "LabelOptions");
        var (start, end) = ((long)Number(request, "StartTime", ValidationError), (long)Number(request, "EndTime", ValidationError));
        Require(start < end, "The parameter StartTime must be less than parameter EndTime.");
        var order = request.Text("ScanBy") ?? "TimestampDescending";
        Require(order is "TimestampDescending" or "TimestampAscending", $"The value {order} for parameter ScanBy is invalid.");
        var queries = NestedObjects(request, "MetricDataQueries").ToList();
        Require(queries.Count is > 0 and <= MaxQueries, $"MetricDataQueries must have 1 to {MaxQueries} members.");
        var ids = queries.ConvertAll(query => query.Required("Id", ValidationError));
        Require(ids.TrueForAll(id => Regex.IsMatch(id, @"^[a-z]\w{0,254}\z", RegexOptions.ECMAScript)), "An Id is not valid.");
        Require(ids.Distinct().Count() == ids.Count, "The values for parameter Id are not unique.");

        var all = queries.SelectMany(query => Read(query, start, end))
            .OrderBy(point => order == "TimestampAscending" ? point.Time : -point.Time).ToList();
        var (page, next) = request.Page(all, PointPaging, MaxPoints);
        var byId = page.ToLookup(point => point.Id);
        return new
        {
            MetricDataResults = ids.ConvertAll(id => new
            {
                Id = id,
                Timestamps = byId[id].Select(point => point.Time),
                Values = byId[id].Select(point => point.Value),
                StatusCode = next is null ? "Complete" : "PartialData",
            }),
            NextToken = next,
        };
    }

    private static IEnumerable<(string Id, long Time, double Value)> Read(AwsRequest query, long start, long end)
    {
        query.Refuse(ValidationError, "Expression", "Label", "ReturnData", "Period", "AccountId");
        var stat = NestedObject(query, "MetricStat");
        stat.Refuse(ValidationError, "Unit");
        var (metric, period) = (NestedObject(stat, "Metric"), (int)Number(stat, "Period", ValidationError));
        if (period is 1 or 5 or 10 or 20 or 30) throw AwsException.NotModelled("A period of less than a minute", ValidationError);
        Require(period > 0 && period % MetricStore.Minute == 0, "The parameter Period must be a multiple of 60.");
        var statistic = Samples.Statistic(stat.Required("Stat", ValidationError));
        var key = Key(metric.Required("Namespace", ValidationError), metric, ValidationError);
        // CloudWatch keeps old data at a lower resolution. A query returns nothing unless its period is a multiple of that resolution.
        var age = query.World.UtcNow.ToUnixTimeSeconds() - start;
        var resolution = age switch { > 63 * Day => Hour, > 15 * Day => ReportPeriod, _ => MetricStore.Minute };
        var found = period % resolution == 0 ? query.World.Get<MetricStore>().Read(key, start - start % resolution, end, period) : [];
        return found.Select(point => (query.Text("Id")!, point.Time, statistic(point.Samples)));
    }

    private static Samples SamplesOf(AwsRequest datum)
    {
        var isStatisticSet = datum.Body["StatisticValues"] is not null;
        Require(
            !isStatisticSet || datum.Body["Value"] is null,
            "The parameters Value and StatisticValues are mutually exclusive.",
            InvalidCombinationError);
        if (!isStatisticSet) return new(Number(datum, "Value", MissingParameterError));
        var samples = new Samples(
            StatisticValue("SampleCount"), StatisticValue("Sum"), StatisticValue("Minimum"), StatisticValue("Maximum"));
        Require(samples.Count > 0 && samples.Minimum <= samples.Maximum, "The parameter StatisticValues is invalid.", InvalidValueError);
        return samples;

        double StatisticValue(string name) => Number(NestedObject(datum, "StatisticValues"), name, MissingParameterError);
    }

    private static string Key(string metricNamespace, AwsRequest metric, string errorCode)
    {
        var name = metric.Required("MetricName", errorCode);
        var dimensions = NestedObjects(metric, "Dimensions")
            .Select(each => (Name: each.Required("Name", errorCode), Value: each.Required("Value", errorCode))).ToList();
        Require(dimensions.Count <= MaxDimensions, $"Dimensions must not have more than {MaxDimensions} members.", errorCode);
        Require(
            dimensions.Select(each => each.Name).Concat([metricNamespace, name]).All(text => text.Length <= MaxNameLength)
                && dimensions.TrueForAll(each => each.Value.Length <= MaxValueLength),
            $"A name must not be longer than {MaxNameLength} characters, nor a dimension's value longer than {MaxValueLength}.",
            errorCode);
        return Alarm.MetricKey(metricNamespace, name, dimensions);
    }

    private static double Number(AwsRequest part, string name, string codeIfMissing)
    {
        Require(part.Body[name] is not null, $"{name} is required", codeIfMissing);
        return part.Body[name] is JsonValue value && value.TryGetValue(out double number) && Math.Abs(number) <= Math.Pow(2, 360)
            ? number
            : throw new AwsException(InvalidValueError, $"The value {part.Body[name]} for parameter {name} is invalid.");
    }

    /// <summary>Wraps a nested structure as a request, so that the same methods can read its fields.</summary>
    private static AwsRequest NestedObject(AwsRequest parent, string name) =>
        parent with { Body = parent.Body[name] as JsonObject ?? throw new AwsException(ValidationError, $"{name} is required") };

    private static IEnumerable<AwsRequest> NestedObjects(AwsRequest parent, string name) =>
        parent.Items(name).Select(item => parent with { Body = item as JsonObject ?? [] });

    private static void Require(bool condition, string message, string errorCode = ValidationError)
    {
        if (!condition) throw new AwsException(errorCode, message);
    }
}
