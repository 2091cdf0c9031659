using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Secrets;
using Quorum.Smoke;

namespace Quorum.Status;

/// <summary>Puts lost parameters among the problems of a status.</summary>
internal static class LossInStatus
{
    /// <summary>
    /// Adds a loss to a status. What tasks need comes before any other problem, because no remedy that starts a task
    /// works without it. A login comes last, because an interrupted change of logins looks the same.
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
            // The nightly role may not list the parameters.
            return status;
        }

        if (lost.All.Count == 0) return status;

        var loss = LossAdvice.ProblemOf(lost);

        // Without its state, a cluster with TLS was asked in plain HTTP, so all else is an effect.
        if (status.Problem is null || lost.OfTasks.Contains(lost.Names.TlsState))
            return status with { Problem = loss, OtherProblems = [], Room = [] };

        if (lost.OfTasks.Count > 0)
            return status with { Problem = loss, OtherProblems = [status.Problem, .. status.OtherProblems] };

        return status.UnderWay is [] ? status with { OtherProblems = [.. status.OtherProblems, loss] } : status;
    }
}
