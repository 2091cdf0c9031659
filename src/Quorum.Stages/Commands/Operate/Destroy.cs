using Amazon.ECS;
using Amazon.ECS.Model;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Provisioning;
using Quorum.Rollout;
using Quorum.Settings;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Pipeline;

/// <summary>Asks, then deletes the infrastructure.</summary>
internal sealed record DestroyCommand(string? DeleteData, string? Confirm) : Command
{
    public override Effect Effect => Effect.ChangesStack;

    public override Task<StageOutcome> PreviewAsync(CommandRun run) => Work(run).PreviewAsync();

    public override Task<StageOutcome> RunAsync(CommandRun run) =>
        Work(run).RunAsync(plan => Ask(run, plan), run.Progress, run.Cancellation);

    private bool Ask(CommandRun run, DestroyPlan plan)
    {
        run.Progress.Clear();
        return Work(run).Confirmed(plan, Confirm);
    }

    private Destroy Work(CommandRun run) => new(run.Context, DeleteData?.Split('+', StringSplitOptions.RemoveEmptyEntries) ?? []);
}

/// <summary>Stops the cluster and deletes the infrastructure, except what holds data.</summary>
/// <param name="named">Data volumes, snapshot bucket or keys to delete as well.</param>
public sealed class Destroy(StageContext context, IReadOnlyList<string> named)
{
    /// <summary>A node may take its whole stop timeout.</summary>
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(10), StopPause = TimeSpan.FromSeconds(1);

    /// <param name="confirmed">Shows the plan to a person and asks.</param>
    /// <exception cref="StageException">Not confirmed: nothing was deleted.</exception>
    public async Task<StageOutcome> RunAsync(
        Func<DestroyPlan, bool> confirmed,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        await context.RequireLocalCloudAsync(cancellation);
        await using var change = await context.BeginChangeAsync(progress, cancellation);
        var (settings, present) = await ProvisionedAsync(cancellation);
        var plan = await DestroyStage.PlanAsync(settings, named);
        await DestroyStage.RequireAsync(settings, plan, cancellation);
        if (present is not null && !plan.EndsTheCluster) await RequireOneShapeAsync(present, cancellation);
        if (!confirmed(plan))
        {
            throw new StageException(
                "Nothing was deleted: the cluster's name was not given.",
                Advice.Again.With("--confirm", context.Settings.ClusterName));
        }
        try
        {
            await StopAsync(progress, cancellation);
            var outcome = await new DestroyStage(context.Clock).RunAsync(settings, named, progress, cancellation);
            // Only now: until the volumes are gone they may be used again.
            if (plan.EndsTheCluster) await context.Store.ForgetRecordsAsync(cancellation);
            return outcome;
        }
        catch (Exception e) when (e is TransientPortException or RefusedPortException)
        {
            throw new StageException(
                $"The cluster could not be taken down: {e.Message}",
                AwsFailures.WayOut(e, "ecs:DeleteService, ecs:DeregisterContainerInstance, ecs:Describe*, ecs:List*, ssm:DeleteParameter"),
                e);
        }
    }

    /// <summary>What <see cref="RunAsync"/> would do; changes nothing.</summary>
    public async Task<StageOutcome> PreviewAsync()
    {
        var settings = context.Settings;
        try
        {
            (settings, _) = await ProvisionedAsync(CancellationToken.None);
        }
        catch (StageException)
        {
            // A dry run needs neither credentials nor Pulumi. Without them it goes by the declared slots.
        }
        var plan = await DestroyStage.PlanAsync(settings, named);
        return StageOutcome.Planned(
            DestroyStage.Name,
            $"would delete {plan.Deleted.Count} resources of {context.Settings.ClusterName} and keep {plan.KeptNames.Count}",
            ("kept", string.Join(", ", plan.KeptNames)));
    }

    /// <summary>The settings with the leaving slots and the kept volumes of the stack.</summary>
    private async Task<(QuorumSettings Settings, InfraOutputs? Present)> ProvisionedAsync(CancellationToken cancellation)
    {
        var settings = context.Settings;
        var present = await new ProvisionStage(context.Clock).FindOutputsAsync(settings, cancellation);
        return (present is null ? settings : settings with { Infra = SlotKeeping.Keep(settings.Infra, present, new()) }, present);
    }

