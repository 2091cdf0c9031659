using System.Text.Json;
using Quorum.Base.Clients.Aws;
using static Quorum.Base.Stack.Engines.PulumiExport;
using static Quorum.Base.Stack.Graph.AwsTypes;
using static Quorum.Foundation.JsonPaths;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// The cluster that a stack's resources belong to. It is read from the resources instead of the stack's outputs, because a stack whose
/// first update failed has no outputs.
/// </summary>
/// <param name="Account">Null if the stack does not record the account.</param>
/// <param name="Region">Null if the stack does not record the region.</param>
/// <param name="HasEcsCluster">True if the stack contains the ECS cluster, or an interrupted update was creating it.</param>
internal sealed record StackOwner(string Cluster, string? Account, string? Region, bool HasEcsCluster)
{
    private const int ArnRegionIndex = 3, ArnAccountIndex = 4;

    /// <param name="export">The exported state. It contains secrets in plain text, so never include it in a message.</param>
    /// <returns>Null if no resource in the stack has a cluster tag.</returns>
    public static StackOwner? Of(JsonElement export)
    {
        var pending = DeploymentItems(export, "pending_operations").Select(operation => ElementAt(operation, "resource"));
        var resources = DeploymentItems(export, "resources").Concat(pending).ToList();

        // Take the cluster name from resources that the stack created itself. An imported resource may belong to another cluster.
        var ownerClusters = resources.Where(resource => !IsAdopted(resource)).Select(ClusterOf).OfType<string>().ToHashSet();
        if (ownerClusters.Count > 0) resources.RemoveAll(resource => ClusterOf(resource) is { } other && !ownerClusters.Contains(other));

        // Read the account and region from the ECS cluster or a volume if possible. Resources that a team adds may be in other regions.
        var ownedResource = resources
            .Where(resource => ClusterOf(resource) is not null)
            .OrderByDescending(resource => Text(resource, "type") == EcsCluster)
            .ThenByDescending(resource => Text(resource, "type") == Volume)
            .FirstOrDefault();
        if (ClusterOf(ownedResource) is not { } cluster) return null;

        // Read the account and region from the resource's ARN, or else from the settings of its Pulumi AWS provider. A bucket's ARN
        // contains neither value, and a resource that is still being created has no ARN.
        var provider = resources.Find(each => $"{Text(each, "urn")}::{Text(each, "id")}" == Text(ownedResource, "provider"));
        var account = PartOfArn(ownedResource, ArnAccountIndex) ?? OnlyAccountOf(provider);
        var region = PartOfArn(ownedResource, ArnRegionIndex) ?? Text(provider, "inputs", "region");
        return new(cluster, account, region, Text(ownedResource, "type") == EcsCluster);
    }

    private static string? ClusterOf(JsonElement resource) => Text(resource, "inputs", "tags", TaggedInstances.ClusterTag);

    private static string? PartOfArn(JsonElement resource, int index)
    {
        var part = Text(resource, "outputs", "arn")?.Split(':').ElementAtOrDefault(index);
        return part is "" ? null : part;
    }

    private static string? OnlyAccountOf(JsonElement provider) =>
        Text(provider, "inputs", "allowedAccountIds")?.Split('"') is ["[", var accountId, "]"] ? accountId : null;
}
