using Quorum.Foundation;

namespace Quorum.Pipeline;

/// <summary>Prints what the containers wrote.</summary>
internal sealed record LogsCommand(string? LogsOf) : View
{
    public override string Example => "--logs-of es-a1";

    public override bool PrintsData => true;

    protected override async Task ShowAsync(CommandRun run) =>
        await new RecentLogs(await run.ClusterAsync(), LogsOf).RunAsync(run.Print, Console.Error.WriteLine, run.Cancellation);
}

/// <summary>The command <c>Logs</c>: what the containers wrote within the last hour.</summary>
/// <param name="slot">Null for all.</param>
public sealed class RecentLogs(ProvisionedCluster cluster, string? slot)
{
    public async Task RunAsync(Action<string> print, Action<string> remark, CancellationToken cancellation)
    {
        var lines = await cluster.LogsAsync(slot, cancellation);
        foreach (var line in lines) print(Redaction.Shared.Apply($"{line.At:HH:mm:ss.fff} {line.Slot} {line.Text}"));
        if (lines.Count == 0) remark("nothing was written within the last hour");
    }
}
