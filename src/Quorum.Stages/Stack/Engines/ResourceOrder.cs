using Quorum.Provisioning;

namespace Quorum.Stack.Engines;

internal static class ResourceOrder
{
    /// <summary>Puts each resource after those that it needs. To need a component is to need all that is in it.</summary>
    public static IEnumerable<GraphResource> Of(ResourceGraph graph)
    {
        var byUrn = graph.Resources.ToDictionary(resource => resource.Urn);
        var children = graph.Resources.ToLookup(resource => resource.Parent);
        var seen = new HashSet<string>();
        var ordered = new List<GraphResource>();

        // Components and the subnets of a given network come first. They are there before anything is made.
        foreach (var resource in graph.Resources.OrderBy(resource => resource.Custom)) Add(resource);
        return ordered;

        void Add(GraphResource resource)
        {
            if (!seen.Add(resource.Urn)) return;

            foreach (var needed in resource.Dependencies.Where(byUrn.ContainsKey)) AddWhole(byUrn[needed]);
            ordered.Add(resource);
        }

        void AddWhole(GraphResource resource)
        {
            Add(resource);
            if (resource.Custom) return;

            foreach (var child in children[resource.Urn]) AddWhole(child);
        }
    }
}
