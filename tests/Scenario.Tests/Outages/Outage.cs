namespace Quorum.Scenarios.Outages;

/// <summary>One kind of AWS failure that affects a slot.</summary>
/// <param name="Problem">The problem name that <c>Status</c> must report.</param>
internal sealed record Outage(string Name, string Problem, Action<AffectedSlot> Begin, Action<AffectedSlot> End)
{
    /// <summary>More memory than a task gets on the lab's instance type, but less than it gets on the next larger type.</summary>
    private const int OversizedMemoryMiB = 10_000;

    public static IReadOnlyList<Outage> All { get; } =
    [
        WithTerminatedInstance("no-capacity", "no-instance",
            slot => slot.Faults.CapacityShortages.Add((slot.Instance.Zone, slot.Instance.Type)),
            slot => slot.Faults.CapacityShortages.Clear()),
        WithTerminatedInstance("zone-gone", "no-instance",
            slot => slot.Inventory.ClosedZones.Add(slot.Instance.Zone),
            slot => slot.Inventory.ClosedZones.Clear()) with
        {
            IsAlwaysZonal = true,
            UselessAdvice = ["expects the zone to recover"],
        },
        new("hung-instance", "instance-impaired", slot => SetHung(slot, true), slot => SetHung(slot, false)),
        WithHeldVolume("held-volume", canForceDetach: true),
        WithHeldVolume("stuck-volume", canForceDetach: false) with { UselessAdvice = ["detach-volume"], LosesVolume = true },
        WithTerminatedInstance("copied-volume", "several-volumes",
            slot => slot.Inventory.Volumes.Add(
                slot.Volume with { Id = slot.Inventory.NewId("vol"), Slot = "", Tags = new(slot.Volume.Tags), CreatedAt = slot.Now }),
            slot => slot.Inventory.Volumes.RemoveAll(volume => volume.Slot == "")),
        WithTerminatedInstance("damaged-volume", "volume-damaged",
            slot => slot.Faults.DamagedVolumes.Add(slot.Volume.Id),
            slot => slot.Faults.DamagedVolumes.Clear()) with
        {
            LosesVolume = true,
        },
        WithKilledNode("impaired-volume", "volume-damaged",
            slot => slot.Faults.ImpairedResources.Add(slot.Volume.Id),
            slot => slot.Faults.ImpairedResources.Clear()) with
        {
            LosesVolume = true,
        },
        BootFailure("failed-boot", FailFirstInstance),
        BootFailure("boot-command", slot => next => next.TemplateVersion == slot.Instance.TemplateVersion ? "a boot command failed" : null),
        BootFailure("route-53", _ => _ => "Route 53 does not take the name") with { IsAlwaysTemporary = true },
        new("silent-agent", "agent-silent", slot => slot.SetAgentConnected(false), slot => slot.SetAgentConnected(true)),
        WithKilledNode("out-of-memory", "out-of-memory",
            slot => slot.Faults.NeededMemory[slot.Name] = OversizedMemoryMiB,
            slot => slot.Faults.NeededMemory.Clear()) with
        {
            MayBeCausedByCommit = true,
        },
    ];

    public bool IsAlwaysZonal { get; init; }

    /// <summary>Whether the outage is always temporary, and waiting is the only fix.</summary>
    public bool IsAlwaysTemporary { get; init; }

    /// <summary>Whether the slot needs a new volume if the outage is permanent.</summary>
    public bool LosesVolume { get; init; }

    /// <summary>Whether the outage looks like a faulty new revision, in which case the deployment applies nothing.</summary>
    public bool MayBeCausedByCommit { get; init; }

    /// <summary>Phrases of advice that does not help in a permanent outage. The test follows the next line of advice instead.</summary>
    public string[] UselessAdvice { get; init; } = [];

    public static Outage FindByName(string name) => All.Single(outage => outage.Name == name);

    private static Outage WithTerminatedInstance(string name, string problem, Action<AffectedSlot> begin, Action<AffectedSlot> end) =>
        new(name, problem, begin + (slot => slot.TerminateInstance()), end);

    private static Outage WithKilledNode(string name, string problem, Action<AffectedSlot> begin, Action<AffectedSlot> end) =>
        new(name, problem, begin + (slot => slot.KillNode()), end);

    private static Outage WithHeldVolume(string name, bool canForceDetach) => WithTerminatedInstance(name, "volume-held",
        slot => slot.Faults.StuckAttachments[slot.Volume.Id] = (slot.Instance.Id, canForceDetach),
        slot => slot.Faults.StuckAttachments.Clear());

    private static Outage BootFailure(string name, Func<AffectedSlot, Func<LocalCloud.Resources.InventoryInstance, string?>> bootError) =>
        WithTerminatedInstance(
            name, "boot-failed", slot => slot.Faults.BootFaults[slot.Name] = bootError(slot), slot => slot.Faults.BootFaults.Clear());

    /// <summary>Makes every start-up attempt of the next instance fail. Later instances start normally.</summary>
    private static Func<LocalCloud.Resources.InventoryInstance, string?> FailFirstInstance(AffectedSlot slot)
    {
        string? first = null;
        return next => (first ??= next.Id) == next.Id ? "gave up waiting for the instance id" : null;
    }

    private static void SetHung(AffectedSlot slot, bool hangs)
    {
        _ = hangs ? slot.Faults.ImpairedResources.Add(slot.Instance.Id) : slot.Faults.ImpairedResources.Remove(slot.Instance.Id);
        slot.SetAgentConnected(!hangs);
        slot.PauseNode(hangs);
    }
}
