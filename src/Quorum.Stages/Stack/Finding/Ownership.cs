using System.Text.Json;
using Quorum.Clients.Aws;
using Quorum.Provisioning;
using Quorum.Stack.Engines;

namespace Quorum.Stack.Finding;

/// <summary>Proves that a resource which was found by its name alone is this cluster's.</summary>
internal sealed class Ownership(ResourceGraph stack, string cluster)
{
    /// <summary>A resource without tags is a part of another one, which one of these inputs names.</summary>
    private static readonly string[] OwnerInputs = ["bucket", "role", "routeTableId", "targetKeyId", "zoneId"];

    /// <summary>Returns the adopted resources of a state whose last refresh does not show that they are this cluster's.</summary>
    /// <param name="declared">The stack before that refresh, which may have replaced the inputs.</param>
    public static List<GraphResource> UnprovedIn(StackState state, ResourceGraph declared, string cluster)
    {
        var ownership = new Ownership(state.Graph, cluster);
        var foundByName = state.Graph.Resources.Where(resource => resource.IsAdopted && Finders.ByName.ContainsKey(resource.Type));
        return [.. foundByName.Where(each => !ownership.IsProved(declared.ByUrn(each.Urn) ?? each, state.AsFound(each.Urn)!))];
    }

    /// <summary>Returns the adopted resources that need a refresh: the unproved ones, and those that were never read.</summary>
    public static IEnumerable<GraphResource> UnsettledIn(StackState state, string cluster)
    {
        var unread = state.Graph.Resources.Where(each => each.IsAdopted && state.Outputs?[each.Urn].ValueKind != JsonValueKind.Object);
        return unread.UnionBy(UnprovedIn(state, state.Graph, cluster), resource => resource.Urn);
    }

    /// <param name="declared">The resource as the program wants it.</param>
    /// <param name="found">The resource as the account has it.</param>
    public bool IsProved(GraphResource declared, GraphResource found)
    {
        if (found.Tag(TaggedInstances.ClusterTag) is { } owner) return owner == cluster;
        if (declared.Tag(TaggedInstances.ClusterTag) is not null) return false;

        var owners = OwnerInputs.Select(input => found.Text(input)).OfType<string>();
        return found.Text("dashboardName") == cluster || owners.Any(name => HasOwner(name, found));
    }

    // A bucket's parts have the bucket's name as their id too, but no tags.
    private bool HasOwner(string name, GraphResource part) => stack.Resources.Any(resource =>
        resource is { Custom: true }
        && resource.Urn != part.Urn
        && resource.Tag(TaggedInstances.ClusterTag) == cluster
        && (resource.Id == name || resource.Text("name") == name || resource.Text("bucket") == name));
}
