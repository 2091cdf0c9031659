using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Thrown when one of Quorum's checks stops a MoveIn run. The run is not recorded as needing to be resumed, because the same check would
/// stop it again.
/// </summary>
internal sealed class MoveRefusedException(string message, Remedy remedy) : StageException(message, remedy)
{
    /// <summary>
    /// Creates an error that lists each blocked index with its reason and remedy, and the command that skips those indices.
    /// </summary>
    public static MoveRefusedException For(string headline, IReadOnlyList<Obstacle> obstacles, MovePlan plan)
    {
        var reasons = obstacles.GroupBy(obstacle => obstacle.What).Select(group => $"\n  {NamesOf(group)}: {group.Key}");
        var remedies = obstacles.GroupBy(obstacle => $"{obstacle.Remedy}").Select(RemedyOf);
        var remedy = Remedy.Join(remedies);

        var leftOut = plan.Request.Except.Union(obstacles.Select(obstacle => obstacle.Index.ToLowerInvariant())).ToList();
        var commandWithExcept = Advice.Rerun.With("--move-except", JoinedNames.Join(leftOut));
        if (plan.Indices.Except(leftOut).Any()) remedy = remedy.Then($"or exclude the listed names from the move: {commandWithExcept}");
        return new(headline + string.Concat(reasons), remedy);

        static Remedy RemedyOf(IEnumerable<Obstacle> group) => $"{NamesOf(group)}: {group.First().Remedy}";

        static string NamesOf(IEnumerable<Obstacle> group) => Words.ShortList(group.Select(obstacle => obstacle.Index));
    }
}
