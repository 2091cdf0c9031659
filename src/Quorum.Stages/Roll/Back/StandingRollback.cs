using Quorum.Certificates;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Roll.Back;

/// <summary>
/// What a deployment does to the nodes while a rollback is in effect. They keep their configuration, and still get new certificates
/// and the secure settings that were stored or removed since.
/// </summary>
internal sealed class StandingRollback(NextDeployment next, ProvisionedCluster cluster)
{
    private readonly RunningRevisions _running = new(cluster);

    private Deployed Deployed => next.Record.Deployed;

    /// <summary>The rollback was interrupted or has halted, so the deployment finishes it.</summary>
    public bool IsUnfinished => Deployed.IsRollingBack;

    public string Warning => WarningOf(Deployed);

    /// <summary>Returns the slots that the rollback has still to restart.</summary>
    public async Task<List<string>> SlotsLeftAsync(CancellationToken cancellation) =>
        IsUnfinished ? (await TakingBack.ReadAsync(cluster, cancellation)).SlotsLeft() : [];

    /// <summary>Returns the refusal of a deployment that cannot do without new revisions, or null.</summary>
    /// <param name="changesSlots">Slots would come or go.</param>
    public StageException? Refusal(bool changesSlots) => next.Refusal ?? (changesSlots
        ? new HeldBackException(
            $"No slot was added or removed, because {Deployed.StandingRollback}.",
            $"revert or correct what failed, then {Advice.Again}\nto deploy the rejected change after all: {next.Overruling}")
        : null);

    /// <summary>Finishes an interrupted rollback, and gives the slots' revisions today's certificates and secure settings.</summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, string stage)
    {
        var services = (await cluster.Site.Ecs.ReadAsync(cluster.PresentGoal, run.Cancellation)).Slots;
        if (Refusal(LeavingSlots.AreIn(cluster.Infra) || services.Any(slot => !slot.Exists)) is { } refusal) throw refusal;

        var (outcome, rolled) = await (IsUnfinished ? FinishAsync(run, stage) : _running.RollAsync(run, stage));
        return new(outcome.Warn(WarningOf(Deployed with { IsRollingBack = false })), rolled);
    }

    private string WarningOf(Deployed deployed) => next.Rollback?.Returning is [_, ..] rejected
        ? $"{deployed.StandingRollback}. Rejected: {Words.List(rejected, RollbackVerdict.ChangesNamed)}. "
            + $"To deploy that after all: {next.Overruling}"
        : $"{deployed.StandingRollback}. The record names no rejected setting or file, so a correction may not be recognized. "
            + $"To deploy this checkout to the nodes: {next.Overruling}";

    private async Task<StageRun<RolledCluster>> FinishAsync(CommandRun run, string stage)
    {
        var back = await TakingBack.ReadAsync(cluster, run.Cancellation);
        var finished = await back.RunAsync(run, stage, ecsAlone: false);

        // A slot that went back in an earlier run still has the certificate and the secure settings of that day.
        var isDue = await cluster.Certificates.ReadAsync(run.Cancellation) is { AreNodesDue: true };
        var changed = await _running.ChangedSecretsAsync(run.Cancellation);
        if (!isDue && changed.Count == 0) return finished;

        var (outcome, rolled) = await _running.RollAsync(run, stage);
        return new(outcome.With("Rollback", finished.Outcome.Summary), rolled);
    }
}
