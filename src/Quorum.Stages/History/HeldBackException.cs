using Quorum.Foundation;

namespace Quorum.History;

/// <summary>A deployment would undo a hotfix or a rollback. That may last for months, so a job still does what cannot wait.</summary>
internal sealed class HeldBackException(string message, Remedy remedy) : StageException(message, remedy)
{
    /// <summary>Finds the refusal among the causes of a failure, or returns null.</summary>
    public static HeldBackException? In(Exception? failure) =>
        failure is null ? null : failure as HeldBackException ?? In(failure.InnerException);
}
