using Quorum.Infra;
using Quorum.Infra.Components;

namespace Quorum.Base.Stack.Graph;

/// <summary>
/// Finds the snapshot bucket's public access block in a stack whose program no longer declares it. The stack must forget that resource,
/// because Pulumi would delete it, and so lift the block.
/// </summary>
internal static class UnmanagedBlock
{
    public const string Option = "managePublicAccessBlock", Effect = "the bucket keeps its public access block";

    public static bool IsBlock(GraphResource resource) => resource is { Type: AwsTypes.PublicAccessBlock, Name: Snapshots.BlockName };

    public static List<GraphResource> In(ResourceGraph stack, InfraConfig config) =>
        config.ManagePublicAccessBlock ? [] : [.. stack.Resources.Where(IsBlock)];

    /// <summary>Returns the stack as the next update will find it.</summary>
    public static ResourceGraph RemoveFrom(ResourceGraph stack, InfraConfig config) =>
        stack with { Resources = [.. stack.Resources.Except(In(stack, config))] };
}
