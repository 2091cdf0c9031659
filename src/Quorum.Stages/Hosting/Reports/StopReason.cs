namespace Quorum.Hosting.Reports;

/// <summary>The kind of failure that stopped a run.</summary>
internal enum StopReason
{
    /// <summary>A stage failed, and no more specific reason is known.</summary>
    Failed,

    /// <summary>A deployment was refused, or failed, before its first lasting change.</summary>
    BeforeAnyChange,

    /// <summary>Another run holds the cluster's lock.</summary>
    Locked,

    Interrupted,

    /// <summary>The run stopped itself, because its CI job was about to time out or its credentials were about to expire.</summary>
    OutOfTime,
}
