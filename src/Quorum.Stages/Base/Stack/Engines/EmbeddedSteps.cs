using System.Text.Json;
using Pulumi.Automation;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using static Quorum.Base.Stack.Engines.PendingOperation;

namespace Quorum.Base.Stack.Engines;

/// <summary>
/// Plans an update for <see cref="EmbeddedEngine"/>. As in Pulumi, a volume is replaced by creating the new one first, and a role, a key's
/// alias or a load balancer by deleting the old one first. Any other replacement is applied in place.
/// </summary>
internal sealed class EmbeddedSteps(ResourceGraph state, ResourceGraph wanted)
{
    private static readonly string[] DeleteBeforeReplaceTypes = [AwsTypes.Role, AwsTypes.Balancer, "aws:kms/alias:Alias"];

    private readonly ResourceGraph _existing =
        state with { Resources = [.. state.Current.Where(each => !each.IsPendingReplacement).Select(EmbeddedDrift.WithOutputsAsInputs)] };

    /// <summary>Returns the deletions of all resources except the given ones. Dependents come first.</summary>
    public static List<PendingOperation> Deletions(ResourceGraph state, IEnumerable<string> keptUrns)
    {
        var resourcesToDelete = ResourceOrder.Of(state).Reverse().ExceptBy(keptUrns, resource => resource.Urn).ToList();
        if (resourcesToDelete.Find(resource => resource.Protect) is { } protectedResource)
            throw new RefusedCallException(protectedResource.Urn, "it cannot be deleted because it is protected");

        // A resource that awaits its replacement only leaves the state. Without an id, no call is sent.
        return resourcesToDelete.ConvertAll(each => new PendingOperation(
            Deleting, each.IsPendingReplacement ? each with { Id = null, IsPendingReplacement = false } : each));
    }

    /// <summary>Returns the deletions that earlier replacements have left unfinished.</summary>
    public static IEnumerable<PendingOperation> SupersededDeletions(ResourceGraph state) =>
        state.Resources.Where(resource => resource.IsSuperseded).Select(resource => new PendingOperation(Deleting, resource));

    public StackPlan Plan()
    {
        var plan = StackPlan.Between(_existing, wanted);
        var steps = plan.Steps.Select(step => ReplacesBalancer(step) ? step with { Operation = OperationType.Replace } : step);
        var superseded = state.Resources.Where(resource => resource.IsSuperseded).ToList();
        return plan with
        {
            Steps = [.. steps, .. superseded.Select(old => new PlannedStep(old.Urn, old.Type, OperationType.DeleteReplaced))],
            Changes = [.. plan.Changes, .. superseded.Select(old => new InfraChange("delete", old.Type, old.Name))],
        };
    }

    /// <param name="awsIdOf">Returns the id that AWS gave a resource. It tells a volume from its successor.</param>
    public List<PendingOperation> Operations(Func<GraphResource, string?> awsIdOf)
    {
        var existingByUrn = _existing.Resources.ToDictionary(resource => resource.Urn);
        var replaced = Plan().Steps.Where(step => step.Operation == OperationType.Replace).Select(step => step.Urn).ToHashSet();
        var deletions = Deletions(state, wanted.Resources.Select(resource => resource.Urn));
        var operations = SupersededDeletions(state).ToList();
        foreach (var resource in ResourceOrder.Of(wanted))
        {
            var isReplaced = replaced.Contains(resource.Urn);
            if (!existingByUrn.TryGetValue(resource.Urn, out var old)) operations.Add(new(resource.Custom ? Creating : Updating, resource));
            else if (isReplaced && DeleteBeforeReplaceTypes.Contains(resource.Type)) DeleteFirst(old, resource);
            else if (isReplaced && resource.Type == AwsTypes.Volume) CreateFirst(old with { Id = awsIdOf(old) ?? old.Id }, resource);
            else if (old.Id != resource.Id || !JsonElement.DeepEquals(old.Inputs, resource.Inputs)) operations.Add(new(Updating, resource));
        }

        return [.. operations, .. deletions];

        void DeleteFirst(GraphResource old, GraphResource replacement)
        {
            operations.Add(new(Deleting, old with { IsPendingReplacement = true }));
            operations.Add(new(Creating, replacement));
        }

        void CreateFirst(GraphResource old, GraphResource replacement)
        {
            // This update only saves the id. Until now, the state had the placeholder that the program's test mode assigns.
            operations.Add(new(Updating, old));
            operations.Add(new(Creating, replacement with { Id = $"vol-{ShortHash.Of(old.Id!)}" }));
            deletions.Insert(0, new(Deleting, old with { IsSuperseded = true }));

            // Once the old volume is gone, the new one takes over the placeholder.
            deletions.Insert(1, new(Updating, replacement));
        }
    }

    private bool ReplacesBalancer(PlannedStep step) =>
        step.Type == AwsTypes.Balancer && Replacements.IsBalancerReplaced(_existing.ByUrn(step.Urn), wanted.ByUrn(step.Urn));
}
