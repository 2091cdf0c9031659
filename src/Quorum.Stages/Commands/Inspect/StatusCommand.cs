using Quorum.Features.Room;
using Quorum.Reporting;
using Quorum.Smoke;

namespace Quorum.Commands.Inspect;

/// <summary>Shows the cluster's health and nodes: once, again and again in place, or as JSON.</summary>
internal sealed record StatusCommand(bool Watch, bool Json) : View
{
    private static readonly TimeSpan WatchEvery = TimeSpan.FromSeconds(2);

    public override bool PrintsData => Json;

    public override bool RunsUntilInterrupted => Watch;

    protected override async Task ShowAsync(CommandRun run)
    {
        var cluster = await run.ClusterAsync();
        var room = new RoomReader(run.Settings, run.Context.Clock, cluster.Infra);

        if (Json)
        {
            var text = StatusView.Json(await ReadAsync());
            run.Context.Artifacts.WriteText("status.json", text + "\n");
            run.Output.Print(text);
        }
        else if (Watch)
        {
            await StatusView.WatchAsync(run.Output.Screen, ReadAsync, WatchEvery, run.Context.Clock, run.Cancellation);
        }
        else
        {
            StatusView.Write(run.Output.Screen, await ReadAsync());
        }

        Task<ClusterStatus> ReadAsync() => cluster.Status.ReadAsync(run.Cancellation, room: room);
    }
}
