using Quorum.Clients.Access;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Rules;
using Quorum.Running;
using Quorum.Secrets;

namespace Quorum.Status;

/// <summary>
/// Derives the problem, its cause and the next command from a cluster's symptoms. This class performs no I/O.
/// </summary>
internal static class Diagnosis
{
    public const string SecurityIsLost = "security-lost";

    private const string SlotPage = "slot-will-not-start";
    private const string CertificatePage = "expired-certificate";
    private const string Restored = "restored";
    private const int Shown = 8;

    /// <summary>
    /// The functions that each detect one problem. Root causes are listed before their effects, because the first problem found is reported
    /// as the main problem.
    /// </summary>
    private static readonly Func<Symptoms, DiagnosedProblem?>[] InOrder =
    [
        BeingChanged, Expired, PartialResponse, MastersDeleted, QuorumLost, EcsIsDown,
        SlotLinks.Broken, Stopped, WithoutService, SlotLinks.Missing, OtherClustersData, Failing, Starting, NoMaster, NotJoined,
        SecurityLost, LostData.UnfinishedRepair, LostData.ShardsLost, DiskFull, Cramped, Unfinished, NotGreen,
        Rotating, PreviousCa, Expiring,
    ];

    private static Remedy WaitAndCheck => $"wait, then run {Advice.Status}";

    /// <returns>Null when nothing is wrong.</returns>
    public static DiagnosedProblem? Of(Symptoms seen) =>
        InOrder.Select(find => find(seen)).FirstOrDefault(found => found is not null);

    /// <summary>
    /// Returns every problem that applies, with causes first. Later problems may only be effects of the first.
    /// </summary>
    public static IEnumerable<DiagnosedProblem> All(Symptoms seen) =>
        InOrder.Select(find => find(seen)).OfType<DiagnosedProblem>();

    private static DiagnosedProblem? BeingChanged(Symptoms seen)
    {
        if (!seen.IsBeingChanged) return null;

        var why = "another run holds the cluster's lock; if that run has died, the lock expires by itself";
        return new("being-changed", "a change is under way", why, WaitAndCheck, "runner-died");
    }

    private static DiagnosedProblem? Expired(Symptoms seen)
    {
        const string name = "certificate-expired";
        if (seen.Expired is var (what, nextStep))
        {
            var why = "clients and nodes reject an expired certificate, and a node gets a new certificate only when it restarts";
            return new(name, what, why, nextStep, CertificatePage) { IsLasting = true };
        }

        if (!CertificateCheck.ReportsExpiry(seen.WhyUnreachable)) return null;

        return new(name, "a certificate has expired", seen.WhyUnreachable, Advice.RenewCertificates, CertificatePage) { IsLasting = true };
    }

    private static DiagnosedProblem? PartialResponse(Symptoms seen)
    {
        if (seen.Partial is null) return null;

        var securityLost = seen.Members == seen.Slots.Count ? SecurityLost(seen) : null;
        if (securityLost is not null) return securityLost;

        if (seen.Partial.Contains("security_exception", StringComparison.Ordinal))
        {
            var refused = "some nodes refuse the login, which happens while the security index is unavailable";
            Remedy remedy = $"log in to AWS as an administrator, so that Quorum can use its rescue login "
                + $"(a file realm user that works without that index), and run {Advice.Status}";
            return new("login-refused", refused, seen.Partial, remedy, "red");
        }

        var what = "some nodes are in the cluster, but do not respond";
        return new("partial-answer", what, seen.Partial, WaitAndCheck, SlotPage);
    }

    private static DiagnosedProblem? MastersDeleted(Symptoms seen)
    {
        var strangers = SlotsWithForeignData(seen);
        if (seen.FormedAs is not null || strangers.Count == 0) return null;

        var what = $"the data on {Listed(strangers.Select(Volume))} belongs to an earlier cluster with UUID {strangers[0].DataOf}";
        var why = "the masters started on empty volumes and got a different cluster UUID, so the nodes with the old data cannot join them";
        return new("earlier-cluster", what, why, ToANewCluster(seen), "quorum-lost") { IsLasting = true };
    }

