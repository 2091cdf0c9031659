using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Foundation;
using Quorum.Infra.Config;
using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>
/// Diagnoses why ECS cannot run a slot's task: reports the first failed prerequisite (instance, volume, boot or agent) and the next step.
/// </summary>
internal static class SlotPrerequisites
{
    public const string VolumeDamaged = "volume-damaged";

    private const string NoInstance = "no-instance", SlotLostPage = "slot-lost", ZoneLostPage = "zone-lost";
    private const int MaxTypesAdvised = 3;

    /// <summary>
    /// Finds a slot whose instance, volume or ECS agent needs manual repair. Slots whose node has left the cluster take priority.
    /// </summary>
    public static DiagnosedProblem? FindBrokenSlot(Symptoms symptoms)
    {
        var slots = symptoms.Slots.Where(
            slot => slot.Machine is { FirstFailure: not (FailedPrerequisite.Group or FailedPrerequisite.StillStarting) }).ToList();
        var isAnyNodeMissing = symptoms.Slots.Any(slot => slot.Machine is not null && slot.State != SlotState.Joined && !slot.IsMember);
        var first = slots.Where(slot => !slot.IsMember || !isAnyNodeMissing).MinBy(slot => slot.Machine!.FirstFailure);
        if (first is null) return null;

        var prerequisite = first.Machine!.FirstFailure;
        var sameFailure = slots.FindAll(slot => slot.Machine!.FirstFailure == prerequisite && slot.IsMember == first.IsMember);
        var problem = prerequisite switch
        {
            FailedPrerequisite.Instance => ImpairedInstance(sameFailure),
            FailedPrerequisite.NoVolume => NoVolume(sameFailure),
            FailedPrerequisite.SeveralVolumes => SeveralVolumes(first, symptoms),
            FailedPrerequisite.VolumeInUse => VolumeAttachedElsewhere(first, symptoms),
            FailedPrerequisite.BadVolume => BadVolume(first),
            FailedPrerequisite.Boot => FailedBoot(sameFailure, symptoms),
            _ => DisconnectedAgent(sameFailure),
        };
        return problem with { IsLasting = true };
    }

    /// <summary>Finds slots whose instance has not been launched or is still starting.</summary>
    public static DiagnosedProblem? FindMissingInstance(Symptoms symptoms)
    {
        var slots = symptoms.Slots.Where(slot => slot.State == SlotState.WithoutInstance).ToList();
        var withoutInstance = slots.FindAll(slot => slot.Machine is null or { FirstFailure: FailedPrerequisite.Group });
        if (withoutInstance.Count > 0) return NotLaunched(withoutInstance, symptoms);

        var booting = slots.FindAll(slot => slot.Machine!.FirstFailure == FailedPrerequisite.StillStarting);
        if (booting.Count == 0) return null;

        var why = "a new instance takes a few minutes to attach its volume and register with ECS";
        return new("booting", $"the instance of {Names(booting)} is still starting", why, WaitAndCheck, SlotLostPage);
    }

    private static DiagnosedProblem NotLaunched(List<SlotSymptoms> slots, Symptoms symptoms)
    {
        var what = $"no instance for {Names(slots)}";
        var missing = slots.Select(slot => slot.Machine?.Missing).OfType<MissingInstance>();
        var reasons = missing.Select(slot => slot.Why).Distinct();
        var why = string.Join(
            "; ", reasons.DefaultIfEmpty("the instance or its zone was lost; Auto Scaling launches a new instance as soon as it can"));
        var refusedSlot = slots.Find(slot => slot.Machine?.Missing is { CannotLaunch: true });
        if (refusedSlot is null) return new(NoInstance, what, why, WaitAndCheck, ZoneLostPage);

        var cause = refusedSlot.Machine!.Missing!;
        var remedy = cause switch
        {
            { RecoveryAdvice: { } fix } => $"{fix}; then run {Advice.Deploy}",
            { LacksGroup: true } => $"to recreate the Auto Scaling group, run {Advice.ProvisionInfra}",
            { LacksTargetGroup: true } =>
                $"detach the deleted target group: if Quorum created it, run {Advice.ProvisionInfra}; otherwise use the AWS console",
            { LacksCapacity: true } => FallbackTypesRemedy(refusedSlot, symptoms).Then(ReplaceZoneRemedy(refusedSlot, symptoms)),
            _ => ((Remedy)$"correct that cause, then run {Advice.ProvisionInfra}").Then(ReplaceZoneRemedy(refusedSlot, symptoms)),
        };
        return new(NoInstance, what, why, remedy, ZoneLostPage) { IsLasting = true };
    }

    private static Remedy FallbackTypesRemedy(SlotSymptoms slot, Symptoms symptoms)
    {
        var currentFallbacks = symptoms.Infra?.FallbackInstanceTypes ?? [];
        var similarTypes = InstanceTypes.EquivalentsOf(slot.InstanceType).Take(MaxTypesAdvised).ToList();
        if (similarTypes.Count == 0 || symptoms.Infra?.FallbacksOf(slot.InstanceType) is [_, ..])
            return $"Auto Scaling keeps trying; if AWS expects the zone to recover, {WaitAndCheck}";

        var option = $"\"fallbackInstanceTypes\": {OptionText.List(currentFallbacks.Union(similarTypes))}";
        return $"to allow other instance types, set {option} in InfraOptions in {symptoms.ParameterFile}, then run {Advice.ProvisionInfra}";
    }

