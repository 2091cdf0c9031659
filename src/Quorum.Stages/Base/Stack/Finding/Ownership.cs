using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Stack.Finding;

/// <summary>Verifies that a resource that was found only by its name belongs to this cluster.</summary>
internal sealed class Ownership(ResourceGraph stack, string cluster)
{
    /// <summary>The inputs through which a resource that has no tags refers to its parent resource.</summary>
    private static readonly string[] ParentInputs = ["bucket", "role", "routeTableId", "targetKeyId", "zoneId"];

    /// <summary>
    /// Returns the resources that Quorum imported into the Pulumi state because their names matched, but that may belong to somebody else.
    /// The usual proof of ownership is the cluster's tag on the resource or its parent.
    /// </summary>
    /// <param name="declared">The state before the last refresh. It shows which resources are supposed to have that tag.</param>
    public static List<GraphResource> UnverifiedImports(StackState state, ResourceGraph declared, string cluster)
    {
        var ownership = new Ownership(state.Graph, cluster);
        var foundByName = state.Graph.Resources.Where(resource => resource.IsAdopted && Finders.ByName.ContainsKey(resource.Type));
        return
        [
            .. foundByName.Where(each => !ownership.BelongsToCluster(declared.ByUrn(each.Urn) ?? each, state.RefreshedResource(each.Urn)!))
        ];
    }

    /// <summary>
    /// Returns the imported resources that still need a refresh: those never read from AWS, and those not yet confirmed to belong to this
    /// cluster.
    /// </summary>
    public static IEnumerable<GraphResource> ImportsNeedingRefresh(StackState state, string cluster) =>
        state.UnreadImports.UnionBy(UnverifiedImports(state, state.Graph, cluster), resource => resource.Urn);

    /// <param name="declared">The resource as declared by the Pulumi program.</param>
    /// <param name="found">The resource as it exists in the account.</param>
    public bool BelongsToCluster(GraphResource declared, GraphResource found)
    {
        if (found.Tag(TaggedInstances.ClusterTag) is { } owner) return owner == cluster;
        if (declared.Tag(TaggedInstances.ClusterTag) is not null) return false;

        var parentNames = ParentInputs.Select(input => found.Text(input)).OfType<string>();
        return found.Text("dashboardName") == cluster || parentNames.Any(name => HasParentInCluster(name, found));
    }

    // Returns true if a resource's parent has this cluster's tag. For example, a bucket policy cannot be tagged, so it belongs to the
    // cluster if its bucket does.
    private bool HasParentInCluster(string name, GraphResource child) => stack.Resources.Any(resource =>
        resource is { Custom: true }
        && resource.Urn != child.Urn
        && resource.Tag(TaggedInstances.ClusterTag) == cluster
        && (resource.Id == name || resource.Text("name") == name || resource.Text("bucket") == name));
}
