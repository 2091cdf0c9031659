using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Rules;

using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers unassigned shards and full disks.</summary>
internal static class ShardProblems
{
    public static DiagnosedProblem? SecurityLost(Symptoms symptoms)
    {
        var lost = symptoms.Unassigned.FirstOrDefault(index => index is { IsLost: true, IsSecurityIndex: true });
        if (lost is null) return null;

        var why = $"every slot is in the cluster, but none has a copy of {lost.Index}; "
            + "the nodes will refuse every user, including applications";
        Remedy remedy = Advice.To("RestoreData").With("--restore-features", "security");
        return new(Diagnosis.SecurityLostName, "the security index is lost", why, remedy, "red") { IsLasting = true };
    }

    public static DiagnosedProblem? DiskFull(Symptoms symptoms)
    {
        var full = symptoms.Slots.Where(slot => slot.IsDiskFull).ToList();
        if (full.Count == 0) return null;

        var first = full[0];
        var what = symptoms.ReadOnlyIndices is []
            ? "a disk is nearly full"
            : $"these indices are read-only and reject writes with 429: {FormatList(symptoms.ReadOnlyIndices)}";

        if (first.UsesLocalFolder)
        {
            var noSpace = $"too little space is left on the local disk that holds the data of {Names(full)}";
            Remedy freeSpaceRemedy = $"free some space on this machine, then run {Advice.Status}";
            return new("disk-full", what, noSpace, freeSpaceRemedy, "disk-full") { IsLasting = true };
        }

        if (full.TrueForAll(slot => slot.IsResizePending))
            return new("disk-growing", what, $"the disk of {Names(full)} has not grown yet to its new size", WaitAndCheck, "disk-full");

        var why = $"too little disk space is left on {Names(full)}";
        var setting = first.SizingGroup is null ? "VolumeSize" : $"VolumeSize of the group {first.SizingGroup}";
        Remedy growRemedy = $"set {setting} to {first.VolumeSize * 2} in {symptoms.ParameterFile}, then run {Advice.ProvisionInfra}";
        return new("disk-full", what, why, growRemedy, "disk-full") { IsLasting = true };
    }

    public static DiagnosedProblem? Disabled(Symptoms symptoms)
    {
        if (symptoms.Disabling is []) return null;

        Remedy remedy = "unless somebody still needs it, reset it: ";
        foreach (var each in symptoms.Disabling)
            remedy = $"{remedy}{Superuser.ResetSetting(each.Setting, each.NormalValue).With("--confirm", symptoms.ClusterName)}, then ";

        var why = string.Join("; ", symptoms.Disabling);
        return new("disabled", "a setting keeps the cluster from working", why, $"{remedy}run {Advice.Status}", "stuck-roll")
        {
            IsLasting = symptoms.Disabling.Any(each => each.BlocksRolls),
        };
    }

    public static DiagnosedProblem? ConstrainedAllocation(Symptoms symptoms)
    {
        if (symptoms.Constrained is not { } constrained) return null;

        var what = symptoms.Unassigned is []
            ? $"a roll cannot continue, because shard copies of {constrained.Index} would not be allocated again after a restart"
            : $"shard copies of {constrained.Index} cannot be allocated to any node";
        Remedy remedy = $"{PlacementRules.ResetAdvice(constrained)}, then run {Advice.Status}";
        return new("cramped", what, constrained.Why, remedy, "stuck-roll") { IsLasting = symptoms.Unassigned is not [] };
    }

    public static DiagnosedProblem? NotGreen(Symptoms symptoms)
    {
        if (symptoms.Health == HealthStatus.Green) return null;
        if (symptoms.Unassigned is [])
            return new("recovering", "the cluster is not green yet", "shard copies are recovering", WaitAndCheck, "red");

        var first = symptoms.Unassigned[0];
        var what = $"copies of {FormatList(first.Shards)} are unassigned";
        var (why, remedy) = Explain(first, symptoms);
        return new("unassigned", what, why, remedy, "red");
    }

    private static (string Why, Remedy Remedy) Explain(UnassignedShards shards, Symptoms symptoms)
    {
        // Advise fewer replicas only if no node is missing and at least one replica would remain.
        if (shards.MaxCopies is > 1 and var nodeCount && symptoms.Slots.All(slot => slot.State == SlotState.Joined))
        {
            var lowerReplicasCommand = Superuser.Curl("PUT", $"/{Uri.EscapeDataString(shards.Index)}/_settings")
                .With("--curl-body", $$"""{"index.number_of_replicas":{{nodeCount - 1}}}""")
                .With("--confirm", symptoms.ClusterName);
            Remedy remedy = $"lower the number of replicas in the index's template, and in the index itself: {lowerReplicasCommand}";
            return ($"{shards.Index} has too many replicas: each of the {nodeCount} eligible nodes already has a copy", remedy);
        }

        var retry = Superuser.Curl("POST", "/_cluster/reroute?retry_failed&filter_path=acknowledged")
            .With("--confirm", symptoms.ClusterName);
        var explain = Advice.To("Curl", "/_cluster/allocation/explain");
        Remedy fix = $"fix the cause of the failures, and retry: {retry}";
        Remedy wait = $"{WaitAndCheck}; if the copies stay unassigned, find the setting or limit that blocks each node: {explain}";
        return (shards.Why, shards.HasExhaustedRetries ? fix : wait);
    }
}
