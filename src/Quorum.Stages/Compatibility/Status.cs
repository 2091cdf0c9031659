using System.ComponentModel;
using Quorum.Hosting;
using Quorum.Status;
using Spectre.Console;

namespace Quorum.Pipeline;

/// <summary>Runs the command <c>Status</c> for a program that was written against a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Status(StageContext context, ProvisionedCluster cluster, bool watch, bool json)
{
    public Task RunAsync(IAnsiConsole console, CancellationToken cancellation)
    {
        var display = new ProgramDisplay { Screen = console, WhenPrinted = console.Profile.Out.Writer.WriteLine };
        var run = new SingleRun(context, cluster) { Display = display };
        return run.RunAsync(new StatusCommand(watch, json), cancellation);
    }
}
