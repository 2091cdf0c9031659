namespace Quorum.LocalCloud.Ec2;

/// <summary>The faults injected into the account's instances and volumes. They are lost when the process exits.</summary>
internal sealed class InjectedEc2Faults
{
    public HashSet<(string Zone, string Type)> CapacityShortages { get; } = [];

    /// <summary>The instances and volumes that fail their status checks.</summary>
    public HashSet<string> ImpairedResources { get; } = [];

    /// <summary>The volumes whose file system does not mount.</summary>
    public HashSet<string> DamagedVolumes { get; } = [];

    /// <summary>The volumes that EBS refuses to modify because an earlier modification is still in progress.</summary>
    public HashSet<string> ModifyingVolumes { get; } = [];

    /// <summary>
    /// The volumes that are stuck attached to a terminated instance. Each entry holds the instance ID and whether a forced detach succeeds.
    /// </summary>
    public Dictionary<string, (string Instance, bool YieldsToForce)> StuckAttachments { get; } = [];

    /// <summary>Startup faults by slot key. Each function returns why an instance's startup script fails, or null if it succeeds.</summary>
    public Dictionary<string, Func<Resources.InventoryInstance, string?>> BootFaults { get; } = [];

    /// <summary>The memory that each slot's node needs, in MiB. A node with less memory is killed.</summary>
    public Dictionary<string, int> NeededMemory { get; } = [];
}
