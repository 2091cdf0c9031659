using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Features.History;

/// <summary>
/// Thrown when a deployment is refused because it would undo a hotfix or a rollback, or lacks a consent. A CI job that gets this exception
/// still updates logins and renews expiring certificates, because these cannot wait until the team resolves the conflict.
/// </summary>
internal sealed class HeldBackException(string message, Remedy remedy) : StageException(message, remedy)
{
    /// <summary>True if the cause is instead that files of the checkout cannot be read. The job then changes no login.</summary>
    public bool IsCheckoutIncomplete { get; init; }

    /// <summary>True if the cause is a mistake in <c>cluster/</c> that may concern logins. The job then only disables people.</summary>
    public bool IsFolderRefused { get; init; }

    /// <summary>Awaits a comparison of <c>cluster/</c> with the cluster. Its refusal counts like that of any other file.</summary>
    public static async Task IfFolderIsRefusedAsync(Task check)
    {
        try
        {
            await check;
        }
        catch (StageException refusal) when (refusal is not HeldBackException && refusal.InnerException is null)
        {
            throw new HeldBackException(refusal.Message, refusal.Remedy) { IsFolderRefused = refusal is not RetentionMistakeException };
        }
    }

    /// <summary>Searches an exception and its inner exceptions for a <c>HeldBackException</c>. Returns null if there is none.</summary>
    public static HeldBackException? FindIn(Exception? failure) =>
        failure is null ? null : failure as HeldBackException ?? FindIn(failure.InnerException);
}
