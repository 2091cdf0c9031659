using Quorum.Clients.Aws;
using Quorum.Clients.Changes;
using Quorum.Cluster;
using Quorum.Features.Provisioning;
using Quorum.Features.UnderWay;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Settings;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Commands.Operate;

/// <summary>Asks, stops the cluster, and deletes the infrastructure except for what holds data.</summary>
/// <param name="DeleteData">Data volumes, the snapshot bucket or keys to delete as well, joined by +.</param>
/// <param name="Confirm">The cluster's name, where nobody can be asked for it.</param>
internal record DestroyCommand(string? DeleteData, string? Confirm) : Command
{
    public override Effect Effect => Effect.ChangesStack;

    private string[] Named => DeleteData?.Split('+', StringSplitOptions.RemoveEmptyEntries) ?? [];

    /// <exception cref="StageException">If it was not confirmed, nothing was deleted.</exception>
    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var context = run.Context;
        var (settings, present) = await ProvisionedAsync(context, run.Cancellation);
        var plan = await DestroyStage.PlanAsync(settings, Named);
        await DestroyStage.RequireAsync(settings, plan, run.Cancellation);
        if (present is not null && !plan.EndsTheCluster) await RequireOneShapeAsync(context, present, run.Cancellation);

        if (!IsConfirmed(plan, run.Settings.ClusterName, run.Output))
        {
            var confirmed = Advice.Again.With("--confirm", run.Settings.ClusterName);
            throw new StageException("Nothing was deleted: the cluster's name was not given.", confirmed);
        }

        try
        {
            // Pulumi uses no client of ours, and a cluster without services has no other write before it.
            await run.Work.BeforeAsync(Change.Lasts);
            await new ClusterShutdown(context).RunAsync(run.Progress, run.Cancellation);

            if (plan.EndsTheCluster) await run.Work.AimAsync(Overlaps.DeletingTheData);
            var stage = new DestroyStage(context.Clock);
            var outcome = await stage.RunAsync(settings, Named, run.Progress, run.Cancellation);

            // The records go last, because the volumes may be used again until they are gone.
            if (plan.EndsTheCluster) await context.Store.ForgetRecordsAsync(run.Cancellation);
            await run.Work.ForgetAsync();
            return outcome;
        }
        catch (Exception e) when (e is TransientPortException or RefusedPortException)
        {
            const string rights =
                "ecs:DeleteService, ecs:DeregisterContainerInstance, ecs:Describe*, ecs:List*, ssm:DeleteParameter";
            throw new StageException(
                $"The cluster could not be taken down: {e.Message}", AwsFailures.WayOut(e, rights), e);
        }
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var settings = run.Settings;
        try
        {
            (settings, _) = await ProvisionedAsync(run.Context, CancellationToken.None);
        }
        catch (StageException unread) when (unread is not WrongStackException)
        {
            // A dry run needs neither credentials nor Pulumi. Without them it goes by the declared slots.
        }

        var plan = await DestroyStage.PlanAsync(settings, Named);
        var summary =
            $"would delete {plan.Deleted.Count} resources of {settings.ClusterName} and keep {plan.KeptNames.Count}";
        return StageOutcome.Planned(DestroyStage.Name, summary, ("kept", Words.List(plan.KeptNames)));
    }

    /// <summary>
    /// Shows what would be deleted, and asks for the cluster's name unless <c>--confirm</c> gives it.
    /// </summary>
    public virtual bool IsConfirmed(DestroyPlan plan, string clusterName, IOutput output)
    {
        var kept = Words.List(plan.KeptNames, none: "nothing");
        output.Say($"{plan.Deleted.Count} resources of {clusterName} will be deleted. Kept: {kept}.");

        var given = Confirm ?? output.Ask($"Type {clusterName} to confirm: ");
        return given == clusterName;
    }

    /// <summary>
    /// Returns the settings with the stack's leaving slots and kept volumes, and the stack's outputs.
    /// </summary>
    private static async Task<(QuorumSettings Settings, InfraOutputs? Present)> ProvisionedAsync(
        StageContext context, CancellationToken cancellation)
    {
        var settings = context.Settings;
        var present = await context.Provisioning().FindOutputsAsync(settings, cancellation);
        if (present is not null) settings = settings with { Infra = SlotKeeping.Keep(settings.Infra, present, new()) };
        return (settings, present);
    }

    /// <summary>
    /// Refuses while the cluster is being reshaped. A later Deploy starts only the declared slots with their declared
    /// roles, so those must have all votes and copies.
    /// </summary>
    private static async Task RequireOneShapeAsync(
        StageContext context, InfraOutputs present, CancellationToken cancellation)
    {
        var services = await AwsFailures.Explain(
            "The slots' services could not be read",
            "ecs:Describe*, ecs:List*",
            () => context.EcsCluster.ServicesAsync(cancellation));
        if (services.Count == 0) return;

        var slots = present.Slots.Concat(present.KeptVolumes);
        var volumes = string.Join('+', slots.Select(slot => DriftGuard.VolumeOf(slot.Name)));
        await new ShapeChange(context, new(context, present)).RequireFinishedAsync(
            cancellation,
            $"{ShapeChange.FinishIt}\nif none of the data is needed any more, add --delete-data {volumes}");
    }
}
