namespace Quorum.Deploy.Guards;

/// <summary>
/// Thrown when a preview cannot get the data that a guard needs. The guard is reported as "not checked", with this reason.
/// </summary>
internal sealed class NotCheckedException(string reason) : Exception(reason);
