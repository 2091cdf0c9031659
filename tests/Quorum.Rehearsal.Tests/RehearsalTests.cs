using Quorum.Rehearsal.Running;
using Quorum.Rehearsal.Scenarios;

namespace Quorum.Rehearsal.Tests;

public sealed class RehearsalTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false, 40)]
    [InlineData(true, 10)]
    public async Task Rehearsal_SeedsOfThisSeed_BreakNoPromise(bool reshapes, int seeds)
    {
        var options = new RehearsalOptions(SampleSeed.Value, seeds, Folder: Folder, Reshape: reshapes);

        var report = await RehearsalRunner.RunAsync(options, null, CancellationToken.None);

        Assert.True(report.Passed && report.Rehearsals == seeds, report.ToString());
        output.WriteLine($"[COUNT] {report.Rehearsals} rehearsals");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Rehearsal_ManySeeds_BreakNoPromise()
    {
        var report = await RehearsalRunner.RunAsync(
            new RehearsalOptions(FirstSeed: 1, Seeds: 600, Folder: Folder),
            null,
            CancellationToken.None);
        Assert.True(report.Passed, report.ToString());
        Assert.Equal(600, report.Rehearsals);
        Assert.True(report.KindsHit >= 30, report.ToString());
        Assert.True(report.Stops > 600, "a rehearsal that restarts nothing proves nothing");
        Assert.True(report.Acknowledged > 0);
        Assert.Equal(0, report.ExitCode);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Rehearsal_SameSeedTwice_TakesTheSameSteps()
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var (first, second) = (
                Rehearse.Run(ScenarioGenerator.Make(seed), trace: true),
                Rehearse.Run(ScenarioGenerator.Make(seed), trace: true));
            Assert.Equal(first.Timeline, second.Timeline);
            Assert.Equal(first.Calls, second.Calls);
        }
    }

    /// <summary>In this seed a copy reaches the canary between the choice of its set and its stop.</summary>
    [Fact]
    public void Roll_CanaryGetsAShardLateAndCannotTakeItAfterwards_BreaksNoPromise() =>
        Assert.Empty(Rehearse.Run(ScenarioGenerator.Make(80999), trace: false).Violations);

    /// <summary>In this seed the heartbeats of a waiting runner fail until a second runner has its lock.</summary>
    [Fact]
    public void Roll_LockExpiresDuringALongWait_WritesNothingMore() => Assert.False(Rehearse.Run(ScenarioGenerator.Make(5768)).Failed);

    [Fact]
    public void Trace_WrittenAndRead_PlaysTheSame()
    {
        var result = Rehearse.Run(ScenarioGenerator.Make(7), trace: true);
        var path = TraceFile.PathOf(Folder, result);
        Assert.EndsWith($"--replay '{path.Replace("'", @"'\''")}'", TraceFile.Write(Folder, result));
        var again = Rehearse.Run(TraceFile.Read(path), trace: true);
        Assert.NotEmpty(again.Timeline);
        Assert.Equal(result.Timeline, again.Timeline);
    }

    internal static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "rehearsal traces");
}
