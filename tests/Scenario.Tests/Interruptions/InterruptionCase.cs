using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Slots;
using Quorum.Foundation;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Interruptions.Ends;
using Quorum.Testing.Machine;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Interruptions;

/// <summary>
/// Checks this property for one situation: no matter when the runner dies, following the advice of <c>Status</c> leads to the same cluster
/// as an uninterrupted run.
/// </summary>
internal sealed class InterruptionCase(Lab lab, Situation situation, SavedState start, InitialState initialState)
{
    private const string Status = "Status", OtherCommandFact = "the other command";

    /// <summary>The time limit of a recovery, in virtual time. Every situation needs less than half of it.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    private readonly Dictionary<string, Facts> _finalStates = [];

    /// <summary>For each write, the state that remains if the runner dies just before that write.</summary>
    private readonly List<InterruptedState> _statesBeforeWrites = [];

    /// <summary>The states from which a recovery has already succeeded.</summary>
    private readonly HashSet<InterruptedState> _recoveredStates = [];

    /// <summary>The advice of <c>Status</c> after an uninterrupted run. For example, after <c>Destroy</c> it advises deploying.</summary>
    private string? _adviceAfterSuccess;

    public List<InterruptionPoint> Points { get; private set; } = [];

    private string Command => situation.Command;

    /// <summary>Sets up the situation and finds its interruption points.</summary>
    public static async Task<InterruptionCase> BeginAsync(Lab lab, Situation situation)
    {
        await situation.SetUp(lab);
        var start = await lab.SaveAsync();

        await lab.RestoreAsync(start);
        var testCase = new InterruptionCase(lab, situation, start, await InitialState.ReadAsync(lab));
        await testCase.RunBaselineAsync();
        return testCase;
    }

    /// <summary>Tests the interruption points, and returns each failing point with its complete output.</summary>
    public async IAsyncEnumerable<(InterruptionPoint Point, string Details)> FailuresAsync(
        IEnumerable<InterruptionPoint> points, PlantedBug? bug = null)
    {
        foreach (var point in points)
        {
            var failure = await Record.ExceptionAsync(() => RunAsync(point, bug));
            if (failure is not null) yield return (point, failure is GuaranteeViolatedException ? failure.Message : $"{failure}");
        }
    }

    /// <summary>Runs the command without an interruption, and counts its writes.</summary>
    private async Task RunBaselineAsync()
    {
        await lab.RestoreAsync(start);
        var runner = new Runner { BeforeEachWrite = () => _statesBeforeWrites.Add(ReadInterruptedState()) };
        await runner.RunAsync(() => lab.MustAsync(Command));
        Points = InterruptionPoint.AllOf(runner.Writes, situation.OtherCommands);
        _adviceAfterSuccess = PrintedAdvice.First((await lab.RunAsync(Status)).Output)?.Line;
        _finalStates[Command] = await Facts.ReadAsync(lab, initialState);
    }

    private async Task RunAsync(InterruptionPoint point, PlantedBug? bug)
    {
        var interruptedState = _statesBeforeWrites[point.WriteIndex] with
        {
            Writes = point.AppliedWriteCount,
            OtherCommand = point.OtherCommand
        };
        if (_recoveredStates.Contains(interruptedState)) return;

        await lab.RestoreAsync(start);
        var runner = new Runner(point.WriteIndex, point.DiesAfterWrite);
        await runner.RunAsync(() => lab.RunAsync(Command));
        Require(runner.IsDead && runner.Writes[^1] == point.Write, "the command wrote in another order than before");

        if (TimeUntilLockExpires() is { } remainingTime) await lab.Clock.Delay(remainingTime, lab.Cancellation);

        var hasMadeChanges = runner.Writes.Take(point.AppliedWriteCount).Any(write => write.IsAChange);
        var otherCommandFailed = false;
        await WithTimeLimitAsync(() => bug is null ? Recover() : bug.WrapRecovery(lab, Recover));
        await RequireValidFinalStateAsync(point.OtherCommand, otherCommandFailed, hasMadeChanges);
        _recoveredStates.Add(interruptedState);

        async Task Recover() => otherCommandFailed = await RecoverAsync(point.OtherCommand) is { Succeeded: false };
    }

    /// <summary>Returns the time until the lock expires, or null if it has expired or was never taken.</summary>
    private TimeSpan? TimeUntilLockExpires()
    {
        var settings = lab.Settings;
        if (!InitialState.ParametersOf(lab).TryGetValue($"{settings.ParameterPath}/roll/lock", out var lockJson)) return null;

        var heartbeat = (DateTimeOffset)JsonNode.Parse(lockJson)!["heartbeat"]!;
        var expiresAt = heartbeat + RollPolicies.For(settings).Lock.Expiry + TimeSpan.FromSeconds(1);
        return expiresAt > lab.Clock.Now ? expiresAt - lab.Clock.Now : null;
    }

