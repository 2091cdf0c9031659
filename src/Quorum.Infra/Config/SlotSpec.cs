using System.Collections.ObjectModel;

namespace Quorum.Infra;

/// <summary>One slot as planned: one instance, one data volume, one ECS service of the same name.</summary>
/// <param name="Name">Group, zone letter and number, e.g. <c>es-hot-a1</c>. The short form has <c>es-a1</c>, and <c>es-a0</c>.</param>
/// <param name="Roles">Elasticsearch node roles; empty means its default set.</param>
public sealed record SlotSpec(
    string Name, string Zone, int ZoneIndex, bool MasterEligible, IReadOnlyList<string> Roles, string InstanceType, int VolumeSize)
{
    /// <summary>The only entry in the roles of a node that has none.</summary>
    public const string CoordinatingOnly = "coordinating_only";

    /// <summary>
    /// The names without a group, as IAM matches: es-a1, es-a10. With a star instead, the rights of the cluster "quorum" would reach the
    /// slots of a cluster "quorum-es".
    /// </summary>
    public static readonly IReadOnlyList<string> NamePatterns = ["es-??", "es-???"];

    /// <summary>In the place of a slot's name: the task that only makes an instance pull an image.</summary>
    public const string ImagePull = "pull";

    public string Group { get; init; } = NodeGroup.Data;

    /// <summary>0 leaves it to the configuration.</summary>
    public int VolumeIops { get; init; }

    /// <inheritdoc cref="VolumeIops"/>
    public int VolumeThroughput { get; init; }

    /// <summary>Null leaves it to the image's JVM options, or to Elasticsearch.</summary>
    public int? HeapMiB { get; init; }

    /// <summary>The <c>node.attr</c> settings besides the zone.</summary>
    public IReadOnlyDictionary<string, string> Attributes { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether a starting node asks this one for the master.</summary>
    public bool Seed { get; init; } = MasterEligible;

    /// <summary>Whether the load balancer sends clients here.</summary>
    public bool Balanced { get; init; } = NodeRole.ServesClients(Roles);

    public bool HoldsData => NodeRole.HoldsData(Roles);

    internal SlotState State { get; init; }

    internal bool HasNewProcessor { get; init; }

    /// <summary>
    /// Name of a slot's Auto Scaling group, launch template and task family. No cluster's name has an underscore, so one IAM pattern
    /// covers the slots of any group, and none of another cluster.
    /// </summary>
    public static string AwsName(string cluster, string slot) => $"{cluster}{(NamesItsGroup(slot) ? '_' : '-')}{slot}";

    internal static IEnumerable<string> AwsNamePatterns(string cluster) =>
        [.. NamePatterns.Select(slot => AwsName(cluster, slot)), $"{cluster}_*"];

    /// <summary>By zone, group and number, whatever the order of the declaration.</summary>
    internal static IReadOnlyList<SlotSpec> InOrder(IEnumerable<SlotSpec> slots) =>
    [
        .. slots.OrderBy(slot => slot.ZoneIndex).ThenBy(slot => NamesItsGroup(slot.Name) ? slot.Group : "", StringComparer.Ordinal)
            .ThenBy(slot => slot.Name.Length).ThenBy(slot => slot.Name, StringComparer.Ordinal),
    ];

    private static bool NamesItsGroup(string slot) => slot.Count('-') > 1;
}

internal enum SlotState
{
    Declared,

    /// <summary>No longer declared, but unchanged until it is empty.</summary>
    Leaving,

    /// <summary>Only the volume is left.</summary>
    Removed,
}
