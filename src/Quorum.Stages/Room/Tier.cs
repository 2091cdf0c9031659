using Quorum.Elasticsearch;
using Quorum.Infra;
using Quorum.Provisioning;

namespace Quorum.Room;

/// <summary>Slots whose disks fill together, since copies move between them.</summary>
/// <param name="Disks">Of the slots that are in the cluster, also the leaving ones.</param>
/// <param name="Removed">Slots that held the tier's data earlier. Their history is the tier's too.</param>
internal sealed record Tier(string Name, IReadOnlyList<SlotDisk> Disks, IReadOnlyList<string> Removed, DiskWatermark Low)
{
    /// <summary>Hot comes before content, so that it names a group with both roles. The frozen tier's disk is a cache.</summary>
    private static readonly string[] Roles = [.. NodeRole.Tiers.Except([NodeRole.Frozen]).OrderBy(role => role != NodeRole.Hot)];

    public IEnumerable<string> Slots => Disks.Select(disk => disk.Slot.Name).Concat(Removed);

    public double Used => Disks.Sum(disk => disk.Used);

    public double Size => Staying.Sum(disk => disk.Size);

    /// <summary>The bytes in use at which every node is at its low watermark.</summary>
    public double Limit => Staying.Sum(LimitOf);

    /// <summary>The same without the largest zone. Null in two zones: awareness never puts both copies of a shard into one.</summary>
    public double? LimitWithoutAZone => Staying.GroupBy(disk => disk.Slot.Zone, LimitOf).ToList() is { Count: > 2 } zones
        ? Limit - zones.Max(zone => zone.Sum())
        : null;

    /// <summary>The node group that has most of the tier's room.</summary>
    public IGrouping<string, SlotDisk> MainGroup => Staying.GroupBy(disk => disk.Slot.Group).MaxBy(group => group.Sum(disk => disk.Size))!;

    private IEnumerable<SlotDisk> Staying => Disks.Where(disk => !disk.Slot.Leaving);

    /// <summary>A tier is left out while the disk of one of its slots is not known.</summary>
    public static IReadOnlyList<Tier> Of(InfraOutputs infra, IReadOnlyList<NodeStats> nodes, DiskWatermark low)
    {
        var disks = from slot in infra.Slots
                    join node in nodes.DistinctBy(node => node.Name) on slot.Name equals node.Name
                    where node.DiskUsedPercent is not null
                    select new SlotDisk(slot, node.DiskTotalBytes!.Value, node.DiskTotalBytes.Value - node.DiskAvailableBytes!.Value);
        var tiers = from role in Roles
                    let staying = infra.Slots.Where(slot => IsIn(slot, role) && !slot.Leaving).ToList()
                    let known = disks.Where(disk => IsIn(disk.Slot, role)).ToList()
                    where staying.Count > 0 && known.Count(disk => !disk.Slot.Leaving) == staying.Count
                    let name = staying.TrueForAll(slot => IsIn(slot, NodeRole.Data)) ? NodeRole.Data : role.Split('_')[1]
                    let earlier = infra.Slots.Concat(infra.KeptVolumes).Where(slot => IsIn(slot, role)).Select(slot => slot.Name)
                    select new Tier(name, known, [.. earlier.Except(known.Select(disk => disk.Slot.Name))], low);
        return [.. tiers.DistinctBy(tier => string.Join(' ', tier.Staying.Select(disk => disk.Slot.Name)))];

        static bool IsIn(SlotOutputs slot, string role) => NodeRole.IsInTier(slot.Roles, role);
    }

    /// <summary>A slot counts from its first report to its last. A gap between them is a gap in the sum.</summary>
    /// <param name="slots">For each the bytes of each hour; NaN where it did not report.</param>
    public static double[] Sum(IReadOnlyList<double[]> slots)
    {
        var lives = slots.Select(hours =>
            (Hours: hours, First: Array.FindIndex(hours, double.IsFinite), Last: Array.FindLastIndex(hours, double.IsFinite))).ToList();
        return
        [
            .. Enumerable.Range(0, slots[0].Length).Select(hour => lives.Where(slot => slot.First <= hour && hour <= slot.Last)
                .Select(slot => slot.Hours[hour]).DefaultIfEmpty(double.NaN).Sum()),
        ];
    }

    /// <summary>The tier with larger volumes in its main group.</summary>
    public Tier GrownTo(int gib)
    {
        var grown = MainGroup.Select(disk => disk with { Size = disk.Size / disk.GiB * gib });
        return this with { Disks = [.. Disks.Except(MainGroup), .. grown] };
    }

    private double LimitOf(SlotDisk disk) => disk.Size * Low.ShareOn(new(disk.Slot.Name, (long)disk.Size));
}

/// <summary>In bytes, as the slot's node reports them.</summary>
internal sealed record SlotDisk(SlotOutputs Slot, double Size, double Used)
{
    /// <summary>Of the volume, which is a little larger than its file system.</summary>
    public int GiB => Slot.VolumeSize > 0 ? Slot.VolumeSize : (int)Math.Ceiling(Size / (1L << 30));
}
