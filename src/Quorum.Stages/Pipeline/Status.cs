using Quorum.Foundation;
using Quorum.Reporting;
using Spectre.Console;

namespace Quorum.Pipeline;

/// <summary>The status screen: once, again and again in place, or as JSON.</summary>
public sealed class Status(StageContext context, ProvisionedCluster cluster, bool watch, bool json)
{
    private static readonly TimeSpan WatchEvery = TimeSpan.FromSeconds(2);

    public async Task RunAsync(IAnsiConsole console, CancellationToken cancellation)
    {
        if (json)
        {
            var text = StatusView.Json(await cluster.StatusAsync(cancellation));
            new ArtifactStore(context.Settings.ArtifactsFolder, Redaction.Shared).WriteText("status.json", text + "\n");
            // Past the console, which would wrap long lines.
            console.Profile.Out.Writer.WriteLine(text);
        }
        else if (!watch) StatusView.Write(console, await cluster.StatusAsync(cancellation));
        else await StatusView.WatchAsync(console, () => cluster.StatusAsync(cancellation), WatchEvery, context.Clock, cancellation);
    }
}
