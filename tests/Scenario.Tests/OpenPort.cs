using System.Collections.Concurrent;

namespace Quorum.Scenarios;

/// <summary>The port that a running <c>Connect</c> or <c>Kibana</c> has opened.</summary>
/// <param name="Lines">What the command printed until the port was ready.</param>
internal sealed record OpenPort(int Number, IReadOnlyList<string> Lines)
{
    /// <summary>Runs the command on a free port, and ends it with Ctrl+C when the work is done. The command must succeed.</summary>
    public static async Task<T> UseAsync<T>(Lab lab, string[] command, Func<OpenPort, Task<T>> work)
    {
        using var ctrlC = new CancellationTokenSource();
        var number = RepositoryCopy.FreePort();
        var printed = new ConcurrentQueue<string>();
        var ready = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = lab.OutcomeOfAsync([.. command, "--connect-port", $"{number}"], new() { CtrlC = ctrlC.Token, OnOutput = Read });
        await await Task.WhenAny(ready.Task, running);
        try
        {
            return await work(new(number, [.. printed]));
        }
        finally
        {
            await ctrlC.CancelAsync();
            await running;
        }

        void Read(string text)
        {
            printed.Enqueue(text.TrimEnd());
            if (text.StartsWith("Press Ctrl+C", StringComparison.Ordinal)) ready.TrySetResult();
        }
    }
}
