using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Smoke;

/// <summary>From what was read to what is wrong, why, and the one next command. Pure.</summary>
internal static class Diagnosis
{
    public const string SecurityIsLost = "security-lost";

    private const string SlotPage = "slot-will-not-start", CertificatePage = "expired-certificate", Restored = "restored";
    private const int Shown = 8;

    /// <summary>The first that applies is told: causes come before what they bring about.</summary>
    private static readonly Func<Symptoms, DiagnosedProblem?>[] InOrder =
    [
        BeingChanged, PartlyAnswered, MastersDeleted, QuorumLost, Stopped, WithoutInstance, OtherClustersData, Failing, Starting, NoMaster,
        NotJoined, SecurityLost, ShardsLost, DiskFull, Unfinished, NotGreen, Rotating, FormerCa, Expiring,
    ];

    /// <returns>Null when nothing is wrong.</returns>
    public static DiagnosedProblem? Of(Symptoms seen) => InOrder.Select(find => find(seen)).FirstOrDefault(found => found is not null);

    private static DiagnosedProblem? BeingChanged(Symptoms seen) => !seen.IsBeingChanged ? null : new(
        "being-changed", "a change is under way", "another run holds the cluster's lock, which expires if that run has died",
        $"wait, then {Advice.Status}", "runner-died");

    private static DiagnosedProblem? PartlyAnswered(Symptoms seen)
    {
        if (seen.Partial is null) return null;
        if (seen.Members == seen.Slots.Count && SecurityLost(seen) is { } lost) return lost;

        return seen.Partial.Contains("security_exception", StringComparison.Ordinal)
            ? new(
                "login-refused", "some nodes refuse the login, as they do while the security index is away", seen.Partial,
                $"as an administrator, who may read the rescue login: {Advice.Status}", "red")
            : new(
                "partial-answer", "some nodes are in the cluster, but do not answer", seen.Partial,
                $"wait, then {Advice.Status}", SlotPage);
    }

    private static DiagnosedProblem? MastersDeleted(Symptoms seen) => seen.FormedAs is null && Strangers(seen) is [var first, ..] strangers
        ? new(
            "earlier-cluster", $"{Listed(strangers.Select(Volume))} hold the data of an earlier cluster, {first.DataOf}",
            "the masters have formed a new cluster on empty volumes, and it cannot take that data", ToANewCluster(seen), "quorum-lost")
        { IsLasting = true }
        : null;

    private static DiagnosedProblem? QuorumLost(Symptoms seen)
    {
        var masters = seen.Slots.Where(slot => slot.IsMasterEligible).ToList();
        var lost = masters.FindAll(slot => slot.IsEmpty || IsStranger(slot, seen));
        return seen is { FormedAs: not null, Uuid: null } && lost.Count * 2 > masters.Count
            ? new(
                "quorum-lost", "the quorum is lost for good",
                $"{lost.Count} of {masters.Count} masters no longer have this cluster's data ({Names(lost)}), so none can be elected",
                ToANewCluster(seen), "quorum-lost")
            { IsLasting = true }
            : null;
    }

    private static string ToANewCluster(Symptoms seen)
    {
        const string file = $".nuke/parameters.{Restored}.json";
        return $"keep the volumes, and restore into a new cluster: copy {seen.ParameterFile} to {file}, "
            + $"set ClusterName to {seen.ClusterName}-2 in {file}, {Advice.Deploy.With("--profile", Restored)}, "
            + $"then {Advice.To("RestoreData").With("--profile", Restored).With("--restore-from", seen.ClusterName)}";
    }

    private static DiagnosedProblem? Stopped(Symptoms seen) => In(seen, SlotState.Stopped) is [_, ..] slots
        ? new(
            "stopped", $"{Names(slots)} stopped{(seen.Uuid is null ? ", and there is no master" : "")}",
            "ECS is not asked to run a task there", $"{Advice.Deploy} starts stopped slots first", SlotPage)
        : null;

    private static DiagnosedProblem? WithoutInstance(Symptoms seen) => In(seen, SlotState.WithoutInstance) is [_, ..] slots
        ? new(
            "no-instance", $"no instance for {Names(slots)}", "it was lost, or its zone was; Auto Scaling starts another as soon as it can",
            $"wait, then {Advice.Status}", "zone-lost")
        : null;

    private static DiagnosedProblem? OtherClustersData(Symptoms seen) => seen.Uuid is not null && Strangers(seen) is [var slot, ..]
        ? new(
            "other-cluster", $"{slot.Name} runs, but cannot join", $"its volume {Volume(slot)} holds the data of cluster {slot.DataOf}",
            $"if you may need that data, take an EBS snapshot first; {Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name)} deletes it",
            SlotPage)
        { IsLasting = true }
        : null;

    private static DiagnosedProblem? Failing(Symptoms seen) => In(seen, SlotState.Failing) is [var slot, ..]
        ? new("not-starting", $"{slot.Name} does not start", $"{slot.Cause}", $"correct the cause, then {Advice.Deploy}", SlotPage)
        : null;

    private static DiagnosedProblem? Starting(Symptoms seen) => In(seen, SlotState.Starting) is [_, ..] slots
        ? new("starting", $"{Names(slots)} still starting", "a node takes some time to join", $"wait, then {Advice.Status}", SlotPage)
        : null;

    private static DiagnosedProblem? NoMaster(Symptoms seen) => seen.Uuid is not null ? null : new(
        "no-master", "the slots run, but no master answers", seen.WhyAway,
        $"{Advice.Logs} shows whether the nodes find each other; if they do, this machine cannot reach them", SlotPage);

