using Quorum.Base.Clients.Changes;
using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Hosting.Runner;

namespace Quorum.Scenarios.Hosting.Runner;

public sealed class StoppedRunTests : GuardScenario
{
    private static readonly StageException Refusal = new("refused", "repeat");

    [Fact]
    [FromNothing]
    public async Task RefusedDeployment_CountsAsUnchanged_UnlessALaterCommandChangesSomething()
    {
        Assert.Equal(StopReason.BeforeAnyChange, await StopReasonAsync(StageOutcome.Unchanged("Later", "done")));
        Assert.Equal(StopReason.Failed, await StopReasonAsync(StageOutcome.Changed("Later", "done")));
        Assert.Equal(StopReason.Locked, await StopReasonAsync(StageOutcome.Changed("Later", "done"), "another run is at work"));

        async Task<StopReason> StopReasonAsync(StageOutcome laterOutcome, string? lockedMessage = null)
        {
            var refused = new DeploymentProbe(Effect.Reads, _ => throw Refusal);
            Command[] plan = [refused, new LaterCommand(laterOutcome)];
            await using var runner = new CommandRunner(Context.Settings, Lab.Clock, plan, new NoOutput());
            runner.Results.LockedMessage = lockedMessage;
            await Assert.ThrowsAsync<StageException>(() => runner.RunAsync(refused, Lab.Cancellation));
            return runner.Subject.Stop;
        }
    }

    [Fact]
    public async Task Run_ThatIsOutOfTime_CanResumeOnlyAfterProgress()
    {
        var jobEnd = $"{Lab.Clock.Now.AddHours(1).ToUnixTimeSeconds()}";
        Invocation.Current = new(Lab.Profile, [], []) { GetVariable = name => name == RunDeadline.JobEndVariable ? jobEnd : null };

        Assert.True(await CanResumeAsync(hasProgressed: true));
        Assert.False(await CanResumeAsync(hasProgressed: false));

        async Task<bool> CanResumeAsync(bool hasProgressed)
        {
            var command = new DeploymentProbe(Effect.ChangesCluster, _ =>
            {
                RunDeadline.Current!.HasProgressed = hasProgressed;
                throw RunDeadline.Current.StopException("too little time is left");
            });
            await using var runner = new CommandRunner(Context.Settings, Lab.Clock, [command], new NoOutput());
            await Assert.ThrowsAsync<StageException>(() => runner.RunAsync(command, Lab.Cancellation));
            return runner.Results.CanResume;
        }
    }

    [Fact]
    public async Task Work_OfAFailedRun_IsForgottenOnlyAfterADeliberateStop_AndItsChangeIsRemembered()
    {
        var command = new DeploymentProbe(Effect.ChangesCluster, _ => Task.CompletedTask);
        var recorder = new WorkRecorder([command]);
        var run = NewRun();
        await using var hold = await Context.Lock.HoldAsync(Lab.Cancellation);
        var work = await recorder.OpenAsync(command, run);
        await work.BeforeWriteAsync(Change.Prepares);
        Assert.True(recorder.HasChangedNothing(Refusal));

        await recorder.FailAsync(command, run, new HttpRequestException("no response"));
        Assert.Single((await Context.UnfinishedWorkStore.ReadAsync(Lab.Cancellation))!);
        await recorder.FailAsync(command, run, Refusal);
        Assert.Empty((await Context.UnfinishedWorkStore.ReadAsync(Lab.Cancellation))!);

        await work.BeforeWriteAsync(Change.Lasting);
        Assert.False(recorder.HasChangedNothing(Refusal));
        recorder.StopTracking();
        Assert.False(recorder.HasChangedNothing(Refusal));
    }

    [Fact]
    public async Task Preview_ThatSupersedesAStoppedRun_Warns()
    {
        await Context.UnfinishedWorkStore.WriteAsync([new("Restart", "ada", Lab.Clock.Now)]);
        var command = new DeploymentProbe(Effect.ChangesCluster, _ => Task.CompletedTask);
        var run = NewRun();
        await run.ClusterAsync();

        var outcome = await WorkRecorder.PreviewAsync(command, run, await command.PreviewAsync(run));

        Assert.StartsWith("would abandon the unfinished Restart", Assert.Single(outcome.Facts).Value);
    }

    private sealed record DeploymentProbe(Effect DeclaredEffect, Func<CommandRun, Task> OnRun) : ProbeCommand(OnRun, DeclaredEffect)
    {
        public override string Name => "ProvisionInfra";

        public override string DeployTarget => Name;

        public override Task<WorkHandling> HandleUnfinishedWorkAsync(CommandRun run, WorkRecord earlier) =>
            Task.FromResult(WorkHandling.Supersedes);
    }

    private sealed record LaterCommand(StageOutcome Outcome) : Command
    {
        public override Effect Effect => Effect.Reads;

        public override bool RunsAfterFailure(Exception failure) => true;

        public override Task<StageOutcome> PreviewAsync(CommandRun run) => RunAsync(run);

        public override Task<StageOutcome> RunAsync(CommandRun run) => Task.FromResult(Outcome);
    }
}
