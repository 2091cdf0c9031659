using Quorum.Base.Running.Display;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Hosting.Reports;

/// <summary>Tests that every wait prints its progress, even when the output is not a terminal.</summary>
public sealed class WaitTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly StringWriter _output = new();
    private readonly ManualClock _clock = new();
    private readonly LiveProgress _display;

    public WaitTests() => _display = new(Terminal.Create(_output, redirected: true, _ => null), _clock, everything: false);

    private string[] Lines => _output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    [Fact]
    public async Task Wait_InALog_ReportsWhatForAndHowLongAgainAndAgain()
    {
        var wait = new Wait("the bastion's agent", TimeSpan.FromSeconds(80), Second, _clock);

        var conditionMet = await _display.ShowAsync(name: null, async _ => await wait.UntilAsync(TickAsync, default));

        Assert.False(conditionMet);
        Assert.Equal(
            [
                "12:00:25 waiting for the bastion's agent: 25 s of at most 1 m 20 s",
                "12:00:50 waiting for the bastion's agent: 50 s of at most 1 m 20 s",
                "12:01:15 waiting for the bastion's agent: 1 m 15 s of at most 1 m 20 s",
            ],
            Lines);
    }

    /// <summary>A roll reports each decision once, and may then wait for two hours.</summary>
    [Fact]
    public async Task Work_ThatReportsNothingMore_IsRepeatedWithItsTime()
    {
        await _display.ShowAsync(name: null, async progress =>
        {
            await AdvanceSecondsAsync(25);
            progress.Report(new("es-a1", "recovering"));
            await new Wait("something that has ended", 3 * Second, Second, _clock).UntilAsync(TickAsync, default);
            await AdvanceSecondsAsync(50);
            return 0;
        });

        Assert.Equal(
            [
                "12:00:25 Deploy: still working (started 25 s ago)",
                "12:00:50 Deploy: still working (25 s ago: es-a1: recovering)",
                "12:01:15 Deploy: still working (50 s ago: es-a1: recovering)",
            ],
            Lines);
    }

    [Fact]
    public async Task Polls_UntilTheLimit_BeginAtOnceAndGrowToTheLongestPause()
    {
        var wait = new Wait("a snapshot", 12 * Second, Wait.ExponentialBackoff(2 * Second, 4 * Second), _clock);

        Assert.Equal([0, 2, 5, 9, 13], await wait.PollsAsync(default).Select(waited => waited.TotalSeconds).ToListAsync());
    }

    /// <summary>
    /// Only the listed files may pause without the Wait class. They pause for a fixed time, retry a call, or drive a roll and report their
    /// own decisions.
    /// </summary>
    [Fact]
    public void Sources_ThatPauseWithoutAWait_AreOnlyTheKnownOnes()
    {
        string[] allowedFiles =
        [
            "AwsRateLimiter", "BastionProof", "DrillExercise", "ElasticsearchAdapter", "ElasticsearchTransport", "IClock", "MemberFinder",
            "PollingClock", "ProofClients", "PulumiUpdates", "RequestQueue", "ReshapeDriver", "RollActions.Reading", "RollDriver",
            "RollLock", "RunCommand", "SessionTunnels", "SsmAccess", "StatusView", "Wait", "WipeSlotCommand",
        ];

        var filesWithDelay = Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => File.ReadAllText(file).Contains(".Delay(", StringComparison.Ordinal));

        Assert.Equal(allowedFiles, filesWithDelay.Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal));
    }

    // The test refreshes the progress display itself, instead of using the timer.
    private Task<bool> TickAsync()
    {
        _display.Tick("Deploy");
        return Task.FromResult(false);
    }

    private async Task AdvanceSecondsAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await _clock.Delay(Second, default);
            await TickAsync();
        }
    }
}
