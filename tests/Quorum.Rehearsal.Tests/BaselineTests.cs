using System.Text;

namespace Quorum.Rehearsal.Tests;

[Trait(Tier.Name, Tier.Scheduled)]
public sealed class BaselineTests
{
    private static readonly int[] Sizes = [3, 6, 9, 30, 90];

    [Fact]
    public void Baselines_SameClusterByEachMethod_TableIsTheOneInTheDocs()
    {
        // What plain ECS costs is seen on small clusters; on the largest it would take most of the test's time.
        var runs = (
            from isLoaded in new[] { false, true }
            from size in Sizes
            from method in Enum.GetValues<RollMethod>()
            where size < 90 || method != RollMethod.PlainEcs
            select (method, size, isLoaded)).ToList();
        var results = new BaselineResult[runs.Count];
        Parallel.For(0, results.Length, i => results[i] = Baseline.Run(runs[i].method, runs[i].size, runs[i].isLoaded));
        var (light, loaded) = (Table(results, isLoaded: false), Table(results, isLoaded: true));
        Docs.AllResults.Write("baselines light", light);
        Docs.Comparison.Write("baselines loaded", loaded);

        foreach (var ours in results.Where(result => result.Method == RollMethod.Quorum))
        {
            Assert.Equal((0, 0), (ours.RedMoments, ours.Lost));
            Assert.True(ours.Elections <= 1, $"{ours.Elections} elections with {ours.Slots} slots");
            // A canary and each zone once, however large the cluster is.
            Assert.Equal(ours.Slots == 3 ? 3 : 4, ours.Steps);
            Assert.True(Times(results, ours) >= Least(ours), light + loaded);
        }
        // The page says these in words.
        Assert.All(results, result => Assert.Equal(0, result.Lost));
        Assert.All(results, result => Assert.InRange(result.Elections, 1, 2));
        Assert.DoesNotContain(results, result => result.Method == RollMethod.OneAtATime && result.RedMoments > 0);
        // The other must show what it is known for, else the simulator shows nothing.
        Assert.Contains(results, result => result.Method == RollMethod.PlainEcs && result.RedMoments > 0);
        Docs.AllResults.AssertSame("baselines light", light);
        Docs.Comparison.AssertSame("baselines loaded", loaded);
    }

    /// <summary>One at a time never takes less time, and many times as long for a large cluster.</summary>
    private static double Least(BaselineResult ours) => (ours.Slots, ours.IsLoaded) switch
    {
        (90, true) => 15,
        (90, false) or (30, true) => 6,
        _ => 1,
    };

    /// <summary>How many times longer one at a time takes.</summary>
    private static double Times(BaselineResult[] results, BaselineResult ours) => results
        .Single(other => other.Method == RollMethod.OneAtATime && other.Slots == ours.Slots && other.IsLoaded == ours.IsLoaded)
        .Took / ours.Took;

    private static string Table(BaselineResult[] results, bool isLoaded)
    {
        var text = new StringBuilder("| slots | Quorum | one at a time | gain | plain ECS | shard outages under plain ECS |\n");
        text.Append("|---:|---:|---:|---:|---:|---:|\n");
        foreach (var size in results.Where(result => result.IsLoaded == isLoaded).GroupBy(result => result.Slots))
        {
            var ours = size.Single(result => result.Method == RollMethod.Quorum);
            var oneAtATime = size.Single(result => result.Method == RollMethod.OneAtATime);
            var plain = size.SingleOrDefault(result => result.Method == RollMethod.PlainEcs);
            text.Append($"| {size.Key} | {Cell(ours)} | {Cell(oneAtATime)} | {Times(results, ours):0.0} × ");
            text.Append($"| {Cell(plain)} | {plain?.RedMoments} |\n");
        }
        return text.ToString();
    }

    private static string Cell(BaselineResult? result) =>
        result is null ? "" : $"{result.Took:h\\:mm\\:ss} ({result.Refused}/{result.Writes})";
}
