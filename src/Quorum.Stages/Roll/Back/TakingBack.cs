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

/// <summary>Takes back the last deployment that changed the nodes, and notes what was rejected, so that none brings it back.</summary>
internal sealed class TakingBack(ProvisionedCluster cluster, RollbackPlan plan)
{
    public Policy Policy => RollPolicies.For(cluster.Context.Settings) with { TakesBack = true };

    /// <summary>Names the deployment that is taken back.</summary>
    public string Subject => plan.Point.Number is { } number ? $"deployment {number}" : "the last roll";

    /// <summary>Says which secure settings do not go back, and which leave the nodes.</summary>
    public IEnumerable<string> Warnings =>
    [
        .. plan.ChangedSecrets.Keys.Select(name => $"the secure setting {name} keeps today's value, because a former one may have leaked"),
        .. plan.AddedSecrets.Keys.Select(name => $"the secure setting {name} stays off the nodes until you store it again"),
        .. plan.RemovedSecrets.Select(name => $"the secure setting {name} was removed, and does not come back"),
    ];

    /// <summary>Copies the former values back. Some settings work only in pairs, so the one deployment comes last.</summary>
    public Remedy CopyingBack => plan.ChangedSecrets.Count == 0
        ? Remedy.None
        : $"to get the former values back: {plan.ChangedSecrets.Aggregate((Remedy)"", Copying)}{Advice.Deploy}";

    /// <exception cref="StageException">No deployment is known to have changed the nodes.</exception>
    public static Task<TakingBack> ReadAsync(ProvisionedCluster cluster, CancellationToken cancellation) => AwsFailures.Explain(
        "The last roll could not be read", "ssm:GetParameter, ecs:Describe*", async () =>
    {
        var (context, site) = (cluster.Context, cluster.Site);
        var (deployed, history) = await context.Deployed.ReadRecordAsync(cancellation);
        if (history.Damage is { } damage) context.Say($"warning: {damage}");

        var point = await new RollbackPoints(cluster).FindAsync(history, cancellation) ?? throw new StageException(
            "There is no roll to take back, because no deployment on record has changed the nodes. "
                + "Restarts, new certificates and new instances are not taken back.",
            $"{Advice.Plan} shows what runs and what would change");

        var revisions = new RevisionStore(cluster);
        var services = (await site.Ecs.ReadAsync(site.Present, cancellation)).Slots;
        var former = history.ManifestOf(deployed.Nodes?.Roll == point.Roll ? deployed.FormerNodes : deployed.Nodes);
        return new TakingBack(cluster, new()
        {
            Infra = cluster.Infra,
            Point = point,
            Former = await revisions.ReadAsync(point.Revisions, cancellation),
            Present = await revisions.PresentAsync(cancellation),
            Services = site.Present.Slots.Select(slot => slot.Name).Zip(services).ToDictionary(),
            InstanceTypes = await site.TypesAsync(cancellation),
            StoredSecrets = await context.StoredSecretsAsync(cancellation),
            Tls = await site.Store.ReadTlsAsync(cancellation),

            // The embedded AWS runs a task on this machine's processor, whatever the instance type is.
            FormerPlatforms = context.Settings.Cloud == CloudKind.Local ? null : former?[Configuration.Platform],
            AllowsDowngrade = context.Settings.AllowVersions.Contains(KnownVersions.Downgrade),
        });
    });

    /// <summary>Returns the slots that the rollback has still to restart.</summary>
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

    /// <param name="stage">The name that the outcome gets.</param>
    public async Task<StageRun<RolledCluster>> RunAsync(CommandRun run, string stage, bool ecsAlone)
    {
        var goal = await GoalAsync(register: true, run.Cancellation);

        // The next note holds later deployments back. If the runner dies after it, Status must know of the rollback.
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
