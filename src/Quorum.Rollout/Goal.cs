using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Quorum.Rollout.Observing;

namespace Quorum.Rollout;

/// <summary>What one slot shall run.</summary>
/// <param name="Name">Slot, ECS service and Elasticsearch node name at once, e.g. <c>es-a1</c>.</param>
/// <param name="Target">Task definition ARN with revision; null: leave whatever the slot runs.</param>
/// <param name="Digest">Image digest <c>sha256:…</c>; empty when it is not to be checked.</param>
/// <param name="Version">Elasticsearch version in the image, from its labels.</param>
/// <param name="Abandoned">On the way back: the revision this roll had set, so that it is not taken for somebody else's.</param>
internal sealed record RollSlot(
    string Name,
    string Zone,
    SlotRoles Roles,
    string? Target,
    string Digest,
    ElasticsearchVersion Version,
    string? Abandoned = null)
{
    /// <summary>
    /// What the slot's instance shall have been started from; null: whatever runs may stay. With a <see cref="Target"/> beside it,
    /// one restart brings both.
    /// </summary>
    public LaunchVersion? Launch { get; init; }

    /// <summary>An instance that must go even if it is of <see cref="Launch"/>.</summary>
    internal UnwantedInstance? Unwanted { get; init; }

    /// <summary>A load balancer, if there is one, sends it clients even though it holds no data.</summary>
    public bool IsBalanced { get; init; }

    /// <summary>Of the target revision; null when they are not known. Only a cluster with allocation filters asks for them.</summary>
    internal Lazy<PlannedAttributes>? Attributes { get; init; }

    public RollPhase Phase { get; } = Roles.Phase();
}

/// <param name="Why">Follows the id in a sentence, e.g. <c>was asked for</c>.</param>
internal sealed record UnwantedInstance(string Id, string Why);

/// <summary>Where the roll shall arrive. Slots are in a fixed order (by name); every index elsewhere means this order.</summary>
internal sealed class Goal
{
    private const int FingerprintBytes = 8;

    private readonly SlotSet[] _phases;
    private readonly SlotSet[] _zones;
    private readonly int[] _zoneOf;
    private readonly Lazy<string> _fingerprint;

    public Goal(string clusterName, IEnumerable<RollSlot> slots)
    {
        ClusterName = clusterName;
        Slots = [.. slots.OrderBy(slot => slot.Name, StringComparer.Ordinal)];
        if (Slots.Length > SlotSet.MaxSlots)
            throw new ArgumentException($"{Slots.Length} slots are more than the {SlotSet.MaxSlots} a cluster may have", nameof(slots));
        All = SlotSet.All(Slots.Length);
        Data = With(SlotRoles.AnyData);
        Refreshes = Slots.Any(slot => slot.Launch is not null);
        Zones = [.. Slots.Select(slot => slot.Zone).Distinct().Order(StringComparer.Ordinal)];
        _zoneOf = [.. Slots.Select(slot => Zones.IndexOf(slot.Zone))];
        _zones = [.. Zones.Select(zone => All.Where(slot => Slots[slot].Zone == zone))];
        _phases = [.. Enum.GetValues<RollPhase>().Select(phase => All.Where(slot => Slots[slot].Phase == phase))];
        _fingerprint = new Lazy<string>(MakeFingerprint);
    }

    public string ClusterName { get; }

    /// <summary>Same for goals that lead to the same revisions.</summary>
    public string Fingerprint => _fingerprint.Value;

    public ImmutableArray<RollSlot> Slots { get; }

    /// <summary>Zone names in order.</summary>
    public ImmutableArray<string> Zones { get; }

    public SlotSet All { get; }

    public SlotSet Data { get; }

    /// <summary>Some slot's instance is replaced when it is behind its launch template.</summary>
    public bool Refreshes { get; }

    public SlotSet Masters => _phases[(int)RollPhase.MasterEligible];

    public SlotSet InPhase(RollPhase phase) => _phases[(int)phase];

    public SlotSet InZone(int zone) => _zones[zone];

    public int ZoneOf(int slot) => _zoneOf[slot];

    /// <summary>Slots with one of these roles.</summary>
    public SlotSet With(SlotRoles roles) => All.Where(slot => (Slots[slot].Roles & roles) != 0);

    /// <summary>-1 when no slot has this name.</summary>
    public int IndexOf(string name) => All.Where(slot => Slots[slot].Name == name).First;

    /// <summary>Slot names, comma separated, in order.</summary>
    public string Names(SlotSet slots) => string.Join(", ", NamesOf(slots));

    /// <summary>Slot names in order.</summary>
    public IReadOnlyList<string> NamesOf(SlotSet slots) => [.. slots.AsEnumerable().Select(slot => Slots[slot].Name)];

    /// <summary>The way back: touched slots to what they ran before, all others stay as they are.</summary>
    public Goal Back(RollRecord record) => new(ClusterName, Slots.Select((slot, index) =>
    {
        var stays = slot with { Target = null, Digest = "", Abandoned = slot.Target, Launch = null, Attributes = null };
        return record.TouchedSlots.Contains(index) && record.PreviousOf(index) is { } previous
            ? stays with { Target = previous.TaskDefinition, Version = previous.Version }
            : stays;
    }));

    private string MakeFingerprint()
    {
        var lines = Slots.Select(slot =>
        {
            var launch = slot.Launch is null ? "" : $" on {slot.Launch}";
            return $"{slot.Name} {slot.Target} {slot.Digest} {slot.Version}{launch}";
        });
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))).AsSpan(0, FingerprintBytes));
    }
}
