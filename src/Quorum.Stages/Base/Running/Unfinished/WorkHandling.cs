namespace Quorum.Base.Running.Unfinished;

/// <summary>
/// How a command handles work that an earlier run left unfinished. If the stages of a deployment return different values, the value that
/// comes last in this enum applies.
/// </summary>
internal enum WorkHandling
{
    /// <summary>The new command runs normally. The interrupted command stays listed in SSM, so that the user can finish it later.</summary>
    LeavesUnfinished,

    /// <summary>The new command supersedes the interrupted command. For example, Rollback supersedes an interrupted Deploy.</summary>
    Supersedes,

    /// <summary>The command finishes the earlier work.</summary>
    Resumes,

    /// <summary>The command is refused until the earlier work is finished.</summary>
    IsRefused,
}
