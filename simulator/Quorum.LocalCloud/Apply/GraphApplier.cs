using System.Text.Json.Nodes;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Applies a complete resource graph to the account in one step, without a Pulumi stack. The caller must hold the simulator's lock.
/// </summary>
internal sealed class GraphApplier(World world, Graph graph)
{
    private readonly ResourceStore _store = world.Get<ResourceStore>();
    private readonly Provider _provider = world.Get<Provider>();

    /// <summary>The desired resources. Auto Scaling groups come last, because their instances depend on the other resources.</summary>
    private readonly List<GraphResource> _wanted =
        [.. graph.Resources.Where(each => each.Custom || each.Id is not null).OrderBy(each => each.Type == ResourceTypes.Group)];

    private List<GraphResource> ResourcesToRemove =>
        [.. _store.Graph.Resources.ExceptBy(_wanted.Select(each => each.Urn), each => each.Urn).Reverse()];

    /// <exception cref="FormatException">The graph requires a change that the account rejects.</exception>
    public void Check()
    {
        var rules = new AccountRules(world, graph);
        var problems = _wanted.SelectMany(rules.CreationProblems)
            .Concat(ResourcesToRemove.SelectMany(rules.DeletionProblems))
            .Distinct()
            .ToList();
        if (problems.Count > 0) throw new FormatException(string.Join("; ", problems));
    }

    /// <summary>Applies the graph. A volume that is no longer in the graph keeps its data, unless the graph requests deletion.</summary>
    public ApplyReport Apply()
    {
        var report = new ApplyReport();
        foreach (var resource in ResourcesToRemove)
        {
            if (resource.Type == ResourceTypes.Volume && !graph.DeletesVolumes) _store.Remove(resource.Urn);
            else _provider.Remove(resource);
            report.Removed.Add(resource.Urn);
        }

        foreach (var resource in _wanted.Where(each => ResourceTypes.SimulatedTypes.Contains(each.Type)))
        {
            var isUnchanged = JsonNode.DeepEquals(_store.Find(resource.Urn)?.Inputs, resource.Inputs);
            (isUnchanged ? report.Unchanged : report.Applied).Add($"{resource.Type} {resource.Name}");
        }

        // Store all resources before any takes effect. Otherwise an SNS topic would briefly lose its subscribers, who would then have to
        // confirm their subscriptions again.
        _wanted.ForEach(_store.Put);
        _wanted.ForEach(_provider.Effects.Put);

        var inventory = world.Get<Inventory>();
        inventory.Applied.Clear();
        inventory.MarkChanged();
        return report;
    }
}
