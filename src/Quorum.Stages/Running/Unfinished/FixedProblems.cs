namespace Quorum.Running.Unfinished;

/// <summary>
/// The cluster problems that are fixed by finishing an interrupted command. For such a problem, <c>Status</c> recommends the command
/// instead of a runbook.
/// </summary>
internal enum FixedProblems
{
    Nothing,

    /// <summary>The command starts stopped slots, even if there is no master.</summary>
    StoppedSlots,

    /// <summary>The command starts stopped slots, and forms the cluster if it never had a master.</summary>
    StoppedOrNewSlots,

    /// <summary>The command recovers slots, including slots that fail because of their latest task definition revision.</summary>
    AnySlots,

    /// <summary>The command finishes rotating the secrets. It also starts stopped slots if the cluster responds.</summary>
    RotatedSlots,

    /// <summary>
    /// The command returns a slot to the cluster after WipeSlot has erased the slot's data. It also starts other stopped slots if the
    /// cluster responds.
    /// </summary>
    WipedSlot,

    DrillDamage,

    LostData,

    /// <summary>The command destroys the cluster, so no problem remains.</summary>
    Everything,
}
