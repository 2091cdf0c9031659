namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// The kinds of problem that a user can fix by rerunning an interrupted command. If <c>Status</c> finds such a problem, it recommends the
/// rerun instead of a runbook.
/// </summary>
internal enum FixableProblems
{
    Nothing,

    /// <summary>Rerunning the interrupted command, such as Restart, starts stopped slots, even if the cluster has no master.</summary>
    StoppedSlots,

    /// <summary>Rerunning an interrupted Deploy starts stopped slots, and forms the cluster if it never had a master.</summary>
    StoppedOrNewSlots,

    /// <summary>Rerunning an interrupted Rollback fixes slots that are down, even if a faulty task definition is the cause.</summary>
    AnySlots,

    /// <summary>
    /// Rerunning an interrupted RotateSecrets starts stopped slots. The cluster must be reachable, because RotateSecrets queries it first.
    /// </summary>
    RotatedSlots,

    /// <summary>
    /// Rerunning an interrupted WipeSlot brings the wiped slot back into the cluster. If the cluster is reachable, the rerun also starts
    /// any other stopped slot.
    /// </summary>
    WipedSlot,

    DrillDamage,

    LostData,

    /// <summary>Rerunning an interrupted Destroy removes the cluster, so Status recommends the rerun whatever problem it finds.</summary>
    Everything,
}
