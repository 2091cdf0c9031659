using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Restore;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>RestoreData</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RestoreData(
    StageContext context, ProvisionedCluster cluster, RestoreRequest request, Action<string> say)
{
    /// <summary>The cluster's name, as a confirmation. It is required for a restore that discards a shard's data.</summary>
    public string? Confirm { get; init; }

    private RestoreDataCommand Command => RestoreDataCommand.For(request) with { Confirm = Confirm };

    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) { OnMessage = say } }
            .RunAsync(Command, cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new() { OnMessage = say }, DryRun = true }
            .RunAsync(Command, cancellation);
}
