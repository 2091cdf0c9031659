using System.Text;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Pipeline;

/// <summary>
/// Saves the output and API calls of commands in <c>artifacts/recordings</c>. Compare the files from two commits to see what a redesign
/// changes.
/// </summary>
internal sealed class Recording(Lab lab, string name) : IDisposable
{
    private readonly StringBuilder _outputLog = new(), _callLog = new();

    public async Task<RecordedRun> RunAsync(string command, RunHooks? hooks = null)
    {
        var calls = lab.Conditions.Exchanges = [];
        var runner = new Runner();
        LabRun? run = null;
        await runner.RunAsync(async () => run = await lab.RunAsync(PrintedAdvice.SplitArguments(command), hooks));
        lab.Conditions.Exchanges = null;

        _outputLog.Append($"$ {command}\n{run!.Output}\n");
        _callLog.Append($"$ {command}\n")
            .AppendJoin("", calls.Select(call => $"{call.Node ?? "aws"} {call.Call} {call.ReadRequestText}\n"));
        return new(run.Succeeded, run.Output, calls, runner.Writes);
    }

    public void Dispose()
    {
        var folder = Directory.CreateDirectory(Path.Combine(ProcessRun.Repository, "artifacts", "recordings")).FullName;
        File.WriteAllText(Path.Combine(folder, $"{name}.txt"), _outputLog.ToString());
        File.WriteAllText(Path.Combine(folder, $"{name}.calls"), _callLog.ToString());
    }
}

internal sealed record RecordedRun(bool Succeeded, string Output, IReadOnlyList<RecordedExchange> Calls, IReadOnlyList<Write> Writes);
