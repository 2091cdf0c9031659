using Quorum.Base.Running;

namespace Quorum.Features.Status;

/// <summary>
/// Derives the problem, its cause and the next command from a cluster's symptoms. This class performs no I/O.
/// </summary>
internal static class Diagnosis
{
    public const string SecurityLostName = "security-lost";

    /// <summary>
    /// The functions that each detect one problem. Root causes are listed before their effects, because the first problem found is reported
    /// as the main problem.
    /// </summary>
    private static readonly Func<Symptoms, DiagnosedProblem?>[] Detectors =
    [
        ChangeProblems.BeingChanged,
        CertificateProblems.Expired,
        MembershipProblems.PartialResponse,
        MembershipProblems.MastersDeleted,
        MembershipProblems.QuorumLost,
        TaskProblems.EcsIsDown,
        SlotPrerequisites.FindBrokenSlot,
        TaskProblems.Stopped,
        TaskProblems.WithoutService,
        SlotPrerequisites.FindMissingInstance,
        MembershipProblems.OtherClustersData,
        TaskProblems.Failing,
        TaskProblems.Starting,
        MembershipProblems.NoMaster,
        TaskProblems.NotJoined,
        ShardProblems.SecurityLost,
        LostData.UnfinishedRepair,
        LostData.ShardsLost,
        ShardProblems.DiskFull,
        ShardProblems.Disabled,
        ShardProblems.ConstrainedAllocation,
        symptoms => symptoms.IndexFaults.ElementAtOrDefault(0),
        ChangeProblems.Unfinished,
        ShardProblems.NotGreen,
        CertificateProblems.Rotating,
        CertificateProblems.PreviousCa,
        CertificateProblems.Expiring,
    ];

    /// <summary>
    /// Returns every problem that applies, with causes first. Later problems may only be effects of the first.
    /// </summary>
    public static IEnumerable<DiagnosedProblem> All(Symptoms symptoms) =>
        Detectors.Select(find => find(symptoms)).OfType<DiagnosedProblem>().Concat(symptoms.IndexFaults.Skip(1));
}
