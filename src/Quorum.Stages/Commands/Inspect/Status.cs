using Quorum.Reporting;
using Spectre.Console;

namespace Quorum.Pipeline;

/// <summary>Shows the cluster's health and nodes.</summary>
internal sealed record StatusCommand(bool Watch, bool Json) : View
{
    public override bool PrintsData => Json;

    public override bool RunsUntilInterrupted => Watch;

    protected override async Task ShowAsync(CommandRun run) =>
        await new Status(run.Context, await run.ClusterAsync(), Watch, Json).RunAsync(run.Screen, run.Cancellation);
}

/// <summary>The status screen: once, again and again in place, or as JSON.</summary>
public sealed class Status(StageContext context, ProvisionedCluster cluster, bool watch, bool json)
{
    private static readonly TimeSpan WatchEvery = TimeSpan.FromSeconds(2);

    public async Task RunAsync(IAnsiConsole console, CancellationToken cancellation)
    {
        if (json)
        {
            var text = StatusView.Json(await cluster.StatusAsync(cancellation));
            context.Artifacts.WriteText("status.json", text + "\n");
            // Past the console, which would wrap long lines.
            console.Profile.Out.Writer.WriteLine(text);
        }
        else if (!watch) StatusView.Write(console, await cluster.StatusAsync(cancellation));
        else await StatusView.WatchAsync(console, () => cluster.StatusAsync(cancellation), WatchEvery, context.Clock, cancellation);
    }
}
