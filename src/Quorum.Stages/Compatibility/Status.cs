using System.ComponentModel;
using Quorum.Hosting;
using Quorum.Status;
using Spectre.Console;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Status</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class Status(StageContext context, ProvisionedCluster cluster, bool watch, bool json)
{
    public Task RunAsync(IAnsiConsole console, CancellationToken cancellation)
    {
        var display = new ProgramDisplay { Stdout = console, OnData = console.Profile.Out.Writer.WriteLine };
        var run = new SingleRun(context, cluster) { Display = display };
        return run.RunAsync(new StatusCommand(watch, json), cancellation);
    }
}
