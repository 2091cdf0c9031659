using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Interruptions;

/// <summary>
/// Selects the interruption points to test: <c>all</c>, <c>share</c>, <c>sample</c>, or situation names joined by +. A name may be followed
/// by a kind of point or by a single point: <c>rollback:after</c>, <c>rollback:7-after</c>.
/// </summary>
internal sealed class PointSelection(string text)
{
    public const string All = "all", Share = "share", Sample = "sample";

    /// <summary>The selection <c>share</c> tests every situation, but only one in this many of its interruption points.</summary>
    private const int PointsPerSample = 60;

    private readonly string[][] _selectors = [.. text.Split('+').Select(name => name.Split(':', 2))];

    public IEnumerable<string> Names => text switch
    {
        All or Share or Sample => Situations.All.Select(situation => situation.Name),
        _ => _selectors.Select(name => name[0]).Distinct(),
    };

    public List<InterruptionPoint> SelectFrom(List<InterruptionPoint> points, Situation situation)
    {
        if (text == All) return points;
        if (text == Share) return Sampled([.. points.Where(IsNotLockWrite)], situation, count: 1 + points.Count / PointsPerSample);
        if (text == Sample) return Sampled([.. points.Where(IsNotLockWrite)], situation, count: 1);

        var selectors = _selectors.Where(name => name[0] == situation.Name).ToList();
        if (selectors.Exists(name => name is [_])) return points;

        return points.FindAll(point => selectors.Exists(name => name[1] == point.Name || name[1] == point.Kind));
    }

    /// <summary>Excludes writes to the lock, because at those points the command has not started its work or has finished it.</summary>
    private static bool IsNotLockWrite(InterruptionPoint point) => !point.Write.IsLockOperation;

    private static List<InterruptionPoint> Sampled(List<InterruptionPoint> points, Situation situation, int count)
    {
        var random = new SeededRandom(SampleSeed.Value).Fork(situation.Name);
        return [.. points.OrderBy(_ => random.NextUInt64()).Take(count)];
    }
}
