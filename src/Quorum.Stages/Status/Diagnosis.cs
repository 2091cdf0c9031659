using Quorum.Clients.Access;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Rules;
using Quorum.Running;
using Quorum.Secrets;

namespace Quorum.Status;

/// <summary>
/// Turns symptoms into what is wrong, why, and the one next command. It reads and changes nothing itself.
/// </summary>
internal static class Diagnosis
{
    public const string SecurityIsLost = "security-lost";

    private const string SlotPage = "slot-will-not-start";
    private const string CertificatePage = "expired-certificate";
    private const string Restored = "restored";
    private const int Shown = 8;

    /// <summary>Only the first problem that applies is reported, so causes come before their effects.</summary>
    private static readonly Func<Symptoms, DiagnosedProblem?>[] InOrder =
    [
        BeingChanged, Expired, PartlyAnswered, MastersDeleted, QuorumLost, EcsIsDown,
        SlotLinks.Broken, Stopped, WithoutService, SlotLinks.Missing, OtherClustersData, Failing, Starting, NoMaster, NotJoined,
        SecurityLost, LostData.UnfinishedMend, LostData.ShardsLost, DiskFull, Cramped, Unfinished, NotGreen,
        Rotating, FormerCa, Expiring,
    ];

    private static Remedy WaitAndLook => $"wait, then {Advice.Status}";

    /// <returns>Null when nothing is wrong.</returns>
    public static DiagnosedProblem? Of(Symptoms seen) =>
        InOrder.Select(find => find(seen)).FirstOrDefault(found => found is not null);

    /// <summary>
    /// Returns every problem that applies, causes first. Later ones may be mere effects of the first.
    /// </summary>
    public static IEnumerable<DiagnosedProblem> All(Symptoms seen) =>
        InOrder.Select(find => find(seen)).OfType<DiagnosedProblem>();

    private static DiagnosedProblem? BeingChanged(Symptoms seen)
    {
        if (!seen.IsBeingChanged) return null;

        var why = "another run holds the cluster's lock, which expires if that run has died";
        return new("being-changed", "a change is under way", why, WaitAndLook, "runner-died");
    }

    private static DiagnosedProblem? Expired(Symptoms seen)
    {
        const string name = "certificate-expired";
        if (seen.Expired is var (what, wayOut))
        {
            var why = "nobody accepts an expired certificate, and a node gets a new one only when it restarts";
            return new(name, what, why, wayOut, CertificatePage) { IsLasting = true };
        }

        if (!CertificateCheck.SaysExpired(seen.WhyAway)) return null;

        return new(name, "a certificate has expired", seen.WhyAway, Advice.RenewCertificates, CertificatePage) { IsLasting = true };
    }

    private static DiagnosedProblem? PartlyAnswered(Symptoms seen)
    {
        if (seen.Partial is null) return null;

        var securityLost = seen.Members == seen.Slots.Count ? SecurityLost(seen) : null;
        if (securityLost is not null) return securityLost;

        if (seen.Partial.Contains("security_exception", StringComparison.Ordinal))
        {
            var refused = "some nodes refuse the login, as they do while the security index is away";
            Remedy remedy = $"as an administrator, who may read the rescue login: {Advice.Status}";
            return new("login-refused", refused, seen.Partial, remedy, "red");
        }

        var what = "some nodes are in the cluster, but do not answer";
        return new("partial-answer", what, seen.Partial, WaitAndLook, SlotPage);
    }

    private static DiagnosedProblem? MastersDeleted(Symptoms seen)
    {
        var strangers = Strangers(seen);
        if (seen.FormedAs is not null || strangers.Count == 0) return null;

        var what = $"{Listed(strangers.Select(Volume))} hold the data of an earlier cluster, {strangers[0].DataOf}";
        var why = "the masters have formed a new cluster on empty volumes, and it cannot take that data";
        return new("earlier-cluster", what, why, ToANewCluster(seen), "quorum-lost") { IsLasting = true };
    }

