using Quorum.Clients.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Running;

namespace Quorum.Status;

/// <summary>Names the first broken link of a slot whose task ECS cannot run, and the way out.</summary>
internal static class SlotLinks
{
    public const string VolumeDamaged = "volume-damaged";

    private const string NoInstance = "no-instance", Page = "slot-lost", ZonePage = "zone-lost";
    private const int Shown = 8, TypesAdvised = 3;

    private static Remedy WaitAndLook => $"wait, then {Advice.Status}";

    /// <summary>Finds an instance that runs, and will not serve by itself. One whose node still works comes last.</summary>
    public static DiagnosedProblem? Broken(Symptoms seen)
    {
        var slots = seen.Slots.Where(slot => slot.Machine is { FirstBroken: not (Link.Group or Link.Coming) }).ToList();
        var isAnyOut = seen.Slots.Any(slot => slot.Machine is not null && slot.State != SlotState.In && !slot.IsMember);
        var first = slots.Where(slot => !slot.IsMember || !isAnyOut).MinBy(slot => slot.Machine!.FirstBroken);
        if (first is null) return null;

        var link = first.Machine!.FirstBroken;
        var alike = slots.FindAll(slot => slot.Machine!.FirstBroken == link && slot.IsMember == first.IsMember);
        var problem = link switch
        {
            Link.Instance => ImpairedInstance(alike),
            Link.NoVolume => NoVolume(alike),
            Link.SeveralVolumes => SeveralVolumes(first, seen),
            Link.HeldVolume => HeldVolume(first, seen),
            Link.BadVolume => BadVolume(first),
            Link.Boot => FailedBoot(alike, seen),
            _ => SilentAgent(alike),
        };
        return problem with { IsLasting = true };
    }

    /// <summary>Finds slots whose instance has not come, or is still starting.</summary>
    public static DiagnosedProblem? Missing(Symptoms seen)
    {
        var slots = seen.Slots.Where(slot => slot.State == SlotState.WithoutInstance).ToList();
        var without = slots.FindAll(slot => slot.Machine is null or { FirstBroken: Link.Group });
        if (without.Count > 0) return NotLaunched(without, seen);

        var booting = slots.FindAll(slot => slot.Machine!.FirstBroken == Link.Coming);
        if (booting.Count == 0) return null;

        var why = "a new instance takes some minutes to get its volume and to register with ECS";
        return new("booting", $"the instance of {Names(booting)} is still starting", why, WaitAndLook, Page);
    }

    private static DiagnosedProblem NotLaunched(List<SlotSymptoms> slots, Symptoms seen)
    {
        var what = $"no instance for {Names(slots)}";
        var missing = slots.Select(slot => slot.Machine?.Missing).OfType<MissingInstance>();
        var reasons = missing.Select(slot => slot.Why).Distinct();
        var why = string.Join("; ", reasons.DefaultIfEmpty("it was lost, or its zone was; Auto Scaling starts another as soon as it can"));
        var refused = slots.Find(slot => slot.Machine?.Missing is { IsRefused: true });
        if (refused is null) return new(NoInstance, what, why, WaitAndLook, ZonePage);

        var cause = refused.Machine!.Missing!;
        var remedy = cause switch
        {
            { WayOut: { } cure } => $"{cure}; then {Advice.Deploy}",
            { LacksGroup: true } => $"{Advice.ProvisionInfra} makes the group again",
            { LacksTargetGroup: true } =>
                $"{Advice.ProvisionInfra} detaches a deleted target group of Quorum; if it was your own, detach it in the AWS console",
            { LacksCapacity: true } => OtherTypes(refused, seen).Then(OtherZone(refused, seen)),
            _ => ((Remedy)$"correct that cause, then {Advice.ProvisionInfra}").Then(OtherZone(refused, seen)),
        };
        return new(NoInstance, what, why, remedy, ZonePage) { IsLasting = true };
    }

    private static Remedy OtherTypes(SlotSymptoms slot, Symptoms seen)
    {
        var present = seen.Infra?.FallbackInstanceTypes ?? [];
        var others = InstanceTypes.Like(slot.InstanceType).Take(TypesAdvised).ToList();
        if (others.Count == 0 || seen.Infra?.FallbacksOf(slot.InstanceType) is [_, ..])
            return $"Auto Scaling keeps trying: while AWS expects the zone back, {WaitAndLook}";

        var option = $"fallbackInstanceTypes={string.Join(',', present.Union(others))}";
        return $"let it try other types: put {option} into InfraOptions in {seen.ParameterFile}, then {Advice.ProvisionInfra}";
    }

