using Quorum.Cluster;
using Quorum.Foundation;
using Quorum.Running;

namespace Quorum.Inspection;

/// <summary>Prints what the containers wrote within the last hour.</summary>
/// <param name="LogsOf">A slot's name, or null for all slots.</param>
internal sealed record LogsCommand(string? LogsOf) : View
{
    public override string Example => "--logs-of es-a1";

    public override bool PrintsData => true;

    protected override async Task ShowAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var lines = await cluster.LogsAsync(LogsOf, run.Cancellation);

        foreach (var line in lines)
            run.Output.Print(Redaction.Shared.Apply($"{line.At:HH:mm:ss.fff} {line.Slot} {line.Text}"));
        if (lines.Count == 0) run.Output.Say("no log lines were written within the last hour");
    }
}