    private static DiagnosedProblem? QuorumLost(Symptoms seen)
    {
        if (seen.FormedAs is null || seen.Uuid is not null) return null;

        var masters = seen.Slots.Where(slot => slot.IsMasterEligible).ToList();
        var lost = masters.FindAll(slot => slot.IsEmpty || HasForeignData(slot, seen));
        if (lost.Count * 2 <= masters.Count) return null;

        var what = "the quorum is permanently lost";
        var why = $"{lost.Count} of {masters.Count} masters no longer have this cluster's data ({Names(lost)}), "
            + "so no master can be elected";
        return new("quorum-lost", what, why, ToANewCluster(seen), "quorum-lost") { IsLasting = true };
    }

    private static Remedy ToANewCluster(Symptoms seen)
    {
        const string file = $".nuke/parameters.{Restored}.json";
        var deploy = Advice.Deploy.With("--profile", Restored);
        var restore = Advice.To("RestoreData").With("--profile", Restored).With("--restore-from", seen.ClusterName);
        return $"keep the volumes as a last resort, and restore a snapshot into a separate cluster: copy {seen.ParameterFile} to {file}, "
            + $"set ClusterName to {seen.ClusterName}-2 in {file}, run {deploy}, then run {restore}";
    }

    private static DiagnosedProblem? Stopped(Symptoms seen)
    {
        var slots = In(seen, SlotState.Stopped).FindAll(slot => !slot.LacksService);
        if (slots.Count == 0) return null;

        var noMaster = seen.Uuid is null ? ", and there is no master" : "";
        var what = $"{Names(slots)} stopped{noMaster}";
        Remedy remedy = $"to start the slots with the deployed configuration, run {Advice.StartSlots}";
        return new("stopped", what, "ECS is not set to run a task in these slots", remedy, SlotPage);
    }

    private static DiagnosedProblem? WithoutService(Symptoms seen)
    {
        var slots = seen.Slots.Where(slot => slot.LacksService).ToList();
        if (slots.Count == 0) return null;

        var why = "the infrastructure exists, but only a deployment creates a slot's service";
        return new("no-service", $"no ECS service for {Names(slots)}", why, Advice.Deploy, SlotPage);
    }

    private static DiagnosedProblem? EcsIsDown(Symptoms seen)
    {
        var slots = In(seen, SlotState.Unknown);
        if (slots.Count == 0) return null;

        var what = $"the cluster is missing {Names(slots)}, and ECS cannot be queried for the reason";
        Remedy remedy = $"running nodes do not need ECS; check the AWS Health Dashboard, {WaitAndCheck}";
        return new("ecs-down", what, seen.WhyEcsIsUnread ?? "", remedy, "slot-lost");
    }

