using Amazon.Runtime;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack;
using Quorum.Base.Stack.Engines;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Rollout.Driving;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

public sealed class GuardedRunTests : GuardScenario
{
    [Fact]
    [FromNothing]
    public async Task MissingCluster_IsAcceptedOnlyByAPreview()
    {
        var deployment = new GuardedRun(NewRun());
        var preview = deployment with { IsPreview = true };

        await AllGuards.RequireAsync(preview, GuardPoint.FirstStop);
        Assert.Null(await preview.ClusterAsync());
        Assert.Null(await SecretGuards.SettingsIfTlsAsync(preview));
        await Assert.ThrowsAsync<StageException>(deployment.ClusterAsync);
        await Assert.ThrowsAsync<StageException>(() => AllGuards.RequireAsync(deployment, GuardPoint.FirstStop));
    }

    [Fact]
    [FromNothing]
    public async Task Stack_OfAnotherCluster_EndsEvenAPreview()
    {
        // The clients stay those of the embedded AWS, and the cached state stands in for Pulumi.
        using var context = new StageContext(Lab.Settings with { Cloud = CloudKind.Aws }, Lab.Clock) { Aws = new(Lab.Settings, Lab.Clock) };
        var state = StackState.Missing with { Owner = new("another", null, null, HasEcsCluster: true) };
        context.Facts.IsCaching = true;
        await context.Facts.ReadAsync(new(FactCategory.Stack, nameof(StackState)), () => Task.FromResult(state), Lab.Cancellation);
        var preview = new GuardedRun(NewRun() with { Context = context }) { IsPreview = true };

        await Assert.ThrowsAsync<WrongStackException>(preview.ClusterAsync);
    }

    [Fact]
    [FromNothing]
    public async Task Guard_WhoseReadFails_ThrowsInsteadOfReportingAProblem()
    {
        Assert.Equal("failed", (await EvaluateAsync(null))?.What);
        await Assert.ThrowsAsync<StageException>(() => EvaluateAsync(new RefusedPortException("denied")));
        await Assert.ThrowsAsync<StageException>(() => EvaluateAsync(new TransientPortException("cut off")));

        Task<Problem?> EvaluateAsync(Exception? cause) =>
            Guard.Of("any", GuardPoint.Build, _ => throw new StageException("failed", "repeat", cause))
                .Evaluate(new(NewRun()) { IsPreview = true });
    }

    [Fact]
    [FromNothing]
    public async Task Findings_AreNotedUnlessTheGuardRefusesOrHasNotedThemBefore()
    {
        Assert.Single(await NotesAsync(null, GuardPoint.Build));
        Assert.Single(await NotesAsync(Problem.Warning("take care"), GuardPoint.Build));
        Assert.Empty(await NotesAsync(new("refused", "revert"), GuardPoint.Build));
        Assert.Empty(await NotesAsync(null, GuardPoint.Rolling));

        async Task<List<KeyValuePair<string, string>>> NotesAsync(Problem? problem, GuardPoint stage)
        {
            var run = new GuardedRun(NewRun()) { Stage = stage };
            var step = Task.FromResult<VersionStep?>(new(run.Settings, []));
            await Guard.Of<VersionStep>("any", stage, _ => step, _ => problem, VersionGuards.AddNote).Evaluate(run);
            return run.Notes;
        }
    }

    [Fact]
    public async Task Checks_AreLeftOutOnlyByARunThatDoesNotNeedThem()
    {
        var plan = new GuardedRun(NewRun()) { IsPreview = true };
        await Context.UnfinishedWorkStore.WriteAsync([new("Destroy", "ada", Lab.Clock.Now) { Goal = WorkConditions.DeletingDataMarker }]);

        Assert.NotNull(HistoryGuards.Evaluate((await HistoryGuards.ReadOtherWorkAsync(plan))!));
        Assert.Null(HistoryGuards.Evaluate((await HistoryGuards.ReadOtherWorkAsync(plan with { Stage = GuardPoint.Push }))!));

        Assert.Null(await HistoryGuards.ReadNextDeploymentAsync(plan));
        Assert.NotNull(await HistoryGuards.ReadNextDeploymentAsync(plan with { RemovalGuard = new(Context, null) }));

        var readOnlyRun = new GuardedRun(NewRun() with { Context = ContextOfReadOnlyRole() });
        await readOnlyRun.SkipIfReadOnlyRoleAsync();
        await Assert.ThrowsAsync<NotCheckedException>((readOnlyRun with { IsPreview = true }).SkipIfReadOnlyRoleAsync);

        await Secrets.WriteAsync(Names.TlsState, "damaged", overwrite: true, Lab.Cancellation);
        await AllGuards.RequireAsync(plan, GuardPoint.Rolling);
        Assert.Contains(plan.SkippedGuards, skipped => skipped.Guard == "certificates");
        Assert.Same(plan.Results.Cluster.Newest, await plan.ClusterAsync());
    }

    private StageContext ContextOfReadOnlyRole()
    {
        const string key = "ASIANIGHTLY";
        var context = ContextOf(Lab.Settings);
        var role = context.Settings.Infra.RoleName("nightly");
        var arn = $"arn:aws:sts::{context.Settings.AccountId}:assumed-role/{role}/job";
        Lab.World.Do(() => Lab.World.Get<Sessions>().Add(new(key, role, arn, "job", Lab.Clock.Now.AddHours(1), "its key", "token")));
        context.Aws.RoleCredentials = new SessionAWSCredentials(key, "its key", "token");
        return context;
    }
}
