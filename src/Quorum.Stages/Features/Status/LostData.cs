using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using static Quorum.Features.Status.DiagnosisText;

namespace Quorum.Features.Status;

/// <summary>The part of the <see cref="Diagnosis"/> that covers lost shards and how to restore them.</summary>
internal static class LostData
{
    public const string UnfinishedRepairName = "restore-unfinished";

    public static DiagnosedProblem? UnfinishedRepair(Symptoms symptoms)
    {
        if (symptoms.UnfinishedRepairs is []) return null;

        var what = $"the restore of {FormatList(symptoms.UnfinishedRepairs)} is not finished";
        var why = "the restore command stopped early; until the restore is finished, documents may be missing and writes may be refused";
        var isPermanent = symptoms.Unassigned.Any(index => index.IsLost);
        return new(UnfinishedRepairName, what, why, RestoreAdvice(symptoms.UnfinishedRepairs), "red") { IsLasting = isPermanent };
    }

    public static DiagnosedProblem? ShardsLost(Symptoms symptoms)
    {
        // A lost security index is reported separately, because it can be restored only as a feature state.
        var lost = symptoms.Unassigned.Where(index => index is { IsLost: true, IsSecurityIndex: false }).ToList();
        if (lost.Count == 0) return null;

        var lastStarted = symptoms.Slots.FirstOrDefault(slot => slot.IsLastStarted);
        var emptyVolumeHint = lastStarted is null
            ? ""
            : $"; {lastStarted.Name} started last, so check first whether it came back with an empty volume";
        var staleCopies = lost.SelectMany(index => index.StaleCopies).ToList();
        var copyText = staleCopies.Count == 0 ? "a copy" : $"a current copy ({FormatList(staleCopies)})";

        var what = $"{FormatList(lost.SelectMany(index => index.Shards))} lost";
        var why = $"every slot is in the cluster, but none has {copyText}{emptyVolumeHint}";
        return new("shards-lost", what, why, NextStep(lost), "red") { IsLasting = true };
    }

    /// <summary>
    /// Returns advice on restoring lost shards. If both regular and system indices are affected, the advice covers only the regular
    /// indices. Once those are restored, Status gives the advice for the system indices.
    /// </summary>
    private static Remedy NextStep(List<UnassignedShards> lost)
    {
        const string checkFirst =
            "if the slot's original volume is only detached, move all shards off the slot, and then attach that volume; "
            + "if the volume is gone";
        var indices = lost.Where(index => index.Feature is null).Select(index => index.Index).ToList();
        if (indices.Count > 0)
            return $"{checkFirst}, see what a restore would lose (this changes nothing until you confirm): {RestoreAdvice(indices)}";

        var features = string.Join('+', lost.Select(index => index.Feature).Distinct());
        return $"{checkFirst}: {Advice.To("RestoreData").With("--restore-features", features)}";
    }

    private static Advice RestoreAdvice(IEnumerable<string> indices) =>
        Advice.To("RestoreData").With("--restore-indices", JoinedNames.Join(indices));
}
