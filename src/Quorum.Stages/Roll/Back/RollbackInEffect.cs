using Quorum.Certificates;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll.Back;

/// <summary>
/// Deploys to the nodes while a rollback is in effect. The nodes keep their configuration, but still get new certificates and any changes
/// made to secure settings after the rollback.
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
    /// Returns an error if the deployment needs new task definition revisions, which are not allowed while a rollback is in effect.
    /// Otherwise returns null.
    /// </summary>
    /// <param name="changesSlots">True if the deployment would add or remove slots.</param>
    public StageException? Refusal(bool changesSlots) => next.Refusal ?? (changesSlots
        ? new HeldBackException(
            $"No slot was added or removed, because {Deployed.StandingRollback}.",
            $"revert or correct what failed, then run {Advice.Again}\nto deploy the rolled-back change after all: {next.Overruling}")
        : null);

    /// <summary>Finishes an interrupted rollback, and rolls out the current certificates and secure settings.</summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, string stage)
    {
        var services = (await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation)).Slots;
        if (Refusal(LeavingSlots.AreIn(cluster.Infra) || services.Any(slot => !slot.Exists)) is { } refusal) throw refusal;

        var (outcome, rolled) = await (IsUnfinished ? FinishAsync(run, stage) : _running.RollAsync(run, stage));
        return new(outcome.Warn(WarningOf(Deployed with { IsRollingBack = false })), rolled);
    }

    private string WarningOf(Deployed deployed) => next.Rollback?.Returning is [_, ..] rejected
        ? $"{deployed.StandingRollback}. This checkout still contains these rolled-back changes: "
            + $"{Words.List(rejected, RollbackVerdict.ChangesNamed)}. "
            + $"To deploy these changes after all: {next.Overruling}"
        : $"{deployed.StandingRollback}. Quorum has no record of which setting or file was rolled back, so it may not recognize your fix. "
            + $"To deploy this checkout to the nodes anyway: {next.Overruling}";

    private async Task<StageRun<RolledCluster>> FinishAsync(CommandRun run, string stage)
    {
        var back = await RollbackRun.ReadAsync(cluster, run.Cancellation);
        var finished = await back.RunAsync(run, stage, ecsAlone: false);

        // A slot that an earlier run rolled back may have an outdated certificate or outdated secure settings by now.
        var isDue = await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var changed = await _running.ChangedSecretsAsync(run.Cancellation);
        if (!isDue && changed.Count == 0) return finished;

        var (outcome, rolled) = await _running.RollAsync(run, stage);
        return new(outcome.With("Rollback", finished.Outcome.Summary), rolled);
    }
}
