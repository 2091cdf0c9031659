using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Images.Kibana;
using Quorum.Features.Kibana;
using Quorum.Features.Retentions;
using Quorum.Features.Secrets;
using Quorum.Features.Snapshots;
using Quorum.Features.Status;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Operations.Roll;
using Quorum.Operations.Rollback;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Rollout;

namespace Quorum.Pipeline.RollService;

/// <summary>The steps of one run of <c>RollService</c>: before the roll, the roll, and after the roll.</summary>
/// <param name="cluster">The cluster as it is before slots are removed.</param>
internal sealed class ServiceRoll(CommandRun run, string stage, ProvisionedCluster cluster, PushedImage image, RemovalGuard removals)
{
    private readonly GuardedRun _guarded = new(run) { RemovalGuard = removals };
    private readonly QuorumUsers _users = new(cluster, run.Progress);
    private readonly List<GoverningChange> _withheldPolicies = [];

    public async Task<StageOutcome> RunAsync()
    {
        var (revertNotice, (outcome, rolled)) = await PrepareAndRollAsync();
        outcome = await SetUpNewClusterAsync(outcome);
        outcome = await AfterRollAsync(rolled, ApplyDefinitionsAsync(outcome));

        // These two steps change slots again. If one of them fails, the roll is not done.
        (outcome, var finalCluster) = await RemoveLeavingSlotsAsync(outcome);
        (outcome, rolled) = await new SpotRoll(run, finalCluster).ReplaceSpotInstancesAsync(outcome, rolled);

        outcome = await AfterRollAsync(rolled, UpdateKibanaAndKeystoreAsync(finalCluster, outcome));
        outcome = await AdviseAsync(finalCluster, outcome);

        run.Results.Cluster.Updated = finalCluster;
        run.Results.Roll.Last = rolled;
        return RemovalGuard.WithRevertNotice(outcome, revertNotice);
    }

    /// <summary>
    /// Runs the steps up to the end of the roll. A failure here halts the deployment, and the error says which changes in <c>cluster/</c>
    /// were applied nevertheless.
    /// </summary>
    private async Task<(string? RevertNotice, StageRun<RolledCluster> Roll)> PrepareAndRollAsync()
    {
        var earlyDeclarations = new EarlyDeclarations(run, cluster, _guarded.Declarations, removals);
        try
        {
            var revertNotice = await CheckBeforeRollAsync();
            await earlyDeclarations.ApplyLoginsAsync();
            return (revertNotice, await SnapshotAndRollAsync());
        }
        catch (StageException halt) when (halt.InnerException is not OutOfTimeException)
        {
            if (await earlyDeclarations.ApplyAfterAsync(halt) is { } haltWithChanges) throw haltWithChanges;

            throw;
        }
    }

    /// <summary>Runs steps that need the updated nodes. After a failure here the roll is still done, so the smoke test runs.</summary>
    private static async Task<StageOutcome> AfterRollAsync(RolledCluster rolled, Task<StageOutcome> steps)
    {
        try
        {
            return await steps;
        }
        catch (Exception failure) when (failure.IsClusterFailure)
        {
            throw new AfterRollException(failure) { Evidence = rolled };
        }
    }

    /// <summary>Runs every check that is possible before a slot changes.</summary>
    /// <returns>A notice that this deployment undoes a newer one, or null.</returns>
    private async Task<string?> CheckBeforeRollAsync()
    {
        if (await IndexRebuild.IsAnyRecordedAsync(run)) await IndexRebuild.EndInterruptedAsync(run);
        await AllGuards.RequireAsync(_guarded, GuardPoint.Rolling);
        var revertNotice = await removals.DescribeRevertAsync(run.Cancellation);
        await _users.TryEnsureBeforeRollAsync(run.Cancellation);
        await AllGuards.RequireAsync(_guarded, GuardPoint.FirstStop);
        return revertNotice;
    }

    /// <summary>Takes a snapshot if this is an upgrade, renews the certificates that are due, and rolls.</summary>
    private async Task<StageRun<RolledCluster>> SnapshotAndRollAsync()
    {
        var next = await NextDeployment.ReadAsync(run.Context, image.Tag, [.. PlannedNode.Of(cluster.Infra.Slots)], run.Cancellation);
        var snapshot = next.IsHeldBack ? [] : await new UpgradeSnapshot(run.Context, cluster).TakeAsync(run.Progress, run.Cancellation);
        var renewal = await cluster.Renewal(run.Progress).RenewWhatIsDueAsync(run.Settings.ClientsRestarted, run.Cancellation);
        var (outcome, rolled) = next.IsHeldBack
            ? await RollDuringRollbackAsync(new(next, cluster))
            : await new RollRecorder(cluster).RecordAsync(next, RollAsync, run.Cancellation);
        return new(_guarded.AddTo(renewal.AddTo(outcome)).With([.. snapshot]), rolled);
    }

    private async Task<StageRun<RolledCluster>> RollDuringRollbackAsync(RollbackInEffect rollback)
    {
        var rolled = await rollback.RollAsync(run, stage);
        if (await run.Context.DeployedImages.SingleAsync(run.Cancellation) is var (deployedImage, version))
            run.Results.Images.RolledBack = new(deployedImage, version);
        return rolled;
    }

