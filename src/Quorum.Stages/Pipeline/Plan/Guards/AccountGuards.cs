using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra.Export;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>Prevents a deployment to the wrong account, or to another cluster's stack or repository.</summary>
internal static class AccountGuards
{
    public static async Task RequireAccountAsync(GuardedRun run)
    {
        await run.Context.CheckAccountOnAwsAsync(run.Progress, run.Cancellation);
        if (run.Settings.Cloud == CloudKind.Aws && run.Stage != GuardPoint.Build) await SharedRepository.RequireOwnAsync(run);
    }

    /// <summary>
    /// Checks that the Pulumi stack belongs to this cluster. This runs before the image is pushed, because the push already changes the
    /// account by creating an ECR repository.
    /// </summary>
    public static async Task RequireOwnStackAsync(GuardedRun run)
    {
        var stack = await run.Context.RefuseWrongStackAsync(run.Cancellation);

        // The placeholder is a valid folder, so a stack that is already there keeps it.
        if (stack is { Resources: [] } && run.Settings.Infra.StateBackend.Contains("/OWNER/NAME", StringComparison.Ordinal))
            throw new StageException("stateBackend has the manual's placeholder OWNER/NAME.", "replace it with a folder of your own");

        await run.Context.RequireCompatibleAccountAsync(stack, run.Progress, run.Cancellation);
        if (run.IsPreview || stack is null || stack.OfType(AwsTypes.EcsCluster).Any()) return;

        // ProvisionInfra would also refuse a taken name, but by then the push would have tagged an image for a cluster of that name.
        var declared = ResourceGraph.Parse(await GraphExport.ExportAsync(AmiLock.Pinned(run.Settings), run.Settings.Profile));
        await new TakenNames(run.Context.StackClients(), run.Settings, run.Cancellation).RequireFreeAsync(declared.Resources, stack);
    }
}
