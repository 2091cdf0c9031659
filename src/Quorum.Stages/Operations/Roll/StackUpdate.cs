using Pulumi.Automation;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Features.History;
using Quorum.Features.Kibana;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Operations.Roll;

/// <summary>
/// Updates the Pulumi stack from <c>infra/</c> if the planned changes pass the safety checks. The caller must hold the cluster's lock.
/// </summary>
internal sealed class StackUpdate(StageContext context, IProgress<StageProgress> progress)
{
    /// <summary>True once something has changed that the current attempt's Pulumi commands do not know of.</summary>
    private bool _hasChanged;

    /// <summary>
    /// True for the stack update of ProvisionInfra, which is recorded as part of the deployment. False for a later cleanup update, such as
    /// the update that deletes drained slots.
    /// </summary>
    public bool IsPartOfDeployment { get; init; }

    public async Task<ProvisionResult> RunAsync(SlotGuard guard, StackKeeping adjustSettings, CancellationToken cancellation)
    {
        var settings = await context.StackSettingsAsync(cancellation);
        var deferredVolumes = new HeldVolumes(context);
        IDisposable? cacheSuspension = null;
        var stage = context.CreateProvisionStage(PlanCheckOf(guard), deferredVolumes.Wrap(adjustSettings), BeginWritingAsync);

        context.IsUpdatingTheStack = true;
        try
        {
            var result = await UpdateAsync();
            if (result.Changes.Count > 0) await context.Aws.Changes.NotifyAsync(Change.Lasting);
            await context.Deployed.FinishAsync(StepKind.Volumes, cancellation);

            var outcome = result.Outcome.WithProblems(deferredVolumes.DescribeUndone());
            if (await new SlotDnsRecords(context, progress, cancellation).WriteMissingAsync() is { } warning)
                outcome = outcome.Warn(warning) with { Result = StageResult.Changed };
            return result with { Outcome = outcome };
        }
        catch (StackLockedException locked) when (IsPartOfDeployment && locked.StoppedFirstCommand && !_hasChanged)
        {
            await context.Journal.WithdrawStackAsync(cancellation);
            throw;
        }
        finally
        {
            cacheSuspension?.Dispose();
            context.IsUpdatingTheStack = false;
        }

        Task BeginWritingAsync(IReadOnlyCollection<PlannedStep> plan, CancellationToken token)
        {
            RunDeadline.Current?.RequireCredentialsFor(context.Clock.Now, RunDeadline.StackUpdateTime, "an update of the stack");
            cacheSuspension ??= context.Facts.SuspendForExternalWrites();
            return BeforeUpdateAsync(plan, token);
        }

        async Task<ProvisionResult> UpdateAsync()
        {
            try
            {
                return await stage.RunAsync(settings, progress, cancellation);
            }
            catch (StackException failure) when (deferredVolumes.TryAdd(failure))
            {
                _hasChanged = true;
                progress.Report(new(settings.Profile, "EBS cannot modify some volumes again yet; applying all other changes"));
                return await UpdateAsync();
            }
        }
    }

    /// <summary>Returns the outcome of a dry run.</summary>
    public static StageRun<IReadOnlyList<InfraChange>> Preview(StackPlan plan)
    {
        (string, string)[] warnings = [.. plan.Warnings.Select(warning => (StageOutcome.Warning, warning))];
        return plan.IsEmpty
            ? new(StageOutcome.Unchanged(ProvisionStage.Name, "nothing to change", warnings), [])
            : new(StageOutcome.Planned(ProvisionStage.Name, Describe(plan), warnings), plan.Changes);
    }

    public static string Describe(StackPlan plan)
    {
        var kinds = plan.Changes.GroupBy(change => change.Change).Select(group => $"{group.Key} {group.Count()}");
        return plan.Changes.Count == 0
            ? "would only update the stack's outputs or resource protection"
            : $"would {Words.List(kinds)} of the resources";
    }

