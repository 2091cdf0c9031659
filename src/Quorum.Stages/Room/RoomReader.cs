using Quorum.Aws;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra.Components;
using Quorum.Pricing;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Room;

/// <summary>Puts the nodes' disks, their history in CloudWatch and the price together. What cannot be read becomes a sentence.</summary>
internal sealed class RoomReader(QuorumSettings settings, IClock clock, InfraOutputs infra)
{
    private const int SlotsNamed = 3;

    /// <summary>By tier and hour. AWS bills each reading, and <c>Status --watch</c> asks every two seconds.</summary>
    private readonly Dictionary<(string Tier, DateTimeOffset Hour), TierForecast> _forecasts = [];
    private Prices? _prices;

    public async Task<IReadOnlyList<TierRoom>> ReadAsync(
        IReadOnlyList<NodeStats> nodes, ClusterSettings? inForce, CancellationToken cancellation)
    {
        var hour = new DateTimeOffset(clock.Now.UtcTicks / TimeSpan.TicksPerHour * TimeSpan.TicksPerHour, TimeSpan.Zero);
        List<TierRoom> room = [];
        foreach (var tier in Tier.Of(infra, nodes, DiskWatermark.Low(inForce)))
        {
            if (!_forecasts.TryGetValue((tier.Name, hour), out var forecast))
                _forecasts[(tier.Name, hour)] = forecast = await AwsFailures.OrElse(
                    unread => new(tier, null, Unread(unread)), () => ForecastAsync(tier, hour, cancellation));
            forecast = forecast with { Tier = tier };
            if (forecast.AdvisedGiB is not null) _prices ??= await Prices.ForAsync(settings, clock, [Product.VolumeGiB], cancellation);
            room.Add(forecast.Tell(settings.Infra.NodeGroups.Length > 0, Price));
        }
        return room;
    }

    /// <param name="hour">The one that has begun. Some slots have not reported in it yet, so it is left out of the sum.</param>
    private async Task<TierForecast> ForecastAsync(Tier tier, DateTimeOffset hour, CancellationToken cancellation)
    {
        var bytes = await HistoryAsync(Observability.DiskUsedBytes, [.. tier.Slots], Growth.HistoryHours);
        string[] silent = [.. tier.Disks.Select(disk => disk.Slot.Name).Where(slot => !bytes[slot].Any(double.IsFinite))];
        // A slot that has just joined reports neither.
        var percent = await HistoryAsync(Observability.DiskUsedPercent, silent, hours: 1);
        string[] old = [.. silent.Where(slot => percent[slot].Any(double.IsFinite))];
        if (old is []) return TierForecast.From(tier, Tier.Sum([.. bytes.Values.Select(hours => hours[..^1])]));
        var slots = string.Join(", ", old.Take(SlotsNamed)) + (old.Length > SlotsNamed ? $" and {old.Length - SlotsNamed} more" : "");
        return new(tier, null, $"the start-up script of {slots} is too old to report bytes; after a Deploy, run {Advice.RefreshInstances}");

        Task<Dictionary<string, double[]>> HistoryAsync(string metric, string[] slots, int hours) =>
            SlotMetrics.HourlyAsync(settings, metric, slots, hour.AddHours(-hours), hours + 1, cancellation);
    }

    private static string Unread(Exception failure) => failure.Message.Contains("AccessDenied", StringComparison.Ordinal)
        ? $"this role may not call {SlotMetrics.Right}; an administrator's Deploy gives Quorum's roles the right"
        : failure.Message;

    private string Price(int gib) => _prices!.Of(Product.VolumeGiB) is { } each
        ? Prices.SayChange(gib * each) + (_prices.Region == settings.Region ? "" : $" at the prices of {_prices.Region}")
        : "the price is not known";
}
