namespace Quorum.Stories.Outages;

/// <summary>One kind of AWS failure that affects a slot.</summary>
/// <param name="Problem">The problem name that <c>Status</c> must report.</param>
internal sealed record Outage(string Name, string Problem, Action<AffectedSlot> Begin, Action<AffectedSlot> End)
{
    /// <summary>More memory than a task gets on the lab's instance type, but less than it gets on the next larger type.</summary>
    private const int NeededMiB = 10_000;

    public static IReadOnlyList<Outage> All { get; } =
    [
        OfTheNextInstance("no-capacity", "no-instance",
            slot => slot.Troubles.WithoutCapacity.Add((slot.Instance.Zone, slot.Instance.Type)),
            slot => slot.Troubles.WithoutCapacity.Clear()),
        OfTheNextInstance("zone-gone", "no-instance",
            slot => slot.Inventory.ClosedZones.Add(slot.Instance.Zone),
            slot => slot.Inventory.ClosedZones.Clear()) with
        {
            IsOfAZone = true,
            InVain = ["expects the zone to recover"],
        },
        new("hung-instance", "instance-impaired", slot => Hang(slot, true), slot => Hang(slot, false)),
        Held("held-volume", yieldsToForce: true),
        Held("stuck-volume", yieldsToForce: false) with { InVain = ["detach-volume"], LosesVolume = true },
        OfTheNextInstance("copied-volume", "several-volumes",
            slot => slot.Inventory.Volumes.Add(
                slot.Volume with { Id = slot.Inventory.NewId("vol"), Slot = "", Tags = new(slot.Volume.Tags), CreatedAt = slot.Now }),
            slot => slot.Inventory.Volumes.RemoveAll(volume => volume.Slot == "")),
        OfTheNextInstance("damaged-volume", "volume-damaged",
            slot => slot.Troubles.Damaged.Add(slot.Volume.Id),
            slot => slot.Troubles.Damaged.Clear()) with
        {
            LosesVolume = true,
        },
        OfTheNode("impaired-volume", "volume-damaged",
            slot => slot.Troubles.Impaired.Add(slot.Volume.Id),
            slot => slot.Troubles.Impaired.Clear()) with
        {
            LosesVolume = true,
        },
        OfABoot("failed-boot", FailsOnce),
        OfABoot("boot-command", slot => next => next.TemplateVersion == slot.Instance.TemplateVersion ? "a boot command failed" : null),
        OfABoot("route-53", _ => _ => "Route 53 does not take the name") with { AlwaysPasses = true },
        new("silent-agent", "agent-silent", slot => slot.ConnectAgent(false), slot => slot.ConnectAgent(true)),
        OfTheNode("out-of-memory", "out-of-memory",
            slot => slot.Troubles.NeededMemory[slot.Name] = NeededMiB,
            slot => slot.Troubles.NeededMemory.Clear()) with
        {
            MayBeTheCommits = true,
        },
    ];

    public bool IsOfAZone { get; init; }

    /// <summary>Whether the outage is always temporary, and waiting is the only fix.</summary>
    public bool AlwaysPasses { get; init; }

    /// <summary>Whether the slot needs a new volume if the outage is permanent.</summary>
    public bool LosesVolume { get; init; }

    /// <summary>Whether the outage looks like a faulty new revision, in which case the deployment applies nothing.</summary>
    public bool MayBeTheCommits { get; init; }

    /// <summary>Phrases of advice that does not help in a permanent outage. The test follows the next line of advice instead.</summary>
    public string[] InVain { get; init; } = [];

    public static Outage Named(string name) => All.Single(outage => outage.Name == name);

    private static Outage OfTheNextInstance(string name, string problem, Action<AffectedSlot> begin, Action<AffectedSlot> end) =>
        new(name, problem, begin + (slot => slot.TerminateInstance()), end);

    private static Outage OfTheNode(string name, string problem, Action<AffectedSlot> begin, Action<AffectedSlot> end) =>
        new(name, problem, begin + (slot => slot.KillNode()), end);

    private static Outage Held(string name, bool yieldsToForce) => OfTheNextInstance(name, "volume-held",
        slot => slot.Troubles.Holders[slot.Volume.Id] = (slot.Instance.Id, yieldsToForce),
        slot => slot.Troubles.Holders.Clear());

    private static Outage OfABoot(string name, Func<AffectedSlot, Func<LocalCloud.Resources.InventoryInstance, string?>> why) =>
        OfTheNextInstance(name, "boot-failed", slot => slot.Troubles.Boots[slot.Name] = why(slot), slot => slot.Troubles.Boots.Clear());

    /// <summary>Makes every start-up attempt of the next instance fail. Later instances start normally.</summary>
    private static Func<LocalCloud.Resources.InventoryInstance, string?> FailsOnce(AffectedSlot slot)
    {
        string? first = null;
        return next => (first ??= next.Id) == next.Id ? "gave up waiting for the instance id" : null;
    }

    private static void Hang(AffectedSlot slot, bool hangs)
    {
        _ = hangs ? slot.Troubles.Impaired.Add(slot.Instance.Id) : slot.Troubles.Impaired.Remove(slot.Instance.Id);
        slot.ConnectAgent(!hangs);
        slot.PauseNode(hangs);
    }
}
