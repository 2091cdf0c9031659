using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Xunit.Sdk;
using Xunit.v3;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>The end-to-end tests on real nodes. To run one, use <c>./build.sh TestContainers --trials NAME</c>.</summary>
[TestCaseOrderer(typeof(ListOrderer))]
public sealed class EndToEndTests(SharedCluster cluster, ITestOutputHelper output) : IClassFixture<SharedCluster>
{
    private const int SecondsPerWeightUnit = 5;

    public static IEnumerable<TheoryDataRow<string>> EndToEndCases =>
        from each in EndToEndGroups.Of(AllEndToEndTests.InOrder)
        let name = each.Test.Name
        select new TheoryDataRow<string>(name)
            .WithTrait("Trial", name)
            .WithTrait("Promise", each.Test.Description)
            .WithTrait("Fixture", each.Group)
            .WithTrait("Weight", $"{1 + (each.Seconds / SecondsPerWeightUnit)}")
            .WithTrait(Tier.Name, AllEndToEndTests.CiTests.Contains(name) ? Tier.Ci : Tier.Scheduled);

    [Theory]
    [MemberData(nameof(EndToEndCases))]
    public async Task EndToEndTest_OnRealNodes_Passes(string name)
    {
        var test = AllEndToEndTests.Find(name);
        using var deprecations = new DeprecationWatch();
        var clusterOrigin = await cluster.PrepareAsync(test);

        var watch = Stopwatch.StartNew();
        var result = await cluster.RunAsync(test);

        var warnings = deprecations.Warnings.ToList();
        if (test.ExpectedDeprecation is { } expectedWarning)
        {
            var matchCount = warnings.RemoveAll(warning => warning.Contains(expectedWarning, StringComparison.Ordinal));
            Assert.True(matchCount > 0, $"no node has warned: {expectedWarning}");
        }

        Assert.True(warnings is [], $"requests of ours are deprecated: {string.Join("; ", warnings)}");

        // The TestContainers target builds a row of its results table from this output line.
        var observed = test.ResetsCluster ? $"{result.Saw} ({clusterOrigin})" : result.Saw;
        var row = result with { Saw = observed, Seconds = result.Seconds ?? watch.Elapsed.TotalSeconds };
        output.WriteLine(JsonSerializer.Serialize(row, JsonSerializerOptions.Web));
    }

    [Fact]
    public void TierCi_WithAllThatItsEndToEndTestsNeed_HasOneCluster()
    {
        var tests = AllEndToEndTests.CiTests.Select(AllEndToEndTests.Find).ToList();

        Assert.Equal(["first-deployment-small"], tests.Select(test => test.Cluster).Distinct());
        Assert.Empty(tests.Select(test => test.Prerequisite).OfType<string>().Except(AllEndToEndTests.CiTests));
    }

    /// <summary>A CI job has 30 minutes, and spends a third of that time compiling and preparing Docker and the images.</summary>
    [Fact]
    public void EndToEndTests_ByTheirSeconds_FitIntoThePartsOfTheScheduledTier()
    {
        var script = File.ReadAllText(Path.Combine(ProcessRun.Repository, ".ci", "run"));
        var jobCount = int.Parse(script.Split("trial_parts=")[1].Split('\n')[0], CultureInfo.InvariantCulture);
        var groups =
            EndToEndGroups.Of(AllEndToEndTests.InOrder).GroupBy(each => each.Group, each => each.Seconds).Select(group => group.Sum());

        Assert.Equal(AllEndToEndTests.InOrder.Select(test => test.Name).Order(), EndToEndGroups.SecondsByTest.Keys.Order());
        Assert.InRange(groups.Max(), 1, EndToEndGroups.MaxSeconds);

        // As long as there are at least as many jobs as long groups, the test runner never assigns two long groups to one job.
        Assert.InRange(groups.Count(seconds => seconds > EndToEndGroups.MaxSeconds / 2), 1, jobCount);
        Assert.InRange(groups.Sum() / jobCount, 1, EndToEndGroups.MaxSeconds);
    }

    /// <summary>Orders the tests so that tests that share a cluster run consecutively.</summary>
    public sealed class ListOrderer : ITestCaseOrderer
    {
        public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases) where T : notnull, ITestCase =>
            [.. testCases.OrderBy(test => PositionOf(test.Traits.GetValueOrDefault("Trial")?.Single()))];

        private static int PositionOf(string? name) => AllEndToEndTests.InOrder.FindIndex(test => test.Name == name);
    }
}
