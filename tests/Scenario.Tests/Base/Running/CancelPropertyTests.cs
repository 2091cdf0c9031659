using Quorum.Models.Kernel;
using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Base.Running;

/// <summary>A cancelled run stops, reports the cancellation, and lets the next run resume the work.</summary>
public sealed class CancelPropertyTests
{
    private const int SampledHistories = 2, ShownFailures = 3;

    /// <summary>The situations whose command is used in a GitHub workflow.</summary>
    public static TheoryData<string> WorkflowSituations => [.. SituationNames()];

    [Theory]
    [MemberData(nameof(WorkflowSituations))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Run_CancelledAtEachPoint_StopsReportsAndLetsTheNextOneFinish(string situation) =>
        CheckHistoriesAsync(situation, histories => histories);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Sample_OfThisSeed_StopsReportsAndLetsTheNextOneFinish()
    {
        var random = new SeededRandom(SampleSeed.Value);
        var situation = SituationNames().MinBy(_ => random.NextUInt64())!;
        return CheckHistoriesAsync(situation, all => all.OrderBy(_ => random.NextUInt64()).Take(SampledHistories));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Property_WhenTheSignalStopsAtTheShell_Fails()
    {
        var situation = Situations.FindByName("deploy");
        await using var lab = await Lab.OpenAsync(situation.Shape);
        var testCase = await CancelCase.BeginAsync(lab, situation);
        testCase.DropsSignal = true;

        var firstStop = testCase.Histories.Find(each => each.Point.Write.StopsANode).Point;
        var violation = await Assert.ThrowsAsync<GuaranteeViolatedException>(() => testCase.RunAsync(firstStop, CancelTiming.During));

        Assert.StartsWith("a node was stopped after the cancel", violation.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<string> SituationNames()
    {
        var files = Directory.GetFiles(Path.Combine(ProcessRun.Repository, ".github", "workflows"));
        var workflows = string.Concat(files.Select(File.ReadAllText));
        return Situations.All
            .Where(each => workflows.Contains($"build.sh {each.Command} --profile", StringComparison.Ordinal))
            .Select(each => each.Name);
    }

    private static async Task CheckHistoriesAsync(
        string name,
        Func<
            IEnumerable<(InterruptionPoint Point, CancelTiming Cancel)>,
            IEnumerable<(InterruptionPoint Point, CancelTiming Cancel)>> choose)
    {
        var situation = Situations.FindByName(name);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        var testCase = await CancelCase.BeginAsync(lab, situation);
        var histories = choose(testCase.Histories).ToList();
        Assert.NotEmpty(histories);

        var failures = new List<string>();
        foreach (var (point, cancel) in histories)
        {
            var failure = await Record.ExceptionAsync(() => testCase.RunAsync(point, cancel));
            if (failure is null) continue;

            var printed = failures.Count < ShownFailures ? $"\n{lab.Transcript}" : "";
            failures.Add($"{cancel} at write {point.Number}, {point.Write.Name}: {failure.Message}{printed}\n");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {histories.Count} histories of the property test for cancellations");
        Assert.True(failures is [], $"{name}: {failures.Count} of {histories.Count} histories failed.\n{string.Concat(failures)}");
    }
}
