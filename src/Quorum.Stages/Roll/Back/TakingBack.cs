using Quorum.Certificates;
using Quorum.Clients.Changes;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.Pipeline;
using Quorum.Rollout;
using Quorum.Running;

namespace Quorum.Roll.Back;

/// <summary>Takes every slot to its last good revision, and notes what was rejected, so that no deployment brings it back.</summary>
internal sealed class TakingBack(CommandRun run, ProvisionedCluster cluster)
{
    public Policy Policy => RollPolicies.For(run.Settings) with { TakesBack = true };

    /// <param name="register">Registers a copy of a revision that somebody has deregistered.</param>
    public async Task<Goal> GoalAsync(bool register)
    {
        var earlier = await new EarlierGoal(cluster.Site, run.Context.EcsCluster, run.Settings).ReadAsync(run.Cancellation);
        await cluster.Renewal(run.Progress).RequireValidAsync(earlier, run.Cancellation);
        await RequireSecureSettingsAsync(earlier);
        return await cluster.Site.WithActiveRevisionsAsync(earlier, register, run.Cancellation);
    }

    /// <param name="stage">The name that the outcome gets.</param>
    public async Task<StageRun<RolledCluster>> RunAsync(string stage, bool ecsAlone)
    {
        var goal = await GoalAsync(register: true);
        var last = await cluster.Site.Store.ReadRecordAsync(cluster.PresentGoal, run.Cancellation);

        // The next note holds later deployments back. If the runner dies after it, Status must know of the rollback.
        await run.Work.BeforeAsync(Change.Prepares);
        await run.Context.Deployed.NoteRollbackAsync(last?.RollId, run.Cancellation);

        var policy = Policy with { EcsAlone = ecsAlone, AutomaticRollback = false };
        var rolled = await new ProvedRoll(run.Context, cluster).RunAsync(stage, goal, policy, run.Progress, run.Cancellation);
        await run.Context.Deployed.NoteRolledBackAsync(run.Cancellation);
        return rolled;
    }

    private async Task RequireSecureSettingsAsync(Goal earlier)
    {
        var needed = await cluster.Site.SecureSettingsOfAsync(earlier, run.Cancellation);
        if (needed.Count == 0) return;

        var keystore = cluster.Secrets.Names.Keystore;
        var stored = await cluster.Secrets.Store.NamesAsync(keystore, run.Cancellation);
        var missing = needed.Where(setting => !stored.Contains($"{keystore}/{setting}")).ToList();
        if (missing.Count == 0) return;

        var store = Advice.To("Keystore").With("--keystore-setting", missing[0]).With("--keystore-file", "FILE");
        throw new StageException(
            $"No slot was touched, because the earlier revision cannot start without deleted secure settings: {Words.List(missing)}.",
            $"store each one again with {store}, then {Advice.Again}\nor revert the change in the repository, then {Advice.Deploy}");
    }
}
