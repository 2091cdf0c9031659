using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.History;
using Quorum.Features.Images;
using Quorum.Features.Secrets;
using Quorum.Foundation;
using Quorum.Operations.Roll;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>The context in which guards run for a stage, a dry run or a plan. It also collects their notes and warnings.</summary>
internal sealed record GuardedRun(
    StageContext Context, RunResults Results, IProgress<StageProgress> Progress, CancellationToken Cancellation)
{
    public GuardedRun(CommandRun run) : this(run.Context, run.Results, run.Progress, run.Cancellation)
    {
    }

    public bool IsPreview { get; init; }

    /// <summary>The stage that is being checked, or null in a plan, which covers all stages.</summary>
    public GuardPoint? Stage { get; init; }

    /// <summary>
    /// The safety check that keeps an outdated checkout from removing changes that others have deployed. Null if the run does not change
    /// the cluster.
    /// </summary>
    public RemovalGuard? RemovalGuard { get; init; }

    public List<KeyValuePair<string, string>> Notes { get; } = [];

    public List<Problem> Warnings { get; } = [];

    public List<(string Guard, string Why)> SkippedGuards { get; } = [];

    public QuorumSettings Settings => Context.Settings;

    public PlannedImage Image => Results.Images.Planned ??= new(Context);

    public ClusterDeclarations Declarations => field ??= new(Context);

    /// <summary>The Elasticsearch login to use. A preview uses the read-only user.</summary>
    public ClusterUse LoginUse => IsPreview ? ClusterUse.Smoke : ClusterUse.Deploy;

    public IEnumerable<string> SkippedGuardLines =>
        SkippedGuards.GroupBy(each => each.Why, each => each.Guard).Select(guards => $"{Words.List(guards)} ({guards.Key})");

    /// <returns>Null in the preview of a first deployment.</returns>
    public async Task<ProvisionedCluster?> ClusterAsync()
    {
        if (Results.Cluster.Newest is { } known) return known;

        try
        {
            if (IsPreview && await Context.CreateProvisionStage().FindOutputsAsync(Settings, Cancellation) is null) return null;

            return Results.Cluster.Existing = await Context.FindClusterAsync(Cancellation);
        }
        catch (StageException failure) when (IsPreview && failure is not WrongStackException)
        {
            throw new NotCheckedException(failure.Message);
        }
    }

    /// <summary>Finds the cluster once for all checks before the image is built, so that its nodes are asked for a master once.</summary>
    public Task<ProvisionedCluster> ClusterBeforeTheBuildAsync() => Results.Plan.Cluster ??= Context.FindClusterAsync(Cancellation);

    public Task<StackPlan> StackPlanAsync() => Results.Plan.Stack ??= new StackUpdate(Context, Progress).PlanAsync(Cancellation);

    public Task<RollPreview> PreviewRollAsync() =>
        Results.Plan.Roll ??= RollPreview.CreateAsync(Context, Results.Cluster.Newest, Image, Cancellation);

    public Task<DeclaredPlan> ReadDeclaredPlanAsync() => Results.Plan.Declarations ??= PlanDeclarationsAsync();

    /// <summary>
    /// Skips a check when running as the workflows' read-only role. AWS would deny the call, and the denial would show up in audits.
    /// </summary>
    public async Task SkipIfReadOnlyRoleAsync()
    {
        if (IsPreview && await Context.HasRoleAsync("nightly", Cancellation))
            throw new NotCheckedException(
                "the plan's read-only IAM role lacks the required permissions; this is expected, and Deploy runs these safety checks");
    }

    public async Task<bool> HasSomethingToProvisionAsync()
    {
        var lost = await LostParameters.FindAsync(Context, Cancellation);
        return lost.All.Count > 0 || !(await StackPlanAsync()).IsEmpty;
    }

    public StageOutcome AddTo(StageOutcome outcome) =>
        outcome.With([.. Notes]).Warn(Warnings).Warn(SkippedGuardLines.Select(guards => $"not checked: {guards}"));

    private async Task<DeclaredPlan> PlanDeclarationsAsync()
    {
        var roll = await PreviewRollAsync();
        return await Declarations.PlanAsync(roll.Cluster, Cancellation, isNew: roll.Cluster is null, keepsImage: !roll.HasSteps);
    }
}
