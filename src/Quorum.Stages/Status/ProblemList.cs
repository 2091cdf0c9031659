using Quorum.Running;
using Quorum.Running.Unfinished;

namespace Quorum.Status;

/// <summary>
/// Puts the cluster's problems and the unfinished commands into one list. The first is the one to deal with now. An
/// unfinished command comes first where it cures the cluster's problem, because other advice would take it back.
/// </summary>
internal static class ProblemList
{
    private const string Page = "runner-died";

    /// <summary>Only time cures these.</summary>
    private static readonly string[] Passing =
        ["starting", "no-instance", "booting", "ecs-down", "recovering", "partial-answer", "disk-growing"];

    /// <summary>These are true whichever slots are out of the cluster.</summary>
    private static readonly string[] Independent = ["stopped", "no-service", "disk-full", "unfinished", "rotating", "certificate"];

    /// <summary>These are true as long as the list of nodes is whole.</summary>
    private static readonly string[] OfOneSlot = ["no-instance", "not-starting", "out-of-memory"];

    /// <param name="works">The record of what is under way, with the newest first.</param>
    /// <returns>An empty list when nothing is wrong.</returns>
    public static IReadOnlyList<DiagnosedProblem> Of(Symptoms seen, IReadOnlyList<WorkRecord> works)
    {
        var problems = WithoutEffects(seen);
        if (seen.IsBeingChanged) return WhileLocked(problems, works);

        // The record says better than these symptoms which command was interrupted.
        if (works.Any(IsRolling)) problems.RemoveAll(problem => problem.Name == "unfinished");
        if (works.Any(IsRotation)) problems.RemoveAll(problem => problem.Name is "rotating" or "former-ca");

        var first = works.FirstOrDefault(work => problems is [] || Cures(work, problems[0], seen));
        if (first is null) return [.. problems, .. works.Select(Of)];

        var cured = problems.Select(problem => Cures(first, problem, seen) ? CuredBy(first, problem) : problem);
        return [Of(first), .. cured, .. works.Where(work => work != first).Select(Of)];
    }

    /// <summary>Says whether the work starts the slots that are stopped, and ends what an interrupted roll has set.</summary>
    public static bool IsRolling(WorkRecord work) => AllWorks.CureOf(work)
        is Cure.StoppedSlots or Cure.StoppedOrNewSlots or Cure.AnySlots or Cure.RotatedSlots or Cure.WipedSlot;

    public static DiagnosedProblem Of(WorkRecord work)
    {
        var why = $"it was {work.Origin}, and has not come to its end";
        if (!IsRotation(work)) return new("unfinished", $"{work} is not finished", why, work.Finish, Page);

        var risk = $"{why}; until it does, the former passwords and the former CA may stay valid";
        return new("rotating", "a rotation is not finished", risk, work.Finish, Page);
    }

    private static List<DiagnosedProblem> WithoutEffects(Symptoms seen)
    {
        var all = Diagnosis.All(seen).ToList();
        var knowsNodes = seen is { Uuid: not null, Partial: null };
        var hasAllSlots = knowsNodes && seen.Slots.All(slot => slot.State == SlotState.In);
        return [.. all.Where((problem, place) => place == 0 || StandsAlone(problem.Name))];

        bool StandsAlone(string name) => name switch
        {
            "unassigned" or "recovering" => hasAllSlots && !all.Exists(other => other.IsLasting),
            "former-ca" => seen.Rotation is null,
            "not-joined" => knowsNodes && !all.Exists(other => other.Name == "other-cluster"),

            // The volumes of an earlier cluster may hold the only data there is, so no wipe is advised beside it.
            "other-cluster" => knowsNodes && !all.Exists(other => other.Name == "earlier-cluster"),
            _ => hasAllSlots || Independent.Contains(name) || (knowsNodes && OfOneSlot.Contains(name)),
        };
    }

    private static bool IsRotation(WorkRecord work) => AllWorks.CureOf(work) == Cure.RotatedSlots;

    /// <summary>
    /// What a run at work does to the cluster is no problem, so only the lock is told, with the command.
    /// </summary>
    private static DiagnosedProblem[] WhileLocked(List<DiagnosedProblem> problems, IReadOnlyList<WorkRecord> works)
    {
        var locked = problems[0];
        if (works is not [var newest, ..]) return [locked];

        return [locked with { Why = $"{locked.Why}; the record has {newest}, {newest.Origin}" }];
    }

    private static DiagnosedProblem CuredBy(WorkRecord work, DiagnosedProblem problem) =>
        new(problem.Name, problem.What, problem.Why, work.Finish, Page);

    private static bool Cures(WorkRecord work, DiagnosedProblem problem, Symptoms seen)
    {
        var name = problem.Name;
        var cure = AllWorks.CureOf(work);
        if (cure == Cure.Everything) return true;
        if (name is "rotating" or "former-ca" or "certificate" or "unfinished") return false;
        if (cure == Cure.DrillDamage) return name == "disk-full" || (!problem.IsLasting && name != "stopped");
        if (cure == Cure.LostData) return IsAboutLostData(name) && !IsOfOtherIndices(work, name, seen);
        if (cure == Cure.WipedSlot && name is "other-cluster" or "not-starting" or "not-joined")
            return problem.What.StartsWith($"{work.ValueOf("--slot-to-wipe")} ", StringComparison.Ordinal);

        if (!IsRolling(work) || problem.IsLasting || Passing.Contains(name)) return false;

        // An interrupted roll holds copies back. Without one, they have no node for a reason that no roll cures.
        if (name == "unassigned") return seen.Unfinished.Count > 0;

        return cure switch
        {
            Cure.AnySlots => true,
            Cure.StoppedSlots => name == "stopped",

            // These two ask the cluster before they start a slot.
            Cure.RotatedSlots or Cure.WipedSlot => name == "stopped" && seen.Uuid is not null,
            _ => name is "stopped" or "no-service" || (seen.FormedAs is null && name != "not-starting"),
        };
    }

    /// <summary>A restore under new names, or of indices that are not damaged, mends nothing.</summary>
    private static bool IsOfOtherIndices(WorkRecord restore, string problem, Symptoms seen)
    {
        if (problem == "unassigned" || restore.ValueOf("--restore-features") is not null) return false;
        if (restore.ValueOf("--restore-prefix") is not null) return true;

        var asked = restore.ValueOf("--restore-indices")?.Split('+');
        var damaged = seen.Unassigned.Where(index => index.IsLost).Select(index => index.Index).Concat(seen.Mending);
        return asked is not null && !asked.Intersect(damaged).Any();
    }

    private static bool IsAboutLostData(string problem) =>
        problem is "shards-lost" or "login-refused" or "unassigned"
            or Diagnosis.SecurityIsLost or LostData.MendIsUnfinished;
}
