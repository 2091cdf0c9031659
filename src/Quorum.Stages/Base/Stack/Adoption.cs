using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Finding;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Stack;

/// <summary>
/// Decides which resources to import into the stack, among those that an interrupted Pulumi update was creating. Changes nothing.
/// </summary>
/// <param name="isAllowed">Checks for <c>--allow forget-NAME</c>, which makes Quorum ignore a resource that may or may not have been
/// created.</param>
internal sealed class Adoption(Func<GraphResource, Task<LookupResult>> find, Func<string, bool> isAllowed)
{
    /// <summary>Returns the value of <c>--allow</c> that makes Quorum give up looking for a resource.</summary>
    public static string AllowValueFor(GraphResource resource) => $"forget-{resource.Name}";

    /// <summary>
    /// Returns the resources that may exist although the stack lacks them. Pulumi never refreshes a resource that awaits its replacement,
    /// so it would not notice a successor with the same name.
    /// </summary>
    public static IEnumerable<GraphResource> CandidatesIn(StackState state)
    {
        var replaced = state.Graph.Resources.Where(each => each.IsPendingReplacement && Finders.ByName.ContainsKey(each.Type));
        return state.PendingCreates.UnionBy(replaced, resource => resource.Urn);
    }

    /// <returns>The resources to import, with their ids. The other pending resources were never created.</returns>
    /// <exception cref="StageException">The outcome of some creates is unclear. The message lists them all.</exception>
    public async Task<List<GraphResource>> DecideAsync(StackState state)
    {
        var toImport = new List<GraphResource>();
        var existing = state.Graph with { Resources = [.. state.Graph.Resources.Where(each => !each.IsPendingReplacement)] };
        var uncertain = new List<(GraphResource Resource, string Why)>();
        foreach (var resource in CandidatesIn(state).Where(each => !isAllowed(AllowValueFor(each))))
        {
            var found = await AwsFailures.Explain(
                "The resources of an interrupted update could not be looked up in AWS",
                "to list these resources",
                () => FindAsync(resource));
            var tracked = existing.ByUrn(resource.Urn);
            var untracked = found.Ids.Except(existing.OfType(resource.Type).Select(each => each.Id ?? "")).ToList();

            // AWS allows only one resource with this name. If the stack already has it, the interrupted update cannot have left a
            // duplicate.
            if (tracked is not null && found.IsIdDerivedFromInputs) continue;

            if (WhyUncertain(found, untracked, tracked) is { } uncertainty) uncertain.Add((resource, uncertainty));
            else if (untracked is [var only]) toImport.Add(resource with { Id = only });
        }
        return uncertain.Count == 0 ? toImport : throw UncertainResourcesError(uncertain);
    }

    // A denial may never be lifted, so the user must be able to decide without the lookup.
    private async Task<LookupResult> FindAsync(GraphResource resource)
    {
        try
        {
            return await find(resource);
        }
        catch (RefusedPortException refusal)
        {
            return new([], $"it could not be looked up in AWS ({refusal.Message})");
        }
    }

    private static string? WhyUncertain(LookupResult found, List<string> untracked, GraphResource? tracked) => untracked switch
    {
        [] => found.Ids.Count == 0 ? found.WhyNotAdoptable : null,
        _ when tracked is not null => $"the stack has {tracked.Id}, and the account also has {Words.List(untracked)}",
        [var only] => found.WhyNotAdoptable is null ? null : $"the account has {only}, but {found.WhyNotAdoptable}",
        _ => $"the created resource may be any of {Words.List(untracked)}",
    };

    private static StageException UncertainResourcesError(List<(GraphResource Resource, string Why)> uncertain)
    {
        var lines = uncertain.Select(uncertainty =>
            $"{Environment.NewLine}  {uncertainty.Resource.Name} ({uncertainty.Resource.Type}): {uncertainty.Why}");
        var forgetCommand = Advice.Rerun.With(
            "--allow", string.Join('+', uncertain.Select(uncertainty => AllowValueFor(uncertainty.Resource))));
        return new(
            "A stack update was interrupted while it was creating these resources, "
                + $"and Quorum cannot determine what to import into the stack:{string.Concat(lines)}",
            $"in AWS, delete the incomplete resources and the duplicates that the stack does not have, then run again "
                + $"(before you delete a volume, check whether it holds data): {Advice.Docs("runner-died")}\n"
                + $"if a resource is listed without an id, check in AWS that the interrupted update did not create it, "
                + $"and continue without importing it: {forgetCommand}");
    }
}
