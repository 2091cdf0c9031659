using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Models.Kernel;
using Quorum.Rollout.Driving;
using Quorum.Scenarios.Base.Clients.Aws.Consistency;

namespace Quorum.Scenarios.Base.Cluster;

public sealed class StaleLockTests : LabScenario
{
    private const int Rounds = 20, CompetingRuns = 3;
    private const string CounterRecord = "/roll/test";

    private int _holders, _acquisitions;

    [Fact]
    public async Task Runs_ThatRaceWhileSsmReturnsOldValues_NeverHoldTheLockTogether()
    {
        var random = new SeededRandom(SampleSeed.Value);
        StaleSsm.Begin(Lab, StaleSsm.Lag, random.Fork("reads"));

        for (var round = 0; round < Rounds; round++)
        {
            Lab.BeginScenario(TimeSpan.FromMinutes(30));
            var delays = Enumerable.Range(0, CompetingRuns).Select(_ => TimeSpan.FromSeconds(random.Next(2)));
            var gotTheLock = await Task.WhenAll(delays.Select(TryAcquireAsync));
            Assert.Contains(true, gotTheLock);
        }
    }

    [Fact]
    public async Task Run_RightAfterAnother_GetsTheLockAndSeesTheOthersWrites()
    {
        var random = new SeededRandom(SampleSeed.Value);
        StaleSsm.Begin(Lab, StaleSsm.Lag, random);

        for (var round = 0; round < Rounds; round++) Assert.True(await TryAcquireAsync(TimeSpan.Zero));
    }

    private async Task<bool> TryAcquireAsync(TimeSpan delay)
    {
        await Lab.Clock.Delay(delay, Lab.Cancellation);
        using var run = new StageContext(Lab.Settings, Lab.Clock) { Say = _ => { } };
        try
        {
            await using var hold = await run.Lock.HoldAsync(Lab.Cancellation);
            Assert.True(++_holders == 1, "two runs hold the lock");
            Assert.Equal($"{_acquisitions}", await run.Records.ReadAsync(CounterRecord, Lab.Cancellation) ?? "0");

            await Lab.Clock.Delay(TimeSpan.FromSeconds(4), Lab.Cancellation);
            await run.Records.WriteAsync(CounterRecord, $"{++_acquisitions}", Lab.Cancellation);
            _holders--;
            return true;
        }
        catch (RollLockedException)
        {
            return false;
        }
    }
}
