namespace Quorum.LocalCloud.Ec2;

/// <summary>What is wrong with the account's machines and volumes. It ends with the process.</summary>
internal sealed class Troubles
{
    public HashSet<(string Zone, string Type)> WithoutCapacity { get; } = [];

    /// <summary>The instances and volumes that fail their status checks.</summary>
    public HashSet<string> Impaired { get; } = [];

    /// <summary>The volumes whose file system does not mount.</summary>
    public HashSet<string> Damaged { get; } = [];

    /// <summary>The volumes that EBS does not change now, because an earlier change is not complete.</summary>
    public HashSet<string> BeingModified { get; } = [];

    /// <summary>For each volume that an instance keeps beyond its end: that instance, and whether force takes it away.</summary>
    public Dictionary<string, (string Instance, bool YieldsToForce)> Holders { get; } = [];

    /// <summary>For a slot's key: why an instance does not get through its start-up script, or null when it does.</summary>
    public Dictionary<string, Func<Resources.InventoryInstance, string?>> Boots { get; } = [];

    /// <summary>The MiB below which a slot's node is killed.</summary>
    public Dictionary<string, int> NeededMemory { get; } = [];
}