    /// <returns>No step while any slot of the zone is in the cluster.</returns>
    private static Remedy OtherZone(SlotSymptoms slot, Symptoms seen)
    {
        var isWholeZone = seen.Slots.Where(each => each.Zone == slot.Zone).All(each => !each.IsMember);
        if (!isWholeZone || seen.Infra is not { VpcId: "" } infra) return Remedy.None;
        if (!infra.Zones.Contains(slot.Zone)) return $"{Advice.Deploy} moves the cluster to the zones that are declared";

        var spare = "abcd".Select(letter => $"{letter}").Except(infra.ZoneLetters).First();
        var letters = infra.ZoneLetters.Select(letter => infra.Region + letter == slot.Zone ? spare : letter);
        return $"if the zone is gone for good, and the region has a zone {spare}: "
            + $"put zoneLetters={string.Join(',', letters)} into InfraOptions in {seen.ParameterFile}, then {Advice.DeployNewOption}";
    }

    private static DiagnosedProblem ImpairedInstance(List<SlotSymptoms> slots) => new(
        "instance-impaired", $"the instance of {Names(slots)} does not work", $"{slots[0].Machine!.Instance} fails EC2's status checks",
        Refresh(slots), Page);

    private static DiagnosedProblem NoVolume(List<SlotSymptoms> slots) => new(
        "no-volume", $"no volume for {Names(slots)}", "no volume has the slot's tag: it was given up, deleted, or has lost its tag",
        Advice.ProvisionInfra, Page);

    private static DiagnosedProblem SeveralVolumes(SlotSymptoms slot, Symptoms seen)
    {
        var volumes = slot.Machine!.Volumes.Select(volume => volume.Id).ToList();
        var why = $"{Words.List(volumes)} have its tag, as a copy from an EBS snapshot does; {volumes[0]} is the oldest";
        var untag = Aws($"delete-tags --resources {string.Join(' ', volumes.Skip(1))} --tags Key=quorum:slot", seen);
        Remedy remedy = $"to keep the oldest, as an administrator: {untag}; then {Advice.Status}";
        return new("several-volumes", $"{slot.Name} cannot tell which volume is its own", why, remedy, Page);
    }

    private static DiagnosedProblem HeldVolume(SlotSymptoms slot, Symptoms seen)
    {
        var volume = slot.Machine!.Volumes[0];
        var detach = Aws($"detach-volume --volume-id {volume.Id}{(volume.IsHolderRunning ? "" : " --force")}", seen);
        var (holder, first) = volume.IsHolderRunning ? ("which runs", "unmount it there, and ") : ("which does not let go of it", "");
        Remedy remedy = $"{first}as an administrator: {detach}; then {Advice.Status}\nif it stays attached: {NewVolume(slot)}";
        var why = $"{volume.Id} is attached to {volume.Holder}, {holder}";
        return new("volume-held", $"{slot.Name} does not get its volume", why, remedy, Page);
    }

    private static DiagnosedProblem BadVolume(SlotSymptoms slot)
    {
        var machine = slot.Machine!;
        var why = machine.Volumes[0].IsImpaired ? $"EBS calls {machine.Volumes[0].Id} impaired" : machine.BootFailure!;
        Remedy remedy = $"to keep that volume, and give the slot a new one: {NewVolume(slot)}";
        return new(VolumeDamaged, $"{slot.Name} cannot use its volume", why, remedy, Page);
    }

    private static DiagnosedProblem FailedBoot(List<SlotSymptoms> slots, Symptoms seen)
    {
        var why = slots[0].Machine!.BootFailure!;
        var remedy = why switch
        {
            _ when why.Contains("boot command", StringComparison.Ordinal) =>
                $"correct bootCommands in {seen.ParameterFile}, {Advice.ProvisionInfra}, then {Refresh(slots)}",
            _ when why.Contains("Route 53", StringComparison.Ordinal) => $"it tries again until Route 53 answers: {WaitAndLook}",
            _ => (Remedy)Refresh(slots),
        };
        return new("boot-failed", $"the instance of {Names(slots)} does not get through its start-up", why, remedy, Page);
    }

    private static DiagnosedProblem SilentAgent(List<SlotSymptoms> slots)
    {
        var machine = slots[0].Machine!;
        var state = machine.IsRegistered ? "its agent has lost its connection" : $"has not registered in {Words.Span(machine.Age)}";
        var why = $"{machine.Instance} runs, but {state}, so ECS can neither start nor stop a task there";
        Remedy remedy = $"if that lasts over a minute: {Refresh(slots)}";
        return new("agent-silent", $"the ECS agent of {Names(slots)} is not connected", why, remedy, Page);
    }

    private static Advice Refresh(List<SlotSymptoms> slots) =>
        Advice.RefreshInstances.With("--slot-to-refresh", string.Join('+', slots.Select(slot => slot.Name)));

    private static Advice NewVolume(SlotSymptoms slot) => Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name).With("--new-volume");

    private static string Aws(string call, Symptoms seen) => $"aws ec2 {call} --region {seen.Infra?.Region}";

    private static string Names(IEnumerable<SlotSymptoms> slots) => Words.List(slots.Select(slot => slot.Name), Shown);
}
