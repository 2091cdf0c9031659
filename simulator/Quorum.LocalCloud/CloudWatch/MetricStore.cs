using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>Stores metric history at one-minute resolution. The history is lost when the process exits.</summary>
internal sealed class MetricStore
{
    public const int Minute = 60;

    private readonly Dictionary<string, Dictionary<long, Samples>> _metrics = new(StringComparer.Ordinal);

    /// <param name="metricKey">See <see cref="Alarm.MetricKey"/>.</param>
    /// <param name="unixSeconds">The timestamp in Unix seconds, like all times in this class.</param>
    public void Add(string metricKey, long unixSeconds, Samples samples)
    {
        if (!_metrics.TryGetValue(metricKey, out var minutes)) _metrics[metricKey] = minutes = [];
        var minute = unixSeconds - unixSeconds % Minute;
        minutes[minute] = minutes.TryGetValue(minute, out var existing) ? existing.Merge(samples) : samples;
    }

    /// <returns>The periods that contain samples. Periods are aligned to the start time.</returns>
    public IEnumerable<(long Time, Samples Samples)> Read(string metricKey, long start, long end, int period) =>
        from minute in _metrics.GetValueOrDefault(metricKey) ?? []
        where start <= minute.Key && minute.Key < end
        group minute.Value by minute.Key - (minute.Key - start) % period into periodSamples
        select (periodSamples.Key, periodSamples.Aggregate((all, next) => all.Merge(next)));
}

/// <summary>The statistics that CloudWatch stores for a metric's values.</summary>
internal readonly record struct Samples(double Count, double Sum, double Minimum, double Maximum)
{
    public Samples(double value) : this(1, value, value, value)
    {
    }

    public Samples Merge(Samples other) =>
        new(Count + other.Count, Sum + other.Sum, Math.Min(Minimum, other.Minimum), Math.Max(Maximum, other.Maximum));

    public static Func<Samples, double> Statistic(string name) => name switch
    {
        "SampleCount" => samples => samples.Count,
        "Sum" => samples => samples.Sum,
        "Average" => samples => samples.Sum / samples.Count,
        "Minimum" => samples => samples.Minimum,
        "Maximum" => samples => samples.Maximum,
        _ => throw AwsException.NotModelled($"The statistic {name}", MetricCalls.ValidationError),
    };
}
