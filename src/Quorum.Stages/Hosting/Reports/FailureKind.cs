namespace Quorum.Hosting.Reports;

/// <summary>Why a run did not succeed, for scripts. docs/reference/run-json.md explains each kind.</summary>
internal enum FailureKind { Failed, Busy, Refused, BadInput, Interrupted, OutOfTime, Incomplete }
