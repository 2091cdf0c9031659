using System.Collections.ObjectModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using static Quorum.Infra.InfraConfigValidator;

namespace Quorum.Infra;

/// <summary>
/// Slots of one kind, as declared. What is null comes from the short form. Each property that can be set is a key; the reader and the
/// JSON schema both use its type and range.
/// </summary>
internal sealed record NodeGroup
{
    /// <summary>The two groups of the short form. Their slots have no group in their names.</summary>
    public const string Data = "data", Master = "master";

    public const int MaxSlots = 120;
    public const string NamePattern = "(?!.{21})[a-z][a-z0-9]*(-[a-z0-9]+)*", HeapPattern = "[1-9][0-9]{0,5}[mMgG]";

    public NodeGroup(string name) => Name = name;

    public static IReadOnlyList<PropertyInfo> Keys { get; } = [.. typeof(NodeGroup).GetProperties().Where(key => key.CanWrite)];

    public string Name { get; }

    public IReadOnlyList<string>? Roles { get; init; }
    [Range(1, MaxSlots / ZoneCount)] public int? PerZone { get; init; }

    /// <summary>Slots in all zones together. The first zones get the remainder.</summary>
    [Range(1, MaxSlots)] public int? Count { get; init; }
    public string? InstanceType { get; init; }
    [Range(MinVolume, MaxVolume)] public int? VolumeSize { get; init; }
    [Range(MinIops, MaxIops)] public int? VolumeIops { get; init; }
    [Range(MinThroughput, MaxThroughput)] public int? VolumeThroughput { get; init; }

    /// <summary>In MiB.</summary>
    public int? Heap { get; init; }
    public IReadOnlyDictionary<string, string>? Attributes { get; init; }
    public bool? LoadBalancer { get; init; }

    private IReadOnlyList<string>? FixedRoles => Roles ?? (Name == Master ? [NodeRole.Master] : null);

    /// <summary>Nothing about a slot depends on how many there are, so that one more changes none of the others.</summary>
    public static IReadOnlyList<SlotSpec> SlotsOf(IReadOnlyList<NodeGroup> groups, InfraConfig config)
    {
        var mastersDeclared = groups.Any(group => group.FixedRoles?.Contains(NodeRole.Master) == true);
        return SlotSpec.InOrder(
            from each in groups
            from zone in Enumerable.Range(0, config.ZoneLetters.Count)
            from number in Enumerable.Range(1, each.SlotsIn(zone, config))
            select each.Slot(config, zone, number, each.FixedRoles ?? (number == 1 && !mastersDeclared ? [] : NodeRole.DataOnly)));
    }

    private int SlotsIn(int zone, InfraConfig config) => Count is { } count
        ? count / ZoneCount + (zone < count % ZoneCount ? 1 : 0)
        // The validator also asks for the slots when SlotsPerZone is out of range.
        : PerZone ?? (Name == Master ? 1 : Math.Clamp(config.SlotsPerZone, 0, MaxSlots));

    private SlotSpec Slot(InfraConfig config, int zone, int number, IReadOnlyList<string> roles)
    {
        var letter = config.ZoneLetters[zone];
        var name = (Name, number) switch
        {
            (Data, _) => $"es-{letter}{number}",
            (Master, 1) => $"es-{letter}0",
            _ => $"es-{Name}-{letter}{number}",
        };
        var type = InstanceType ?? (Name == Master ? config.MasterInstanceType : config.InstanceType);
        var size = VolumeSize ?? (Name == Master ? config.MasterVolumeSize : config.VolumeSize);
        var iops = VolumeIops ?? config.IopsFor(size);
        return new(name, config.Region + letter, zone, roles.Count == 0 || roles.Contains(NodeRole.Master), roles, type, size)
        {
            Group = Name,
            VolumeIops = iops,
            VolumeThroughput = VolumeThroughput ?? config.ThroughputFor(iops),
            HeapMiB = Heap,
            Attributes = Attributes ?? ReadOnlyDictionary<string, string>.Empty,
            Balanced = LoadBalancer ?? NodeRole.ServesClients(roles),
        };
    }
}