    private static DiagnosedProblem? NotJoined(Symptoms seen) => In(seen, SlotState.Outside) is [var slot, ..]
        ? new(
            "not-joined", $"{slot.Name} runs, but has not joined", slot.Cause ?? "its last log lines name no cause",
            Advice.Logs.With("--logs-of", slot.Name), SlotPage)
        : null;

    private static DiagnosedProblem? SecurityLost(Symptoms seen)
    {
        var lost = seen.Unassigned.FirstOrDefault(index => index is { IsLost: true, IsSecurityIndex: true });
        if (lost is null) return null;

        return new(
            SecurityIsLost, "the security index is lost",
            $"every slot is in the cluster, and none has a copy of {lost.Index}; nodes will refuse every user, applications too",
            Advice.To("RestoreData").With("--restore-features", "security"), "red")
        { IsLasting = true };
    }

    private static DiagnosedProblem? ShardsLost(Symptoms seen)
    {
        if (seen.Unassigned.Where(index => index.IsLost).ToList() is not [_, ..] lost) return null;
        var suspect = seen.Slots.FirstOrDefault(slot => slot.IsYoungest) is { } slot
            ? $"; {slot.Name} started last, and has probably lost its volume"
            : "";
        return new(
            "shards-lost", $"{Listed(lost.SelectMany(index => index.Shards))} lost",
            $"every slot is in the cluster, and none has a copy{suspect}",
            RestoreOf(lost), "red")
        { IsLasting = true };
    }

    /// <summary>People's indices come first. The next look finds the features that are still missing.</summary>
    private static Advice RestoreOf(List<UnassignedShards> lost)
    {
        var indices = lost.Where(index => index.Feature is null).Select(index => index.Index).ToList();
        if (indices.Count > 0) return Advice.To("RestoreData").With("--restore-indices", string.Join('+', indices));

        return Advice.To("RestoreData").With("--restore-features", string.Join('+', lost.Select(index => index.Feature).Distinct()));
    }

    private static DiagnosedProblem? DiskFull(Symptoms seen)
    {
        if (seen.Slots.Where(slot => slot.IsFull).ToList() is not [var first, ..] full) return null;
        var what = seen.ReadOnly is [] ? "a disk is nearly full" : $"read-only, so writes get 429: {Listed(seen.ReadOnly)}";
        if (first.IsOnAFolder)
            return new(
                "disk-full", what, $"too little room is left on the disk with the folders of {Names(full)}",
                $"free some space on this machine, then {Advice.Status}", "disk-full")
            { IsLasting = true };
        if (full.TrueForAll(slot => slot.IsGrowing))
            return new("disk-growing", what, $"the disk of {Names(full)} has not grown yet", $"wait, then {Advice.Status}", "disk-full");
        var size = $"set VolumeSize{(first.SizedBy is null ? "" : $" of the group {first.SizedBy}")} to {first.VolumeSize * 2}";
        return new(
            "disk-full", what, $"too little room is left on {Names(full)}",
            $"{size} in {seen.ParameterFile}, then {Advice.ProvisionInfra}", "disk-full")
        { IsLasting = true };
    }

    private static DiagnosedProblem? Unfinished(Symptoms seen) => seen.Unfinished is [] ? null : new(
        "unfinished", "a change is not finished", string.Join("; ", seen.Unfinished), $"{Advice.Deploy} finishes it", "runner-died");

    private static DiagnosedProblem? NotGreen(Symptoms seen) => seen.Health == HealthStatus.Green ? null
        : seen.Unassigned is [var first, ..]
            ? new(
                "unassigned", $"copies of {Listed(first.Shards)} have no node", first.Why,
                $"if that lasts, correct it; {Advice.Status}", "red")
            : new("recovering", "the cluster is not green yet", "copies are recovering", $"wait, then {Advice.Status}", "red");

    private static DiagnosedProblem? Rotating(Symptoms seen)
    {
        if (seen.Rotation is null) return null;

        var next = seen.Rotation == RotationStep.Trust
            ? $"restart the applications, if there are any, then {Advice.RotateSecrets.With("--clients-restarted")}"
            : $"{Advice.RotateSecrets} finishes it";
        return new("rotating", "a rotation is not finished", "until it is, nodes may trust the former CA", next, CertificatePage);
    }

    private static DiagnosedProblem? FormerCa(Symptoms seen) => seen.WithFormerCa is [] ? null : new(
        "former-ca", $"{Listed(seen.WithFormerCa)} still trust a former CA", "a node reads the CAs only when it starts",
        $"{Advice.Deploy} restarts them", CertificatePage);

    private static DiagnosedProblem? Expiring(Symptoms seen) =>
        seen.Expiring is { } which ? new("certificate", "a certificate ends", which, Advice.RotateSecrets, CertificatePage) : null;

    private static bool IsStranger(SlotSymptoms slot, Symptoms seen) =>
        slot is { State: not SlotState.In, DataOf: { } its } && (seen.FormedAs ?? seen.Uuid) is { } ours && its != ours;

    private static List<SlotSymptoms> Strangers(Symptoms seen) => [.. seen.Slots.Where(slot => IsStranger(slot, seen))];

    private static List<SlotSymptoms> In(Symptoms seen, SlotState state) => [.. seen.Slots.Where(slot => slot.State == state)];

    private static string Volume(SlotSymptoms slot) => $"{slot.Name}-data";

    private static string Names(IEnumerable<SlotSymptoms> slots) => Listed(slots.Select(slot => slot.Name));

    private static string Listed(IEnumerable<string> names)
    {
        var all = names.ToList();
        return string.Join(", ", all.Take(Shown)) + (all.Count > Shown ? $" and {all.Count - Shown} more" : "");
    }
}
