using Quorum.Models.Kernel;

namespace Quorum.Stories.Interruptions;

/// <summary>
/// Which points are played: <c>all</c>, <c>sample</c>, or names joined by +. A name is a situation's. It may end
/// with a kind of point or with one point: <c>rollback:after</c>, <c>rollback:7-after</c>.
/// </summary>
internal sealed class Choice(string text)
{
    public const string All = "all", Sample = "sample";

    private readonly string[][] _names = [.. text.Split('+').Select(name => name.Split(':', 2))];

    public IEnumerable<string> Names => text is All or Sample
        ? Situations.All.Select(situation => situation.Name)
        : _names.Select(name => name[0]).Distinct();

    public List<Point> Among(List<Point> points, Situation situation)
    {
        if (text == All) return points;
        if (text == Sample) return Sampled(points, situation);

        var names = _names.Where(name => name[0] == situation.Name).ToList();
        if (names.Exists(name => name is [_])) return points;

        return points.FindAll(point => names.Exists(name => name[1] == point.Name || name[1] == point.Kind));
    }

    /// <summary>Takes one point, and none at the lock, where a command has not begun or is done.</summary>
    private static List<Point> Sampled(List<Point> points, Situation situation)
    {
        var chance = new SeededRandom(CommitSeed.Value).Fork(situation.Name);
        return [.. points.Where(point => !point.Write.IsOfTheLock).OrderBy(_ => chance.NextUInt64()).Take(1)];
    }
}
