using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Running;
using Quorum.Testing.Machine;

namespace Quorum.Testing;

/// <summary>
/// A deployment that changes the slots or their roles. Its runner is killed at each new step and restarted, until a run exits on its own.
/// </summary>
/// <param name="KilledAtSteps">The progress messages of the steps at which the runner was killed.</param>
/// <param name="Output">The combined output of all runs.</param>
internal sealed partial record KilledRunner(IReadOnlyList<string> KilledAtSteps, bool Succeeded, string Output)
{
    public static async Task<KilledRunner> DeployAsync(Lab lab)
    {
        List<string> steps = [];
        var output = new StringBuilder();
        while (true)
        {
            // Read a process's output on a dedicated thread. With a busy thread pool, the runner would be killed too late.
            var succeeded = lab.Mode == LabMode.Memory
                ? await RunInMemoryAsync(lab, IsNewStep)
                : await Task.Factory.StartNew(() => RunAsProcess(lab, IsNewStep), TaskCreationOptions.LongRunning);
            if (succeeded is not null) return new(steps, succeeded.Value, $"{output}");
        }

        bool IsNewStep(string printed)
        {
            output.Append(printed);
            var step = StepPattern.Match(printed);
            if (!step.Success || steps.Contains(step.Value)) return false;

            steps.Add(step.Value);
            return true;
        }
    }

    /// <returns>Whether the run succeeded; null when it was killed.</returns>
    private static async Task<bool?> RunInMemoryAsync(Lab lab, Func<string, bool> shouldKill)
    {
        var runner = new Runner { PollMultiplier = 1 };
        LabRun? run = null;
        await runner.RunAsync(async () => run = await lab.RunAsync(["Deploy"], new() { OnOutput = KillIfDue }));
        if (run is not null) return run.Succeeded;

        // Normally the next run detects that the lock holder's process has exited. In memory, all runs share one process, so the test must
        // break the lock.
        using var context = new StageContext(lab.Settings, lab.Clock);
        await new SsmLock(context.Records).ForceReleaseAsync(lab.Cancellation);
        return null;

        void KillIfDue(string printed)
        {
            if (!runner.IsDead && shouldKill(printed)) runner.Kill();
        }
    }

    /// <inheritdoc cref="RunInMemoryAsync"/>
    private static bool? RunAsProcess(Lab lab, Func<string, bool> shouldKill)
    {
        using var runner = Process.Start(lab.DeployStartInfo())!;
        using var killOnCancel = lab.Cancellation.Register(runner.Kill);
        var errors = runner.StandardError.ReadToEndAsync(CancellationToken.None);
        while (runner.StandardOutput.ReadLine() is { } line)
        {
            if (!shouldKill($"{line}\n")) continue;

            runner.Kill();
            runner.WaitForExit();
            return null;
        }
        runner.WaitForExit();
        _ = shouldKill(errors.Result);
        return runner.ExitCode == 0;
    }

    // Quorum prints "left on" while shard copies are relocating.
    [GeneratedRegex(@"(?<= reshape: )(drain|mark|take|restart|stop|remove|move|update) .*|create the services|(?<=B\) )left on")]
    private static partial Regex StepPattern { get; }
}
