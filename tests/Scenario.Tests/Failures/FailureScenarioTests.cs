using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Failures;

/// <summary>Runs the failure scenarios on simulated nodes. Set <c>QUORUM_DAYS=a+b</c> to run only the named scenarios.</summary>
public sealed class FailureScenarioTests
{
    public static IEnumerable<TheoryDataRow<string>> Scenarios =>
        SelectedScenarios.Select((scenario, row) => new TheoryDataRow<string>(scenario.Name).WithTrait(Tier.Name, TierOf(scenario, row)));

    private static IEnumerable<FailureScenario> SelectedScenarios =>
        Environment.GetEnvironmentVariable("QUORUM_DAYS") is { Length: > 0 } names
            ? names.Split('+').Select(FindByName)
            : FailureScenario.All;

    [Theory]
    [MemberData(nameof(Scenarios))]
    public async Task Scenario_FollowedAsPrinted_EndsGreenWithItsDocuments(string name)
    {
        var scenario = FindByName(name);
        await using var lab = await Lab.OpenAsync(scenario.Shape, scenario.WhyNeedsProcess is null ? LabMode.Memory : LabMode.Process);

        await scenario.RunAsync(lab);
    }

    // The runbook for a lost region is tested separately, because these scenarios must finish on the cluster that they started with.
    [Fact]
    public void Runbooks_EachOfThem_IsARow() => Assert.Equal(
        Directory.GetFiles(Path.Combine(ProcessRun.Repository, "docs", "runbooks")).Select(Path.GetFileNameWithoutExtension)
            .Except(["README"]).Order(),
        FailureScenario.All.Select(scenario => scenario.Runbook).OfType<string>().Append(LostRegionTests.Runbook).Distinct().Order());

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Symptoms_OfTheRunbooks_AreNotSeenOnAHealthyCluster()
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks, LabMode.Memory);

        foreach (var (runbook, hasSymptom) in RunbookSymptoms.ByRunbook) Assert.False(await hasSymptom(lab), runbook);
    }

    [Theory]
    [InlineData("  → ./build.sh Deploy starts it; its log: ./build.sh Logs --logs-of es-a1", "Deploy")]
    [InlineData("  → see ./build.sh Docs red\n  → ./build.sh WipeSlot --slot-to-wipe es-a1.", "WipeSlot --slot-to-wipe es-a1")]
    [InlineData("  → ./build.sh Deploy --profile b, then ./build.sh Smoke --profile b", "Deploy --profile b|Smoke --profile b")]
    [InlineData(
        "Nothing was changed.\n  → to go on: ./build.sh RestoreData --restore-indices a+.ds-b-1 --confirm days.",
        "RestoreData --restore-indices a+.ds-b-1 --confirm days")]
    [InlineData("./build.sh Deploy stands in no advice", "")]
    public void Advice_AsPrinted_IsReadAsAPersonCopiesIt(string printed, string commands) =>
        Assert.Equal(commands, string.Join('|', PrintedAdvice.First(printed)?.Commands ?? []));

    /// <summary>Returns a scenario's tier. TestScenarios runs half of the scenarios, and CI runs an eighth for every commit.</summary>
    private static string TierOf(FailureScenario scenario, int row)
    {
        var fallbackTier = Tier.EveryNth(Tier.Ci, row, 2);
        return scenario is { WhyNeedsProcess: null, IsSlow: false } ? Tier.EveryNth(Tier.EveryCommit, row, 8, fallbackTier) : fallbackTier;
    }

    private static FailureScenario FindByName(string name) => FailureScenario.All.Single(scenario => scenario.Name == name);
}
