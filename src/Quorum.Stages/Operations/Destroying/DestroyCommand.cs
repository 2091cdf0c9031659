using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Images;
using Quorum.Features.Status;
using Quorum.Foundation;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Operations.Destroying;

/// <summary>Asks for confirmation, stops the cluster, and deletes the infrastructure except for the resources that hold data.</summary>
/// <param name="DeleteData">Data volumes, the snapshot bucket or keys to delete as well, joined by +.</param>
/// <param name="Confirm">The cluster's name, which confirms the deletion without an interactive prompt.</param>
internal sealed record DestroyCommand(string? DeleteData, string? Confirm) : Command
{
    public override bool UsesFactCache => false;

    public override Effect Effect => Effect.ChangesStack;

    public override string? NameInHistory => null;

    public override bool AcceptsAllowOption => true;

    private string[] DataToDelete => DeleteData?.Split('+', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <exception cref="StageException">The deletion failed, or it was not confirmed and nothing was deleted.</exception>
    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var context = run.Context;
        var settings = await context.StackSettingsAsync(run.Cancellation);
        var access = new StackAccess(context.Clock, context.StackClients);
        using var stack = await ClusterStack.OpenAsync(access, settings, canWrite: true, run.Progress, run.Cancellation);
        await stack.RepairAsync(run.Cancellation);

        var teardown = new Teardown(stack, DataToDelete, run.Progress)
        {
            AreNamesChecked = run.Work.Resumed?.Matches(ResumeCommand) == true
        };
        if (teardown.NoStackOutcome is { } noStackOutcome)
        {
            await ListRemainingResourcesAsync(run, stack.State.Graph, kept: [], "remains");
            return noStackOutcome;
        }

        var plan = await teardown.PlanAsync(run.Cancellation);
        await RequireReshapingFinishedAsync(context, stack.State.Graph, plan, run.Cancellation);

        stack.Log.ReportTeardown(Teardown.StepsOf(stack.State.Graph, plan));
        await CheckForeignResourcesAsync(run, stack.State.Graph);
        if (!IsConfirmed(plan, run.Settings.ClusterName, run.Output))
        {
            throw new StageException(
                "Nothing was deleted: you did not confirm with the cluster's name.", run.Settings.Consent.CommandWithConfirm);
        }

        // Record in SSM that Destroy has begun. Quorum's AWS SDK clients do this before their first write, but Destroy's first change may
        // go through Pulumi, which bypasses those clients.
        await run.Work.BeforeWriteAsync(Change.Prepares);
        const string permissions = "ecs:DeleteService, ecs:DeregisterContainerInstance, ecs:Describe*, ecs:List*, ssm:DeleteParameter";
        return await AwsFailures.Explain("The cluster could not be taken down", permissions, async () =>
        {
            var outcome = await teardown.RunAsync(plan, StopClusterAsync, RecordDataDeletionAsync, run.Cancellation);

            await RecordResultAsync(context, plan, run.Cancellation);
            await run.Work.DeleteAllRecordsAsync();

            var keptResources = stack.State.Graph with
            {
                Resources = [.. stack.State.Graph.Resources.IntersectBy(plan.Kept, each => each.Urn)]
            };
            var report = await ListRemainingResourcesAsync(run, keptResources, plan.Kept, "remains");
            foreach (var line in report.HowToDelete()) run.Output.Say(line);
            return outcome;
        });

        async Task StopClusterAsync()
        {
            await run.Work.BeforeWriteAsync(Change.Lasting);
            await RecordIntentAsync(context, stack.State.Graph, plan, run.Cancellation);
            await new ClusterShutdown(context, stack.State.Graph).RunAsync(run.Progress, run.Cancellation);
        }

        async Task RecordDataDeletionAsync()
        {
            if (plan.EndsTheCluster) await run.Work.RecordGoalAsync(WorkConditions.DeletingDataMarker);
        }
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var context = run.Context;
        var stage = new DestroyStage(new(context.Clock, context.StackClients));
        var (plan, stack, readError) = await stage.PreviewAsync(run.Settings, DataToDelete, run.Cancellation);
        if (stack is not null) new StackLog(run.Progress).ReportPlan(Teardown.StepsOf(stack, plan), "would");
        if (stack is not null && !await context.IsLocalCloudDownAsync(run.Cancellation))
        {
            Teardown.RequirePermissions(await context.StackSettingsAsync(run.Cancellation), stack, plan);
            await RequireReshapingFinishedAsync(context, stack, plan, run.Cancellation);
            await CheckForeignResourcesAsync(run, stack);
            await ListRemainingResourcesAsync(run, stack, plan.Kept, "would remain");
        }

        var deleted = Words.Count(plan.Deleted.Count, "resource");
        var summary = $"would delete {deleted} of {run.Settings.ClusterName} and keep {plan.KeptNames.Count}";
        var outcome = StageOutcome.Planned(DestroyStage.Name, summary, ("kept", Words.List(plan.KeptNames)));
        return readError is null
            ? outcome
            : outcome.Warn($"this preview lists the resources that the profile declares, because the stack could not be read: {readError}");
    }

