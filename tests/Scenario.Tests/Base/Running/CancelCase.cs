using System.Text.Json.Nodes;
using Quorum.Scenarios.Interruptions;
using Quorum.Scenarios.Interruptions.Ends;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Base.Running;

/// <summary>How a run is cancelled at one of its write requests.</summary>
internal enum CancelTiming
{
    /// <summary>The signal arrives while the write request is in flight.</summary>
    During,

    /// <summary>The signal arrives shortly after the write, while the run is waiting.</summary>
    After,

    /// <summary>The run is killed at the write, as happens when a cancelled run does not exit in time.</summary>
    Killed,
}

/// <summary>Cancels one situation's command as GitHub does, and starts the next run at once.</summary>
internal sealed class CancelCase(Lab lab, Situation situation, SavedState savedState, InitialState initialState)
{
    /// <summary>After this time, GitHub sends a second signal, which terminates the build without a report.</summary>
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(7.5);

    private static readonly TimeSpan SignalDelay = TimeSpan.FromMilliseconds(100);

    private Facts _uninterruptedState = new();

    public List<(InterruptionPoint Point, CancelTiming Cancel)> Histories { get; private set; } = [];

    /// <summary>Plants a bug: the workflow step's shell does not forward the signal to the build.</summary>
    public bool DropsSignal { get; set; }

    private bool IsLockHeld =>
        InitialState.ParametersOf(lab).TryGetValue($"{lab.Settings.ParameterPath}/roll/lock", out var lockJson)
        && (string?)JsonNode.Parse(lockJson)!["token"] is { Length: > 0 };

    /// <summary>Runs the command once without cancelling it, to record its writes and its final state.</summary>
    public static async Task<CancelCase> BeginAsync(Lab lab, Situation situation)
    {
        await situation.SetUp(lab);
        var savedState = await lab.SaveAsync();
        await lab.RestoreAsync(savedState);
        var initialState = await InitialState.ReadAsync(lab);

        await lab.RestoreAsync(savedState);
        var writeTimes = new List<DateTimeOffset>();
        var runner = new Runner { BeforeEachWrite = () => writeTimes.Add(lab.Clock.Now) };
        await runner.RunAsync(() => lab.MustAsync(situation.Command));
        writeTimes.Add(lab.Clock.Now);

        var points = InterruptionPoint.AllOf(runner.Writes, situation.OtherCommands).Where(point => !point.DiesAfterWrite);
        return new(lab, situation, savedState, initialState)
        {
            _uninterruptedState = await Facts.ReadAsync(lab, initialState),
            Histories = [.. from point in points from cancel in TimingsAt(point) select (point, cancel)],
        };

        // The interruption tests already kill a run at every write. This test only needs the next run to find an abandoned lock.
        IEnumerable<CancelTiming> TimingsAt(InterruptionPoint point)
        {
            yield return CancelTiming.During;
            if (writeTimes[point.WriteIndex + 1] - writeTimes[point.WriteIndex] > SignalDelay) yield return CancelTiming.After;
            if (point.Write.IsLockOperation || point.Write.StopsANode) yield return CancelTiming.Killed;
        }
    }

    /// <exception cref="GuaranteeViolatedException">The property is violated.</exception>
    public async Task RunAsync(InterruptionPoint point, CancelTiming cancel)
    {
        await lab.RestoreAsync(savedState);
        if (cancel == CancelTiming.Killed) await KillAsync(point);
        else await SignalAsync(point, cancel);

        var isLockLeft = IsLockHeld;
        LabRun? next = null;
        await new Runner().RunAsync(async () => next = await lab.RunAsync(situation.Command));
        Require(next!.Succeeded, "the next run failed");
        var hasWaited = next.Output.Contains("Waiting for the lock that", StringComparison.Ordinal);
        Require(hasWaited == isLockLeft, "the next run must say that it waits for the lock, and only when it does");

        var differences = (await Facts.ReadAsync(lab, initialState)).DifferencesFrom(_uninterruptedState);
        Require(differences is [], string.Join('\n', differences));
    }

    private Task KillAsync(InterruptionPoint point) =>
        new Runner(point.WriteIndex, lastWriteArrives: true).RunAsync(() => lab.RunAsync(situation.Command));

    private async Task SignalAsync(InterruptionPoint point, CancelTiming cancel)
    {
        using var signal = new CancellationTokenSource();
        var writeReached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (writes, writesBefore, signalledAt) = (0, int.MaxValue, DateTimeOffset.MaxValue);
        var runner = new Runner { BeforeEachWrite = CountWrite };

        LabRun? run = null;
        var running = runner.RunAsync(async () => run = await lab.RunAsync(situation.Command, ctrlC: signal.Token));
        await Task.WhenAny(running, writeReached.Task);
        Require(writeReached.Task.IsCompleted, "the command wrote less than before");
        if (cancel == CancelTiming.After)
        {
            await Task.WhenAny(running, lab.Clock.Delay(SignalDelay, lab.Cancellation));
            Signal();
        }
        await running;

        var stop = runner.Writes.Skip(writesBefore).FirstOrDefault(write => write.StopsANode);
        Require(stop is null, $"a node was stopped after the cancel, by {stop?.Name}");
        Require(lab.Clock.Now - signalledAt < GracePeriod, $"the run went on for {lab.Clock.Now - signalledAt}");
        Require(!IsLockHeld, "the lock was not freed");
        Require(run!.Succeeded || PrintsResumeHint(run), "the run did not say that it was cancelled, and how to go on");

        void CountWrite()
        {
            if (writes++ != point.WriteIndex) return;

            writeReached.SetResult();
            if (cancel == CancelTiming.During) Signal();
        }

        void Signal()
        {
            (writesBefore, signalledAt) = (writes, lab.Clock.Now);
            if (!DropsSignal) signal.Cancel();
        }
    }

    private static bool PrintsResumeHint(LabRun run) =>
        run.Output.Contains("continues where it stopped", StringComparison.Ordinal);
}
