using System.ComponentModel;
using Quorum.Hosting;
using Quorum.Inspection;

namespace Quorum.Pipeline;

/// <summary>Runs the command <c>Logs</c> for a program that was written against a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecentLogs(ProvisionedCluster cluster, string? slot)
{
    public Task RunAsync(Action<string> print, Action<string> remark, CancellationToken cancellation) =>
        new SingleRun(cluster.Context, cluster) { Display = new() { WhenPrinted = print, WhenSaid = remark } }
            .RunAsync(new LogsCommand(slot), cancellation);
}
