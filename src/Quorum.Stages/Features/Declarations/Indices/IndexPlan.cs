using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Foundation;

namespace Quorum.Features.Declarations.Indices;

/// <summary>What a deployment would do with <c>cluster/indices</c>.</summary>
/// <param name="Notices">The rebuilds, and what Deploy would fail for. They only warn, so that a pull request's plan passes.</param>
internal sealed record IndexPlan(IReadOnlyList<string> Lines, IReadOnlyList<Problem> Notices)
{
    public static IndexPlan Empty { get; } = new([], []);

    /// <param name="definitions">The templates and roles that the cluster will have.</param>
    /// <exception cref="StageException">A file is refused.</exception>
    public static async Task<IndexPlan> ReadAsync(
        ProvisionedCluster cluster, IReadOnlyList<Definition> declared, IReadOnlyDictionary<Id, Definition> definitions,
        CancellationToken cancellation)
    {
        var rules = new IndexRules(definitions);
        var store = await IndexStore.OpenAsync(cluster.Context, cancellation);
        if (!IndexReview.IsNeeded(store, declared, rules)) return Empty;

        var client = await cluster.ClientAsync(ClusterUse.Smoke, cancellation);
        var review = await IndexReview.ReadAsync(cluster, client, store, declared, cancellation);
        var refusals = review.Steps.SelectMany(step => review.RefusalsOf(step, rules)).ToList();
        if (refusals.Count > 0) throw ClusterFolder.ValidationError(refusals.Select(refusal => $"{refusal}"));

        var notices = review.Steps.Select(step => step.Obstacle).OfType<Problem>().Concat(review.Faults).ToList();
        notices.AddRange(review.MissingFirstIndices(rules));
        if (review.Steps.FindAll(step => step.Verb == Verb.Rebuild) is [_, ..] rebuilds)
        {
            var check = await RebuildCheck.ReadAsync(client, cluster.Context.Settings.Consent, rebuilds, cancellation);
            notices.AddRange(rebuilds.Select(step => check.FindObstacle(step) ?? Problem.Warning(check.Describe(step))));
        }

        var lines =
            from step in review.Steps
            where step.Verb is not (null or Verb.Skip)
            from line in (step.Live?.Diff.Lines ?? []).Select(line => $"    {line}").Prepend($"{step.ToChange()}")
            select line;
        return new([.. lines, .. review.Releases.Select(release => $"{release}")], [.. notices.DistinctBy(notice => $"{notice}")]);
    }
}
