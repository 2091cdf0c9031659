using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Rollout;

namespace Quorum.Base.Stack.Graph;

/// <summary>The slots and volumes that the stack no longer has to keep.</summary>
internal sealed record Released
{
    /// <summary>
    /// The removed slots that the stack update may now delete, because their shards have moved away. Their volumes are not deleted.
    /// </summary>
    public IReadOnlyCollection<string> Slots { get; init; } = [];

    /// <summary>
    /// The volumes that the user has allowed to be deleted, e.g. <c>es-a2-data</c>. This applies only to volumes of removed slots.
    /// </summary>
    public IReadOnlyCollection<string> Allow { get; init; } = [];

    /// <summary>
    /// True once a change of node roles is complete on all slots. Only then may the stack update drop slots from the seed hosts or the load
    /// balancer because of their new roles.
    /// </summary>
    public bool Settled { get; init; }
}

/// <summary>
/// Extends the declared configuration with existing slots and volumes that must be kept, so that an update removes nothing that a running
/// cluster needs.
/// </summary>
internal static class SlotKeeping
{
    /// <param name="present">Null when nothing is provisioned.</param>
    /// <exception cref="StageException">The volumes cannot be read, or there would be too many slots.</exception>
    public static async Task<InfraConfig> KeepAsync(
        InfraConfig declared, InfraOutputs? present, IAmazonEC2 ec2, Released released, CancellationToken cancellation)
    {
        if (present is null) return declared with { KeptSlots = "" };

        var undeclared = UndeclaredSlots(declared, present, [.. present.Slots, .. present.KeptVolumes]);
        if (!undeclared.Any()) return Keep(declared, present, released);

        // Read the volumes from EC2: an older stack's outputs have no volume sizes, and a volume may have been changed or deleted manually.
        var volumes = await VolumesBySlotAsync(ec2, present.ClusterName, cancellation);
        var actualOutputs = present with
        {
            Slots = [.. present.Slots.Select(WithActualVolume)],
            KeptVolumes = [.. present.KeptVolumes.Where(slot => volumes.Contains(slot.Name)).Select(WithActualVolume)],
        };
        return Keep(declared, actualOutputs, released);

        SlotOutputs WithActualVolume(SlotOutputs slot)
        {
            var volume = volumes[slot.Name].MaxBy(each => each.VolumeId == slot.VolumeId);
            return slot with
            {
                VolumeSize = PositiveOrNull(volume?.Size) ?? slot.VolumeSize,
                VolumeIops = PositiveOrNull(volume?.Iops) ?? slot.VolumeIops,
                VolumeThroughput = PositiveOrNull(volume?.Throughput) ?? slot.VolumeThroughput,
            };
        }
    }

    /// <summary>
    /// Returns the declared configuration plus the removed slots and volumes that may still hold data, so that a stack update does not
    /// delete them. This method does not query EC2.
    /// </summary>
    public static InfraConfig Keep(InfraConfig declared, InfraOutputs present, Released released)
    {
        var undeclared = UndeclaredSlots(declared, present, present.Slots).ToList();
        var drainedSlots = undeclared.FindAll(slot => released.Slots.Contains(slot.Name));
        var leaving = undeclared.FindAll(slot => !released.Slots.Contains(slot.Name));
        RequireWithinSlotLimit(declared.Slots.Count, leaving.Count);

        var volumes = drainedSlots.Concat(UndeclaredSlots(declared, present, present.KeptVolumes))
            .Where(slot => !released.Allow.Contains($"{slot.Name}-data"))
            .Select(ToKeptVolume);
        var stayingSlots = declared.Slots
            .Join(present.Slots, slot => slot.Name, slot => slot.Name, (wanted, current) => (wanted, current))
            .ToList();
        var kept = new KeptSlots(
            Leaving: [.. leaving],
            Volumes: [.. SlotSpec.InOrder(volumes)],
            Seeds: StayingSlotsWhere((wanted, current) => current.Seed && !wanted.Seed && !released.Settled),
            Targets: StayingSlotsWhere((wanted, current) => current.Balanced && !wanted.Balanced && !released.Settled),
            NewProcessor: StayingSlotsWhere(ChangesArchitecture));

        var zones = new ZoneExchange(declared, present.Network);
        var isFormerZoneInUse = kept.Leaving.Concat(kept.Volumes).Any(slot => !declared.Zones.Contains(slot.Zone));
        kept = kept with { Places = zones.AssignAddressRanges(), FormerZone = isFormerZoneInUse ? zones.ReplacedZone : null };
        return declared with { KeptSlots = kept.ToText() };

        string[] StayingSlotsWhere(Func<SlotSpec, SlotOutputs, bool> predicate) =>
            [.. stayingSlots.Where(slot => predicate(slot.wanted, slot.current)).Select(slot => slot.current.Name)];

        static SlotSpec ToKeptVolume(SlotSpec slot) => slot with { Seed = false, Balanced = false };
    }

    private static bool ChangesArchitecture(SlotSpec wanted, SlotOutputs current) =>
        InstanceTypes.Find(current.InstanceType)?.Arm != InstanceTypes.Find(wanted.InstanceType)?.Arm;

    private static void RequireWithinSlotLimit(int declaredCount, int leavingCount)
    {
        if (declaredCount + leavingCount <= SlotSet.MaxSlots) return;

        throw new StageException(
            $"Nothing was changed. The {declaredCount} slots in your settings would run alongside "
                + $"{Words.Count(leavingCount, "old slot")} until the data has moved, "
                + $"but a cluster can have at most {SlotSet.MaxSlots} slots.",
            "make the change in several steps, with fewer new slots in each");
    }

    private static async Task<ILookup<string?, Volume>> VolumesBySlotAsync(
        IAmazonEC2 ec2, string clusterName, CancellationToken cancellation)
    {
        var found = await ec2.RequireSlotVolumesAsync(clusterName, cancellation);
        return found.ToLookup(volume => volume.Tags.Value(TaggedInstances.SlotTag));
    }

    // Returns the slots that still exist although they were removed from the profile. The stack must keep them until their shards have
    // moved away. Slots in a zone that no longer has a subnet cannot be kept, and are not returned; DriftGuard blocks their deletion.
    private static IEnumerable<SlotSpec> UndeclaredSlots(InfraConfig declared, InfraOutputs present, IEnumerable<SlotOutputs> slots) =>
        from slot in slots.ExceptBy(declared.Slots.Select(slot => slot.Name), slot => slot.Name)
        join zone in new ZoneExchange(declared, present.Network).Zones.Index() on slot.Zone equals zone.Item
        let size = PositiveOrNull(slot.VolumeSize) ?? declared.VolumeSize
        let iops = PositiveOrNull(slot.VolumeIops) ?? declared.IopsFor(size)
        select new SlotSpec(slot.Name, slot.Zone, zone.Index, slot.MasterEligible, slot.Roles, slot.InstanceType, size)
        {
            Group = slot.Group,
            VolumeIops = iops,
            VolumeThroughput = PositiveOrNull(slot.VolumeThroughput) ?? declared.ThroughputFor(iops),
            HeapMiB = slot.HeapMiB,
            Attributes = slot.Attributes,
            Seed = slot.Seed,
            Balanced = slot.Balanced,
        };

    private static int? PositiveOrNull(int? value) => value > 0 ? value : null;
}
