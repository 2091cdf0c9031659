using Amazon.SecurityToken.Model;
using Pulumi.Automation;
using Quorum.Clients.Changes;
using Quorum.Features.Kibana;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Cluster;

/// <summary>Applies <c>infra/</c> behind its guards. The caller holds the cluster's lock.</summary>
internal sealed class StackUpdate(StageContext context, IProgress<StageProgress> progress)
{
    public async Task<ProvisionResult> RunAsync(SlotGuard guard, StackKeeping keep, CancellationToken cancellation)
    {
        var options = context.Settings.Provision with { AsDeployRole = await IsDeployRoleAsync(cancellation) };
        var stage = context.Provisioning(check: CheckAsync, keep: keep);

        context.IsUpdatingTheStack = true;
        try
        {
            var result = await stage.RunAsync(context.Settings with { Provision = options }, progress, cancellation);
            if (result.Changes.Count > 0) await context.Aws.Changes.AnnounceAsync(Change.Lasts);
            return result;
        }
        finally
        {
            context.IsUpdatingTheStack = false;
        }

        async Task CheckAsync(IReadOnlyCollection<PlannedStep> plan, CancellationToken token)
        {
            await guard.RequireAsync(plan, token);

            var addresses = plan.Count(step => step is { Operation: OperationType.Create, Type: AddressQuota.Type });
            await RequireAddressesAsync(addresses, token);

            var removesKibana = plan.Any(step => step is { Operation: OperationType.Delete, Name: "sg-kibana" });
            if (removesKibana) await DeleteKibanaAsync(plan, options, token);

            // Pulumi uses no client of ours. The drift guard may still refuse the plan, so nothing lasts yet.
            var changes = plan.Any(step => step.Operation is not (OperationType.Same or OperationType.Read));
            if (changes) await context.Aws.Changes.AnnounceAsync(Change.Prepares);
        }
    }

    /// <summary>Returns what an update would change, and changes nothing.</summary>
    public async Task<StageRun<IReadOnlyList<InfraChange>>> PreviewAsync(CancellationToken cancellation)
    {
        await context.RequireAccountOnAwsAsync(progress, cancellation);

        var leaving = new LeavingSlots(context);
        var stage = await context.IsLocalCloudDownAsync(cancellation)
            ? context.Provisioning(keep: leaving.KeepUnaskedAsync)
            : context.Provisioning(check: new SlotGuard(context).RequireAsync, keep: leaving.CheckAndKeepAsync);
        var changes = await stage.PreviewAsync(context.Settings, progress, cancellation);

        var addresses = changes.Count(change => change is { Change: "create", Type: AddressQuota.Type });
        await RequireAddressesAsync(addresses, cancellation);
        if (changes.Count == 0) return new(StageOutcome.Unchanged(ProvisionStage.Name, "nothing to change"), changes);

        var kinds = changes.GroupBy(change => change.Change).Select(group => $"{group.Key} {group.Count()}");
        return new(StageOutcome.Planned(ProvisionStage.Name, $"would {Words.List(kinds)} of the resources"), changes);
    }

    private async Task DeleteKibanaAsync(
        IReadOnlyCollection<PlannedStep> plan, ProvisionOptions options, CancellationToken cancellation)
    {
        // These guards run again later. They run here first, because a plan that they stop must have changed nothing.
        DriftGuard.Require(plan, options.Allow);
        if (options.AsDeployRole) DriftGuard.RequireNothingByHand(plan, context.Settings.Profile);

        progress.Report(new("kibana", "stopping"));
        var service = new KibanaService(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock);
        await service.DeleteAsync(cancellation);
    }

    // The local profile has an account to itself, so it needs no check of the quota.
    private async Task RequireAddressesAsync(int needed, CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return;

        await new AddressQuota(context.Aws.Ec2, context.Settings.Region).RequireAsync(needed, progress, cancellation);
    }

    private async Task<bool> IsDeployRoleAsync(CancellationToken cancellation)
    {
        if (context.Settings.Cloud != CloudKind.Aws) return false;

        var role = context.Settings.Infra.RoleName("deploy");
        var caller = await context.Aws.Sts.GetCallerIdentityAsync(new GetCallerIdentityRequest(), cancellation);
        return caller.Arn.Contains($":assumed-role/{role}/", StringComparison.Ordinal);
    }
}
