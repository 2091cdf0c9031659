using System.Text.Json.Nodes;
using Quorum.Base.Input.Values;

namespace Quorum.Features.Declarations.Checks;

/// <summary>Validates a lifecycle policy by Elasticsearch's rules, because no API validates a policy without storing it.</summary>
internal sealed class LifecycleReview(SourceFile file, FieldCheck fields)
{
    private const string MountAction = "searchable_snapshot";

    /// <summary>The lifecycle phases in order, each with the actions that it allows.</summary>
    private static readonly (string Name, string Actions)[] Phases =
    [
        ("hot", "set_priority{} unfollow{} rollover{} readonly{} downsample{}@8 shrink{} forcemerge{} " + MountAction + "{}"),
        ("warm", "set_priority{} unfollow{} readonly{} downsample{}@8 allocate{} migrate{} shrink{} forcemerge{}"),
        ("cold", "set_priority{} unfollow{} readonly{} downsample{}@8 " + MountAction + "{} allocate{} migrate{} freeze{}"),
        ("frozen", "unfollow{} " + MountAction + "{}!"),
        ("delete", "wait_for_snapshot{} delete{}"),
    ];

    private static readonly string[] ActionsNeedingRollover = ["readonly", "downsample", "shrink", "forcemerge", MountAction];
    private static readonly string[] ActionsForbiddenAfterMount = ["forcemerge", "freeze", "shrink", "downsample"];

    public void Check(JsonNode policy)
    {
        if (!fields.Check(policy, "policy", "phases{}! _meta{} deprecated:flag")) return;

        var phasesNode = policy["phases"]!;
        if (!fields.Check(phasesNode, "phases", string.Join(' ', Phases.Select(phase => phase.Name + "{}")))) return;

        var phases = new List<Phase>();
        foreach (var (name, actions) in Phases.Where(phase => phasesNode[phase.Name] is not null))
        {
            if (ReadPhase(name, phasesNode[name]!, actions) is { } phase) phases.Add(phase);
        }

        foreach (var phase in phases) CheckActionsTogether(phase);
        CheckAges(phases);
        CheckMounts(phases);
        CheckDownsampleIntervals(phases);
    }

    /// <returns>Null if the phase is too malformed to be compared with the others.</returns>
    private Phase? ReadPhase(string name, JsonNode body, string allowed)
    {
        if (!fields.Check(body, $"the phase {name}", "min_age:age actions{}!")) return null;

        var actions = body["actions"]!.AsObject();
        if (!fields.Check(actions, $"the phase {name}", allowed)) return null;

        var review = new LifecycleActionReview(file, fields);
        foreach (var (action, options) in actions)
        {
            if (options is JsonObject map) review.Check(action, map);
        }

        return new(name, body["min_age"], actions);
    }

    private void CheckActionsTogether(Phase phase)
    {
        if (phase.Name == "hot" && !phase.HasAction("rollover"))
        {
            foreach (var action in ActionsNeedingRollover.Where(phase.HasAction))
            {
                var problem = $"{action} is allowed in the hot phase only together with a rollover";
                file.Refuse(phase.Actions[action], problem, "add a rollover, or move the action to a later phase");
            }
        }

        var migrates = phase.HasAction("migrate") && $"{phase.Actions["migrate"]!["enabled"]}" != "false";
        if (!migrates || !LifecycleActionReview.HasFilters(phase.Actions["allocate"])) return;

        var conflict = $"both migrate and allocate choose the nodes in the phase {phase.Name}, so the two actions conflict";
        file.Refuse(phase.Actions["migrate"], conflict, "delete one of them");
    }

    /// <summary>
    /// Checks that min_age does not decrease from phase to phase. A phase with min_age 0 is exempt: it starts right after the previous
    /// phase.
    /// </summary>
    private void CheckAges(List<Phase> phases)
    {
        var phasesWithMinAge = phases.FindAll(phase => phase.Milliseconds > 0);
        foreach (var (earlier, later) in phasesWithMinAge.Zip(phasesWithMinAge.Skip(1)))
        {
            if (later.Milliseconds >= earlier.Milliseconds) continue;

            file.Refuse(
                later.Age,
                $"the phase {later.Name} would begin at {later.Age}, before the phase {earlier.Name} at {earlier.Age}",
                "raise the later phase's min_age: every age counts from the rollover or the index's creation");
        }
    }

    private void CheckMounts(List<Phase> phases)
    {
        var fromFirstMount = phases.SkipWhile(phase => !phase.HasAction(MountAction)).ToList();
        if (fromFirstMount is not [var first, .. var later]) return;

        foreach (var phase in later)
        {
            foreach (var action in ActionsForbiddenAfterMount.Where(phase.HasAction))
            {
                var problem = $"{action} cannot run after the {first.Name} phase has turned the index into a searchable snapshot";
                file.Refuse(phase.Actions[action], problem, "delete the action, or move it to an earlier phase");
            }

            if (phase.HasAction(MountAction) && phase.Repository != first.Repository)
                file.Refuse(
                    phase.Actions[MountAction],
                    "all searchable_snapshot actions of a policy must use the same repository",
                    $"use the repository {first.Repository} in every phase");
        }
    }

    private void CheckDownsampleIntervals(List<Phase> phases)
    {
        var intervals = phases
            .Select(phase => phase.Actions["downsample"]?["fixed_interval"])
            .OfType<JsonNode>()
            .ToList();
        foreach (var (earlier, later) in intervals.Zip(intervals.Skip(1)))
        {
            var ratio = EsValue.Milliseconds($"{later}") / EsValue.Milliseconds($"{earlier}");
            if (ratio > 1 && double.IsInteger(ratio.Value)) continue;

            var problem = $"the downsampling interval {later} must be a larger multiple of the earlier phase's interval {earlier}";
            file.Refuse(later, problem, $"use a multiple that is at least twice {earlier}, with the unit d, h, m or s");
        }
    }

    private sealed record Phase(string Name, JsonNode? Age, JsonObject Actions)
    {
        public double? Milliseconds => EsValue.Milliseconds($"{Age}");

        public string Repository => $"{Actions[MountAction]?["snapshot_repository"]}";

        public bool HasAction(string action) => Actions.ContainsKey(action);
    }
}