    private static DiagnosedProblem? QuorumLost(Symptoms seen)
    {
        if (seen.FormedAs is null || seen.Uuid is not null) return null;

        var masters = seen.Slots.Where(slot => slot.IsMasterEligible).ToList();
        var lost = masters.FindAll(slot => slot.IsEmpty || IsStranger(slot, seen));
        if (lost.Count * 2 <= masters.Count) return null;

        var what = "the quorum is lost for good";
        var why = $"{lost.Count} of {masters.Count} masters no longer have this cluster's data ({Names(lost)}), "
            + "so none can be elected";
        return new("quorum-lost", what, why, ToANewCluster(seen), "quorum-lost") { IsLasting = true };
    }

    private static Remedy ToANewCluster(Symptoms seen)
    {
        const string file = $".nuke/parameters.{Restored}.json";
        var deploy = Advice.Deploy.With("--profile", Restored);
        var restore = Advice.To("RestoreData").With("--profile", Restored).With("--restore-from", seen.ClusterName);
        return $"keep the volumes, and restore into a new cluster: copy {seen.ParameterFile} to {file}, "
            + $"set ClusterName to {seen.ClusterName}-2 in {file}, {deploy}, then {restore}";
    }

    private static DiagnosedProblem? Stopped(Symptoms seen)
    {
        var slots = In(seen, SlotState.Stopped).FindAll(slot => !slot.LacksService);
        if (slots.Count == 0) return null;

        var noMaster = seen.Uuid is null ? ", and there is no master" : "";
        var what = $"{Names(slots)} stopped{noMaster}";
        Remedy remedy = $"{Advice.StartSlots} starts them with what is deployed";
        return new("stopped", what, "ECS is not asked to run a task there", remedy, SlotPage);
    }

    private static DiagnosedProblem? WithoutService(Symptoms seen)
    {
        var slots = seen.Slots.Where(slot => slot.LacksService).ToList();
        if (slots.Count == 0) return null;

        var why = "the infrastructure is there, but only a deployment creates a slot's service";
        return new("no-service", $"no ECS service for {Names(slots)}", why, Advice.Deploy, SlotPage);
    }

    private static DiagnosedProblem? EcsIsDown(Symptoms seen)
    {
        var slots = In(seen, SlotState.Unknown);
        if (slots.Count == 0) return null;

        var what = $"{Names(slots)} not in the cluster, and ECS cannot say why";
        Remedy remedy = $"nodes that run do not need ECS; see the AWS Health Dashboard, {WaitAndLook}";
        return new("ecs-down", what, seen.WhyEcsIsUnread ?? "", remedy, "slot-lost");
    }

