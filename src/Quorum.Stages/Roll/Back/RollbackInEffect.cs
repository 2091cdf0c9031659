using Quorum.Certificates;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll.Back;

/// <summary>
/// Handles a Deploy that follows a Rollback while the repository still contains the faulty change. The nodes keep the configuration that
/// Rollback restored. Only their certificates and secure settings are updated.
/// </summary>
internal sealed class RollbackInEffect(NextDeployment next, ProvisionedCluster cluster)
{
    private readonly RunningRevisions _running = new(cluster);

    private Deployed Deployed => next.Record.Deployed;

    /// <summary>True if the rollback was interrupted or halted. The deployment then finishes it.</summary>
    public bool IsUnfinished => Deployed.IsRollingBack;

    public string Warning => WarningOf(Deployed);

    /// <summary>Returns the slots that the rollback still has to restart.</summary>
    public async Task<List<string>> SlotsLeftAsync(CancellationToken cancellation) =>
        IsUnfinished ? (await RollbackRun.ReadAsync(cluster, cancellation)).SlotsLeft() : [];

    /// <summary>
    /// Returns an error if the deployment would reconfigure, add or remove nodes, and otherwise null. After a Rollback, such changes are
    /// refused until the faulty change is fixed in the repository, because they would deploy it again.
    /// </summary>
    /// <param name="changesSlots">True if the deployment would add or remove slots.</param>
    public StageException? Refusal(bool changesSlots) => next.Refusal ?? (changesSlots
        ? new HeldBackException(
            $"No slot was added or removed, because that would also deploy a rolled-back change: "
                + $"{Deployed.StandingRollback}.",
            $"revert or correct what failed, then run {Advice.Again}\nto deploy the rolled-back change after all: {next.Overruling}")
        : null);

    /// <summary>
    /// Restarts the nodes that need newer certificates or secure settings from SSM. If an earlier Rollback was interrupted, finishes that
    /// Rollback first.
    /// </summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, string stage)
    {
        var services = (await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation)).Slots;
        if (Refusal(LeavingSlots.AreIn(cluster.Infra) || services.Any(slot => !slot.Exists)) is { } refusal) throw refusal;

        var (outcome, rolled) = await (IsUnfinished ? FinishAsync(run, stage) : _running.RollAsync(run, stage));
        return new(outcome.Warn(WarningOf(Deployed with { IsRollingBack = false })), rolled);
    }

    private string WarningOf(Deployed deployed) => next.Rollback?.Returning is [_, ..] rejected
        ? $"{deployed.StandingRollback}. "
            + $"This checkout still contains these rolled-back changes: "
            + $"{Words.List(rejected, RollbackVerdict.ChangesNamed)}. "
            + $"To deploy these changes after all: {next.Overruling}"
        : $"{deployed.StandingRollback}. "
            + $"Quorum has no record of which setting or file was rolled back, so it may not recognize your fix. "
            + $"If this checkout already contains the fix, deploy it with {next.Overruling}";

    private async Task<StageRun<RolledCluster>> FinishAsync(CommandRun run, string stage)
    {
        var back = await RollbackRun.ReadAsync(cluster, run.Cancellation);
        var finished = await back.RunAsync(run, stage, ecsAlone: false);

        // Roll once more if certificates became due or secure settings changed while the rollback was interrupted. The slots that were
        // rolled back before the interruption do not have those updates.
        var isDue = await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var changed = await _running.ChangedSecretsAsync(run.Cancellation);
        if (!isDue && changed.Count == 0) return finished;

        var (outcome, rolled) = await _running.RollAsync(run, stage);
        return new(outcome.With("Rollback", finished.Outcome.Summary), rolled);
    }
}
