using Quorum.Base.Running;
using Quorum.Foundation;

using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers the election of a master, and which cluster the nodes belong to.</summary>
internal static class MembershipProblems
{
    private const string RestoredProfile = "restored";

    public static DiagnosedProblem? PartialResponse(Symptoms symptoms)
    {
        if (symptoms.WhyNodeListPartial is null) return null;

        var securityLost = symptoms.MemberCount == symptoms.Slots.Count ? ShardProblems.SecurityLost(symptoms) : null;
        if (securityLost is not null) return securityLost;

        if (symptoms.WhyNodeListPartial.Contains("security_exception", StringComparison.Ordinal))
        {
            var refusalText = "some nodes refuse the login, which happens while the security index is unavailable";
            Remedy remedy = $"log in to AWS as an administrator, so that Quorum can use its rescue login "
                + $"(a file realm user that works without that index), and run {Advice.Status}";
            return new("login-refused", refusalText, symptoms.WhyNodeListPartial, remedy, "red");
        }

        var what = "some nodes are in the cluster, but do not respond";
        return new("partial-answer", what, symptoms.WhyNodeListPartial, WaitAndCheck, SlotPage);
    }

    public static DiagnosedProblem? MastersDeleted(Symptoms symptoms)
    {
        var foreignSlots = SlotsWithForeignData(symptoms);
        if (symptoms.BootstrappedUuid is not null || foreignSlots.Count == 0) return null;

        var what = $"the data on {FormatList(foreignSlots.Select(VolumeNameOf))} belongs to "
            + $"an earlier cluster with UUID {foreignSlots[0].DataClusterUuid}";
        var why = "the masters started on empty volumes and got a different cluster UUID, so the nodes with the old data cannot join them";
        return new("earlier-cluster", what, why, RestoreToNewClusterRemedy(symptoms), "quorum-lost") { IsLasting = true };
    }

    public static DiagnosedProblem? QuorumLost(Symptoms symptoms)
    {
        if (symptoms.BootstrappedUuid is null || symptoms.CurrentUuid is not null) return null;

        var masters = symptoms.Slots.Where(slot => slot.IsMasterEligible).ToList();
        var lostMasters = masters.FindAll(slot => slot.HasNeverJoined || HasForeignData(slot, symptoms));
        if (lostMasters.Count * 2 <= masters.Count) return null;

        var what = "the quorum is permanently lost";
        var why = $"{lostMasters.Count} of {masters.Count} masters no longer have this cluster's data ({Names(lostMasters)}), "
            + "so no master can be elected";
        return new("quorum-lost", what, why, RestoreToNewClusterRemedy(symptoms), "quorum-lost") { IsLasting = true };
    }

    private static Remedy RestoreToNewClusterRemedy(Symptoms symptoms)
    {
        const string file = $".nuke/parameters.{RestoredProfile}.json";
        var deploy = Advice.Deploy.With("--profile", RestoredProfile);
        var restore = Advice.To("RestoreData").With("--profile", RestoredProfile).With("--restore-from", symptoms.ClusterName);
        return $"keep the volumes as a last resort, and restore a snapshot into a separate cluster: "
            + $"copy {symptoms.ParameterFile} to {file}, "
            + $"set ClusterName to {symptoms.ClusterName}-2 in {file}, run {deploy}, then run {restore}";
    }

    public static DiagnosedProblem? OtherClustersData(Symptoms symptoms)
    {
        var slot = SlotsWithForeignData(symptoms).FirstOrDefault();
        if (symptoms.CurrentUuid is null || slot is null) return null;

        var why = $"its volume {VolumeNameOf(slot)} holds the data of cluster {slot.DataClusterUuid}";
        var wipe = Advice.To("WipeSlot").With("--slot-to-wipe", slot.Name);
        Remedy remedy = $"if you may need that data, take an EBS snapshot first; to delete the data, run {wipe}";
        return new("other-cluster", $"{slot.Name} runs, but cannot join", why, remedy, SlotPage) { IsLasting = true, Slot = slot.Name };
    }

    public static DiagnosedProblem? NoMaster(Symptoms symptoms)
    {
        if (symptoms.CurrentUuid is not null) return null;

        Remedy remedy =
            $"to look for errors in the master election, run {Advice.Logs}; if no node responds at all, "
                + $"also check the connection from this machine to the nodes";
        var why = symptoms.WithLogsHint(symptoms.WhyUnreachable);
        return new("no-master", "the slots are running, but no master responds", why, remedy, SlotPage);
    }

    /// <summary>Returns true for a slot that is outside the cluster and holds another cluster's data.</summary>
    private static bool HasForeignData(SlotSymptoms slot, Symptoms symptoms)
    {
        var clusterUuid = symptoms.BootstrappedUuid ?? symptoms.CurrentUuid;
        if (clusterUuid is null || slot.DataClusterUuid is null) return false;

        return slot.State != SlotState.Joined && slot.DataClusterUuid != clusterUuid;
    }

    private static List<SlotSymptoms> SlotsWithForeignData(Symptoms symptoms) =>
        [.. symptoms.Slots.Where(slot => HasForeignData(slot, symptoms))];

    private static string VolumeNameOf(SlotSymptoms slot) => $"{slot.Name}-data";
}