    private async Task<StageRun<RolledCluster>> RollAsync()
    {
        var roll = new ProvedRoll(run.Context, cluster);
        var types = new NewInstanceTypes(run.Context, cluster);
        var resizedSlots = await types.FindSlotsToResizeAsync(run.Cancellation);
        if (await types.CanBeSingleRollAsync(resizedSlots, image, run.Cancellation))
            return await roll.RunAsync(stage, await ResizeGoalAsync(), RollPolicies.For(run.Settings), run.Progress, run.Cancellation);

        var goal = await cluster.Site.GoalAsync(image, run.Settings.ElasticsearchVersion, register: true, run.Cancellation);
        var shape = new ShapeChange(run.Context, cluster).TargetShape(goal);
        return await roll.ReshapeAsync(stage, shape, FollowUpGoalsAsync(), run.Progress, run.Cancellation);

        async IAsyncEnumerable<Goal> FollowUpGoalsAsync()
        {
            if (resizedSlots.Count > 0) yield return await ResizeGoalAsync();
        }

        Task<Goal> ResizeGoalAsync()
        {
            foreach (var resizeLine in NewInstanceTypes.Describe(resizedSlots)) run.Progress.Report(new("reshape", resizeLine));

            return types.GoalAsync(resizedSlots, image, run.Cancellation);
        }
    }

    /// <summary>Creates Quorum's users and snapshot repositories. A new cluster can get them only once its nodes are running.</summary>
    private async Task<StageOutcome> SetUpNewClusterAsync(StageOutcome outcome)
    {
        await _users.TryEnsureAsync(run.Cancellation);

        var facts = new List<KeyValuePair<string, string>>();
        foreach (var snapshots in await cluster.RepositoriesAsync(ClusterUse.Deploy, run.Cancellation))
        {
            var setUp = new RepositorySetUp(snapshots, run.Context.Clock, isLocal: run.Settings.Cloud == CloudKind.Local);
            facts.Add(await setUp.RunAsync(run.Progress, run.Cancellation));
            outcome = outcome.Warn(snapshots.Unwritten.Where(each => each.IsHold).Select(hold => hold.HoldWarning(run.Settings.Consent)));
            _withheldPolicies.AddRange(snapshots.Unwritten.Where(each => !each.IsHold));
        }

        var bucket = await BackupCheck.ReadAsync(run.Context.Aws, run.Settings, cluster.Infra, run.Cancellation);
        if (bucket.Error is { } bucketError) facts.Add(new(StageOutcome.Warning, $"{bucketError}; see {Advice.Verify}"));
        return outcome.With([.. facts]);
    }

    private async Task<StageOutcome> ApplyDefinitionsAsync(StageOutcome outcome)
    {
        outcome = await _users.RequireAsync(outcome, run.Cancellation);
        await removals.RequireForDefinitionsAsync(cluster, run.Cancellation);
        outcome = await _guarded.Declarations.ApplyAsync(cluster, outcome, run.Progress, run.Cancellation);
        return outcome.WithProblems(_guarded.Declarations.Deployer.DescribeWithheld(_withheldPolicies));
    }

    private async Task<StageRun<ProvisionedCluster>> RemoveLeavingSlotsAsync(StageOutcome outcome)
    {
        if (!LeavingSlots.IsRemovalPending(cluster.Infra)) return new(outcome, cluster);

        var update = await new LeavingSlots(run.Context).RemoveAsync(cluster, run.Progress, run.Cancellation);
        return new(outcome.WithProblems(update.Outcome.Undone), new(run.Context, update.Outputs));
    }

    private async Task<StageOutcome> UpdateKibanaAndKeystoreAsync(ProvisionedCluster finalCluster, StageOutcome outcome)
    {
        outcome = await DeployKibanaAsync(finalCluster, outcome);
        return await new KeystoreCleanup(finalCluster).DeleteRemovedAsync(outcome, run.Cancellation);
    }

    private async Task<StageOutcome> DeployKibanaAsync(ProvisionedCluster finalCluster, StageOutcome outcome)
    {
        var kibana = finalCluster.Kibana;
        if (kibana is null || image.Kibana is null) return outcome;
        if (run.Results.Images.RolledBack is { } rolledBack && rolledBack.Version != run.Settings.ElasticsearchVersion)
            return outcome.Warn($"Kibana was not updated, because the nodes were rolled back to version {rolledBack.Version}");

        await run.Context.Journal.BeginKibanaAsync(run.Context.Desired.Kibana, run.Cancellation);
        var task = KibanaTask.Of(image.Kibana.ByDigest, run.Settings);
        var deployed = await kibana.DeployAsync(task, run.Progress, run.Cancellation);
        await run.Context.Deployed.FinishAsync(StepKind.Kibana, run.Cancellation);
        return outcome.WithKibana(deployed);
    }

    private async Task<StageOutcome> AdviseAsync(ProvisionedCluster finalCluster, StageOutcome outcome)
    {
        var oldInstancesNote = await finalCluster.Site.DescribeOldInstancesAsync(run.Cancellation);
        var keptVolumesNote = LeavingSlots.HowToDeleteVolumes(finalCluster.Infra);
        return outcome.Advising(oldInstancesNote).Advising(keptVolumesNote);
    }
}
