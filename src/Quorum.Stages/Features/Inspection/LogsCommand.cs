using Quorum.Base.Cluster;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Inspection;

/// <summary>Prints the newest lines that the containers wrote within the last hour.</summary>
/// <param name="LogsOf">A slot's name, or null for all slots.</param>
internal sealed record LogsCommand(string? LogsOf) : View
{
    public override string Example => "--logs-of es-a1";

    public override bool PrintsData => true;

    protected override async Task ShowAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();

        // One extra line shows whether any are left out.
        var lines = await new ClusterLogs(run.Context, cluster.Infra)
            .ReadLastLinesAsync(LogsOf, ClusterLogs.DefaultLineCount + 1, run.Cancellation);

        foreach (var line in lines.TakeLast(ClusterLogs.DefaultLineCount))
            run.Output.Print(Redaction.Shared.Apply($"{line.At:HH:mm:ss.fff} {line.Slot} {line.Text}"));
        if (lines.Count == 0) run.Output.Say("no log lines were written within the last hour");
        if (lines.Count <= ClusterLogs.DefaultLineCount) return;

        var tail = run.Settings.AwsCli.With("--region", cluster.Infra.Region, "logs", "tail", cluster.Infra.LogGroup, "--since", "1h");
        if (LogsOf is not null) tail = tail.With("--log-stream-name-prefix", $"{LogsOf}/");
        run.Output.Say($"These are only the newest {ClusterLogs.DefaultLineCount} lines. To read the whole last hour: {tail}");
    }
}
