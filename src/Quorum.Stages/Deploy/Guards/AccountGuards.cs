using Quorum.Cluster;
using Quorum.Stack;
using Quorum.Verification;

namespace Quorum.Deploy.Guards;

/// <summary>Keeps a deployment from the wrong account and from another cluster's stack.</summary>
internal static class AccountGuards
{
    public static Task RequireAccountAsync(GuardedRun run) => run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);

    /// <summary>The push creates a repository, so it cannot leave these checks to the update of the stack.</summary>
    public static async Task RequireOwnStackAsync(GuardedRun run)
    {
        var stack = await run.Context.RefuseWrongStackAsync(run.Cancellation);
        await run.Context.RequireFitAsync(stack, run.Progress, run.Cancellation);
    }
}
