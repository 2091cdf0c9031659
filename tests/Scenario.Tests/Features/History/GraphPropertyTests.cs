using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Features.History;

/// <summary>Runs <see cref="GraphCase"/> on generated git histories.</summary>
public sealed class GraphPropertyTests
{
    private const int ActionsInASample = 5, ActionCount = 12;

    public static TheoryData<int> CaseNumbers => [.. Enumerable.Range(1, 24)];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Team_InAShortGraph_LosesNothingAndIsNotBlockedNeedlessly() => RunAsync(caseNumber: 0, ActionsInASample);

    [Theory]
    [MemberData(nameof(CaseNumbers))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "10")]
    public Task Team_InEachGraph_LosesNothingAndIsNotBlockedNeedlessly(int caseNumber) => RunAsync(caseNumber, ActionCount);

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "10")]
    public async Task Property_WithoutTheRecord_Fails()
    {
        await using var lab = await Lab.OpenAsync(SimulatedTeam.StartShape);
        var testCase = new GraphCase(lab, new SeededRandom(1));

        var violation = await Assert.ThrowsAsync<GuaranteeViolatedException>(
            () => testCase.RunAsync(ActionCount * 3, () => ClearDeploymentRecord(lab)));

        Assert.Matches("it took away|runs again|does not show the rollback|has changed the nodes", violation.Message);

        static void ClearDeploymentRecord(Lab lab) => new SimulatedTeam(lab).RewriteRecord(_ => "{}");
    }

    private static async Task RunAsync(int caseNumber, int actionCount)
    {
        await using var lab = await Lab.OpenAsync(SimulatedTeam.StartShape);
        var testCase = new GraphCase(lab, new SeededRandom(SampleSeed.Value).Fork($"graph {caseNumber}"));
        var failure = await Record.ExceptionAsync(() => testCase.RunAsync(actionCount));

        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', testCase.ActionLog));
        Assert.True(failure is null, $"After {string.Join("; ", testCase.ActionLog)}:\n{failure}\n{lab.Transcript}");
    }
}
