using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Finds the problems that block only the final run of a migration (<c>MoveIn --move-last</c>). Every dry run of MoveIn also fails on these
/// problems, so that users can fix them before they stop writing to the old cluster.
/// </summary>
internal sealed class LastRoundObstacles(MovePlan plan, OldState old)
{
    public List<Obstacle> Find()
    {
        var originals = plan.Originals.ConvertAll(index => index.Name);
        var hiddenFromLogin = old.Primaries.Select(index => index.Key).Where(IsSelected).Except(old.Indices.Keys);
        var withoutStatistics = originals.Where(index => MoveMark.WriteCountOf(old.Primaries[index]) is null);
        var closed = plan.Copies.FindAll(index => old.Indices.ContainsKey(index) && !old.IsOpen(index));
        var soleCopies = plan.Copies.FindAll(index => old.LacksIndex(index) && !plan.IndicesInAnySnapshot.Contains(index));

        // An index that was created after the snapshot blocks only the final MoveIn run. Earlier runs can ignore the index, because the
        // next snapshot will include it.
        var notInSnapshot = originals.Except(plan.Indices);
        notInSnapshot = plan.Request.IsFinalRound
            ? notInSnapshot.Union(plan.NewerThanSnapshot)
            : notInSnapshot.Except(plan.NewerThanSnapshot);

        List<Obstacle> obstacles =
        [
            .. ForEachIndex(
                hiddenFromLogin,
                "your login for the old cluster has no permission to see it",
                "grant the login the index privileges view_index_metadata and monitor"),
            .. ForEachIndex(
                withoutStatistics,
                "one of its shards reports no statistics on the old cluster, so its copy cannot be verified",
                "make the index green on the old cluster, and grant the login the index privilege monitor"),
            .. ForEachIndex(
                notInSnapshot,
                "it exists on the old cluster, but is missing from this snapshot",
                "take a snapshot that includes it"),
            .. ForEachIndex(
                closed,
                "it has been closed on the old cluster, so its copy cannot be compared",
                $"open it on the old cluster and take a new snapshot; "
                    + $"or give up moving just this index, and delete its copy on this cluster: {UnfinishedMove.DeleteAdvice(closed)}"),
            .. ForEachIndex(
                soleCopies,
                "it is no longer on the old cluster or in any of its snapshots, so this cluster has the only copy",
                $"if you no longer need the data, delete just this copy: {UnfinishedMove.DeleteAdvice(soleCopies)}\n"
                    + $"or keep it as an ordinary, writable index: {UnfinishedMove.KeepAdvice(soleCopies)}"),
            .. FindMismatches(),
        ];
        return [.. obstacles.DistinctBy(obstacle => obstacle.Index), .. new AliasPlan(plan, old).Obstacles];
    }

    private bool IsSelected(string index) => plan.Request.Selects(index) && RestoreSelection.StreamOf(index) is null;

    /// <summary>
    /// Returns a problem for each restored index that does not match its original on the old cluster. Newer writes on the old cluster count
    /// as a problem only with <c>--move-last</c>.
    /// </summary>
    private IEnumerable<Obstacle> FindMismatches()
    {
        var copies = plan.Indices.Except(plan.NewerThanSnapshot).Where(plan.IsRestored).Select(index => plan.Target.Indices[index]);
        return copies.Where(copy => !copy.IsClosed && (plan.Request.IsFinalRound || old.OriginalOf(copy) is null))
            .Select(copy => MoveVerification.CompareWithOld(copy, plan.Primaries, old))
            .OfType<Obstacle>();
    }

    private static IEnumerable<Obstacle> ForEachIndex(IEnumerable<string> indices, string problem, Remedy remedy) =>
        indices.Select(index => new Obstacle(index, problem, remedy));
}
