namespace Quorum.Base.Running;

/// <summary>What a command changes. This determines what Quorum does before the command, such as taking the cluster's lock.</summary>
internal enum Effect
{
    /// <summary>The command is read-only and may run at the same time as any other command.</summary>
    Reads,

    /// <summary>The command changes files or programs on this machine, but no cluster.</summary>
    ChangesThisMachine,

    /// <summary>The command changes the cluster. It must run in the correct AWS account and holds the cluster's lock.</summary>
    ChangesCluster,

    /// <summary>The command changes the stack and holds the cluster's lock. On an interruption, Pulumi is given time to finish.</summary>
    ChangesStack,

    /// <summary>
    /// The command stops the embedded AWS. Quorum first checks that no run holds the cluster's lock. It does not take the lock, because it
    /// could not release the lock once the embedded AWS has stopped.
    /// </summary>
    StopsLocalCloud,
}
