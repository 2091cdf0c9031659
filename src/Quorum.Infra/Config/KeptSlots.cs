using System.Text.Json;
using System.Text.Json.Serialization;

namespace Quorum.Infra.Config;

/// <summary>Lists the old slots, volumes and slot settings that the Pulumi stack must keep until a change is complete.</summary>
/// <param name="Leaving">Slots that were removed from the configuration, but whose shards have not all moved away yet.</param>
/// <param name="Volumes">Removed slots whose volumes are kept until a user allows their deletion.</param>
/// <param name="Seeds">Slots that are losing the master role. They remain seed hosts, because they may still run as masters.</param>
/// <param name="Targets">Slots that will stop serving clients, but stay in the load balancer until their replacements run.</param>
/// <param name="NewProcessor">Slots that switch between x86 and ARM, so their launch template needs a new AMI.</param>
internal sealed record KeptSlots(
    SlotSpec[] Leaving, SlotSpec[] Volumes, string[] Seeds, string[] Targets, string[] NewProcessor)
{
    private static readonly JsonSerializerOptions Format = new(JsonSerializerDefaults.Web)
    {
        IgnoreReadOnlyProperties = true,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>
    /// Records which of the VPC's four address ranges (0 to 3) each availability zone uses. For example, while zone d replaces zone c, the
    /// map is a=0, b=1, c=2, d=3. Null if the three zones use ranges 0, 1 and 2, in order.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SortedDictionary<string, int>? Places { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FormerZone? FormerZone { get; init; }

    /// <summary>The IDs of subnets that are no longer declared but that the load balancer still uses.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? BalancerSubnets { get; init; }

    /// <summary>The volumes that EBS currently refuses to modify, by slot name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, HeldVolume>? Held { get; init; }

    /// <summary>
    /// The slots whose Auto Scaling group uses Spot and currently has an instance. Switching to On-Demand replaces the instance, so only a
    /// roll may make that change.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? OnSpot { get; init; }

    /// <summary>The ARNs of the target groups that the team has attached, by slot.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Dictionary<string, string[]>? TeamTargets { get; init; }

    /// <returns>Null if the text is not in the format that <see cref="ToText"/> writes.</returns>
    public static KeptSlots? Read(string text)
    {
        try
        {
            return text == "" ? new([], [], [], [], []) : JsonSerializer.Deserialize<KeptSlots>(text, Format);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public string ToText() =>
        this is ([], [], [], [], []) { Places: null, FormerZone: null, BalancerSubnets: null, Held: null, OnSpot: null, TeamTargets: null }
            ? ""
            : JsonSerializer.Serialize(this, Format);

    /// <summary>
    /// Returns whether a slot has an Auto Scaling group. Removing a slot deletes its group, unless the cluster is leaving the slot's entire
    /// zone. In that case the group is kept with zero instances, because deleting it could fail while the zone is down.
    /// </summary>
    public bool HasScalingGroup(SlotSpec slot) => slot.State != SlotState.Removed || IsInPreviousZone(slot);

    /// <summary>
    /// Returns whether a slot is in an availability zone that the cluster is moving out of, such as zone c after the user has changed the
    /// zones from a, b, c to a, b, d. Returns false if only the volume remains of the slot.
    /// </summary>
    public bool IsInPreviousZone(SlotSpec slot) =>
        FormerZone is { } previous && slot.Zone.EndsWith(previous.Letter, StringComparison.Ordinal) && slot.InstanceType.Length > 0;

    /// <summary>
    /// Returns the configured slots, plus the removed slots that still have a resource in the stack. If a removed slot has been added to
    /// the configuration again, its configured definition is used.
    /// </summary>
    public IReadOnlyList<SlotSpec> MergeWith(IReadOnlyList<SlotSpec> declared) => SlotSpec.InOrder(
        declared.Select(WithKeptSettings).Select(WithPinnedVolume)
            .Concat(Leaving.Select(slot => slot with { State = SlotState.Leaving }))
            .Concat(Volumes.Select(slot => slot with { State = SlotState.Removed }))
            .DistinctBy(slot => slot.Name));

    private SlotSpec WithKeptSettings(SlotSpec slot) => slot with
    {
        Seed = slot.Seed || Seeds.Contains(slot.Name),
        Balanced = slot.Balanced || Targets.Contains(slot.Name),
        ChangesArchitecture = NewProcessor.Contains(slot.Name),
    };

    private SlotSpec WithPinnedVolume(SlotSpec slot) => Held?.GetValueOrDefault(slot.Name) is { } volume
        ? slot with { VolumeSize = volume.Size, VolumeIops = volume.Iops, VolumeThroughput = volume.Throughput }
        : slot;
}

/// <summary>
/// A zone that is no longer declared. Its subnets are kept while a slot, a volume or the load balancer still uses the zone.
/// </summary>
internal sealed record FormerZone(string Letter, bool HasNat);

internal sealed record HeldVolume(int Size, int Iops, int Throughput);
