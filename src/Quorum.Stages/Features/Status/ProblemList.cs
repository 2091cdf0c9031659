using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Declarations.Indices;

namespace Quorum.Features.Status;

/// <summary>
/// Lists the cluster's problems and the interrupted commands, with the most urgent first. An interrupted command goes to the top if
/// resuming it would fix the most urgent problem. For example, if an interrupted Restart has left a slot stopped, the user should rerun
/// Restart.
/// </summary>
internal static class ProblemList
{
    private const string RunbookPage = "runner-died";

    /// <summary>The problems that only waiting can fix.</summary>
    private static readonly string[] TransientProblems =
        ["starting", "no-instance", "booting", "ecs-down", "recovering", "partial-answer", "disk-growing"];

    /// <summary>
    /// The problems that Status reports even while nodes are missing. Most other problems are hidden then, because they may only be side
    /// effects of the missing nodes.
    /// </summary>
    private static readonly string[] IndependentProblems =
        ["stopped", "no-service", "disk-full", "disabled", "unfinished", "rotating", "certificate"];

    /// <summary>
    /// The problems that explain why one slot's node is missing. If the cluster's list of nodes cannot be read, Status cannot tell which
    /// nodes are missing, and shows such a problem only if it has found nothing more urgent.
    /// </summary>
    private static readonly string[] SlotProblems = ["no-instance", "not-starting", "out-of-memory"];

    /// <param name="unfinishedCommands">The unfinished commands, newest first.</param>
    /// <returns>An empty list when nothing is wrong.</returns>
    public static IReadOnlyList<DiagnosedProblem> Of(Symptoms symptoms, IReadOnlyList<WorkRecord> unfinishedCommands)
    {
        var problems = RootProblems(symptoms);
        if (symptoms.IsBeingChanged)
            return [.. ProblemsWhileLocked(problems, unfinishedCommands), .. symptoms.IndexFaults.Where(IndexFaults.IsOfARebuild)];

        // The interrupted command is known and will be reported by name, so remove the vaguer problem "a change is not finished".
        if (unfinishedCommands.Any(RollsSlots)) problems.RemoveAll(problem => problem.Name == "unfinished");
        if (unfinishedCommands.Any(IsRotation)) problems.RemoveAll(problem => problem.Name is "rotating" or "former-ca");

        var first = unfinishedCommands.FirstOrDefault(work => problems is [] || Fixes(work, problems[0], symptoms));
        if (first is null) return [.. problems, .. unfinishedCommands.Select(Of)];

        var withFixes = problems.Select(problem => Fixes(first, problem, symptoms) ? WithResumeRemedy(first, problem) : problem);
        return [Of(first), .. withFixes, .. unfinishedCommands.Where(work => work != first).Select(Of)];
    }

    /// <summary>Returns true if the command starts stopped slots and clears the temporary settings of an interrupted roll.</summary>
    public static bool RollsSlots(WorkRecord work) => UnfinishedWorkRules.ProblemsFixedBy(work)
        is FixableProblems.StoppedSlots or FixableProblems.StoppedOrNewSlots or FixableProblems.AnySlots or FixableProblems.RotatedSlots
            or FixableProblems.WipedSlot;

    public static DiagnosedProblem Of(WorkRecord work)
    {
        var why = $"the command was {work.Origin}, and stopped before it completed";
        if (!IsRotation(work)) return new("unfinished", $"{work} is not finished", why, work.FinishAdvice, RunbookPage);

        var risk = $"{why}; there is a risk that the cluster still accepts the passwords and the CA that RotateSecrets was replacing";
        return new("rotating", "a rotation is not finished", risk, work.FinishAdvice, RunbookPage);
    }

