using Quorum.Clients.Aws;
using Quorum.Clients.Changes;
using Quorum.Cluster.Deployments;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Pipeline;
using Quorum.Roll.Points;
using Quorum.Rollout;
using Quorum.Rollout.Versions;
using Quorum.Running;
using Quorum.Settings;

namespace Quorum.Roll.Back;

/// <summary>
/// Rolls back the last deployment that changed the nodes. The rolled-back changes are recorded, so that later deployments do not apply them
/// again.
/// </summary>
internal sealed class RollbackRun(ProvisionedCluster cluster, RollbackPlan plan)
{
    public Policy Policy => RollPolicies.For(cluster.Context.Settings) with { TakesBack = true };

    /// <summary>The display name of the deployment that is rolled back.</summary>
    public string Subject => plan.Point.Number is { } number ? $"deployment {number}" : "the last roll";

    /// <summary>Warnings about the secure settings that are not rolled back, or that are removed from the nodes.</summary>
    public IEnumerable<string> Warnings =>
    [
        .. plan.ChangedSecrets.Keys.Select(
            name => $"the secure setting {name} keeps its current value: "
                + $"Rollback never restores an old secret, because an old secret could be compromised"),
        .. plan.AddedSecrets.Keys.Select(name => $"the secure setting {name} was added by the rolled-back deployment, "
            + "so it is removed from the nodes (but not from SSM) until you store it again with the Keystore target and deploy"),
        .. plan.RemovedSecrets.Select(name => $"the secure setting {name} was removed, and the rollback does not restore it"),
    ];

    /// <summary>
    /// The commands that restore the previous values of secure settings: one Keystore command for each setting, then a single Deploy. The
    /// single Deploy makes related settings change together.
    /// </summary>
    public Remedy RestoreSecretsAdvice => plan.ChangedSecrets.Count == 0
        ? Remedy.None
        : $"to get the previous values back: {plan.ChangedSecrets.Aggregate((Remedy)"", Copying)}{Advice.Deploy}";

    /// <exception cref="StageException">No deployment is known to have changed the nodes.</exception>
    public static Task<RollbackRun> ReadAsync(ProvisionedCluster cluster, CancellationToken cancellation) => AwsFailures.Explain(
        "The last roll could not be read", "ssm:GetParameter, ecs:Describe*", async () =>
    {
        var (context, site) = (cluster.Context, cluster.Site);
        var (deployed, history) = await context.Deployed.ReadRecordAsync(cancellation);
        if (history.Damage is { } damage) context.Say($"warning: {damage}");

        var point = await new RollbackPoints(cluster).FindAsync(history, cancellation) ?? throw new StageException(
            "There is nothing to roll back, because no deployment on record has changed the nodes. "
                + "Restarts, new certificates and new instances are not rolled back.",
            $"to see what is running and what would change, run {Advice.Plan}");

        var revisions = new RevisionStore(cluster);
        var services = (await site.Ecs.ReadAsync(site.Present, cancellation)).Slots;
        var previous = history.ManifestOf(deployed.Nodes?.Roll == point.Roll ? deployed.FormerNodes : deployed.Nodes);
        return new RollbackRun(cluster, new()
        {
            Infra = cluster.Infra,
            Point = point,
            Previous = await revisions.ReadAsync(point.Revisions, cancellation),
            Present = await revisions.PresentAsync(cancellation),
            Services = site.Present.Slots.Select(slot => slot.Name).Zip(services).ToDictionary(),
            InstanceTypes = await site.TypesAsync(cancellation),
            StoredSecrets = await context.StoredSecretsAsync(cancellation),
            Tls = await site.Store.ReadTlsAsync(cancellation),

            // The embedded AWS runs a task on this machine's processor, whatever the instance type is.
            PreviousPlatforms = context.Settings.Cloud == CloudKind.Local ? null : previous?[Configuration.Platform],
            AllowsDowngrade = context.Settings.AllowVersions.Contains(KnownVersions.Downgrade),
        });
    });

    /// <summary>Returns the slots that the rollback still has to restart.</summary>
    public List<string> SlotsLeft() => [.. plan.Targets().Except(plan.Present).Select(slot => slot.Key)];

    /// <inheritdoc cref="RevisionStore.GoalAsync"/>
    public Task<Goal> GoalAsync(bool register, CancellationToken cancellation)
    {
        var targets = plan.Targets();
        var slots =
            from slot in cluster.PresentGoal.Slots
            let service = plan.Services[slot.Name]
            where service.Exists || targets.ContainsKey(slot.Name)
            select slot with { Roles = service.Roles ?? slot.Roles, Version = service.Version };
        return new RevisionStore(cluster).GoalAsync(new(cluster.Infra.ClusterName, slots), targets, register, cancellation);
    }

    /// <param name="stage">The stage name for the outcome.</param>
    public async Task<StageRun<RolledCluster>> RunAsync(CommandRun run, string stage, bool ecsAlone)
    {
        var goal = await GoalAsync(register: true, run.Cancellation);

        // Record the Rollback as in progress before marking the deployment as faulty. If this process dies in between or later, Status can
        // then report that the Rollback is unfinished.
        await run.Work.BeforeAsync(Change.Prepares);
        await run.Context.Deployed.ChangeAsync(Rejecting, run.Cancellation);
        foreach (var change in run.Context.Deployed.Entry?.Changes ?? []) run.Output.Say(change);

        var policy = Policy with { EcsAlone = ecsAlone, AutomaticRollback = false };
        var rolled = await new ProvedRoll(run.Context, cluster).RunAsync(stage, goal, policy, run.Progress, run.Cancellation);
        await new NodeJournal(cluster).FinishAsync(now => now.WithFinishedRoll(), rolled.Value, run.Cancellation);
        return rolled;
    }

    private static Remedy Copying(Remedy before, KeyValuePair<string, long> secret) =>
        $"{before}{Advice.To("Keystore").With("--keystore-setting", secret.Key).With("--keystore-version", secret.Value)}, then ";

    private DeploymentRecord Rejecting(DeploymentRecord now)
    {
        var next = now.WithRollback(plan.Point, plan.AddedSecrets);
        var rejected = next.Deployed.Rejected == now.Deployed.Rejected ? null : next.History.ManifestOf(next.Deployed.Rejected);
        if (rejected is null && SlotsLeft() is []) return next;

        var changes = next.History.ManifestOf(next.Deployed.Nodes) is { } good ? rejected?.Describe(good) : null;
        var secrets = Manifest.OfSecrets(plan.AddedSecrets).Describe(Manifest.Empty);
        return next.Listing([$"rollback of {Subject}", .. changes ?? [], .. secrets]);
    }
}
