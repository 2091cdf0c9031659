using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>A zone in which the stack has a subnet of its own.</summary>
/// <param name="CidrBlock">The CIDR block of one of the zone's subnets.</param>
internal sealed record StackZone(string Letter, string CidrBlock, bool HasNat)
{
    public static IReadOnlyList<StackZone> ZonesIn(ResourceGraph stack) =>
    [
        .. from subnet in stack.Resources
           where subnet.Name.Split('-') is ["private" or "public", [_]]
           group subnet by subnet.Name[^1..] into zone
           select new StackZone(zone.Key, zone.First().Text("cidrBlock") ?? "", stack.Named($"nat-{zone.Key}") is not null),
    ];
}

/// <summary>
/// Replaces one availability zone with another. The new zone gets its own address range. Nothing in the old zone is deleted, because
/// deletions can fail while that zone has an outage.
/// </summary>
internal sealed class ZoneExchange(InfraConfig declared, IReadOnlyList<StackZone> existingZones)
{
    private readonly List<(StackZone Zone, int RangeIndex)> _zoneRanges =
    [
        .. from zone in declared.VpcId.Length == 0 ? existingZones : []
           from rangeIndex in Enumerable.Range(0, AddressPlan.MaxZones)
           let plan = new AddressPlan(declared.VpcCidr)
           where zone.CidrBlock == plan.Private(rangeIndex) || zone.CidrBlock == plan.Public(rangeIndex)
           select (zone, rangeIndex),
    ];

    /// <summary>The zone being replaced: the stack has it, but the profile no longer does. Null if there are none or several.</summary>
    public FormerZone? ReplacedZone => Undeclared is [var zone] ? new(zone.Letter, zone.HasNat) : null;

    /// <summary>
    /// The zones that can have slots. If the profile changes from zones a, b, c to a, b, d, the list is a, b, d, c: the slots in zone c
    /// must stay until their shards have moved.
    /// </summary>
    public IReadOnlyList<string> Zones =>
        ReplacedZone is null ? declared.Zones : [.. declared.Zones, declared.Region + ReplacedZone.Letter];

    private List<StackZone> Undeclared => [.. _zoneRanges.Select(each => each.Zone).ExceptBy(declared.ZoneLetters, zone => zone.Letter)];

    /// <summary>
    /// Assigns an address range to each zone. An existing zone keeps its range. A new zone gets the default range for its position in the
    /// list, or another range if that one is taken.
    /// </summary>
    /// <returns>Null if every zone has its default range.</returns>
    public SortedDictionary<string, int>? AssignAddressRanges()
    {
        if (Undeclared.Count > 1) return null;

        var rangeIndexes = new SortedDictionary<string, int>(_zoneRanges.ToDictionary(each => each.Zone.Letter, each => each.RangeIndex));
        foreach (var (position, letter) in declared.ZoneLetters.Index())
        {
            var freeRanges = Enumerable.Range(0, AddressPlan.MaxZones).Prepend(position).Except(rangeIndexes.Values);
            if (!rangeIndexes.ContainsKey(letter)) rangeIndexes[letter] = freeRanges.First();
        }

        var hasDefaultRanges = ReplacedZone is null && declared.ZoneLetters.Index().All(zone => rangeIndexes[zone.Item] == zone.Index);
        return hasDefaultRanges ? null : rangeIndexes;
    }

    /// <summary>Refuses a stack update that replaces several availability zones at once.</summary>
    /// <exception cref="StageException">Several removed zones still have subnets. The VPC's CIDR block has room for only one.</exception>
    public void RequireFreeAddressRange()
    {
        if (Undeclared.Count <= 1) return;

        var letters = Words.List(Undeclared.Select(zone => zone.Letter));
        throw new StageException(
            $"The stack update was refused. Several zones that you removed from the settings ({letters}) still have subnets. "
                + "Besides the zones in the settings, the VPC has address space for only one old zone.",
            $"replace one zone at a time, and delete the old zone's resources before you replace the next: {Advice.Docs("zone-lost")}");
    }
}
