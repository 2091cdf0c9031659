using Quorum.Features.Declarations.Simulation;

namespace Quorum.Features.Declarations;

/// <summary>Groups changes into ordered steps. Each step is applied with one request.</summary>
internal static class Steps
{
    /// <summary>
    /// Groups the changes into requests. All cluster settings go into one request, because Elasticsearch validates them together. Every
    /// other change gets its own request.
    /// </summary>
    public static List<Change[]> Of(IEnumerable<Change> changes) => changes
        .Where(change => change.Verb != Verb.Release)
        .GroupBy(change => change.Id.Kind == Kind.Setting ? null : change.Id)
        .Select(step => step.ToArray())
        .ToList();

    /// <summary>
    /// Returns steps that change an index template and its component templates together. Updating them one after the other can fail,
    /// because Elasticsearch rejects an incompatible mix of old and new versions.
    /// </summary>
    /// <remarks>
    /// 1. Store the index template with the new components' content copied in, instead of references to them.
    /// 2. Update the component templates.
    /// 3. Store the index template with its references again.
    /// An index that is created between these steps still gets a complete template.
    /// </remarks>
    /// <returns>Null if no declared template uses a component that changes.</returns>
    public static List<Change[]>? ViaTemporaryTemplate(List<Change[]> steps, ChangeSet set)
    {
        var components = steps.Select(step => step[0].Id).Where(id => id.Kind == Kind.Component).ToList();
        var templates = set.Before.Values
            .Where(stored => stored.Id.Kind == Kind.Template)
            .Where(stored => stored.Components.Any(components.Contains))
            .Select(stored => (Stored: stored, Wanted: set.After.GetValueOrDefault(stored.Id)))
            .Where(template => template.Wanted is { Location.Length: > 0 })
            .ToList();
        if (templates.Count == 0) return null;

        List<Change[]> switchSteps = [];
        List<Change[]> finalSteps = [];
        foreach (var (stored, wanted) in templates)
        {
            var temporaryTemplate = wanted! with { Body = TemplateComposition.Inline(wanted, components, set.After) };
            switchSteps.Add([new(Verb.Update, stored.Id, temporaryTemplate, stored, LastApplied: null)]);
            finalSteps.Add([new(Verb.Update, stored.Id, wanted, temporaryTemplate, LastApplied: null)]);
        }

        var allSteps = steps.FindAll(step => !templates.Exists(template => template.Stored.Id == step[0].Id));
        allSteps.InsertRange(allSteps.FindLastIndex(IsComponentStep) + 1, finalSteps);
        allSteps.InsertRange(allSteps.FindIndex(IsComponentStep), switchSteps);
        return allSteps;
    }

    public static bool IsComponentStep(Change[] step) => step[0].Id.Kind == Kind.Component;
}