    private static List<DiagnosedProblem> RootProblems(Symptoms symptoms)
    {
        var all = Diagnosis.All(symptoms).ToList();
        var knowsNodes = symptoms is { CurrentUuid: not null, WhyNodeListPartial: null };
        var hasAllSlots = knowsNodes && symptoms.Slots.All(slot => slot.State == SlotState.Joined);
        return [.. all.Where((problem, position) => position == 0 || IsIndependent(problem.Name))];

        bool IsIndependent(string name) => name switch
        {
            "unassigned" or "recovering" => hasAllSlots && !all.Exists(other => other.IsLasting),
            _ when IndexFaults.Includes(name) => true,
            "former-ca" => symptoms.Rotation is null,
            "not-joined" => knowsNodes && !all.Exists(other => other.Name == "other-cluster"),

            // If the masters have formed a new, empty cluster, do not advise wiping the slots that still hold the old cluster's data. Their
            // volumes may have the only copy of that data.
            "other-cluster" => knowsNodes && !all.Exists(other => other.Name == "earlier-cluster"),
            _ => hasAllSlots || IndependentProblems.Contains(name) || (knowsNodes && SlotProblems.Contains(name)),
        };
    }

    private static bool IsRotation(WorkRecord work) => UnfinishedWorkRules.ProblemsFixedBy(work) == FixableProblems.RotatedSlots;

    /// <summary>
    /// Reports only the lock and the running command, because other symptoms are expected while a run is changing the cluster.
    /// </summary>
    private static DiagnosedProblem[] ProblemsWhileLocked(List<DiagnosedProblem> problems, IReadOnlyList<WorkRecord> unfinishedCommands)
    {
        var lockProblem = problems[0];
        if (unfinishedCommands is not [var newest, ..]) return [lockProblem];

        return [lockProblem with { Why = $"{lockProblem.Why}; the latest unfinished command is {newest}, {newest.Origin}" }];
    }

    private static DiagnosedProblem WithResumeRemedy(WorkRecord work, DiagnosedProblem problem) =>
        new(problem.Name, problem.What, problem.Why, work.FinishAdvice, RunbookPage);

    private static bool Fixes(WorkRecord work, DiagnosedProblem problem, Symptoms symptoms)
    {
        var name = problem.Name;
        var fixScope = UnfinishedWorkRules.ProblemsFixedBy(work);
        if (fixScope == FixableProblems.Everything) return true;
        if (name is "rotating" or "former-ca" or "certificate" or "unfinished" or "disabled" || IndexFaults.Includes(name)) return false;
        if (fixScope == FixableProblems.DrillDamage) return name == "disk-full" || (!problem.IsLasting && name != "stopped");
        if (fixScope == FixableProblems.LostData) return IsAboutLostData(name) && !RestoresOtherIndices(work, name, symptoms);
        if (fixScope == FixableProblems.WipedSlot && name is "other-cluster" or "not-starting" or "not-joined")
            return problem.Slot == work.ValueOf("--slot-to-wipe");

        if (!RollsSlots(work) || problem.IsLasting || TransientProblems.Contains(name)) return false;

        // Finishing a roll fixes unassigned copies only if the interrupted roll is what blocks their allocation.
        if (name == "unassigned") return symptoms.UnfinishedChanges.Count > 0;

        return fixScope switch
        {
            FixableProblems.AnySlots => true,
            FixableProblems.StoppedSlots => name == "stopped",

            // An interrupted RotateSecrets or WipeSlot can leave a slot stopped. Rerunning the command starts that slot again, but only if
            // Elasticsearch responds.
            FixableProblems.RotatedSlots or FixableProblems.WipedSlot => name == "stopped" && symptoms.CurrentUuid is not null,
            _ => name is "stopped" or "no-service" || (symptoms.BootstrappedUuid is null && name != "not-starting"),
        };
    }

    /// <summary>
    /// Returns true if finishing this restore would not repair the lost indices, because it restores under new names or covers only
    /// undamaged indices.
    /// </summary>
    private static bool RestoresOtherIndices(WorkRecord restore, string problem, Symptoms symptoms)
    {
        if (problem == "unassigned" || restore.ValueOf("--restore-features") is not null) return false;
        if (restore.ValueOf("--restore-prefix") is not null) return true;

        var requested = JoinedNames.Split(restore.ValueOf("--restore-indices"));
        var damaged = symptoms.Unassigned.Where(index => index.IsLost).Select(index => index.Index).Concat(symptoms.UnfinishedRepairs);
        return requested is not null && !requested.Intersect(damaged).Any();
    }

    private static bool IsAboutLostData(string problem) =>
        problem is "shards-lost" or "login-refused" or "unassigned"
            or Diagnosis.SecurityLostName or LostData.UnfinishedRepairName;
}
