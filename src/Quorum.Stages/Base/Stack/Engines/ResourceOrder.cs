using Quorum.Base.Stack.Graph;

namespace Quorum.Base.Stack.Engines;

internal static class ResourceOrder
{
    /// <summary>Sorts each resource after its dependencies. A dependency on a component includes all of the component's children.</summary>
    public static IEnumerable<GraphResource> Of(ResourceGraph graph)
    {
        var byUrn = graph.Current.ToDictionary(resource => resource.Urn);
        var children = graph.Current.ToLookup(resource => resource.Parent);
        var seen = new HashSet<string>();
        var ordered = new List<GraphResource>();

        // Components and the subnets of an existing network come first, because they exist before any resource is created.
        foreach (var resource in graph.Current.OrderBy(resource => resource.Custom)) Add(resource);
        return ordered;

        void Add(GraphResource resource)
        {
            if (!seen.Add(resource.Urn)) return;

            foreach (var dependency in resource.Dependencies.Where(byUrn.ContainsKey)) AddWithChildren(byUrn[dependency]);
            ordered.Add(resource);
        }

        void AddWithChildren(GraphResource resource)
        {
            Add(resource);
            if (resource.Custom) return;

            foreach (var child in children[resource.Urn]) AddWithChildren(child);
        }
    }
}
