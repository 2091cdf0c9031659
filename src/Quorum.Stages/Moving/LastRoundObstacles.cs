using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Moving;

/// <summary>Finds what would stop only the last round. Each dry run fails for it, so that it shows while the writers still run.</summary>
internal sealed class LastRoundObstacles(MovePlan plan, OldState old)
{
    public List<Obstacle> Find()
    {
        var originals = plan.Originals.ConvertAll(index => index.Name);
        var unseen = old.Primaries.Select(index => index.Key).Where(IsMeant).Except(old.Indices.Keys);
        var silent = originals.Where(index => MoveMark.WritesOf(old.Primaries[index]) is null);
        var closed = plan.Copies.FindAll(index => old.Indices.ContainsKey(index) && !old.IsOpen(index));
        var lastCopies = plan.Copies.FindAll(index => old.HasLost(index) && !plan.Saved.Contains(index));

        // The last snapshot will hold a younger index, unless this is the last one.
        var unsaved = originals.Except(plan.Indices);
        unsaved = plan.Request.IsLast ? unsaved.Union(plan.Younger) : unsaved.Except(plan.Younger);

        List<Obstacle> obstacles =
        [
            .. Each(unseen, "the login may not see it on the old cluster", "give the login view_index_metadata and monitor on it"),
            .. Each(silent, "a shard of it gives no numbers on the old cluster", "make it green there, and give the login monitor on it"),
            .. Each(unsaved, "the old cluster has it, and this snapshot lacks it", "take a snapshot that holds it"),
            .. Each(
                closed,
                "it has been closed on the old cluster, so its copy cannot be compared",
                $"open it there and take a new snapshot; or leave it behind: {OpenMove.Deleting(closed)}"),
            .. Each(
                lastCopies,
                "only its copy here is left, because the old cluster and its snapshots lack it",
                $"delete that too: {OpenMove.Deleting(lastCopies)}\nor keep it: {OpenMove.Keeping(lastCopies)}"),
            .. Disproved(),
        ];
        return [.. obstacles.DistinctBy(obstacle => obstacle.Index), .. new AliasPlan(plan, old).Obstacles];
    }

    private bool IsMeant(string index) => plan.Request.Means(index) && RestoreSelection.StreamOf(index) is null;

    /// <summary>A copy that has come from this snapshot can be compared now. Before the last round, later writes are normal.</summary>
    private IEnumerable<Obstacle> Disproved()
    {
        var copies = plan.Indices.Except(plan.Younger).Where(plan.HasCome).Select(index => plan.Site.Indices[index]);
        return copies.Where(copy => !copy.IsClosed && (plan.Request.IsLast || old.OriginalOf(copy) is null))
            .Select(copy => MoveProof.AgainstOld(copy, plan.Primaries, old))
            .OfType<Obstacle>();
    }

    private static IEnumerable<Obstacle> Each(IEnumerable<string> indices, string what, Remedy remedy) =>
        indices.Select(index => new Obstacle(index, what, remedy));
}
