using Quorum.Base.Running;
using Quorum.Features.Secrets;
using Quorum.Foundation;

namespace Quorum.Features.Status;

/// <summary>Reports missing SSM parameters as a problem in the cluster status.</summary>
internal static class LostParameterCheck
{
    /// <summary>
    /// Adds any missing SSM parameters to the problems that Status prints. They are listed first if ECS tasks need them, because no node
    /// can then start. If only the parameters of logins are missing, they are listed last.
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
            // Skip the check for missing SSM parameters. Status may be running with a read-only IAM role that is not allowed to list them.
            return status;
        }

        if (lost.All.Count == 0) return status;

        var loss = LostParameterAdvice.ProblemOf(lost);

        // Without the SSM parameter that records the TLS state, Quorum queries a TLS cluster over plain HTTP. All other problems are then
        // side effects of those failed requests.
        if (status.Problem is null || lost.NeededByTasks.Contains(lost.Names.TlsState))
            return status with { Problem = loss, OtherProblems = [], Room = [] };

        if (lost.NeededByTasks.Count > 0)
            return status with { Problem = loss, OtherProblems = [status.Problem, .. status.OtherProblems] };

        return status.UnderWay is [] ? status with { OtherProblems = [.. status.OtherProblems, loss] } : status;
    }
}