    private InterruptedState ReadInterruptedState()
    {
        // Skip the folders of the embedded AWS, because the writes completely determine their content.
        var embeddedAwsFolder = $"{lab.Copy.LocalFolder}/";
        var ownFiles = Directory.EnumerateFiles(lab.Root, "*", SearchOption.AllDirectories)
            .Where(file => !Path.GetDirectoryName(file)!.StartsWith(embeddedAwsFolder, StringComparison.Ordinal));
        return new(TimeUntilLockExpires() is null ? lab.Clock.Now : null, Facts.Digest(ownFiles));
    }

    private async Task RequireValidFinalStateAsync(string? other, bool otherCommandFailed, bool hasMadeChanges)
    {
        var printed = lab.Transcript;
        var finalState = await Facts.ReadAsync(lab, initialState);
        if (otherCommandFailed)
        {
            finalState.Add(OtherCommandFact, "failed");
            Require(await CanSucceedAsync(other!), $"{other} fails before and after the command, so it shows nothing\n\n{printed}");
        }

        // A Destroy that is abandoned halfway has terminated some instances and left the others untouched.
        var neverStartedState = other is not null && other == situation.AbandonedBy ? await FinalStateOfAsync([other], other) : null;
        List<string>? differences = null;
        foreach (var commands in ValidSequences(other, hasMadeChanges))
        {
            var found = finalState.DifferencesFrom(await FinalStateOfAsync(commands, other), neverStartedState);
            if (found.Count == 0) return;

            differences ??= found;
        }
        throw new GuaranteeViolatedException($"{string.Join('\n', differences!)}\n\n{printed}");
    }

    private async Task<bool> CanSucceedAsync(string other)
    {
        Facts[] finalStates = [await FinalStateOfAsync([Command, other], other), await FinalStateOfAsync([other, Command], other)];
        return finalStates.Any(finalState => !finalState.Has(OtherCommandFact));
    }

    /// <summary>
    /// Returns the uninterrupted command sequences whose final state is acceptable. The most common sequence comes first.
    /// </summary>
    private IEnumerable<string[]> ValidSequences(string? other, bool hasMadeChanges)
    {
        string[] others = other is null ? [] : [other];
        yield return [Command, .. others];
        if (other is not null) yield return [other, Command];
        if (!hasMadeChanges || others.Contains(situation.AbandonedBy)) yield return others;
    }

    private async Task<Facts> FinalStateOfAsync(string[] commands, string? other)
    {
        var key = string.Join('\n', commands);
        if (_finalStates.TryGetValue(key, out var known)) return known;

        await lab.RestoreAsync(start);
        var runs = new List<LabRun?>();
        if (commands.Contains(Command))
        {
            foreach (var command in commands) runs.Add(await lab.RunAsync(command));
        }
        else
        {
            // Without the command, the problem that the situation set up remains, and Status has advice for that problem too.
            runs.Add(await RecoverAsync(other));
        }

        var finalState = await Facts.ReadAsync(lab, initialState);
        if (runs.Exists(run => run is { Succeeded: false } && run.Command == other)) finalState.Add(OtherCommandFact, "failed");
        return _finalStates[key] = finalState;
    }

    /// <returns>The last run of the other command.</returns>
    private async Task<LabRun?> RecoverAsync(string? other)
    {
        var otherRun = other is null ? null : await lab.RunAsync(other);
        await FollowAdviceAsync();
        Require(!lab.Transcript.Contains("a change is under way", StringComparison.Ordinal), "Status waits for a lock that has expired");
        if (otherRun is not { Succeeded: false }) return otherRun;

        // The unfinished work blocked the other command, so run that command again now.
        return await lab.RunAsync(otherRun.Command);
    }

    private Task FollowAdviceAsync()
    {
        var scenario = new FailureScenario(situation.Name, Command, situation.SetUp);
        return new SimulatedOperator(lab, scenario) { StopAtAdvice = _adviceAfterSuccess }.FollowAdviceAsync();
    }

    /// <summary>Runs the recovery, and kills it if it exceeds the time limit.</summary>
    private async Task WithTimeLimitAsync(Func<Task> work)
    {
        var runner = new Runner();
        var recovery = runner.RunAsync(work);
        await Task.WhenAny(recovery, lab.Clock.Delay(TimeLimit, lab.Cancellation));
        try
        {
            Require(recovery.IsCompleted, $"the advice was not through after {TimeLimit.TotalMinutes} minutes");
            await recovery;
        }
        catch (Exception error) when (error is GuaranteeViolatedException or StageException)
        {
            throw new GuaranteeViolatedException($"{error.Message}\n\n{lab.Transcript}");
        }
        finally
        {
            runner.Kill();
        }
    }

    /// <summary>
    /// The state from which a recovery starts. A kill before a write usually leaves the same state as a kill after the previous write.
    /// </summary>
    /// <param name="RecoveryStartTime">Null if the lock is held, because the recovery then starts when the lock expires.</param>
    private sealed record InterruptedState(
        DateTimeOffset? RecoveryStartTime, string FileNamesHash, int Writes = 0, string? OtherCommand = null);
}
