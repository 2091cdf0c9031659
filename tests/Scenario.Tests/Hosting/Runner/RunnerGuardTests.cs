using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Base.Stack.Engines;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Infra;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Rollback;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Pipeline.RollService;
using Quorum.Rollout.Driving;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Pipeline.Plan.Guards;

namespace Quorum.Scenarios.Hosting.Runner;

public sealed class RunnerGuardTests : GuardScenario
{
    [Fact]
    public async Task Command_AndItsPreview_WaitForBlockingWorkAndANewerRelease()
    {
        await Context.UnfinishedWorkStore.WriteAsync([new("Destroy", "ada", Lab.Clock.Now)]);
        await Assert.ThrowsAnyAsync<StageException>(() => RunAsync(isDryRun: true));
        await Assert.ThrowsAnyAsync<StageException>(() => RunAsync(isDryRun: false));

        await Context.UnfinishedWorkStore.DeleteAsync();
        await RunAsync(isDryRun: false);

        new SimulatedTeam(Lab).RewriteRecord(text => text.Replace(QuorumRelease.Current, "99.0.0"));
        await Assert.ThrowsAnyAsync<StageException>(() => RunAsync(isDryRun: true));

        async Task RunAsync(bool isDryRun)
        {
            var command = new ProbeCommand(run => run.ClusterAsync());
            await using var runner = new CommandRunner(Context.Settings, Lab.Clock, [command], new NoOutput()) { DryRun = isDryRun };
            await runner.RunAsync(command, Lab.Cancellation);
        }
    }

    [Fact]
    public async Task RefusedJob_IsFollowedByARenewalOnlyInARealDeployment()
    {
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = name => name == "GITHUB_ACTIONS" ? "true" : null };
        var refused = new ProbeCommand(_ => throw new HeldBackException("sparse", "clone") { IsCheckoutIncomplete = true }, Effect.Reads);

        Assert.True(await RenewsAsync([refused, new RollServiceCommand()], isDryRun: false));
        Assert.False(await RenewsAsync([refused, new RollServiceCommand()], isDryRun: true));
        Assert.False(await RenewsAsync([refused], isDryRun: false));