    private static DiagnosedProblem? OtherClustersData(Symptoms seen)
    {
        var slot = SlotsWithForeignData(seen).FirstOrDefault();
        if (seen.Uuid is null || slot is null) return null;

        var why = $"its volume {Volume(slot)} holds the data of cluster {slot.DataOf}";
        var wipe = Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name);
        Remedy remedy = $"if you may need that data, take an EBS snapshot first; to delete the data, run {wipe}";
        return new("other-cluster", $"{slot.Name} runs, but cannot join", why, remedy, SlotPage) { IsLasting = true };
    }

    private static DiagnosedProblem? Failing(Symptoms seen)
    {
        var slot = In(seen, SlotState.Failing).FirstOrDefault();
        if (slot is null) return null;

        if (slot.MoreMemory is { } more)
            return new("out-of-memory", $"{slot.Name} runs out of memory", $"{slot.Cause}", more, SlotPage) { IsLasting = true };

        // A file system that has shut down after an I/O error must be remounted.
        var remount = Advice.RefreshInstances.With("--slot-to-refresh", slot.Name);
        var hasLostItsMount = slot.Cause?.Contains("input/output error", StringComparison.OrdinalIgnoreCase) == true;
        var remedy = hasLostItsMount ? (Remedy)$"to remount the volume, run {remount}" : $"correct the cause, then run {Advice.Deploy}";
        return new("not-starting", $"{slot.Name} does not start", $"{slot.Cause}", remedy, SlotPage);
    }

    private static DiagnosedProblem? Starting(Symptoms seen)
    {
        var slots = In(seen, SlotState.Starting);
        if (slots.Count == 0) return null;

        var what = $"{Names(slots)} still starting";
        return new("starting", what, "a node takes some time to join", WaitAndCheck, SlotPage);
    }

    private static DiagnosedProblem? NoMaster(Symptoms seen)
    {
        if (seen.Uuid is not null) return null;

        Remedy remedy =
            $"to look for errors in the master election, run {Advice.Logs}; if no node responds at all, "
                + $"also check the connection from this machine to the nodes";
        return new("no-master", "the slots are running, but no master responds", seen.WhyUnreachable, remedy, SlotPage);
    }

    private static DiagnosedProblem? NotJoined(Symptoms seen)
    {
        var slot = In(seen, SlotState.Outside).FirstOrDefault();
        if (slot is null) return null;

        var why = slot.Cause ?? "the node's latest log lines show no cause";
        Remedy remedy = Advice.Logs.With("--logs-of", slot.Name);
        return new("not-joined", $"{slot.Name} runs, but has not joined", why, remedy, SlotPage);
    }

    private static DiagnosedProblem? SecurityLost(Symptoms seen)
    {
        var lost = seen.Unassigned.FirstOrDefault(index => index is { IsLost: true, IsSecurityIndex: true });
        if (lost is null) return null;

        var why = $"every slot is in the cluster, but none has a copy of {lost.Index}; "
            + "the nodes will refuse every user, including applications";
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
            : $"these indices are read-only and reject writes with 429: {Listed(seen.ReadOnly)}";

        if (first.IsOnAFolder)
        {
            var noRoom = $"too little space is left on the local disk that holds the data of {Names(full)}";
            Remedy freeSpace = $"free some space on this machine, then run {Advice.Status}";
            return new("disk-full", what, noRoom, freeSpace, "disk-full") { IsLasting = true };
        }

        if (full.TrueForAll(slot => slot.IsGrowing))
            return new("disk-growing", what, $"the disk of {Names(full)} has not grown yet to its new size", WaitAndCheck, "disk-full");

        var why = $"too little disk space is left on {Names(full)}";
        var setting = first.SizedBy is null ? "VolumeSize" : $"VolumeSize of the group {first.SizedBy}";
        Remedy grow = $"set {setting} to {first.VolumeSize * 2} in {seen.ParameterFile}, then run {Advice.ProvisionInfra}";
        return new("disk-full", what, why, grow, "disk-full") { IsLasting = true };
    }

    private static DiagnosedProblem? Cramped(Symptoms seen)
    {
        if (seen.Cramped is not { } cramped) return null;

        var what = seen.Unassigned is []
            ? $"a roll cannot continue, because shard copies of {cramped.Index} would not be allocated again after a restart"
            : $"shard copies of {cramped.Index} cannot be allocated to any node";
        Remedy remedy = $"{PlacementRules.HowToFree(cramped)}, then run {Advice.Status}";
        return new("cramped", what, cramped.Why, remedy, "stuck-roll") { IsLasting = seen.Unassigned is not [] };
    }

    private static DiagnosedProblem? Unfinished(Symptoms seen)
    {
        if (seen.Unfinished is []) return null;

        var why = string.Join("; ", seen.Unfinished);
        return new("unfinished", "a change is not finished", why, $"to finish the change, run {Advice.Deploy}", "runner-died");
    }

    private static DiagnosedProblem? NotGreen(Symptoms seen)
    {
        if (seen.Health == HealthStatus.Green) return null;
        if (seen.Unassigned is [])
            return new("recovering", "the cluster is not green yet", "shard copies are recovering", WaitAndCheck, "red");

        var first = seen.Unassigned[0];
        var what = $"copies of {Listed(first.Shards)} are unassigned";
        var (why, remedy) = Explain(first, seen);
        return new("unassigned", what, why, remedy, "red");
    }

    private static (string Why, Remedy Remedy) Explain(UnassignedShards shards, Symptoms seen)
    {
        // Advise fewer replicas only if no node is missing and at least one replica would remain.
        if (shards.MostCopies is > 1 and var nodes && seen.Slots.All(slot => slot.State == SlotState.In))
        {
            var lower = Superuser.Curl("PUT", $"/{Uri.EscapeDataString(shards.Index)}/_settings")
                .With("--curl-body", $$"""{"index.number_of_replicas":{{nodes - 1}}}""")
                .With("--confirm", seen.ClusterName);
            Remedy remedy = $"lower the number of replicas in the index's template, and in the index itself: {lower}";
            return ($"{shards.Index} has too many replicas: each of the {nodes} eligible nodes already has a copy", remedy);
        }

        var retry = Superuser.Curl("POST", "/_cluster/reroute?retry_failed&filter_path=acknowledged").With("--confirm", seen.ClusterName);
        var explain = Advice.To("Curl", "/_cluster/allocation/explain");
        Remedy fix = $"fix the cause of the failures, and retry: {retry}";
        Remedy wait = $"{WaitAndCheck}; if the copies stay unassigned, find the setting or limit that blocks each node: {explain}";
        return (shards.Why, shards.IsGivenUp ? fix : wait);
    }

    private static DiagnosedProblem? Rotating(Symptoms seen)
    {
        if (seen.Rotation is null) return null;

        var why = "RotateSecrets has begun to replace the cluster's CA; until it finishes, nodes may still trust the previous CA";
        return new("rotating", "a rotation is not finished", why, ToFinishRotation(seen), CertificatePage);
    }

    private static Remedy ToFinishRotation(Symptoms seen)
    {
        if (seen.Rotation != RotationStep.Trust) return $"to finish the rotation, run {Advice.RotateSecrets}";

        return $"restart the applications that use the cluster, so that they load the new CA certificate, "
            + $"then run {Advice.RotateSecrets.With("--clients-restarted")}";
    }

    private static DiagnosedProblem? PreviousCa(Symptoms seen)
    {
        if (seen.WithPreviousCa is []) return null;

        var what = $"a previous CA is still trusted by {Listed(seen.WithPreviousCa)}";
        var why = "a node reads the CAs only when it starts, and these nodes have not restarted since the previous CA was removed";
        return new("former-ca", what, why, $"to restart these nodes, run {Advice.Deploy}", CertificatePage);
    }

    private static DiagnosedProblem? Expiring(Symptoms seen)
    {
        if (seen.Expiring is null || seen.Expired is not null) return null;

        return new("certificate", "a certificate expires soon", seen.Expiring, Advice.Deploy, CertificatePage);
    }

    /// <summary>Returns true for a slot that is outside the cluster and holds another cluster's data.</summary>
    private static bool HasForeignData(SlotSymptoms slot, Symptoms seen)
    {
        var ours = seen.FormedAs ?? seen.Uuid;
        if (ours is null || slot.DataOf is null) return false;

        return slot.State != SlotState.In && slot.DataOf != ours;
    }

    private static List<SlotSymptoms> SlotsWithForeignData(Symptoms seen) => [.. seen.Slots.Where(slot => HasForeignData(slot, seen))];

    private static List<SlotSymptoms> In(Symptoms seen, SlotState state) =>
        [.. seen.Slots.Where(slot => slot.State == state)];

    private static string Volume(SlotSymptoms slot) => $"{slot.Name}-data";

    private static string Names(IEnumerable<SlotSymptoms> slots) => Listed(slots.Select(slot => slot.Name));

    private static string Listed(IEnumerable<string> names) => Words.List(names, Shown);
}
