using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Moving;

/// <summary>A round has ended by its own decision. The same command would end the same way, so nothing is left to finish.</summary>
internal sealed class MoveRefusedException(string message, Remedy remedy) : StageException(message, remedy)
{
    /// <summary>Names each index with its reason and its remedy, and the command that goes on without them.</summary>
    public static MoveRefusedException For(string headline, IReadOnlyList<Obstacle> obstacles, MovePlan plan)
    {
        var reasons = obstacles.GroupBy(obstacle => obstacle.What).Select(same => $"\n  {NamesOf(same)}: {same.Key}");
        var remedies = obstacles.GroupBy(obstacle => $"{obstacle.Remedy}").Select(RemedyOf);
        var remedy = Remedy.Join(remedies);

        var leftOut = plan.Request.Except.Union(obstacles.Select(obstacle => obstacle.Index.ToLowerInvariant())).ToList();
        var without = Advice.Again.With("--move-except", string.Join('+', leftOut));
        if (plan.Indices.Except(leftOut).Any()) remedy = remedy.Then($"or go on without them: {without}");
        return new(headline + string.Concat(reasons), remedy);

        static Remedy RemedyOf(IEnumerable<Obstacle> same) => $"{NamesOf(same)}: {same.First().Remedy}";

        static string NamesOf(IEnumerable<Obstacle> same) => RestoreSelection.Listed(same.Select(obstacle => obstacle.Index));
    }
}
