namespace Quorum.Images.Config;

/// <summary>The node properties that the image's configuration is validated against. All slots run the same image.</summary>
/// <param name="SmallestType">The instance type with the least memory.</param>
/// <param name="MemoryMiB">The memory of Elasticsearch's container on that instance type.</param>
/// <param name="AllHaveRoles">True when every slot's task definition sets <c>node.roles</c>.</param>
public sealed record PlannedNodes(string SmallestType, int MemoryMiB, bool AllHaveRoles)
{
    /// <summary>The smallest volume that holds shards, in GiB. It is null when it is not known.</summary>
    internal int? SmallestVolume { get; init; }

    /// <summary>The value of the option <c>reindexFrom</c>. Null if the nodes are not behind a firewall that Quorum manages.</summary>
    internal string? ReindexFrom { get; init; }
}
