using System.Collections.ObjectModel;
using System.ComponentModel;
using System.Text.RegularExpressions;
using Quorum.Infra.Config;

namespace Quorum.Infra;

/// <summary>One slot as planned: one instance, one data volume, one ECS service of the same name.</summary>
/// <param name="Name">
/// Consists of group, zone letter and number, e.g. <c>es-hot-a1</c>. The short form has <c>es-a1</c>, and <c>es-a0</c>
/// for a dedicated master.
/// </param>
/// <param name="Roles">Elasticsearch node roles; empty means its default set.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SlotSpec(
    string Name,
    string Zone,
    int ZoneIndex,
    bool MasterEligible,
    IReadOnlyList<string> Roles,
    string InstanceType,
    int VolumeSize)
{
    /// <summary>The only entry in the roles of a node that has none.</summary>
    public const string CoordinatingOnly = "coordinating_only";

    /// <summary>
    /// These IAM patterns match the names without a group, such as es-a1 and es-a10. With a star instead, the rights of
    /// the cluster "quorum" would reach the slots of a cluster "quorum-es".
    /// </summary>
    public static readonly IReadOnlyList<string> NamePatterns = ["es-??", "es-???"];

    /// <summary>The task that only makes an instance pull an image uses this instead of a slot's name.</summary>
    public const string ImagePull = "pull";

    public string Group { get; init; } = NodeGroup.Data;

    /// <summary>When this is 0, the configuration decides.</summary>
    public int VolumeIops { get; init; }

    /// <inheritdoc cref="VolumeIops"/>
    public int VolumeThroughput { get; init; }

    /// <summary>When this is null, the image's JVM options or Elasticsearch decide.</summary>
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
    /// Returns the name of a slot's Auto Scaling group, launch template and task family. No cluster name has an
    /// underscore, so one IAM pattern covers the slots of every group, and no slot of another cluster.
    /// </summary>
    public static string AwsName(string cluster, string slot) => $"{cluster}{(NamesItsGroup(slot) ? '_' : '-')}{slot}";

    internal static bool IsName(string name) => Regex.IsMatch(name, @"^es-([a-z0-9-]+-)?[a-z][0-9]+\z");

    internal static IEnumerable<string> AwsNamePatterns(string cluster) =>
        [.. NamePatterns.Select(slot => AwsName(cluster, slot)), $"{cluster}_*"];

    /// <summary>Sorts the slots by zone, group and number, whatever the order of the declaration.</summary>
    internal static IReadOnlyList<SlotSpec> InOrder(IEnumerable<SlotSpec> slots) =>
    [
        .. slots
            .OrderBy(slot => slot.ZoneIndex)
            .ThenBy(slot => NamesItsGroup(slot.Name) ? slot.Group : "", StringComparer.Ordinal)
            .ThenBy(slot => slot.Name.Length)
            .ThenBy(slot => slot.Name, StringComparer.Ordinal),
    ];

    private static bool NamesItsGroup(string slot) => slot.Count('-') > 1;
}
