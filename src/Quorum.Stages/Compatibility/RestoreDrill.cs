using System.ComponentModel;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Hosting;
using Quorum.Restore;
using Quorum.Snapshots;
using Quorum.Snapshots.Restore;

namespace Quorum.Pipeline;

/// <summary>Runs the <c>RestoreDrill</c> command. Kept for compatibility with earlier releases.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RestoreDrill(StageContext context, ProvisionedCluster cluster, string? index)
{
    public const string Prefix = RestoreComparison.Prefix;

    public static StageOutcome Preview(StageContext context) => new RestoreDrillCommand(null).Preview(context.Settings);

    public Task<StageOutcome> RunAsync(IProgress<StageProgress> progress, CancellationToken cancellation) =>
        new SingleRun(context, cluster) { Display = new(progress) }
            .RunAsync(new RestoreDrillCommand(index), cancellation);

    [EditorBrowsable(EditorBrowsableState.Never)]
    public sealed class Comparison(
        ElasticsearchClient client, ClusterSnapshots snapshots, RepositoryGoal goal, IClock clock)
    {
        private readonly RestoreComparison _comparison = new(client, snapshots, goal, clock);

        public Task<bool> HasDocumentsAsync(CancellationToken cancellation) =>
            _comparison.HasDocumentsAsync(cancellation);

        public async Task<Result> RunAsync(
            string? wanted, IProgress<StageProgress> progress, CancellationToken cancellation)
        {
            var result = await _comparison.RunAsync(wanted, progress, cancellation);
            return new(result.Snapshot, result.Index, result.Digest, result.Duration, result.DiffersFrom);
        }
    }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public sealed record Result(
        string Snapshot, string Index, IndexDigest Digest, TimeSpan Took, string? DiffersFrom = null);
}
