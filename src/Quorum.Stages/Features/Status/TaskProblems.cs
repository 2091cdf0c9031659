using Quorum.Base.Running;
using Quorum.Foundation;

using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers slots whose ECS task does not run, or has not joined.</summary>
internal static class TaskProblems
{
    public static DiagnosedProblem? Stopped(Symptoms symptoms)
    {
        var slots = SlotsIn(symptoms, SlotState.Stopped).FindAll(slot => !slot.LacksService);
        if (slots.Count == 0) return null;

        var noMasterSuffix = symptoms.CurrentUuid is null ? ", and there is no master" : "";
        var what = $"{Names(slots)} stopped{noMasterSuffix}";
        Remedy remedy = $"to start the slots with the deployed configuration, run {Advice.StartSlots}";
        return new("stopped", what, "ECS is not set to run a task in these slots", remedy, SlotPage);
    }

    public static DiagnosedProblem? WithoutService(Symptoms symptoms)
    {
        var slots = symptoms.Slots.Where(slot => slot.LacksService).ToList();
        if (slots.Count == 0) return null;

        var why = "the infrastructure exists, but only a deployment creates a slot's service";
        return new("no-service", $"no ECS service for {Names(slots)}", why, Advice.Deploy, SlotPage);
    }

    public static DiagnosedProblem? EcsIsDown(Symptoms symptoms)
    {
        var slots = SlotsIn(symptoms, SlotState.Unknown);
        if (slots.Count == 0) return null;

        var what = $"the cluster is missing {Names(slots)}, and ECS cannot be queried for the reason";
        Remedy remedy = $"running nodes do not need ECS; check the AWS Health Dashboard, {WaitAndCheck}";
        return new("ecs-down", what, symptoms.EcsReadError ?? "", remedy, "slot-lost");
    }

    public static DiagnosedProblem? Failing(Symptoms symptoms)
    {
        var slot = SlotsIn(symptoms, SlotState.Failing).FirstOrDefault();
        if (slot is null) return null;

        if (slot.MemoryRemedy is { } memoryRemedy)
            return new("out-of-memory", $"{slot.Name} runs out of memory", $"{slot.Cause}", memoryRemedy, SlotPage) { IsLasting = true };

        // A file system that has shut down after an I/O error must be remounted.
        var remount = Advice.RefreshInstances.With("--slot-to-refresh", slot.Name);
        var hasLostItsMount = slot.Cause?.Contains("input/output error", StringComparison.OrdinalIgnoreCase) == true;
        var remedy = hasLostItsMount ? (Remedy)$"to remount the volume, run {remount}" : $"correct the cause, then run {Advice.Deploy}";
        var why = symptoms.WithLogsHint($"{slot.Cause}", slot.Name);
        return new("not-starting", $"{slot.Name} does not start", why, remedy, SlotPage) { Slot = slot.Name };
    }

    public static DiagnosedProblem? Starting(Symptoms symptoms)
    {
        var slots = SlotsIn(symptoms, SlotState.Starting);
        if (slots.Count == 0) return null;

        var what = $"{Names(slots)} still starting";
        return new("starting", what, "a node takes some time to join", WaitAndCheck, SlotPage);
    }

    public static DiagnosedProblem? NotJoined(Symptoms symptoms)
    {
        var slot = SlotsIn(symptoms, SlotState.NotJoined).FirstOrDefault();
        if (slot is null) return null;

        var noCause = symptoms.AreLogsDenied ? "the cause is unknown" : "the node's latest log lines show no cause";
        var why = symptoms.WithLogsHint(slot.Cause ?? noCause, slot.Name);
        Remedy remedy = Advice.Logs.With("--logs-of", slot.Name);
        return new("not-joined", $"{slot.Name} runs, but has not joined", why, remedy, SlotPage) { Slot = slot.Name };
    }

    private static List<SlotSymptoms> SlotsIn(Symptoms symptoms, SlotState state) =>
        [.. symptoms.Slots.Where(slot => slot.State == state)];
}
