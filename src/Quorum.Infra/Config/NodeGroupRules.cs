using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra.Config;

/// <summary>Checks that the declared groups form a working cluster that survives the loss of a zone.</summary>
internal static class NodeGroupRules
{
    private const int MinHeapMiB = 256;

    /// <summary>
    /// The maximum number of masters. While masters are replaced, both old and new host names must fit into the 4 KB seed-hosts parameter.
    /// </summary>
    private const int MaxMasters = 21;

    public static IEnumerable<ConfigProblem> Problems(InfraConfig config)
    {
        if (config.NodeGroups == "") return [];

        var reader = new NodeGroupReader(config.NodeGroups);
        if (!reader.IsReadable) return reader.Problems;

        var slots = NodeGroup.SlotsOf(reader.Groups, config);
        var masters = slots.Where(slot => slot.MasterEligible).ToList();
        return
        [
            .. reader.Problems,
            .. slots.DistinctBy(slot => slot.Group).SelectMany(CheckInstance),
            .. CheckMasterSpread(config, masters),
            .. CheckMasterCount(masters),
            .. CheckTiers(slots),
            .. CheckClusterWide(config, slots),
        ];
    }

    private static IEnumerable<ConfigProblem> CheckInstance(SlotSpec slot)
    {
        var maxIops = (long)slot.VolumeSize * IopsPerGiB;
        if (slot.VolumeIops > maxIops)
        {
            yield return Problem(
                $"{slot.Group}.VolumeIops={slot.VolumeIops}",
                $"expected at most {maxIops}, which is {IopsPerGiB} for each GiB of VolumeSize");
        }

        var maxThroughput = slot.VolumeIops / IopsPerThroughput;
        if (slot.VolumeThroughput > maxThroughput)
        {
            yield return Problem(
                $"{slot.Group}.VolumeThroughput={slot.VolumeThroughput}",
                $"expected at most {maxThroughput}, which is a quarter of VolumeIops");
        }

        var shape = InstanceTypes.Find(slot.InstanceType);
        if (shape is not null && (slot.HeapMiB < MinHeapMiB || slot.HeapMiB > shape.MaxHeapMiB))
        {
            yield return Problem(
                $"{slot.Group}.Heap={slot.HeapMiB}m",
                $"expected {MinHeapMiB}m to {shape.MaxHeapMiB}m; the maximum is half the memory of {slot.InstanceType}");
        }
    }

    private static IEnumerable<ConfigProblem> CheckMasterSpread(InfraConfig config, List<SlotSpec> masters)
    {
        var zonesWithoutMaster = config.Zones.Except(masters.Select(slot => slot.Zone)).ToList();
        var overloadedZone = masters.CountBy(slot => slot.Zone).FirstOrDefault(zone => zone.Value * 2 >= masters.Count);
        var electable = masters.Where(slot => !slot.Roles.Contains(NodeRole.VotingOnly));

        if (zonesWithoutMaster.Count > 0)
        {
            yield return Problem(
                $"(no master in {string.Join(", ", zonesWithoutMaster)})",
                "every zone needs a master-eligible node; add the master role to a group that has a slot in each zone");
        }
        else if (overloadedZone.Value > 0)
        {
            yield return Problem(
                $"({overloadedZone.Value} of {masters.Count} masters in {overloadedZone.Key})",
                "expected fewer than half of the masters in any zone, so that the cluster survives the loss of that zone");
        }
        else if (CountZones(electable) < 2)
        {
            yield return Problem(
                "(too many voting_only masters)",
                "at least two zones need an electable master, which is one without the role voting_only");
        }
    }

    private static IEnumerable<ConfigProblem> CheckMasterCount(List<SlotSpec> masters)
    {
        if (masters.Count <= MaxMasters) yield break;

        yield return Problem(
            $"(a total of {masters.Count} masters)",
            $"expected at most {MaxMasters}; give the role master only to a small, dedicated group");
    }

    private static IEnumerable<ConfigProblem> CheckTiers(IReadOnlyList<SlotSpec> slots)
    {
        // An index of the frozen tier needs no replica, because its data is in a snapshot.
        foreach (var tier in NodeRole.Tiers.Except([NodeRole.Frozen]))
        {
            var members = slots.Where(slot => NodeRole.IsInTier(slot.Roles, tier)).ToList();
            if (members.Count == 0 && tier is NodeRole.Content or NodeRole.Hot)
            {
                var dataKind = tier == NodeRole.Hot ? "data streams" : "indices";
                yield return Problem(
                    $"(no node in the tier {tier})", $"new {dataKind} would stay unassigned; give a group the role {tier} or data");
            }
            else if (CountZones(members) == 1)
            {
                yield return Problem(
                    $"(tier {tier} in one zone only)",
                    $"the tier's replicas need a second zone; give the group {members[0].Group} at least 2 slots");
            }
        }
    }

    private static IEnumerable<ConfigProblem> CheckClusterWide(InfraConfig config, IReadOnlyList<SlotSpec> slots)
    {
        if (slots.Count > NodeGroup.MaxSlots)
            yield return Problem($"(a total of {slots.Count} slots)", $"expected at most {NodeGroup.MaxSlots}");

        var hasDataSlotsOutsideBalancer = slots.Any(slot => slot is { HoldsData: true, Balanced: false });
        var balancedZones = CountZones(slots.Where(slot => slot.Balanced));
        if (config.LoadBalancer && hasDataSlotsOutsideBalancer && balancedZones < 2)
        {
            yield return Problem(
                "(too few slots behind the load balancer)",
                "the load balancer needs targets in at least two zones; set LoadBalancer to true for a group with at least 2 slots");
        }

        if (config.DedicatedMasters && slots.All(slot => slot.Group != NodeGroup.Master))
        {
            yield return Problem(
                "(no group named master)",
                "\"dedicatedMasters\": true in InfraOptions requires a group named master; add the group, or remove that option");
        }
    }

    private static ConfigProblem Problem(string value, string expectation) => new(NodeGroupReader.Key, value, expectation);

    private static int CountZones(IEnumerable<SlotSpec> slots) => slots.DistinctBy(slot => slot.Zone).Count();
}