    private static DiagnosedProblem? OtherClustersData(Symptoms seen)
    {
        var slot = Strangers(seen).FirstOrDefault();
        if (seen.Uuid is null || slot is null) return null;

        var why = $"its volume {Volume(slot)} holds the data of cluster {slot.DataOf}";
        var wipe = Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name);
        Remedy remedy = $"if you may need that data, take an EBS snapshot first; {wipe} deletes it";
        return new("other-cluster", $"{slot.Name} runs, but cannot join", why, remedy, SlotPage) { IsLasting = true };
    }

    private static DiagnosedProblem? Failing(Symptoms seen)
    {
        var slot = In(seen, SlotState.Failing).FirstOrDefault();
        if (slot is null) return null;

        if (slot.MoreMemory is { } more)
            return new("out-of-memory", $"{slot.Name} runs out of memory", $"{slot.Cause}", more, SlotPage) { IsLasting = true };

        // A file system that has shut down works again only after it was mounted anew.
        var remount = Advice.RefreshInstances.With("--slot-to-refresh", slot.Name);
        var hasLostItsMount = slot.Cause?.Contains("input/output error", StringComparison.OrdinalIgnoreCase) == true;
        var remedy = hasLostItsMount ? (Remedy)$"{remount} mounts its volume anew" : $"correct the cause, then {Advice.Deploy}";
        return new("not-starting", $"{slot.Name} does not start", $"{slot.Cause}", remedy, SlotPage);
    }

    private static DiagnosedProblem? Starting(Symptoms seen)
    {
        var slots = In(seen, SlotState.Starting);
        if (slots.Count == 0) return null;

        var what = $"{Names(slots)} still starting";
        return new("starting", what, "a node takes some time to join", WaitAndLook, SlotPage);
    }

    private static DiagnosedProblem? NoMaster(Symptoms seen)
    {
        if (seen.Uuid is not null) return null;

        Remedy remedy =
            $"{Advice.Logs} shows whether the nodes find each other; if they do, this machine cannot reach them";
        return new("no-master", "the slots run, but no master answers", seen.WhyAway, remedy, SlotPage);
    }

    private static DiagnosedProblem? NotJoined(Symptoms seen)
    {
        var slot = In(seen, SlotState.Outside).FirstOrDefault();
        if (slot is null) return null;

        var why = slot.Cause ?? "its last log lines name no cause";
        Remedy remedy = Advice.Logs.With("--logs-of", slot.Name);
        return new("not-joined", $"{slot.Name} runs, but has not joined", why, remedy, SlotPage);
    }

    private static DiagnosedProblem? SecurityLost(Symptoms seen)
    {
        var lost = seen.Unassigned.FirstOrDefault(index => index is { IsLost: true, IsSecurityIndex: true });
        if (lost is null) return null;

        var why = $"every slot is in the cluster, and none has a copy of {lost.Index}; "
            + "nodes will refuse every user, applications too";
        Remedy remedy = Advice.To("RestoreData").With("--restore-features", "security");
        return new(SecurityIsLost, "the security index is lost", why, remedy, "red") { IsLasting = true };
    }

    private static DiagnosedProblem? DiskFull(Symptoms seen)
    {
        var full = seen.Slots.Where(slot => slot.IsFull).ToList();
        if (full.Count == 0) return null;

        var first = full[0];
        var what = seen.ReadOnly is []
            ? "a disk is nearly full"
            : $"read-only, so writes get 429: {Listed(seen.ReadOnly)}";

        if (first.IsOnAFolder)
        {
            var noRoom = $"too little room is left on the disk with the folders of {Names(full)}";
            Remedy freeSpace = $"free some space on this machine, then {Advice.Status}";
            return new("disk-full", what, noRoom, freeSpace, "disk-full") { IsLasting = true };
        }

        if (full.TrueForAll(slot => slot.IsGrowing))
            return new("disk-growing", what, $"the disk of {Names(full)} has not grown yet", WaitAndLook, "disk-full");

        var why = $"too little room is left on {Names(full)}";
        var setting = first.SizedBy is null ? "VolumeSize" : $"VolumeSize of the group {first.SizedBy}";
        Remedy grow = $"set {setting} to {first.VolumeSize * 2} in {seen.ParameterFile}, then {Advice.ProvisionInfra}";
        return new("disk-full", what, why, grow, "disk-full") { IsLasting = true };
    }

    private static DiagnosedProblem? Cramped(Symptoms seen)
    {
        if (seen.Cramped is not { } cramped) return null;

        var what = seen.Unassigned is []
            ? $"a roll cannot go on, because copies of {cramped.Index} could not return after a restart"
            : $"copies of {cramped.Index} have no node that may take them";
        Remedy remedy = $"{PlacementRules.HowToFree(cramped)}, then {Advice.Status}";
        return new("cramped", what, cramped.Why, remedy, "stuck-roll") { IsLasting = seen.Unassigned is not [] };
    }

    private static DiagnosedProblem? Unfinished(Symptoms seen)
    {
        if (seen.Unfinished is []) return null;

        var why = string.Join("; ", seen.Unfinished);
        return new("unfinished", "a change is not finished", why, $"{Advice.Deploy} finishes it", "runner-died");
    }

    private static DiagnosedProblem? NotGreen(Symptoms seen)
    {
        if (seen.Health == HealthStatus.Green) return null;
        if (seen.Unassigned is [])
            return new("recovering", "the cluster is not green yet", "copies are recovering", WaitAndLook, "red");

        var first = seen.Unassigned[0];
        var what = $"copies of {Listed(first.Shards)} have no node";
        var (why, remedy) = Explain(first, seen);
        return new("unassigned", what, why, remedy, "red");
    }

    private static (string Why, Remedy Remedy) Explain(UnassignedShards shards, Symptoms seen)
    {
        // A replica that waits for a missing node is not one too many, and the last replica is never given up.
        if (shards.MostCopies is > 1 and var nodes && seen.Slots.All(slot => slot.State == SlotState.In))
        {
            var lower = Superuser.Curl("PUT", $"/{Uri.EscapeDataString(shards.Index)}/_settings")
                .With("--curl-body", $$"""{"index.number_of_replicas":{{nodes - 1}}}""")
                .With("--confirm", seen.ClusterName);
            Remedy remedy = $"lower the number of replicas, also in its template: {lower}";
            return ($"{shards.Index} has more replicas than fit: each of its {nodes} nodes has a copy already", remedy);
        }

        var retry = Superuser.Curl("POST", "'/_cluster/reroute?retry_failed&filter_path=acknowledged'").With("--confirm", seen.ClusterName);
        var explain = Advice.To("Curl", "/_cluster/allocation/explain");
        Remedy fix = $"fix the cause of the failures, and retry: {retry}";
        Remedy wait = $"{WaitAndLook}; if it lasts, this names the setting or limit on each node: {explain}";
        return (shards.Why, shards.IsGivenUp ? fix : wait);
    }

    private static DiagnosedProblem? Rotating(Symptoms seen)
    {
        if (seen.Rotation is null) return null;

        var why = "until it is, nodes may trust the former CA";
        return new("rotating", "a rotation is not finished", why, ToFinishRotation(seen), CertificatePage);
    }

    private static Remedy ToFinishRotation(Symptoms seen)
    {
        if (seen.Rotation != RotationStep.Trust) return $"{Advice.RotateSecrets} finishes it";

        return $"restart the applications, if there are any, then {Advice.RotateSecrets.With("--clients-restarted")}";
    }

    private static DiagnosedProblem? FormerCa(Symptoms seen)
    {
        if (seen.WithFormerCa is []) return null;

        var what = $"{Listed(seen.WithFormerCa)} still trust a former CA";
        var why = "a node reads the CAs only when it starts";
        return new("former-ca", what, why, $"{Advice.Deploy} restarts them", CertificatePage);
    }

    private static DiagnosedProblem? Expiring(Symptoms seen)
    {
        if (seen.Expiring is null || seen.Expired is not null) return null;

        return new("certificate", "a certificate ends", seen.Expiring, Advice.Deploy, CertificatePage);
    }

    /// <summary>Returns true for a slot that is outside the cluster and holds another cluster's data.</summary>
    private static bool IsStranger(SlotSymptoms slot, Symptoms seen)
    {
        var ours = seen.FormedAs ?? seen.Uuid;
        if (ours is null || slot.DataOf is null) return false;

        return slot.State != SlotState.In && slot.DataOf != ours;
    }

    private static List<SlotSymptoms> Strangers(Symptoms seen) => [.. seen.Slots.Where(slot => IsStranger(slot, seen))];

    private static List<SlotSymptoms> In(Symptoms seen, SlotState state) =>
        [.. seen.Slots.Where(slot => slot.State == state)];

    private static string Volume(SlotSymptoms slot) => $"{slot.Name}-data";

    private static string Names(IEnumerable<SlotSymptoms> slots) => Listed(slots.Select(slot => slot.Name));

    private static string Listed(IEnumerable<string> names) => Words.List(names, Shown);
}
