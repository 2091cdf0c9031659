using Quorum.Foundation;

namespace Quorum.History;

/// <summary>
/// Thrown when a deployment is refused because it would undo a hotfix or a rollback. Deployments may stay blocked for months, so after this
/// refusal a CI job still applies login changes and renews anything that expires soon.
/// </summary>
internal sealed class HeldBackException(string message, Remedy remedy) : StageException(message, remedy)
{
    /// <summary>Searches an exception and its inner exceptions for a <c>HeldBackException</c>. Returns null if there is none.</summary>
    public static HeldBackException? In(Exception? failure) =>
        failure is null ? null : failure as HeldBackException ?? In(failure.InnerException);
}
