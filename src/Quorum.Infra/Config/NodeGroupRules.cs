using static Quorum.Infra.InfraConfigValidator;

namespace Quorum.Infra;

/// <summary>Whether the declared groups make a cluster that works and survives the loss of a zone.</summary>
internal static class NodeGroupRules
{
    private const int MinHeapMiB = 256;

    /// <summary>While masters change, the old and the new ones must fit into the 4 KB of the seed hosts' parameter.</summary>
    private const int MaxMasters = 21;

    public static IEnumerable<ConfigProblem> Problems(InfraConfig config)
    {
        if (config.NodeGroups == "") return [];
        var read = new NodeGroupReader(config.NodeGroups);
        if (!read.IsReadable) return read.Problems;
        var slots = NodeGroup.SlotsOf(read.Groups, config);
        var broken = slots.DistinctBy(slot => slot.Group).SelectMany(Machine)
            .Concat(Masters(config, [.. slots.Where(slot => slot.MasterEligible)]))
            .Concat(Tiers(slots))
            .Concat(Whole(config, slots));
        return [.. read.Problems, .. broken.Select(rule => new ConfigProblem(NodeGroupReader.Key, rule.Value, rule.Right))];
    }

    private static IEnumerable<(string Value, string Right)> Machine(SlotSpec slot)
    {
        var (iops, throughput) = ((long)slot.VolumeSize * IopsPerGiB, slot.VolumeIops / IopsPerThroughput);
        if (slot.VolumeIops > iops)
            yield return (
                $"{slot.Group}.VolumeIops={slot.VolumeIops}", $"expected at most {IopsPerGiB} for each GiB of VolumeSize: {iops}");
        if (slot.VolumeThroughput > throughput)
            yield return (
                $"{slot.Group}.VolumeThroughput={slot.VolumeThroughput}", $"expected at most a quarter of VolumeIops: {throughput}");
        if (InstanceTypes.Find(slot.InstanceType)?.MaxHeapMiB is { } most && (slot.HeapMiB < MinHeapMiB || slot.HeapMiB > most))
            yield return (
                $"{slot.Group}.Heap={slot.HeapMiB}m", $"expected {MinHeapMiB}m to {most}m, half the memory of {slot.InstanceType}");
    }

    private static IEnumerable<(string Value, string Right)> Masters(InfraConfig config, List<SlotSpec> masters)
    {
        if (config.Zones.Except(masters.Select(slot => slot.Zone)).ToList() is [_, ..] without)
            yield return ($"no master in {string.Join(", ", without)}", "give a group the role master and a slot in each zone");
        else if (masters.CountBy(slot => slot.Zone).FirstOrDefault(zone => zone.Value * 2 >= masters.Count) is { Value: > 0 } crowded)
            yield return (
                $"{crowded.Value} of {masters.Count} masters in {crowded.Key}", "expected fewer than half, to survive the zone's loss");
        else if (Zones(masters.Where(slot => !slot.Roles.Contains(NodeRole.VotingOnly))) < 2)
            yield return ("too many voting_only masters", "two zones need a master without voting_only, which can be elected");
        if (masters.Count > MaxMasters)
            yield return ($"{masters.Count} masters", $"expected at most {MaxMasters}; give the role master to a small group of its own");
    }

    // An index of the frozen tier needs no replica: its data is in a snapshot.
    private static IEnumerable<(string Value, string Right)> Tiers(IReadOnlyList<SlotSpec> slots)
    {
        foreach (var tier in NodeRole.Tiers.Except([NodeRole.Frozen]))
        {
            var members = slots.Where(slot => NodeRole.IsInTier(slot.Roles, tier)).ToList();
            var what = tier == NodeRole.Hot ? "data streams" : "indices";
            if (members.Count == 0 && tier is NodeRole.Content or NodeRole.Hot)
                yield return ($"no slot for {tier}", $"new {what} would have no room; give a group the role {tier} or data");
            else if (Zones(members) == 1)
                yield return ($"{tier} in one zone only", $"replicas would have no room; give {members[0].Group} at least 2 slots");
        }
    }

    private static IEnumerable<(string Value, string Right)> Whole(InfraConfig config, IReadOnlyList<SlotSpec> slots)
    {
        if (slots.Count > NodeGroup.MaxSlots) yield return ($"{slots.Count} slots", $"expected at most {NodeGroup.MaxSlots}");
        if (config.LoadBalancer && slots.Any(slot => slot is { HoldsData: true, Balanced: false })
            && Zones(slots.Where(slot => slot.Balanced)) < 2)
            yield return ("too few slots behind the load balancer", "set LoadBalancer to true for a group with at least 2 slots");
        if (config.DedicatedMasters && slots.All(slot => slot.Group != NodeGroup.Master))
            yield return ("no group named master", "dedicatedMasters=true asks for one; add the group, or remove that option");
    }

    private static int Zones(IEnumerable<SlotSpec> slots) => slots.DistinctBy(slot => slot.Zone).Count();
}
