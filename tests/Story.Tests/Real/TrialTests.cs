using System.Diagnostics;
using System.Text.Json;
using Xunit.Sdk;
using Xunit.v3;

namespace Quorum.Stories.Real;

/// <summary>The trials on real nodes. <c>./build.sh TestContainers --trials NAME</c> plays one.</summary>
[TestCaseOrderer(typeof(AsListed))]
public sealed class TrialTests(SharedCluster cluster, ITestOutputHelper output) : IClassFixture<SharedCluster>
{
    public static IEnumerable<TheoryDataRow<string>> Trials => AllTrials.InOrder.Select(trial => new TheoryDataRow<string>(trial.Name)
        .WithTrait("Trial", trial.Name)
        .WithTrait("Promise", trial.Promise)
        .WithTrait("Fixture", AllTrials.GroupOf(trial))
        .WithTrait("Weight", $"{trial.Weight}")
        .WithTrait(Tier.Name, AllTrials.OfCi.Contains(trial.Name) ? Tier.Ci : Tier.Scheduled));

    [Theory]
    [MemberData(nameof(Trials))]
    public async Task Promise_OnRealNodes_Holds(string name)
    {
        var trial = AllTrials.Find(name);
        using var deprecations = new DeprecationWatch();
        var origin = await cluster.PrepareAsync(trial);

        var watch = Stopwatch.StartNew();
        var sight = await cluster.PlayAsync(trial);

        Assert.True(deprecations.Warnings is [], $"requests of ours are deprecated: {string.Join("; ", deprecations.Warnings)}");

        // TestContainers makes its row from this line.
        var saw = trial.BeginsSettled ? $"{sight.Saw} ({origin})" : sight.Saw;
        var row = sight with { Saw = saw, Seconds = sight.Seconds ?? watch.Elapsed.TotalSeconds };
        output.WriteLine(JsonSerializer.Serialize(row, JsonSerializerOptions.Web));
    }

    [Fact]
    public void TierCi_WithAllThatItsTrialsNeed_HasOneCluster()
    {
        var trials = AllTrials.OfCi.Select(AllTrials.Find).ToList();

        Assert.Equal(["first-deployment-small"], trials.Select(trial => trial.Cluster).Distinct());
        Assert.Empty(trials.Select(trial => trial.Needs).OfType<string>().Except(AllTrials.OfCi));
    }

    /// <summary>Keeps the trials of a cluster together.</summary>
    public sealed class AsListed : ITestCaseOrderer
    {
        public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases) where T : notnull, ITestCase =>
            [.. testCases.OrderBy(test => PlaceOf(test.Traits.GetValueOrDefault("Trial")?.Single()))];

        private static int PlaceOf(string? name) => AllTrials.InOrder.FindIndex(trial => trial.Name == name);
    }
}