    /// <summary>A later Deploy starts only the declared slots, with their declared roles. They must have all votes and copies.</summary>
    private async Task RequireOneShapeAsync(InfraOutputs present, CancellationToken cancellation)
    {
        var services = await AwsFailures.Explain(
            "The slots' services could not be read", "ecs:Describe*, ecs:List*",
            () => context.EcsCluster.ServicesAsync(cancellation));
        if (services.Count == 0) return;
        var volumes = string.Join('+', present.Slots.Concat(present.KeptVolumes).Select(slot => DriftGuard.VolumeOf(slot.Name)));
        await new ShapeChange(context, new(context, present)).RequireFinishedAsync(
            cancellation, $"{ShapeChange.FinishIt}\nif none of the data is needed any more, add --delete-data {volumes}");
    }

    /// <summary>ECS deletes no cluster with services, and Pulumi does not know them: the roll makes them.</summary>
    private async Task StopAsync(IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var services = await context.EcsCluster.ServicesAsync(cancellation);
        foreach (var service in services)
        {
            progress.Report(new(service.ServiceName, "stopping"));
            await SlotGuard.DeleteServiceAsync(context, service.ServiceName, cancellation);
        }
        await new SilentInstances(context).DeregisterAllAsync(cancellation);
        var (cluster, left) = (context.Settings.EcsClusterName, new List<Amazon.ECS.Model.Task>());
        var wait = new Wait("the slots' tasks to stop", StopLimit, StopPause, context.Clock);
        if (!await wait.UntilAsync(async () => (left = await TasksAsync(cancellation)) is [], cancellation))
            throw new StageException(
                $"{Words.Count(left.Count, "task")} of {cluster} did not stop within {StopLimit.TotalMinutes:0} minutes: "
                    + string.Join(", ", left.Select(task => task.Group)),
                "look at their instances' agents, then run it again: it continues where it stopped");

        await WaitUntilInactiveAsync([.. services.Select(service => service.ServiceName)], cancellation);
    }

    /// <summary>A deleted service stays DRAINING for a while after its last task has stopped. Until then ECS keeps the cluster.</summary>
    private async Task WaitUntilInactiveAsync(IReadOnlyList<string> services, CancellationToken cancellation)
    {
        var wait = new Wait("ECS to remove the services", StopLimit, StopPause, context.Clock);
        if (await wait.UntilAsync(AreInactiveAsync, cancellation)) return;

        throw new StageException(
            $"ECS did not remove the services of {context.Settings.EcsClusterName} within {StopLimit.TotalMinutes:0} minutes.",
            Advice.Again);

        async Task<bool> AreInactiveAsync()
        {
            var known = await context.EcsCluster.ServicesAsync(services, cancellation);
            return known.All(service => service.Status == "INACTIVE");
        }
    }

    private async Task<List<Amazon.ECS.Model.Task>> TasksAsync(CancellationToken cancellation)
    {
        try
        {
            var tasks = await context.EcsCluster.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], cancellation);
            return [.. tasks.Where(task => task.LastStatus != DesiredStatus.STOPPED.Value)];
        }
        catch (RefusedPortException e) when (e.InnerException is ClusterNotFoundException)
        {
            return [];
        }
    }

    /// <summary>
    /// Shows what would be deleted and asks for the cluster's name; where nobody can be asked, <c>--confirm</c> must give it.
    /// </summary>
    public bool Confirmed(DestroyPlan plan, string? given)
    {
        Console.WriteLine(
            $"{plan.Deleted.Count} resources of {context.Settings.ClusterName} will be deleted. Kept: "
                + $"{(plan.KeptNames.Count == 0 ? "nothing" : string.Join(", ", plan.KeptNames))}.");
        if (given is null && !Console.IsInputRedirected)
        {
            Console.Write($"Type {context.Settings.ClusterName} to confirm: ");
            given = Console.ReadLine();
        }

        return given == context.Settings.ClusterName;
    }
}