    /// <returns>Advice on replacing the slot's availability zone. It is empty if a node in that zone is still in the cluster.</returns>
    private static Remedy ReplaceZoneRemedy(SlotSymptoms slot, Symptoms symptoms)
    {
        var isZoneDown = symptoms.Slots.Where(each => each.Zone == slot.Zone).All(each => !each.IsMember);
        if (!isZoneDown || symptoms.Infra is not { VpcId: "" } infra) return Remedy.None;
        if (!infra.Zones.Contains(slot.Zone))
            return $"your profile already replaces this zone with another; to move the slots there, run {Advice.Deploy}";

        var spareLetter = "abcd".Select(letter => $"{letter}").Except(infra.ZoneLetters).First();
        var letters = infra.ZoneLetters.Select(letter => infra.Region + letter == slot.Zone ? spareLetter : letter);
        return $"if the zone is permanently lost and the region has a zone {spareLetter}, "
            + $"set \"zoneLetters\": {OptionText.List(letters)} in InfraOptions in {symptoms.ParameterFile}, "
            + $"then run {Advice.DeployNewOption}";
    }

    private static DiagnosedProblem ImpairedInstance(List<SlotSymptoms> slots) => new(
        "instance-impaired", $"the instance of {Names(slots)} does not work", $"{slots[0].Machine!.Instance} fails EC2's status checks",
        RefreshAdvice(slots), SlotLostPage);

    private static DiagnosedProblem NoVolume(List<SlotSymptoms> slots) => new(
        "no-volume", $"no volume for {Names(slots)}",
        "no volume has the slot's tag. If only the tag was removed, ProvisionInfra restores the tag. If the volume was deleted, "
            + "or discarded with WipeSlot --new-volume, ProvisionInfra creates an empty volume",
        Advice.ProvisionInfra, SlotLostPage);

    private static DiagnosedProblem SeveralVolumes(SlotSymptoms slot, Symptoms symptoms)
    {
        var volumes = slot.Machine!.Volumes.Select(volume => volume.Id).ToList();
        var why = $"{Words.List(volumes)} have the slot's tag, which can happen after restoring an EBS snapshot; "
            + $"{volumes[0]} is the oldest, and so probably the original";
        var untag = DuplicateVolumes.UntagCommand(volumes.Skip(1), symptoms.Infra?.Region);
        Remedy remedy = $"first check which volume has the slot's latest data. If that is {volumes[0]}, "
            + $"remove the tag from the others as an administrator: {untag}; then run {Advice.Status}\n"
            + $"to use a restored volume instead, see {Advice.Docs("stack")}";
        return new("several-volumes", $"{slot.Name} cannot tell which volume is its own", why, remedy, SlotLostPage);
    }

    private static DiagnosedProblem VolumeAttachedElsewhere(SlotSymptoms slot, Symptoms symptoms)
    {
        var volume = slot.Machine!.Volumes[0];
        string[] force = volume.IsInstanceRunning ? [] : ["--force"];
        var detach = ShellCommand.Of($"aws ec2 detach-volume --volume-id {volume.Id}")
            .With([.. force, "--region", symptoms.Infra?.Region ?? "REGION"]);
        var (instanceStateText, unmountStep) = volume.IsInstanceRunning
            ? ("which is running", "unmount the volume on that instance, and ")
            : ("which is not running but has not released the volume", "");
        Remedy remedy = $"{unmountStep}run this as an administrator: {detach}; then run {Advice.Status}\n"
            + $"if the volume stays attached, give the slot a new, empty volume: {NewVolumeAdvice(slot)}";
        var why = $"{volume.Id} is attached to {volume.AttachedInstance}, {instanceStateText}";
        return new("volume-held", $"{slot.Name} cannot attach its volume", why, remedy, SlotLostPage);
    }

    private static DiagnosedProblem BadVolume(SlotSymptoms slot)
    {
        var machine = slot.Machine!;
        var why = machine.Volumes[0].IsImpaired ? $"EBS reports {machine.Volumes[0].Id} as impaired" : machine.BootFailure!;
        Remedy remedy = $"to give the slot a new, empty volume without deleting the old one, run {NewVolumeAdvice(slot)}";
        return new(VolumeDamaged, $"{slot.Name} cannot use its volume", why, remedy, SlotLostPage);
    }

    private static DiagnosedProblem FailedBoot(List<SlotSymptoms> slots, Symptoms symptoms)
    {
        var why = slots[0].Machine!.BootFailure!;
        var remedy = why switch
        {
            _ when why.Contains("boot command", StringComparison.Ordinal) =>
                $"correct bootCommands in {symptoms.ParameterFile}, run {Advice.ProvisionInfra}, then run {RefreshAdvice(slots)}",
            _ when why.Contains("Route 53", StringComparison.Ordinal) =>
                $"Route 53 may be temporarily unavailable, and the instance keeps trying to write its DNS record: {WaitAndCheck}",
            _ => (Remedy)RefreshAdvice(slots),
        };
        return new("boot-failed", $"the instance of {Names(slots)} fails during start-up", why, remedy, SlotLostPage);
    }

    private static DiagnosedProblem DisconnectedAgent(List<SlotSymptoms> slots)
    {
        var machine = slots[0].Machine!;
        var state = machine.IsRegistered
            ? "its agent has lost its connection"
            : $"has not registered in {Words.RoundedDuration(machine.Age)}";
        var why = $"instance {machine.Instance} runs, but {state}, so ECS can neither start nor stop a task there";
        Remedy remedy = $"if the agent stays disconnected for more than a minute, run {RefreshAdvice(slots)}";
        return new("agent-silent", $"the ECS agent of {Names(slots)} is not connected", why, remedy, SlotLostPage);
    }

    private static Advice RefreshAdvice(List<SlotSymptoms> slots) =>
        Advice.RefreshInstances.With("--slot-to-refresh", string.Join('+', slots.Select(slot => slot.Name)));

    private static Advice NewVolumeAdvice(SlotSymptoms slot) =>
        Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name).With("--new-volume");
}
