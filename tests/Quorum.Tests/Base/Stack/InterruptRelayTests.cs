using System.Diagnostics;
using Quorum.Base.Stack.Engines;

namespace Quorum.Tests.Base.Stack;

public sealed class InterruptRelayTests
{
    [Theory]
    [InlineData(false, 130)]
    [InlineData(true, 0)]
    public async Task Interrupt_OneOfTwoChildren_ReachesItUnlessTheGroupWasSignalled(bool groupWasSignalled, int exitCode)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows() || await InterruptAsync("$$") == 0, "The children of this run ignore SIGINT.");
        var name = $"{Guid.NewGuid()}";
        using var relay = new InterruptRelay();
        using var other = await StartWaitingProcessAsync($"{name}-other");
        using var child = await StartWaitingProcessAsync(name);
        // Simulate a signal to the process group, but send it only to the relay. Any interrupt that the child gets then comes from the
        // relay.
        if (groupWasSignalled) await InterruptAsync($"{relay.ShellPid}");

        await relay.InterruptAsync($" {name} ");

        Assert.Equal((exitCode, 0), (await EndAsync(child), await EndAsync(other)));
    }

    private static async Task<Process> StartWaitingProcessAsync(string name)
    {
        var process = Process.Start(new ProcessStartInfo("sh", ["-c", "echo ready; read -r line; exit 0", name])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        await process.StandardOutput.ReadLineAsync();
        return process;
    }

    private static async Task<int> EndAsync(Process process)
    {
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        return process.ExitCode;
    }

    private static async Task<int> InterruptAsync(string pid)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -s INT {pid}"]);
        await kill.WaitForExitAsync();
        return kill.ExitCode;
    }
}
