using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Rollout;
using Quorum.Rollout.Versions;

namespace Quorum.Operations.Rollback;

/// <summary>
/// Rolls back the last deployment that changed the nodes. The rolled-back changes are recorded, so that later deployments do not apply them
/// again.
/// </summary>
/// <param name="unlisted">The roll to undo, if the history did not have it.</param>
/// <param name="unfinished">The deployment that is recorded as unfinished, if there is one.</param>
internal sealed class RollbackRun(
    ProvisionedCluster cluster, DeploymentRecord record, UnlistedRoll? unlisted, RollbackPlan plan, WorkRecord? unfinished = null)
{
    public Policy Policy => RollPolicies.For(cluster.Context.Settings) with { TakesBack = true };

    public RollbackNotice Notice { get; } = new(record, unfinished);

    public bool IsTargetAmbiguous => Notice.IsTargetAmbiguous && RemainingSlots() is not [];

    /// <summary>Warnings about a limited heap, and about the secure settings that are not rolled back or that leave the nodes.</summary>
    public IEnumerable<string> Warnings =>
    [
        .. HeapWarnings(),
        .. plan.ChangedSecrets.Keys.Select(
            name => $"the secure setting {name} keeps its current value: "
                + $"Rollback never restores an old secret, because an old secret could be compromised"),
        .. plan.AddedSecrets.Keys.Select(name => $"the secure setting {name} was added by the rolled-back deployment, "
            + "so it is removed from the nodes, but not from SSM. It stays off the nodes until you store it again"),
        .. plan.RemovedSecrets.Select(name => $"the secure setting {name} was removed, and the rollback does not restore it"),
    ];

    /// <summary>
    /// The commands that restore the previous values of secure settings: one Keystore command for each setting, then a single Deploy. The
    /// single Deploy makes related settings change together.
    /// </summary>
    public Remedy RestoreSecretsAdvice => SecretsToRestore.Count == 0
        ? Remedy.None
        : $"to get the previous values back: {SecretsToRestore.Aggregate((Remedy)"", CopySecretRemedy)}{Advice.Deploy}";

    private Dictionary<string, long> SecretsToRestore => plan.ChangedSecrets.Except(record.Deployed.SuspectSecrets).ToDictionary();

    private Rejection? Rejection => record.Deployed.NextRejection(removesSecrets: plan.AddedSecrets.Count > 0);

    /// <exception cref="StageException">No deployment is known to have changed the nodes.</exception>
    public static Task<RollbackRun> ReadAsync(ProvisionedCluster cluster, CancellationToken cancellation) => AwsFailures.Explain(
        "The last roll could not be read", "ssm:GetParameter, ecs:Describe*", async () =>
    {
        var (context, site) = (cluster.Context, cluster.Site);
        var (deployed, history) = await context.Deployed.ReadRecordAsync(cancellation);
        if (history.Damage is { } damage) context.Say($"warning: {damage}");

        var unlisted = await new RollbackPoints(cluster).ReadUnlistedRollAsync(deployed, throwIfUnknown: true, cancellation);
        if (unlisted is not null) deployed = HistoryReplay.AfterUnlistedRoll(deployed, unlisted.Point);
        if (deployed.LastChange is not { Revisions.Count: > 0 } change)
            throw new StageException(
                "There is nothing to roll back, because no deployment on record has changed the nodes. "
                    + "Restarts, new certificates and new instances are not rolled back.",
                $"to undo any other change, revert its commit; to see what would then change, run {Advice.Plan}");

        var revisions = new RevisionStore(cluster);
        var services = (await site.Ecs.ReadAsync(site.PresentGoal, cancellation)).Slots;
        var previous = history.ManifestOf(change.Before ?? deployed.Nodes);
        var unfinished = await context.UnfinishedWorkStore.FindDeploymentAsync(cancellation);
        return new RollbackRun(cluster, new(deployed, history), unlisted, new()
        {
            Infra = cluster.Infra,
            Change = change,
            PreviousRevisions = await revisions.ReadAsync(change.Revisions, cancellation),
            CurrentRevisions = await revisions.ReadCurrentAsync(cancellation),
            Services = site.PresentGoal.Slots.Select(slot => slot.Name).Zip(services).ToDictionary(),
            InstanceTypes = await site.InstanceTypesAsync(cancellation),
            StoredSecrets = await context.SecretVersionsAsync(cancellation),
            Tls = await site.Store.ReadTlsAsync(cancellation),

            // The embedded AWS runs a task on this machine's processor, whatever the instance type is.
            PreviousPlatforms = context.Settings.Cloud == CloudKind.Local ? null : previous?[Configuration.PlatformItem],
            AllowsDowngrade = context.Settings.AllowVersions.Contains(KnownVersions.Downgrade),
        }, unfinished);
    });

    /// <summary>Returns the slots that the rollback still has to restart.</summary>
    public List<string> RemainingSlots() => [.. plan.Targets().Except(plan.CurrentRevisions).Select(slot => slot.Key)];

    /// <summary>Says which deployment is rolled back. Says nothing if no slot has that deployment's changes.</summary>
    public IEnumerable<string> Announcement() => RemainingSlots() is [] ? [] : Notice.Lines(UndoneChanges()).Select(Redaction.Shared.Apply);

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
        await run.Work.BeforeWriteAsync(Change.Prepares);
        if (unlisted is not null) await new RollbackPoints(cluster).SaveAsync(unlisted, run.Cancellation);

        var policy = Policy with { EcsAlone = ecsAlone, AutomaticRollback = false };
        return await new RollRecorder(cluster).RecordAsync(
            [HistoryStep()], () => ProvedRoll.RunStepAsync(run, cluster, stage, goal, policy), run.Cancellation);
    }

    private static Remedy CopySecretRemedy(Remedy earlierSteps, KeyValuePair<string, long> secret) =>
        $"{earlierSteps}{Advice.To("Keystore").With("--keystore-setting", secret.Key).With("--keystore-version", secret.Value)}, then ";

    private IEnumerable<string> HeapWarnings()
    {
        if (plan.SlotsWithLimitedHeap.Intersect(RemainingSlots()).ToList() is [_, ..] slots)
            yield return $"the heap of {Words.List(slots)} is limited to half of the instance's memory, because the previous heap "
                + "may not fit the present instance type. To get that heap back, deploy the previous instance type with it";
    }

    private DeploymentStep HistoryStep()
    {
        var changesSlots = RemainingSlots() is not [] || record.Deployed.IsRollingBack;
        var isInHistory = changesSlots || Rejection is not null;
        return new(StepKind.Rollback, isInHistory ? StepState.Begun : StepState.Planned)
        {
            Actions = isInHistory ? [$"rollback of {Notice.DeploymentName}"] : null,
            Changes = changesSlots ? [.. UndoneChanges().Select(change => change.Reversed())] : null,
            Rejection = Rejection,
            RejectedSecrets = plan.AddedSecrets,
            SuspectSecrets = plan.Change.Secrets.IntersectBy(SecretsToRestore.Keys, secret => secret.Key).ToDictionary(),
        };
    }

    /// <summary>Lists the changes of the deployment that the rollback undoes.</summary>
    private IEnumerable<Difference> UndoneChanges()
    {
        var rejection = record.Deployed.IsRollingBack ? record.Deployed.Rejections[^1] : Rejection;
        var (good, bad) = (record.History.ManifestOf(rejection?.Good), record.History.ManifestOf(rejection?.Bad));
        var settings = good is null || bad is null ? [] : NodeItems.ReversibleChanges(good, bad);
        return settings.Concat(Manifest.Empty.ChangesTo(Manifest.OfSecrets(plan.AddedSecrets)));
    }
}
