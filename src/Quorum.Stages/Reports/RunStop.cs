namespace Quorum.Reports;

/// <summary>How the first failure has ended a run.</summary>
internal enum RunStop
{
    /// <summary>Nothing more is known than the stage that failed.</summary>
    Failed,

    /// <summary>A deployment was refused, or failed, before its first lasting change.</summary>
    BeforeAnyChange,

    /// <summary>Another run holds the cluster's lock.</summary>
    Locked,

    Interrupted,

    /// <summary>The run has stopped by itself, because its job or its credentials were about to end.</summary>
    OutOfTime,
}
