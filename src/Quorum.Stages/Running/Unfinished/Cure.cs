namespace Quorum.Running.Unfinished;

/// <summary>
/// The problems that finishing an interrupted command would end. When the cluster has one, <c>Status</c> advises that command
/// in the place of a runbook.
/// </summary>
internal enum Cure
{
    Nothing,

    /// <summary>The work starts stopped slots, also while there is no master.</summary>
    StoppedSlots,

    /// <summary>The work starts stopped slots, and forms a cluster that never had a master.</summary>
    StoppedOrNewSlots,

    /// <summary>The work brings slots back, whatever their last revision has done to them.</summary>
    AnySlots,

    /// <summary>The work ends a rotation, and starts stopped slots of a cluster that answers.</summary>
    RotatedSlots,

    /// <summary>The work lets its own slot join, and starts stopped slots of a cluster that answers.</summary>
    WipedSlot,

    DrillDamage,

    LostData,

    /// <summary>No cluster is left that could have a problem.</summary>
    Everything,
}
