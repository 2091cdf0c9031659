using System.Diagnostics;
using Pulumi.Automation.Commands.Exceptions;
using Pulumi.Automation.Events;

namespace Pulumi.Automation;

/// <summary>Runs <c>pulumi</c> from the PATH, without a terminal and without input.</summary>
internal sealed class PulumiCli(string workDir, IDictionary<string, string?> environment)
{
    private static readonly TimeSpan LogPause = TimeSpan.FromMilliseconds(100);

    /// <returns>Standard output.</returns>
    /// <exception cref="CommandException">The command failed.</exception>
    public Task<string> RunAsync(IEnumerable<string> args, CancellationToken cancellation) =>
        ExecuteAsync(["--non-interactive", .. args], cancellation);

    /// <summary>Returns the CLI's version, without the leading v.</summary>
    public async Task<string> ReadVersionAsync(CancellationToken cancellation) =>
        (await ExecuteAsync(["version"], cancellation)).Trim().TrimStart('v');

    private async Task<string> ExecuteAsync(IEnumerable<string> args, CancellationToken cancellation)
    {
        var start = new ProcessStartInfo("pulumi", args)
        {
            WorkingDirectory = workDir,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment) start.Environment[name] = value;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = process.StandardError.ReadToEndAsync(CancellationToken.None);
        // As the real one does: at once, leaving lock and pending operations behind.
        await using (cancellation.Register(() => process.Kill(entireProcessTree: true)))
            await process.WaitForExitAsync(CancellationToken.None);
        cancellation.ThrowIfCancellationRequested();
        return process.ExitCode == 0
            ? await output
            : throw CommandException.Of($"code: {process.ExitCode}\nstdout: {await output}\nstderr: {await error}\n");
    }

    /// <summary>Tells the events while the command runs. The real package has newer CLIs send them over gRPC.</summary>
    public async Task RunAsync(IEnumerable<string> args, Action<EngineEvent> onEvent, CancellationToken cancellation)
    {
        var log = Path.GetTempFileName();
        try
        {
            var withLog = new PulumiCli(workDir, new Dictionary<string, string?>(environment) { ["PULUMI_DEBUG_COMMANDS"] = "true" });
            var running = withLog.RunAsync([$"--event-log={log}", .. args], cancellation);
            using var reader = new StreamReader(new FileStream(log, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));
            var text = "";
            for (var ended = false; !ended;)
            {
                ended = await Task.WhenAny(running, Task.Delay(LogPause, CancellationToken.None)) == running;
                text += await reader.ReadToEndAsync(CancellationToken.None);
                // A line without its end is still being written.
                var end = text.LastIndexOf('\n') + 1;
                foreach (var line in text[..end].Split('\n', StringSplitOptions.RemoveEmptyEntries))
                    onEvent(EngineEvent.Parse(line));
                text = text[end..];
            }

            await running;
        }
        finally
        {
            File.Delete(log);
        }
    }
}
