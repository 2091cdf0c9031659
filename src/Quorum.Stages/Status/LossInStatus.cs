using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Status;

/// <summary>Reports missing SSM parameters as a problem in the cluster status.</summary>
internal static class LossInStatus
{
    /// <summary>
    /// Adds missing parameters to the problems of a status. Parameters that tasks need are listed first, because no task can start without
    /// them. A missing login is listed last, because an interrupted change of logins has the same symptom.
    /// </summary>
    public static async Task<ClusterStatus> AddAsync(
        ClusterStatus status, StageContext context, CancellationToken cancellation)
    {
        if (status.IsBeingChanged) return status;

        LostParameters lost;
        try
        {
            lost = await LostParameters.FindAsync(context, cancellation);
        }
        catch (StageException)
        {
            // The nightly role has no permission to list the parameters.
            return status;
        }

        if (lost.All.Count == 0) return status;

        var loss = LossAdvice.ProblemOf(lost);

        // If the TLS state parameter is missing, Quorum has queried a TLS cluster over plain HTTP, so all other problems are side effects.
        if (status.Problem is null || lost.OfTasks.Contains(lost.Names.TlsState))
            return status with { Problem = loss, OtherProblems = [], Room = [] };

        if (lost.OfTasks.Count > 0)
            return status with { Problem = loss, OtherProblems = [status.Problem, .. status.OtherProblems] };

        return status.UnderWay is [] ? status with { OtherProblems = [.. status.OtherProblems, loss] } : status;
    }
}
