using Quorum.Certificates;
using Quorum.Cluster;
using Quorum.Cluster.Deployments;
using Quorum.Declarations.Deploying;
using Quorum.Deploy.Guards;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.History;
using Quorum.Images;
using Quorum.Images.Kibana;
using Quorum.Kibana;
using Quorum.Local;
using Quorum.Pipeline;
using Quorum.Provisioning;
using Quorum.Registry;
using Quorum.Roll;
using Quorum.Roll.Back;
using Quorum.Rollout;
using Quorum.Running;
using Quorum.Running.Unfinished;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Quorum.Snapshots;
using Quorum.Status;
using Quorum.Verification;

namespace Quorum.Deploy;

/// <summary>
/// Restarts the nodes with the new image, and adds or removes slots to match the profile. Test writes verify that no acknowledged write is
/// lost. Running the command again resumes an interrupted roll.
/// </summary>
/// <param name="Confirm">The value of <c>--confirm</c>. Passing the cluster's name lets an outdated checkout undo newer
/// deployments.</param>
internal sealed record RollServiceCommand(string? Confirm = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override bool RestartsNodes => true;

    public override string DeployTarget => Name;

    /// <summary>
    /// Decides how to handle an interrupted rollback. If the checkout still has the configuration that was being rolled back, the
    /// deployment finishes the rollback. Otherwise the rollback is abandoned.
    /// </summary>
    public override async Task<WorkHandling> HandleUnfinishedWorkAsync(CommandRun run, WorkRecord earlier)
    {
        if (earlier.Command == Advice.Rollback.Target)
        {
            var tag = await run.Image.TagAsync(run.Cancellation);
            var next = await NextDeployment.ReadAsync(run.Context, tag, run.Cancellation);
            if (next.IsHeldBack) return WorkHandling.Resumes;

            // The checkout has the faulty configuration, but Rollback was killed before it marked that configuration as faulty. Deploy
            // would therefore reapply it, so require the user to rerun Rollback first.
            if (next.RollbackWouldReject) return WorkHandling.IsRefused;
        }

        return await base.HandleUnfinishedWorkAsync(run, earlier);
    }

    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var image = run.Results.Pushed ?? throw RunResults.SkippedTargetError(Advice.To("PushToEcr"));
        var users = new QuorumUsers(cluster, run.Progress);
        var certificates = cluster.Renewal(run.Progress);
        var removals = new RemovalGuard(run.Context, Confirm) { SkipsTheStack = run.Results.Infra is null };
        var guarded = new GuardedRun(run) { RemovalGuard = removals };
        var declarations = guarded.Declarations;
        var earlyDeclarations = new EarlyDeclarations(run, cluster, declarations, removals);

        // Run every check that is possible before any slot is changed.
        await earlyDeclarations.ApplyIfHaltedAsync(AllGuards.RequireAsync(guarded, GuardPoint.Rolling));
        var revertNotice = await removals.DescribeRevertAsync(run.Cancellation);
        await users.TryEnsureBeforeRollAsync(run.Cancellation);
        await AllGuards.RequireAsync(guarded, GuardPoint.FirstStop);
        await earlyDeclarations.ApplyLoginsAsync();

        // Take a snapshot if this is an upgrade, then roll.
        var next = await NextDeployment.ReadAsync(run.Context, image.Tag, [.. PlannedNode.Of(cluster.Infra.Slots)], run.Cancellation);
        var upgrade = new UpgradeSnapshot(run.Context, cluster);
        var snapshot = next.IsHeldBack ? [] : await earlyDeclarations.ApplyIfHaltedAsync(upgrade.TakeAsync(run.Progress, run.Cancellation));
        var renewalResult = await earlyDeclarations.ApplyIfHaltedAsync(
            certificates.RenewWhatIsDueAsync(run.Settings.ClientsRestarted, run.Cancellation));
        var rollTask = next.IsHeldBack
            ? RollDuringRollbackAsync(run, new(next, cluster))
            : new RollRecorder(cluster).RecordAsync(next, () => RollAsync(run, cluster, image), run.Cancellation);
        var (outcome, rolled) = await earlyDeclarations.ApplyIfHaltedAsync(rollTask);
        outcome = renewalResult.AddTo(outcome);

        // A new cluster's users and snapshot repositories can be set up only now that its nodes are running.
        await users.TryEnsureAsync(run.Cancellation);
        outcome = guarded.AddTo(outcome).With([.. snapshot, .. await SetUpSnapshotsAsync(run, cluster)]);

        // The remaining steps need the updated nodes.
        outcome = await WrapPostRollFailureAsync(rolled, users.RequireAsync(outcome, run.Cancellation));
        outcome = await WrapPostRollFailureAsync(rolled, ApplyDeclarationsAsync(outcome));
        var finalCluster = await RemoveLeavingSlotsAsync(run, cluster);
        (outcome, rolled) = await new SpotRoll(run, finalCluster).ReplaceSpotInstancesAsync(outcome, rolled);
        outcome = await WrapPostRollFailureAsync(rolled, DeployKibanaAsync(run, finalCluster, image, outcome));
        outcome = await WrapPostRollFailureAsync(rolled, new KeystoreCleanup(finalCluster).DeleteRemovedAsync(outcome, run.Cancellation));
        outcome = await AdviseAsync(run, finalCluster, outcome);

        run.Results.Store(new ReshapedCluster(finalCluster));
        run.Results.Store(rolled with { After = finalCluster });
        return WithRevertNotice(outcome, revertNotice);

        async Task<StageOutcome> ApplyDeclarationsAsync(StageOutcome currentOutcome)
        {
            await removals.RequireForDefinitionsAsync(cluster, run.Cancellation);
            return await declarations.ApplyAsync(cluster, currentOutcome, run.Progress, run.Cancellation);
        }
    }

    private static async Task<List<KeyValuePair<string, string>>> SetUpSnapshotsAsync(CommandRun run, ProvisionedCluster cluster)
    {
        var facts = new List<KeyValuePair<string, string>>();
        foreach (var snapshots in await cluster.RepositoriesAsync(ClusterUse.Deploy, run.Cancellation))
        {
            var setUp = new RepositorySetUp(snapshots, run.Context.Clock, isLocal: run.Settings.Cloud == CloudKind.Local);
            facts.Add(await setUp.RunAsync(run.Progress, run.Cancellation));
        }

        var bucket = await BackupCheck.ReadAsync(run.Context.Aws, run.Settings, cluster.Infra, run.Cancellation);
        if (bucket.Error is { } bucketError) facts.Add(new(StageOutcome.Warning, $"{bucketError}; see {Advice.Verify}"));
        return facts;
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var context = run.Context;
        var skipsTheStack = run.Results.Of<IReadOnlyList<InfraChange>>() is null;
        var removals = new RemovalGuard(context, Confirm) { IsPreview = true, SkipsTheStack = skipsTheStack };
        var guarded = new GuardedRun(run) { IsPreview = true, RemovalGuard = removals };

        // Validate the files in cluster/ even if the embedded AWS is down.
        ClusterDeclarations.Read(run.Settings);
        if (await context.IsLocalCloudDownAsync(run.Cancellation))
            return StageOutcome.Planned(
                Name, $"would roll every slot whose task definition is out of date ({LocalUpCommand.NotRunningMessage})");

        await AllGuards.RequireAsync(guarded, GuardPoint.Rolling);
        await AllGuards.RequireAsync(guarded, GuardPoint.FirstStop);

        var (text, hasSteps, cluster, _) = await guarded.PreviewRollAsync();
        var declared = await guarded.ReadDeclaredPlanAsync();
        if (declared.Text.Length > 0) text = $"{text.TrimEnd()}\ncluster/:\n{declared.Text}";

        var kibana = await ClusterKibana.PlanAsync(context, cluster, run.Image, run.Cancellation);
        if (kibana is not null) text = $"{text.TrimEnd()}\nKibana: {kibana}";

        var outcome = hasSteps || declared.HasChanges || kibana is not null
            ? StageOutcome.Planned(Name, text.TrimEnd())
            : StageOutcome.Unchanged(Name, text.TrimEnd());
        return WithRevertNotice(guarded.AddTo(outcome), await removals.DescribeRevertAsync(run.Cancellation));
    }

    private static StageOutcome WithRevertNotice(StageOutcome outcome, string? revertNotice)
    {
        if (revertNotice is null) return outcome;

        var summary = $"{RemovalGuard.RevertNoticePrefix} {revertNotice}; {outcome.Summary}";
        return (outcome with { Summary = summary }).With(RemovalGuard.RevertNoticePrefix, revertNotice);
    }

    private async Task<StageRun<RolledCluster>> RollDuringRollbackAsync(CommandRun run, RollbackInEffect rollback)
    {
        var rolled = await rollback.RollAsync(run, Name);
        if (await run.Context.DeployedImages.SingleAsync(run.Cancellation) is var (image, version))
            run.Results.RolledBack = new(image, version);
        return rolled;
    }

    private async Task<StageRun<RolledCluster>> RollAsync(CommandRun run, ProvisionedCluster cluster, PushedImage image)
    {
        var roll = new ProvedRoll(run.Context, cluster);
        var types = new NewInstanceTypes(run.Context, cluster);
        var resizedSlots = await types.FindSlotsToResizeAsync(run.Cancellation);
        if (await types.CanBeSingleRollAsync(resizedSlots, image, run.Cancellation))
            return await roll.RunAsync(Name, await ResizeGoalAsync(), RollPolicies.For(run.Settings), run.Progress, run.Cancellation);

        var goal = await cluster.Site.GoalAsync(image, run.Settings.ElasticsearchVersion, register: true, run.Cancellation);
        var shape = new ShapeChange(run.Context, cluster).TargetShape(goal);
        return await roll.ReshapeAsync(Name, shape, FollowUpGoalsAsync(), run.Progress, run.Cancellation);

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

    private static async Task<ProvisionedCluster> RemoveLeavingSlotsAsync(CommandRun run, ProvisionedCluster cluster)
    {
        if (!LeavingSlots.IsRemovalPending(cluster.Infra)) return cluster;

        return await new LeavingSlots(run.Context).RemoveAsync(cluster, run.Progress, run.Cancellation);
    }

    private static async Task<StageOutcome> DeployKibanaAsync(
        CommandRun run, ProvisionedCluster cluster, PushedImage image, StageOutcome outcome)
    {
        var kibana = cluster.Kibana;
        if (kibana is null || image.Kibana is null) return outcome;
        if (run.Results.RolledBack is { } rolledBack && rolledBack.Version != run.Settings.ElasticsearchVersion)
            return outcome.Warn($"Kibana was not updated, because the nodes were rolled back to version {rolledBack.Version}");

        await run.Context.Journal.BeginKibanaAsync(run.Context.Desired.Kibana, run.Cancellation);
        var task = KibanaTask.Of(image.Kibana.ByDigest, run.Settings);
        var deployed = await kibana.DeployAsync(task, run.Progress, run.Cancellation);
        await run.Context.Deployed.FinishAsync(StepKind.Kibana, run.Cancellation);
        return outcome.WithKibana(deployed);
    }

    private static async Task<StageOutcome> AdviseAsync(
        CommandRun run, ProvisionedCluster cluster, StageOutcome outcome)
    {
        var oldInstancesNote = await cluster.Site.DescribeOldInstancesAsync(run.Cancellation);
        var keptVolumesNote = LeavingSlots.HowToDeleteVolumes(cluster.Infra);
        return outcome.Advising(oldInstancesNote).Advising(keptVolumesNote);
    }

    /// <summary>Marks a step's failure as having occurred after the roll, so that the smoke test still runs.</summary>
    private static async Task<StageOutcome> WrapPostRollFailureAsync(RolledCluster rolled, Task<StageOutcome> step)
    {
        try
        {
            return await step;
        }
        catch (Exception failure) when (failure is StageException or ElasticsearchException)
        {
            throw new AfterRollException(failure) { Evidence = rolled };
        }
    }
}
