using System.ComponentModel;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Restore;
using Quorum.Snapshots;

namespace Quorum.Pipeline;

/// <summary>Runs the command <c>RestoreData</c> for a program that was written against a release.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RestoreData(
    StageContext context, ProvisionedCluster cluster, RestoreRequest request, Action<string> say)
{
    /// <summary>The cluster's name. A restore that gives up a shard is refused without it.</summary>
    public string? Confirm { get; init; }

    private RestoreDataCommand Command => RestoreDataCommand.For(request) with { Confirm = Confirm };

    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) { WhenSaid = say } }
            .RunAsync(Command, cancellation);

    public Task<StageOutcome> PreviewAsync(CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new() { WhenSaid = say }, DryRun = true }
            .RunAsync(Command, cancellation);
}
