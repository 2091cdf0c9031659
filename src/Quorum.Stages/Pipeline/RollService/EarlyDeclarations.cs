using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Pipeline.RollService;

/// <summary>
/// Keeps a slow or halted roll from delaying changes in <c>cluster/</c>, which are normally applied after the roll. Logins are added and
/// removed before the roll starts. If the roll halts because of a broken instance or a full disk, the other changes are still applied.
/// </summary>
internal sealed class EarlyDeclarations(CommandRun run, ProvisionedCluster cluster, ClusterDeclarations declarations, RemovalGuard removals)
{
    /// <summary>
    /// Adds and removes logins before the roll, so that revoking a user's access does not have to wait for hours. A failure is only a
    /// warning, because the cluster may be broken and need the roll to recover.
    /// </summary>
    public async Task ApplyLoginsAsync()
    {
        if (!await declarations.MayHaveChangedAsync(run.Cancellation) || !await cluster.HasFormedAsync(run.Cancellation)) return;

        var whyNot = await cluster.WhyAwayAsync(run.Cancellation) ?? await TryApplyLoginsAsync();
        if (whyNot is null) return;

        run.Progress.Warn($"Quorum cannot add or remove logins now, and will try again after the roll, "
            + $"which may fix the cause: {whyNot}");
    }

    /// <summary>Applies the changes that need not wait for the halted roll.</summary>
    /// <returns>The failure with lines about the changes that are in effect, or null if there is nothing to add.</returns>
    public async Task<StageException?> ApplyAfterAsync(StageException halt)
    {
        var messages = halt.IsHeldBySlot ? await ApplyAfterHaltAsync() : AppliedLoginMessages();
        if (messages.Count == 0) return null;

        return CombineFailure(halt, string.Concat(messages.Select(line => $"{Environment.NewLine}{line}")));
    }

    private IReadOnlyList<string> AppliedLoginMessages() => declarations.Deployer.AppliedBeforeTheRoll is [_, ..] changes
        ? [$"These changes to logins were applied before the roll, and stay in effect: {string.Join("; ", changes)}."]
        : [];

    /// <returns>Why the logins were not applied, or null if they were.</returns>
    private async Task<string?> TryApplyLoginsAsync()
    {
        try
        {
            await declarations.Deployer.ApplyLoginsAsync(cluster, CheckRemovalsAsync, run.Progress, run.Cancellation);
            return null;
        }
        catch (Exception failure) when (MayPass(failure))
        {
            return failure.Message;
        }

        Task CheckRemovalsAsync(IReadOnlyList<Difference> changes) => removals.RequireForLoginsAsync(cluster, changes, run.Cancellation);
    }

    /// <summary>A refusal by AWS is not tolerated, because AWS would refuse the same call after the roll.</summary>
    private static bool MayPass(Exception failure) => failure.IsRemoteFailure && failure is not RefusedPortException;

    private static StageException CombineFailure(StageException halt, string lines) => halt is RollEndedException { Report: var report }
        ? new RollEndedException(report with { Reason = report.Reason + lines }) { Evidence = halt.Evidence }
        : new StageException(halt.Message + lines, halt.Remedy, halt) { Evidence = halt.Evidence };

    /// <summary>Applies <c>cluster/</c> after the roll has halted. Changes that need the nodes' new configuration are postponed.</summary>
    /// <returns>Lines for the roll's error message that say what was applied and what was postponed.</returns>
    private async Task<IReadOnlyList<string>> ApplyAfterHaltAsync()
    {
        try
        {
            var responds = await cluster.HasFormedAsync(run.Cancellation) && await cluster.WhyAwayAsync(run.Cancellation) is null;
            if (!responds) return AppliedLoginMessages();

            await removals.RequireForDefinitionsAsync(cluster, run.Cancellation);
            return await declarations.ApplyBeforeTheRollAsync(cluster, run.Progress, run.Cancellation);
        }
        catch (Exception failure) when (MayPass(failure))
        {
            var failureMessage = $"The changes in {DeclarationsDeployer.Title} are normally applied even if the roll halts, "
                + $"but that step failed too: {failure.Message}";
            return [.. AppliedLoginMessages(), failureMessage];
        }
    }
}
