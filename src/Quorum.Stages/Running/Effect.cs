namespace Quorum.Running;

/// <summary>What a command changes. The runner decides by this what must hold before the command may begin.</summary>
internal enum Effect
{
    /// <summary>It may run beside any other command.</summary>
    Reads,

    /// <summary>It changes files or programs of this machine, and nothing of a cluster.</summary>
    ChangesThisMachine,

    /// <summary>It needs the right account, and holds the cluster's lock.</summary>
    ChangesCluster,

    /// <summary>It holds the lock too, and Pulumi gets the time to finish when the command is interrupted.</summary>
    ChangesStack,

    /// <summary>It needs a free lock but cannot hold it, because the lock is kept in the embedded AWS.</summary>
    StopsLocalCloud,
}