        async Task<bool> RenewsAsync(Command[] plan, bool isDryRun)
        {
            var display = new NoOutput();
            await using var runner = new CommandRunner(Context.Settings, Lab.Clock, plan, display) { DryRun = isDryRun };
            await Assert.ThrowsAsync<HeldBackException>(() => runner.RunAsync(refused, Lab.Cancellation));
            return display.LastCommand is RenewDueCommand;
        }
    }

    [Fact]
    public async Task FailedRead_OfARequiredGuard_EndsAPreviewUnlessItWasExpected()
    {
        var run = new GuardedRun(NewRun()) { IsPreview = true };

        run.Results.Plan.Roll = Task.FromException<RollPreview>(new NotCheckedException("denied"));
        await AllGuards.RequireAsync(run, GuardPoint.FirstStop);
        Assert.Contains(("roll", "denied"), run.SkippedGuards);

        run.Results.Plan.Roll = Task.FromException<RollPreview>(new TransientPortException("cut off"));
        await Assert.ThrowsAsync<TransientPortException>(() => AllGuards.RequireAsync(run, GuardPoint.FirstStop));
    }

    [Fact]
    public async Task FailedRead_OfAnOptionalGuard_EndsADeployment()
    {
        await Secrets.WriteAsync(Names.TlsState, "damaged", overwrite: true, Lab.Cancellation);
        var run = new GuardedRun(NewRun()) { RemovalGuard = new(Context, null) };

        await Assert.ThrowsAnyAsync<StageException>(() => AllGuards.RequireAsync(run, GuardPoint.Provision));
    }

    [Fact]
    public async Task Task_WithoutItsSecret_IsRefusedUnlessAPlannedUpdateMayProvideIt()
    {
        var run = new GuardedRun(NewRun()) { IsPreview = true, RemovalGuard = new(Context, null) };
        var update = new StackPlan([], 0, ChangesState: true, []);
        run.Results.Plan.Stack = Task.FromResult(update);
        await AllGuards.RequireAsync(run, GuardPoint.Rolling);
        Assert.Empty(run.SkippedGuards);

        await GuardCase.All.Single(each => each.Guard == "task-conditions").SetUp(Lab);
        await AllGuards.RequireAsync(run, GuardPoint.Rolling);
        await Assert.ThrowsAnyAsync<StageException>(() => AllGuards.RequireAsync(run with { IsPreview = false }, GuardPoint.Rolling));

        run.Results.Plan.Stack = Task.FromResult(update with { ChangesState = false });
        await Assert.ThrowsAnyAsync<StageException>(() => AllGuards.RequireAsync(run, GuardPoint.Rolling));

        run.Results.Plan.Stack = Task.FromException<StackPlan>(new InvalidOperationException("a bug is not a failed read"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => AllGuards.RequireAsync(run, GuardPoint.Rolling));
    }

    [Fact]
    [FromNothing]
    public async Task Facts_AreReadAgainIfOtherCodeMayHaveRun()
    {
        Assert.Equal(1, await CountReadsAsync(new(Context.Settings, Lab.Clock, [], new NoOutput())));
        Assert.Equal(2, await CountReadsAsync(new(Context.Settings, Lab.Clock, [], new NoOutput()), sharesFacts: false));
        Assert.Equal(2, await CountReadsAsync(new(Context.Settings, Lab.Clock, [], new NoOutput()) { HasOtherTargets = true }));

        async Task<int> CountReadsAsync(CommandRunner runner, bool sharesFacts = true)
        {
            var reads = 0;
            var command = new ProbeCommand(ReadAsync, Effect.Reads, sharesFacts);
            await runner.RunAsync(command, Lab.Cancellation);
            await runner.RunAsync(command, Lab.Cancellation);
            await runner.DisposeAsync();
            return reads;

            Task ReadAsync(CommandRun run) =>
                run.Context.Facts.ReadAsync(new(FactCategory.Stack, "any"), () => Task.FromResult(++reads), default);
        }
    }

    [Fact]
    public async Task Halt_OfAPreview_IsARefusalUnlessAnotherRunIsAtWork()
    {
        var haltedPreview = new RollPreview("any", true, null) { HaltReason = new("green", "a shard recovers", "wait") };
        var run = new GuardedRun(NewRun()) { IsPreview = true };
        run.Results.Plan.Roll = Task.FromResult(haltedPreview);
        run.Results.Plan.Stack = Task.FromResult(new StackPlan([], 0, ChangesState: true, []));

        Assert.NotNull(NodeGuards.Evaluate(new RollPreview("any", true, null, new("refused", "revert"))));
        Assert.NotNull(NodeGuards.Evaluate((await NodeGuards.ReadRollAsync(run))!));
        await AllGuards.RequireAsync(run with { IsPreview = false }, GuardPoint.FirstStop);
        await Assert.ThrowsAnyAsync<StageException>(() => AllGuards.RequireAsync(run, GuardPoint.FirstStop));
        await AllGuards.RequireAsync(run, GuardPoint.AnyChange);

        await using var hold = await ContextOf(Context.Settings).Lock.HoldAsync(Lab.Cancellation);
        Assert.Null(NodeGuards.Evaluate((await NodeGuards.ReadRollAsync(run))!));
    }

    [Fact]
    public async Task FailedRestore_ResumesIlmOnlyIfItKnowsTheStateAndMayStillWrite()
    {
        var record = new WorkRecord("RestoreData", "ada", Lab.Clock.Now);
        var run = NewRun() with { Work = new(Context.UnfinishedWorkStore, record, [record], _ => WorkHandling.Resumes) };
        var refusal = new StageException("refused", "repeat");

        Assert.True(RestoredLifecycles.MayResumeIlmAfter(run, refusal));
        Assert.False(RestoredLifecycles.MayResumeIlmAfter(NewRun(), refusal));
        Assert.False(RestoredLifecycles.MayResumeIlmAfter(run, new("cut off", "repeat", new IOException())));
        Assert.False(RestoredLifecycles.MayResumeIlmAfter(run with { Cancellation = new(canceled: true) }, refusal));

        await using var hold = await Context.Lock.HoldAsync(Lab.Cancellation);
        await new SsmLock(ContextOf(Context.Settings).Records).ForceReleaseAsync(Lab.Cancellation);
        await Lab.UntilAsync(() => Task.FromResult(Context.Lock.LostTo is not null));
        Assert.False(RestoredLifecycles.MayResumeIlmAfter(run, refusal));
    }
}
