namespace Quorum.Running.Unfinished;

/// <summary>
/// What a command does about work that an earlier run has left unfinished. Where the stages of a deployment differ, the
/// value that stands last here counts.
/// </summary>
internal enum Meeting
{
    /// <summary>The command does its own work, and the earlier work stays recorded.</summary>
    Leaves,

    /// <summary>The command goes somewhere else, so the earlier work will not be finished.</summary>
    Drops,

    /// <summary>The command finishes the earlier work.</summary>
    Resumes,

    /// <summary>The command is refused until the earlier work is finished.</summary>
    Waits,
}
