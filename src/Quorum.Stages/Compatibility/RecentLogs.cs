using System.ComponentModel;
using Quorum.Hosting;
using Quorum.Inspection;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>Logs</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecentLogs(ProvisionedCluster cluster, string? slot)
{
    public Task RunAsync(Action<string> print, Action<string> remark, CancellationToken cancellation) =>
        new SingleRun(cluster.Context, cluster) { Display = new() { OnData = print, OnMessage = remark } }
            .RunAsync(new LogsCommand(slot), cancellation);
}
