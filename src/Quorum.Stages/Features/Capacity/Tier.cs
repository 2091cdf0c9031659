using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Stack.Graph;
using Quorum.Infra.Config;

namespace Quorum.Features.Capacity;

/// <summary>A data tier, such as hot. Its disks are forecast together, because shards move between them.</summary>
/// <param name="Disks">The disks of the tier's slots. A slot is listed until its removal is complete.</param>
/// <param name="RemovedSlots">Slots whose removal is complete. Their past disk usage is needed to calculate the growth rate.</param>
internal sealed record Tier(
    string Name, IReadOnlyList<SlotDisk> Disks, IReadOnlyList<string> RemovedSlots, DiskWatermark LowWatermark)
{
    /// <summary>
    /// The data tier roles whose disk usage is forecast. Frozen is omitted, because its disk is only a cache. Hot is first, so that the
    /// report labels nodes that are both hot and content as "hot".
    /// </summary>
    private static readonly string[] ForecastRoles =
        [.. NodeRole.Tiers.Except([NodeRole.Frozen]).OrderBy(role => role != NodeRole.Hot)];

    public IEnumerable<string> Slots => Disks.Select(disk => disk.Slot.Name).Concat(RemovedSlots);

    public double Used => Disks.Sum(disk => disk.Used);

    public double Size => RemainingDisks.Sum(disk => disk.Size);

    /// <summary>The bytes in use at which every node is at its low watermark.</summary>
    public double WatermarkBytes => RemainingDisks.Sum(WatermarkBytesOf);

    /// <summary>
    /// The capacity that remains for rebuilding replicas after the largest zone is lost. Null with two zones or fewer, because zone
    /// awareness then prevents the replicas from being rebuilt.
    /// </summary>
    public double? BytesAfterZoneLoss
    {
        get
        {
            var zones = RemainingDisks.GroupBy(disk => disk.Slot.Zone, WatermarkBytesOf).ToList();
            if (zones.Count <= 2) return null;

            return WatermarkBytes - zones.Max(zone => zone.Sum());
        }
    }

    /// <summary>The node group that provides the largest share of the tier's disk capacity.</summary>
    public IGrouping<string, SlotDisk> MainGroup =>
        RemainingDisks.GroupBy(disk => disk.Slot.Group).MaxBy(group => group.Sum(disk => disk.Size))!;

    private IEnumerable<SlotDisk> RemainingDisks => Disks.Where(disk => !disk.Slot.Leaving);

    /// <summary>Returns the cluster's tiers. A tier is omitted if the disk usage of any of its slots is unknown.</summary>
    public static IReadOnlyList<Tier> Of(InfraOutputs infra, IReadOnlyList<NodeStats> nodes, DiskWatermark lowWatermark)
    {
        var disks = from slot in infra.Slots
                    join node in nodes.DistinctBy(node => node.Name) on slot.Name equals node.Name
                    where node.DiskUsedPercent is not null
                    let size = node.DiskTotalBytes!.Value
                    select new SlotDisk(slot, size, size - node.DiskAvailableBytes!.Value);
        var tiers = ForecastRoles.Select(role => OfRole(role, infra, disks, lowWatermark)).OfType<Tier>();

        // If two data tiers, such as hot and content, consist of exactly the same slots, report only the first.
        return [.. tiers.DistinctBy(tier => string.Join(' ', tier.RemainingDisks.Select(disk => disk.Slot.Name)))];
    }

    /// <summary>
    /// Adds up the slots' usage for each hour. A slot counts only between its first and last data point. If a data point in that period is
    /// missing, the sum for that hour is NaN.
    /// </summary>
    /// <param name="hourlyUsageBySlot">Each slot's bytes in each hour. NaN means that it did not report.</param>
    public static double[] Sum(IReadOnlyList<double[]> hourlyUsageBySlot)
    {
        var usageHistories = hourlyUsageBySlot.Select(UsageHistoryOf).ToList();
        return [.. Enumerable.Range(0, hourlyUsageBySlot[0].Length).Select(SumAt)];

        double SumAt(int hour) => usageHistories
            .Where(slot => slot.First <= hour && hour <= slot.Last)
            .Select(slot => slot.Hours[hour])
            .DefaultIfEmpty(double.NaN)
            .Sum();

        static (double[] Hours, int First, int Last) UsageHistoryOf(double[] hourlyUsage) =>
            (hourlyUsage, Array.FindIndex(hourlyUsage, double.IsFinite), Array.FindLastIndex(hourlyUsage, double.IsFinite));
    }

    /// <summary>Returns the tier as it would be if the volumes of its largest node group had the given size.</summary>
    public Tier GrownTo(int gib)
    {
        var grown = MainGroup.Select(disk => disk with { Size = disk.Size / disk.GiB * gib });
        return this with { Disks = [.. Disks.Except(MainGroup), .. grown] };
    }

    private static Tier? OfRole(string role, InfraOutputs infra, IEnumerable<SlotDisk> disks, DiskWatermark lowWatermark)
    {
        var staying = infra.Slots.Where(slot => IsInTier(slot, role) && !slot.Leaving).ToList();
        var measuredDisks = disks.Where(disk => IsInTier(disk.Slot, role)).ToList();
        if (staying.Count == 0 || measuredDisks.Count(disk => !disk.Slot.Leaving) != staying.Count) return null;

        var name = staying.TrueForAll(slot => IsInTier(slot, NodeRole.Data)) ? NodeRole.Data : role.Split('_')[1];
        var removed = infra.Slots.Concat(infra.KeptVolumes)
            .Where(slot => IsInTier(slot, role))
            .Select(slot => slot.Name)
            .Except(measuredDisks.Select(disk => disk.Slot.Name));
        return new(name, measuredDisks, [.. removed], lowWatermark);
    }

    private static bool IsInTier(SlotOutputs slot, string role) => NodeRole.IsInTier(slot.Roles, role);

    private double WatermarkBytesOf(SlotDisk disk) => disk.Size * LowWatermark.ShareOn(new(disk.Slot.Name, (long)disk.Size));
}

/// <summary>A slot's disk in bytes, as its node reports it.</summary>
internal sealed record SlotDisk(SlotOutputs Slot, double Size, double Used)
{
    /// <summary>The size of the volume, which is a little larger than its file system.</summary>
    public int GiB => Slot.VolumeSize > 0 ? Slot.VolumeSize : (int)Math.Ceiling(Size / (1L << 30));
}
