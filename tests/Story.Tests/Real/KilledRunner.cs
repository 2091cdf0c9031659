using System.Diagnostics;
using System.Text.RegularExpressions;

namespace Quorum.Stories.Real;

/// <summary>A deployment whose runner gets SIGKILL at each new step of a reshaping, and is started again until it ends by itself.</summary>
/// <param name="KilledAt">The steps, as the runner announced them.</param>
/// <param name="Output">Of all runs.</param>
internal sealed partial record KilledRunner(IReadOnlyList<string> KilledAt, int ExitCode, string Output)
{
    /// <summary>Reads on a thread of its own: a busy thread pool would let the runner get ahead.</summary>
    public static Task<KilledRunner> RunAsync(Func<Process> start, CancellationToken cancellation) =>
        Task.Factory.StartNew(() => Run(start, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static KilledRunner Run(Func<Process> start, CancellationToken cancellation)
    {
        List<string> steps = [], output = [];
        while (true)
        {
            using var runner = start();
            using var ending = cancellation.Register(runner.Kill);
            var (errors, isKilled) = (runner.StandardError.ReadToEndAsync(CancellationToken.None), false);
            while (runner.StandardOutput.ReadLine() is { } line)
            {
                output.Add(line);
                if (isKilled || Step.Match(line) is not { Success: true, Value: var step } || steps.Contains(step)) continue;
                runner.Kill();
                isKilled = true;
                steps.Add(step);
            }
            runner.WaitForExit();
            if (!isKilled) return new(steps, runner.ExitCode, string.Join('\n', output) + errors.Result);
        }
    }

    // "left on" is said while copies move.
    [GeneratedRegex(@"(?<= reshape: )(drain|take|restart|stop|remove|move|update) .*|create the services|(?<=B\) )left on")]
    private static partial Regex Step { get; }
}
