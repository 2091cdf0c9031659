using System.Collections.ObjectModel;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using static Quorum.Infra.Config.InfraConfigValidator;

namespace Quorum.Infra.Config;

/// <summary>
/// A group of identically configured slots, as declared in the NodeGroups setting. A null property defaults to the cluster-wide setting.
/// The JSON parser and schema are both derived from this type's settable properties.
/// </summary>
internal sealed record NodeGroup
{
    /// <summary>
    /// The names of the two built-in node groups. They get short slot names: es-a1 for "data" and es-a0 for "master", compared with
    /// es-hot-a1 for a custom group "hot".
    /// </summary>
    public const string Data = "data", Master = "master";

    public const int MaxSlots = 120;
    public const string NamePattern = "(?!.{21})[a-z][a-z0-9]*(-[a-z0-9]+)*";
    public const string HeapPattern = "[1-9][0-9]{0,5}[mMgG]";

    public NodeGroup(string name) => Name = name;

    public static IReadOnlyList<PropertyInfo> Keys { get; } =
        [.. typeof(NodeGroup).GetProperties().Where(key => key.CanWrite)];

    public string Name { get; }

    public IReadOnlyList<string>? Roles { get; init; }
    [Range(1, MaxSlots / ZoneCount)] public int? PerZone { get; init; }

    /// <summary>The number of slots in the group. For example, 4 puts two slots in the first zone and one in each other zone.</summary>
    [Range(1, MaxSlots)] public int? Count { get; init; }

    public string? InstanceType { get; init; }
    [Range(MinVolumeGiB, MaxVolumeGiB)] public int? VolumeSize { get; init; }
    [Range(MinIops, MaxIops)] public int? VolumeIops { get; init; }
    [Range(MinThroughput, MaxThroughput)] public int? VolumeThroughput { get; init; }

    /// <summary>The heap size in MiB.</summary>
    public int? Heap { get; init; }
    public IReadOnlyDictionary<string, string>? Attributes { get; init; }
    public bool? LoadBalancer { get; init; }

    private IReadOnlyList<string>? DeclaredRoles => Roles ?? (Name == Master ? [NodeRole.Master] : null);

    /// <summary>
    /// Returns the slots of all groups. A slot's definition does not depend on the slot count, so adding a slot changes no other slot.
    /// </summary>
    public static IReadOnlyList<SlotSpec> SlotsOf(IReadOnlyList<NodeGroup> groups, InfraConfig config)
    {
        var mastersDeclared = groups.Any(group => group.DeclaredRoles?.Contains(NodeRole.Master) == true);
        return SlotSpec.InOrder(
            from each in groups
            from zone in Enumerable.Range(0, config.ZoneLetters.Count)
            from number in Enumerable.Range(1, each.SlotCountIn(zone, config))
            select each.Slot(config, zone, number, each.RolesOf(number, mastersDeclared)));
    }

    /// <summary>
    /// If no group declares masters, the first slot in each zone gets the default roles, which include master.
    /// </summary>
    private IReadOnlyList<string> RolesOf(int number, bool mastersDeclared)
    {
        if (DeclaredRoles is { } roles) return roles;

        return number == 1 && !mastersDeclared ? [] : NodeRole.DataOnly;
    }

    private int SlotCountIn(int zone, InfraConfig config)
    {
        if (Count is { } count) return count / ZoneCount + (zone < count % ZoneCount ? 1 : 0);
        if (PerZone is { } perZone) return perZone;
        if (Name == Master) return 1;

        // SlotsPerZone may be negative or huge here, because this code also runs while the configuration is being validated.
        return Math.Clamp(config.SlotsPerZone, 0, MaxSlots);
    }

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
        var isMasterEligible = roles.Count == 0 || roles.Contains(NodeRole.Master);

        return new(name, config.Region + letter, zone, isMasterEligible, roles, type, size)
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
