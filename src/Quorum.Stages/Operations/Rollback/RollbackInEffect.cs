using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Operations.Rollback;

/// <summary>
/// Handles a Deploy that follows a Rollback while the repository still contains the faulty change. The nodes keep the configuration that
/// Rollback restored. Only their instance types, certificates and secure settings are updated.
/// </summary>
internal sealed class RollbackInEffect(NextDeployment deployment, ProvisionedCluster cluster)
{
    private readonly RunningRevisions _running = new(cluster);

    private Deployed Deployed => deployment.Record.Deployed;

    /// <summary>True if the rollback was interrupted, or a withdrawn fix has reached some slots. The deployment rolls them back.</summary>
    public bool IsUnfinished => Deployed.IsRollingBack || Deployed.IsPartlyRolled;

    public string Warning => WarningOf(Deployed);

    public StageException? Refusal => deployment.Refusal;

    /// <summary>Returns the slots that the rollback still has to restart.</summary>
    public async Task<List<string>> RemainingSlotsAsync(CancellationToken cancellation) =>
        IsUnfinished ? (await RollbackRun.ReadAsync(cluster, cancellation)).RemainingSlots() : [];

    /// <summary>
    /// Moves the slots to their declared instance types, finishes an interrupted rollback, and restarts the nodes that need newer
    /// certificates or secure settings. The move comes first, because a node may be down until it gets a larger instance.
    /// </summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, string stage)
    {
        if (Refusal is { } refusal) throw refusal;

        var resizeRun = await ChangeInstanceTypesAsync(run, stage);
        var (outcome, rolled) = await (IsUnfinished ? FinishAsync(run, stage) : _running.RollAsync(run, stage));
        List<Problem> undone = [.. resizeRun?.Outcome.Undone ?? [], .. outcome.Undone];
        if (resizeRun is not null && outcome.Result == StageResult.Unchanged) (outcome, rolled) = resizeRun;
        outcome = outcome.WithProblems(undone);

        return new(outcome.Warn(WarningOf(await run.Context.Deployed.ReadAsync(run.Cancellation))), rolled);
    }

    private string WarningOf(Deployed deployed)
    {
        var state = $"{deployed.ActiveRollbackMessage}, "
            + "and Deploy keeps the nodes' configuration as it is until you revert or correct the rolled-back change in git. ";
        return deployment.Rollback?.ReappliedChanges is [_, ..] rolledBackChanges
            ? $"{state}This checkout still contains these rolled-back changes: "
                + $"{Words.List(rolledBackChanges, RollbackVerdict.MaxChangesNamed)}. "
                + $"To deploy these changes after all: {deployment.OverrideAdvice}"
            : $"{state}Quorum has no record of which setting or file was rolled back, so it may not recognize your fix. "
                + $"If this checkout already contains the fix, deploy it with {deployment.OverrideAdvice}";
    }

    /// <returns>Null if every slot already has its declared instance type.</returns>
    private async Task<StageRun<RolledCluster>?> ChangeInstanceTypesAsync(CommandRun run, string stage)
    {
        var journal = new RollRecorder(cluster);
        var types = new NewInstanceTypes(run.Context, cluster);
        var slotsToResize = await types.FindSlotsToResizeAsync(run.Cancellation);
        if (slotsToResize.Count == 0)
        {
            await run.Context.Deployed.RecordAsync(journal.SlotsStep(deployment) with { State = StepState.Applied }, run.Cancellation);
            return null;
        }

        foreach (var resizeLine in NewInstanceTypes.Describe(slotsToResize)) run.Progress.Report(new("reshape", resizeLine));

        var goal = await types.WithNewInstancesAsync(
            await _running.ResizedGoalAsync(slotsToResize, run.Cancellation), slotsToResize, run.Cancellation);
        return await journal.RecordAsync(
            [journal.SlotsStep(deployment)],
            () => ProvedRoll.RunStepAsync(run, cluster, stage, goal),
            run.Cancellation);
    }

    private async Task<StageRun<RolledCluster>> FinishAsync(CommandRun run, string stage)
    {
        var rollback = await RollbackRun.ReadAsync(cluster, run.Cancellation);
        foreach (var line in rollback.Announcement()) run.Output.Say(line);

        var finished = await rollback.RunAsync(run, stage, ecsAlone: false);

        // Roll once more if certificates became due or secure settings changed while the rollback was interrupted. The slots that were
        // rolled back before the interruption do not have those updates.
        var isDue = await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var changedSecrets = await _running.ChangedSecretsAsync(run.Cancellation);
        if (!isDue && changedSecrets.Count == 0) return finished;

        var (outcome, rolled) = await _running.RollAsync(run, stage);
        return new(outcome.With("Rollback", finished.Outcome.Summary).WithProblems(finished.Outcome.Undone), rolled);
    }
}
