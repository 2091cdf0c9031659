using Quorum.Clients.Aws;
using Quorum.Provisioning;

namespace Quorum.Stack.Finding;

/// <summary>Proves that a resource which was found by its name alone is this cluster's.</summary>
internal sealed class Ownership(ResourceGraph stack, string cluster)
{
    /// <summary>A resource without tags is a part of another one, which one of these inputs names.</summary>
    private static readonly string[] OwnerInputs = ["bucket", "role", "routeTableId", "targetKeyId", "zoneId"];

    public static bool NeedsProof(GraphResource resource) => Finders.ByName.ContainsKey(resource.Type);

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
