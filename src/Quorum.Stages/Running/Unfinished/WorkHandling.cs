namespace Quorum.Running.Unfinished;

/// <summary>
/// How a command handles work that an earlier run left unfinished. If the stages of a deployment return different values, the value that
/// comes last in this enum applies.
/// </summary>
internal enum WorkHandling
{
    /// <summary>The command does its own work, and the earlier work stays recorded.</summary>
    Leaves,

    /// <summary>The command abandons the earlier work, because it takes the cluster to a different state.</summary>
    Drops,

    /// <summary>The command finishes the earlier work.</summary>
    Resumes,

    /// <summary>The command is refused until the earlier work is finished.</summary>
    Waits,
}
