using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Features.Capacity;

/// <summary>
/// Creates capacity forecasts from the nodes' disk usage, its history in CloudWatch and the price of volumes. A forecast reports any input
/// that could not be read.
/// </summary>
internal sealed class CapacityReader(QuorumSettings settings, IClock clock, InfraOutputs infra)
{
    private const int MaxSlotsNamed = 3;

    /// <summary>
    /// Forecasts are cached by tier and hour, because CloudWatch bills each query and <c>Status --watch</c> polls every two seconds.
    /// </summary>
    private readonly Dictionary<(string Tier, DateTimeOffset Hour), TierForecast> _forecasts = [];
    private Prices? _prices;

    public async Task<IReadOnlyList<TierCapacity>> ReadAsync(
        IReadOnlyList<NodeStats> nodes, ClusterSettings? clusterSettings, CancellationToken cancellation)
    {
        var wholeHours = clock.Now.UtcTicks / TimeSpan.TicksPerHour;
        var hour = new DateTimeOffset(wholeHours * TimeSpan.TicksPerHour, TimeSpan.Zero);

        List<TierCapacity> capacities = [];
        HashSet<string> toldReasons = [];
        foreach (var tier in Tier.Of(infra, nodes, DiskWatermark.Low(clusterSettings)))
        {
            var forecast = await CachedForecastAsync(tier, hour, cancellation);
            if (forecast.AdvisedGiB is not null)
                _prices ??= await Prices.ForAsync(settings, clock, [Product.VolumeGiB], cancellation);

            // Tiers usually lack a forecast for the same reason, which is news only once.
            if (!toldReasons.Add(forecast.WhyUnknown))
                forecast = forecast with { WhyUnknown = "" };

            capacities.Add(forecast.ToReport(settings.Infra.NodeGroups.Length > 0, DescribePrice));
        }

        return capacities;
    }

    private async Task<TierForecast> CachedForecastAsync(Tier tier, DateTimeOffset hour, CancellationToken cancellation)
    {
        if (!_forecasts.TryGetValue((tier.Name, hour), out var forecast))
        {
            forecast = await AwsFailures.OrElse(
                failure => new(tier, null, DescribeReadFailure(failure)), () => ForecastAsync(tier, hour, cancellation));
            _forecasts[(tier.Name, hour)] = forecast;
        }

        // Combine the cached growth rate with the current disk usage.
        return forecast with { Tier = tier };
    }

    /// <param name="hour">The current hour. It is left out of the usage history, because some slots have not reported it yet.</param>
    private async Task<TierForecast> ForecastAsync(Tier tier, DateTimeOffset hour, CancellationToken cancellation)
    {
        var bytesBySlot = await HistoryAsync(Observability.DiskUsedBytes, [.. tier.Slots], DiskGrowth.HistoryHours);
        var currentSlots = tier.Disks.Select(disk => disk.Slot.Name);
        string[] slotsWithoutMetric = [.. currentSlots.Where(slot => !bytesBySlot[slot].Any(double.IsFinite))];

        // Find the slots with an outdated start-up script. They send their disk usage to CloudWatch only as a percentage, but the forecast
        // needs bytes.
        var percentBySlot = await HistoryAsync(Observability.DiskUsedPercent, slotsWithoutMetric, hours: 1);
        string[] outdatedSlots = [.. slotsWithoutMetric.Where(slot => percentBySlot[slot].Any(double.IsFinite))];
        if (outdatedSlots.Length > 0)
        {
            var reason = $"the start-up script of {Words.List(outdatedSlots, MaxSlotsNamed)} is too old to report disk usage in bytes; "
                + $"to update the script, deploy and then run {Advice.RefreshInstances}";
            return new(tier, null, reason);
        }

        var finishedHours = bytesBySlot.Values.Select(hours => hours[..^1]);
        return TierForecast.From(tier, Tier.Sum([.. finishedHours]));

        Task<Dictionary<string, double[]>> HistoryAsync(string metric, string[] slots, int hours) =>
            SlotMetrics.ReadHourlyMaximaAsync(settings, clock, metric, slots, hour.AddHours(-hours), hours + 1, cancellation);
    }

    private static string DescribeReadFailure(Exception failure)
    {
        if (!failure.Message.Contains("AccessDenied", StringComparison.Ordinal)) return failure.Message;

        return $"this role may not call {SlotMetrics.Permission}; "
            + "Quorum's IAM roles get that permission the next time an administrator deploys the cluster";
    }

    private string DescribePrice(int gib)
    {
        if (_prices!.PriceOf(Product.VolumeGiB) is not { } perGiB) return "the price is not known";

        var regionNote = _prices.Region == settings.Region ? "" : $" at the prices of {_prices.Region}";
        return Prices.FormatChange(gib * perGiB) + regionNote;
    }
}
