using Quorum.Reporting;
using Quorum.Room;
using Quorum.Smoke;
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
        var room = new RoomReader(context.Settings, context.Clock, cluster.Infra);
        if (json)
        {
            var text = StatusView.Json(await ReadAsync());
            context.Artifacts.WriteText("status.json", text + "\n");
            // Past the console, which would wrap long lines.
            console.Profile.Out.Writer.WriteLine(text);
        }
        else if (!watch) StatusView.Write(console, await ReadAsync());
        else await StatusView.WatchAsync(console, ReadAsync, WatchEvery, context.Clock, cancellation);

        Task<ClusterStatus> ReadAsync() => cluster.Status.ReadAsync(cancellation, room: room);
    }
}