    /// <summary>Shows what would be deleted, and prompts for the cluster's name unless it was passed with <c>--confirm</c>.</summary>
    private bool IsConfirmed(DestroyPlan plan, string clusterName, IOutput output)
    {
        var kept = Words.List(plan.KeptNames, none: "only resources outside the Pulumi stack");
        output.Say($"{Words.Count(plan.Deleted.Count, "resource")} of {clusterName} will be deleted. Kept: {kept}.");

        var typedName = Confirm ?? output.Ask($"Type {clusterName} to confirm: ");
        return typedName == clusterName;
    }

    private static async Task RecordIntentAsync(StageContext context, ResourceGraph stack, DestroyPlan plan, CancellationToken cancellation)
    {
        await context.Journal.BeginSwitchOffAsync(await context.DeployedImages.VersionsAsync(cancellation), cancellation);

        var volumes = stack.Resources.Where(resource => resource.Type == AwsTypes.Volume && plan.Deleted.Contains(resource.Urn));
        await context.Journal.BeginVolumesAsync(volumes.Select(volume => volume.Name), "deleted", cancellation);
    }

    private static async Task RecordResultAsync(StageContext context, DestroyPlan plan, CancellationToken cancellation)
    {
        // Delete Quorum's state in SSM last. While the data volumes exist, the cluster can be deployed again and needs that state.
        if (plan.EndsTheCluster)
        {
            context.Deployed.DetachEntry();
            await context.Store.ForgetRecordsAsync(cancellation);
            return;
        }

        await context.Deployed.FinishAsync(StepKind.SwitchOff, cancellation);
        await context.Deployed.FinishAsync(StepKind.Volumes, cancellation);
    }

    private static async Task<RemainingResourceReport> ListRemainingResourcesAsync(
        CommandRun run, ResourceGraph stack, IReadOnlyList<string> kept, string verb)
    {
        var remaining = await new RemainingResourceReader(run.Context, run.Cancellation).ReadAsync(stack, kept);
        var report = new RemainingResourceReport(run.Settings, remaining);
        foreach (var line in report.List(verb)) run.Output.Say(line);
        return report;
    }

    private static async Task CheckForeignResourcesAsync(CommandRun run, ResourceGraph stack)
    {
        await new ClusterShutdown(run.Context, stack).RequireOwnServicesAsync(run.Cancellation);

        var aws = run.Context.Aws;
        var resources = await new ForeignResources(aws.SigningClient, run.Settings.Infra, stack, run.Cancellation).FindAsync();
        if (resources.Count > 0) run.Output.Say("Quorum did not create these resources, but they are deleted with the cluster:");
        foreach (var resource in resources) run.Output.Say($"  {resource}");

        await new ForeignWorkloads(aws.Ec2, stack).RequireNoneAsync(run.Settings.Consent, run.Cancellation);
    }

    /// <summary>
    /// Refuses Destroy while a scale-in or a change of node roles is unfinished. Destroy keeps the volumes so that the cluster can be
    /// deployed again. That deployment would start only the slots in the profile, although a half-removed slot may still hold shards or a
    /// master vote that the cluster needs.
    /// </summary>
    private static async Task RequireReshapingFinishedAsync(
        StageContext context, ResourceGraph stack, DestroyPlan plan, CancellationToken cancellation)
    {
        if (plan.EndsTheCluster || StackSlots.ClusterOf(stack) is not { } present) return;

        var services = await AwsFailures.Explain(
            "The slots' services could not be read",
            "ecs:Describe*, ecs:List*",
            () => context.EcsCluster.ServicesAsync(cancellation));
        if (services.Count == 0) return;

        var slots = present.Slots.Concat(present.KeptVolumes);
        var volumes = string.Join('+', slots.Select(slot => DriftGuard.VolumeOf(slot.Name)));
        await new ShapeChange(context, new(context, present)).RequireFinishedAsync(
            cancellation,
            $"{ShapeChange.FinishAdvice}\nif none of the data is needed any more, add --delete-data {volumes}");
    }
}
