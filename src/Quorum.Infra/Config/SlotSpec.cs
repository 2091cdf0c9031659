using System.Collections.ObjectModel;
using System.Text.RegularExpressions;

namespace Quorum.Infra.Config;

/// <summary>One slot as planned: one instance, one data volume, one ECS service of the same name.</summary>
/// <param name="Name">
/// The slot's name, made of group, zone letter and number, e.g. <c>es-hot-a1</c>. The default groups omit the group name: <c>es-a1</c> for
/// a data slot and <c>es-a0</c> for a dedicated master.
/// </param>
/// <param name="Roles">Elasticsearch node roles; empty means its default set.</param>
internal sealed record SlotSpec(
    string Name,
    string Zone,
    int ZoneIndex,
    bool MasterEligible,
    IReadOnlyList<string> Roles,
    string InstanceType,
    int VolumeSize)
{
    /// <summary>The placeholder role of a coordinating-only node, which has no Elasticsearch roles.</summary>
    public const string CoordinatingOnly = "coordinating_only";

    /// <summary>
    /// IAM patterns for slot names such as es-a1 and es-a10. The pattern es-* would be too broad: the cluster "shop" would get access to
    /// shop-es-*, which includes the slots of a different cluster named "shop-es".
    /// </summary>
    public static readonly IReadOnlyList<string> NamePatterns = ["es-??", "es-???"];

    /// <summary>The suffix of the ECS task family <c>CLUSTER-pull</c>, whose tasks download the image before a roll.</summary>
    public const string ImagePull = "pull";

    public string Group { get; init; } = NodeGroup.Data;

    /// <summary>The IOPS of the slot's data volume, or 0 to use the cluster-wide setting.</summary>
    public int VolumeIops { get; init; }

    /// <summary>The throughput of the slot's data volume in MiB/s, or 0 to use the cluster-wide setting.</summary>
    public int VolumeThroughput { get; init; }

    /// <summary>The heap size in MiB. If null, the image's JVM options or Elasticsearch's default apply.</summary>
    public int? HeapMiB { get; init; }

    /// <summary>The <c>node.attr</c> settings besides the zone.</summary>
    public IReadOnlyDictionary<string, string> Attributes { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Whether this slot is a seed host, which starting nodes contact to find the master.</summary>
    public bool Seed { get; init; } = MasterEligible;

    /// <summary>Whether the load balancer sends client traffic to this slot.</summary>
    public bool Balanced { get; init; } = NodeRole.ServesClients(Roles);

    public bool HoldsData => NodeRole.HoldsData(Roles);

    internal SlotState State { get; init; }

    internal bool ChangesArchitecture { get; init; }

    /// <summary>
    /// Returns the name of a slot's Auto Scaling group, launch template and task family: <c>shop-es-a1</c>, or <c>shop_es-hot-a1</c> in a
    /// custom node group. Group names vary in length, so IAM policies must match the second form with <c>shop_*</c>. The underscore
    /// prevents that wildcard from matching another cluster, such as "shop-eu".
    /// </summary>
    public static string AwsName(string cluster, string slot) => $"{cluster}{(HasGroupInName(slot) ? '_' : '-')}{slot}";

    internal static bool IsName(string name) => Regex.IsMatch(name, @"^es-([a-z0-9-]+-)?[a-z][0-9]+\z");

    internal static IEnumerable<string> AwsNamePatterns(string cluster) =>
        [.. NamePatterns.Select(slot => AwsName(cluster, slot)), $"{cluster}_*"];

    /// <summary>Sorts the slots by zone, group and number, whatever the order of the declaration.</summary>
    internal static IReadOnlyList<SlotSpec> InOrder(IEnumerable<SlotSpec> slots) =>
    [
        .. slots
            .OrderBy(slot => slot.ZoneIndex)
            .ThenBy(slot => HasGroupInName(slot.Name) ? slot.Group : "", StringComparer.Ordinal)
            .ThenBy(slot => slot.Name.Length)
            .ThenBy(slot => slot.Name, StringComparer.Ordinal),
    ];

    private static bool HasGroupInName(string slot) => slot.Count('-') > 1;
}
