namespace Quorum.Operations.Drills;

/// <summary>What a drill does to the cluster.</summary>
internal enum DrillKind
{
    /// <summary>One node's process is killed with SIGKILL.</summary>
    Node,

    /// <summary>
    /// One slot's instance is terminated. Its Auto Scaling group starts a new instance, which attaches the slot's volume.
    /// </summary>
    Instance,

    /// <summary>All instances of one zone are terminated at once.</summary>
    Zone,

    /// <summary>One node is paused and later resumed.</summary>
    Pause,

    /// <summary>One slot's disk fills up beyond the flood stage and is freed again.</summary>
    Disk,

    /// <summary>One node is cut off from the others and reconnected.</summary>
    Cut,
}
