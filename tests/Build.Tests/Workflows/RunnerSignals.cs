using System.Diagnostics;

namespace Build.Tests.Workflows;

/// <summary>Cancels a step as GitHub's runner does, by sending signals to the step's shell but not to its child processes.</summary>
internal static class RunnerSignals
{
    private static readonly (string Signal, TimeSpan Wait)[] Signals =
        [("INT", TimeSpan.FromSeconds(7.5)), ("TERM", TimeSpan.FromSeconds(2.5))];

    public static async Task CancelAsync(int shellPid)
    {
        using var process = Process.GetProcessById(shellPid);
        var exitTask = process.WaitForExitAsync();
        foreach (var (signal, wait) in Signals)
        {
            using var kill = Process.Start("kill", [$"-{signal}", $"{shellPid}"]);
            await kill.WaitForExitAsync();
            if (await Task.WhenAny(exitTask, Task.Delay(wait)) == exitTask) return;
        }

        process.Kill(entireProcessTree: true);
    }
}
