using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Kibana;
using Quorum.Features.Local;
using Quorum.Foundation;
using Quorum.Pipeline.Plan.Guards;

namespace Quorum.Pipeline.RollService;

/// <summary>
/// Restarts the nodes with the new image, and adds or removes slots to match the profile. Test writes verify that no acknowledged write is
/// lost. Running the command again resumes an interrupted roll.
/// </summary>
/// <param name="Confirm">The value of <c>--confirm</c>. Passing the cluster's name lets an outdated checkout undo newer
/// deployments.</param>
internal sealed record RollServiceCommand(string? Confirm = null) : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override IEnumerable<string> ResultFiles => ["Logins.json", "RenewDue.json"];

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
        var image = run.Results.Images.Pushed ?? throw RunResults.SkippedTargetError(Advice.To("PushToEcr"));
        var removals = new RemovalGuard(run.Context, Confirm) { SkipsTheStack = !run.Results.Cluster.IncludesTheStack };
        return await new ServiceRoll(run, Name, cluster, image, removals).RunAsync();
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var context = run.Context;
        var removals = new RemovalGuard(context, Confirm) { IsPreview = true, SkipsTheStack = !run.Results.Cluster.IncludesTheStack };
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
        return RemovalGuard.WithRevertNotice(guarded.AddTo(outcome), await removals.DescribeRevertAsync(run.Cancellation));
    }
}
