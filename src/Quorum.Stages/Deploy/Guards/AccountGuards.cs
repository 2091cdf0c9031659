using Quorum.Cluster;
using Quorum.Stack;
using Quorum.Verification;

namespace Quorum.Deploy.Guards;

/// <summary>Prevents a deployment to the wrong account or to another cluster's stack.</summary>
internal static class AccountGuards
{
    public static Task RequireAccountAsync(GuardedRun run) => run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);

    /// <summary>
    /// Checks that the Pulumi stack belongs to this cluster. This runs before the image is pushed, because the push already changes the
    /// account by creating an ECR repository.
    /// </summary>
    public static async Task RequireOwnStackAsync(GuardedRun run)
    {
        var stack = await run.Context.RefuseWrongStackAsync(run.Cancellation);
        await run.Context.RequireCompatibleAccountAsync(stack, run.Progress, run.Cancellation);
    }
}
