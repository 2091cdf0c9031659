using System.Text.Json;
using Quorum.Clients.Aws;
using static Quorum.Stack.Engines.PulumiExport;
using static Quorum.Stack.Graph.AwsTypes;

namespace Quorum.Stack.Engines;

/// <summary>
/// Says whose resources a stack has. The outputs cannot say it, because a first update that fails has none.
/// </summary>
/// <param name="Account">Null when the stack does not say it.</param>
/// <param name="Region">Null when the stack does not say it.</param>
/// <param name="HasEcsCluster">The stack has the ECS cluster, or an interrupted update was creating it.</param>
internal sealed record StackOwner(string Cluster, string? Account, string? Region, bool HasEcsCluster)
{
    private const int RegionInArn = 3, AccountInArn = 4;

    /// <param name="export">It has secrets in the clear, so it belongs in no message.</param>
    /// <returns>Null when the stack has nothing of any cluster.</returns>
    public static StackOwner? Of(JsonElement export)
    {
        var pending = Items(export, "pending_operations").Select(operation => At(operation, "resource"));
        var resources = Items(export, "resources").Concat(pending).ToList();

        // What a repair has imported may still turn out to be another cluster's.
        var ofCreated = resources.Where(resource => !IsAdopted(resource)).Select(ClusterOf).OfType<string>().ToHashSet();
        if (ofCreated.Count > 0) resources.RemoveAll(resource => ClusterOf(resource) is { } other && !ofCreated.Contains(other));

        // The ECS cluster or a volume speaks for the stack, because a team may add resources in other regions.
        var witness = resources
            .Where(resource => ClusterOf(resource) is not null)
            .OrderByDescending(resource => Text(resource, "type") == EcsCluster)
            .ThenByDescending(resource => Text(resource, "type") == Volume)
            .FirstOrDefault();
        if (ClusterOf(witness) is not { } cluster) return null;

        // A pending resource has no ARN, and a bucket's names no place. Their provider knows it.
        var provider = resources.Find(each => $"{Text(each, "urn")}::{Text(each, "id")}" == Text(witness, "provider"));
        var account = PartOfArn(witness, AccountInArn) ?? OnlyAccountOf(provider);
        var region = PartOfArn(witness, RegionInArn) ?? Text(provider, "inputs", "region");
        return new(cluster, account, region, Text(witness, "type") == EcsCluster);
    }

    private static string? ClusterOf(JsonElement resource) => Text(resource, "inputs", "tags", TaggedInstances.ClusterTag);

    private static string? PartOfArn(JsonElement resource, int index)
    {
        var part = Text(resource, "outputs", "arn")?.Split(':').ElementAtOrDefault(index);
        return part is "" ? null : part;
    }

    private static string? OnlyAccountOf(JsonElement provider) =>
        Text(provider, "inputs", "allowedAccountIds")?.Split('"') is ["[", var only, "]"] ? only : null;
}
