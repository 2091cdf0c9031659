using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.History;
using Quorum.Infra.Config;
using Quorum.Operations.Roll;
using Quorum.Rollout;

namespace Quorum.Operations.Rollback;

/// <summary>
/// Builds a roll's target state from the task definition revisions that the slots run now, so that no change from the checkout reaches the
/// nodes.
/// </summary>
internal sealed class RunningRevisions(ProvisionedCluster cluster)
{
    private readonly RevisionStore _revisions = new(cluster);

    private DeployedStore Store => cluster.Context.Deployed;

    /// <summary>
    /// Gives rolled-back nodes the latest certificates and secure settings from SSM, in a rolling restart. Their image and all other
    /// settings stay the same.
    /// </summary>
    public async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, string stage)
    {
        var goal = await KeepRollbackAsync(await RenewedGoalAsync(run.Cancellation), run.Cancellation);
        return await new RollRecorder(cluster).RecordAsync(
            [new(StepKind.Nodes, StepState.Planned) { KeepsEarlier = true }],
            () => ProvedRoll.RunStepAsync(run, cluster, stage, goal),
            run.Cancellation);
    }

    /// <summary>Returns the target state in which the tasks of the given slots fit their declared instance type.</summary>
    public async Task<Goal> ResizedGoalAsync(IReadOnlyList<SlotSpec> slots, CancellationToken cancellation)
    {
        var targets = await _revisions.ReadCurrentAsync(cancellation);
        foreach (var slot in slots) targets[slot.Name] = targets[slot.Name].ResizedFor(slot);

        var withServices = cluster.PresentGoal.Slots.Where(slot => targets.ContainsKey(slot.Name));
        return await _revisions.GoalAsync(new(cluster.Infra.ClusterName, withServices), targets, register: true, cancellation);
    }

    /// <summary>Returns the target state for a roll that gives the current certificates to every slot that has an ECS service.</summary>
    public async Task<Goal> RenewedGoalAsync(CancellationToken cancellation)
    {
        var expiryDates = await cluster.Certificates.ReadAsync(cancellation);
        var currentRevisions = await _revisions.ReadCurrentAsync(cancellation);

        // Finish a certificate renewal that was interrupted, even if no certificate is due any more. A renewal puts a timestamp label on
        // each slot's task definition, so it has begun if any slot has the latest timestamp.
        var hasRenewalBegun = currentRevisions.Values.Any(revision => revision.RenewalLabel == expiryDates?.State.Renewal);
        var renewal = hasRenewalBegun || expiryDates is { AreNodesDue: true } ? expiryDates?.State.Renewal : null;
        var renewedRevisions = expiryDates is null
            ? []
            : await cluster.Site.WithPresentCertificatesAsync(expiryDates.State, cancellation, renewal);
        var slots =
            from slot in cluster.PresentGoal.Slots
            where currentRevisions.ContainsKey(slot.Name)
            let current = currentRevisions[slot.Name]
            select slot with
            {
                Target = renewedRevisions.GetValueOrDefault(slot.Name, current.Definition.TaskDefinitionArn),
                Version = current.Version
            };
        return new(cluster.Infra.ClusterName, slots);
    }

    /// <summary>
    /// Prevents a planned roll from undoing an earlier Rollback. The returned goal updates certificates and secure settings, but keeps the
    /// image and configuration that each slot runs now.
    /// </summary>
    public async Task<Goal> KeepRollbackAsync(Goal goal, CancellationToken cancellation)
    {
        if ((await Store.ReadAsync(cancellation)).Rejected is null) return goal;

        var rejected = await RejectSecretsAsync(cancellation);
        var secrets = (await cluster.Context.SecretVersionsAsync(cancellation)).Except(rejected).ToList();
        var currentRevisions = await _revisions.ReadCurrentAsync(cancellation);
        var targetRevisions = await _revisions.ReadAsync(RevisionStore.TargetsOf(goal), cancellation);
        var targets = new Dictionary<string, Revision>();
        foreach (var (slot, target) in targetRevisions)
        {
            var current = currentRevisions.GetValueOrDefault(slot, target);
            if (target.MemoryMiB < current.MemoryMiB) current = current.WithHeapFor(await SmallestTypeAsync(slot, cancellation));
            targets[slot] = current.AdaptTo(target).WithSecrets(secrets, cluster.Infra);
        }

        return await _revisions.GoalAsync(goal, targets, register: true, cancellation);
    }

    /// <summary>Records and returns the secure settings that the rollback in effect has removed from the nodes.</summary>
    public async Task<IReadOnlyDictionary<string, long>> RejectSecretsAsync(CancellationToken cancellation)
    {
        var rejected = await RejectedSecretsAsync(cancellation);
        await cluster.Context.Journal.RejectSecretsAsync(rejected, cancellation);
        return rejected;
    }

    /// <summary>Returns the secure settings that would be added, changed or removed on each slot while a rollback is in effect.</summary>
    public async Task<ILookup<string, string>> ChangedSecretsAsync(CancellationToken cancellation)
    {
        var stored = await cluster.Context.SecretVersionsAsync(cancellation);
        var wanted = Manifest.OfSecrets(stored.Except(await RejectedSecretsAsync(cancellation)));
        var changes =
            from slot in await _revisions.ReadCurrentAsync(cancellation)
            from change in Manifest.OfSecrets(slot.Value.Secrets).ChangesTo(wanted)
            select (Slot: slot.Key, change.Item.Name);
        return changes.ToLookup(change => change.Slot, change => change.Name);
    }

    private Task<string> SmallestTypeAsync(string slot, CancellationToken cancellation) => AwsFailures.Explain(
        "The slots' instances could not be read", "ecs:Describe*, ecs:List*", async () =>
    {
        var presentTypes = (await cluster.Site.InstanceTypesAsync(cancellation))[slot];
        return TaskDefinitionSpec.Smallest([cluster.Infra.Slots.Single(each => each.Name == slot).InstanceType, .. presentTypes]);
    });

    /// <summary>
    /// Returns the secure settings that the rolled-back deployment had added. Quorum 1.3.0 did not record these settings. After a rollback
    /// by that release, they are derived from the task definition revisions recorded for the last roll.
    /// </summary>
    private Task<IReadOnlyDictionary<string, long>> RejectedSecretsAsync(CancellationToken cancellation) => AwsFailures.Explain(
        "The last roll could not be read", "ssm:GetParameter", async () =>
    {
        if ((await Store.ReadAsync(cancellation)).RejectedSecrets is { } recorded) return recorded;

        var roll = await cluster.Site.Store.ReadRecordAsync(cluster.PresentGoal, cancellation);
        var slot = roll?.Previous.FirstOrDefault(previous => previous?.Found is not null);
        if (slot is null) return new Dictionary<string, long>();

        var revisionPair = await _revisions.ReadAsync([new("good", slot.TaskDefinition), new("bad", slot.Found!)], cancellation);
        var added = revisionPair.Count < 2
            ? []
            : revisionPair["bad"].Secrets.ExceptBy(revisionPair["good"].Secrets.Keys, secret => secret.Key);
        return added.ToDictionary();
    });
}