    /// <exception cref="StageException">A safety check would refuse the planned changes.</exception>
    public async Task<StackPlan> PlanAsync(CancellationToken cancellation)
    {
        await context.CheckAccountOnAwsAsync(progress, cancellation);

        var settings = await context.StackSettingsAsync(cancellation);
        var leaving = new LeavingSlots(context);
        var stage = context.CreateProvisionStage(PlanCheckOf(new(context)), leaving.CheckedSettingsAsync);
        if (await context.IsLocalCloudDownAsync(cancellation))
        {
            stage = context.CreateProvisionStage(adjustSettings: leaving.OfflineSettingsAsync);
            settings = settings with { Provision = settings.Provision with { Refresh = false } };
        }

        return await stage.PlanAsync(settings, progress, cancellation);
    }

    private PlanCheck PlanCheckOf(SlotGuard guard) => async (plan, cancellation) =>
    {
        if (plan.Any(step => step.Operation is OperationType.Delete or OperationType.Replace)) context.Facts.Discard();
        await guard.RequireAsync(plan, cancellation);

        // Check the Elastic IP quota only on real AWS. In the embedded AWS, nothing else uses the account's addresses.
        if (context.Settings.Cloud != CloudKind.Aws) return;

        var newAddressCount = plan.Count(step => step is { Operation: OperationType.Create, Type: AddressQuota.Type });
        await new AddressQuota(context.Aws.Ec2, context.Settings.Region).RequireAsync(newAddressCount, progress, cancellation);
    };

    /// <summary>
    /// Applies changed tags to the ECS services, ECR repositories and SSM parameters, which Pulumi does not manage. Any change of tags also
    /// affects the snapshot bucket, so this method acts only if Pulumi plans to update that bucket. Call it before the stack update.
    /// </summary>
    private async Task RetagAsync(IReadOnlyCollection<PlannedStep> plan, CancellationToken cancellation)
    {
        var changesTheBucket = plan.Any(step => step is { Operation: OperationType.Update, Type: AwsTypes.Bucket });
        if (!changesTheBucket || context.Settings.Infra.Tags.Count == 0) return;

        _hasChanged = true;
        var count = await new Retagging(context.Aws, context.Settings, cancellation).RunAsync();
        progress.Report(new("tags", "set", Detail: $"on {Words.Count(count, "resource")} outside the stack"));
    }

    private async Task BeforeUpdateAsync(IReadOnlyCollection<PlannedStep> plan, CancellationToken cancellation)
    {
        // Record this command as in progress, so that an interruption can be detected. Quorum's AWS clients do that automatically before
        // their first write, but Pulumi does not use those clients.
        await context.Aws.Changes.NotifyAsync(Change.Prepares);
        if (IsPartOfDeployment) await context.Journal.BeginStackAsync(context.Desired.Stack, context.Desired.Slots, cancellation);

        var volumes = plan.Where(step => step is { Operation: OperationType.Delete or OperationType.Replace, Type: AwsTypes.Volume });
        await context.Journal.BeginVolumesAsync(volumes.Select(step => step.Name), "deleted", cancellation);
        await RetagAsync(plan, cancellation);

        var service = new KibanaService(context.Aws.Ecs, context.Settings.EcsClusterName, context.Clock);
        if (plan.Any(step => step is { Operation: OperationType.Delete or OperationType.Replace, Name: "sg-kibana" }))
        {
            _hasChanged = true;
            progress.Report(new("kibana", "stopping"));
            await service.DeleteAsync(cancellation);
        }
        else if (plan.Any(step => step is { Operation: OperationType.Delete or OperationType.Replace, Name: KibanaBalancer.TargetsName }))
        {
            _hasChanged = true;
            progress.Report(new("kibana", "detaching from its load balancer"));
            await service.DetachFromTargetGroupAsync(KibanaBalancer.AwsName(context.Settings.Infra), cancellation);
        }

        if (context.Settings.Infra.Kibana && plan.Any(step => step is { Operation: OperationType.Delete, Type: AwsTypes.Subnet }))
        {
            _hasChanged = true;

            // Move Kibana to its new subnets before an old subnet is deleted. An earlier update has already listed the new subnets in the
            // stack's outputs.
            var deployed = await context.CreateProvisionStage().FindOutputsAsync(context.Settings, cancellation);
            if (deployed?.Kibana is { } outputs) await service.MoveToSubnetsAsync(outputs, cancellation);
        }
    }
}
