using Quorum.Features.History;

namespace Quorum.Pipeline.Plan;

/// <summary>A part of a deployment that cannot be undone, or that takes something away.</summary>
/// <param name="Kind">A word for scripts. docs/reference/run-json.md lists them.</param>
internal sealed record PlannedLoss(string Kind, string What)
{
    public static IEnumerable<PlannedLoss> Of(PlanFacts facts, IEnumerable<PlanEffect> effects) =>
    [
        .. from effect in effects
           where effect.LossKind is not null
           from line in effect.Lines.DefaultIfEmpty(effect.HeadlinePhrase)
           select new PlannedLoss(effect.LossKind!, line),
        .. from removal in facts.Removals
           where removal.Verb != Removal.RemoveSlotVerb
           let kind = removal.IsOfARetention ? "retention" : removal.AffectsAccess ? "access" : "removal"
           select new PlannedLoss(kind, $"{removal.Verb} {removal.Name}".TrimEnd()),
        .. from change in facts.Stack?.Changes ?? []
           where change.Change is "delete" or "replace"
           select new PlannedLoss("resource", $"{change.Change} {change.Type} {change.Name}"),

        // A script must not take an empty list for a harmless plan if nothing was compared.
        .. facts is { Stack: not null, AreRestartsKnown: true, AreRemovalsKnown: true }
            ? Array.Empty<PlannedLoss>()
            : [new("unknown", "the plan could not be compared with all of the cluster")],
    ];
}
