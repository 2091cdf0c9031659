using Quorum.Models.Kernel;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Operations.Rollback;

public sealed class IncidentPropertyTests
{
    public static TheoryData<int> Cases => [.. Enumerable.Range(1, 12)];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Operator_InOneIncident_IsToldTheTruthAndRestoresTheGoodConfiguration() => RunAsync(number: 0, incidents: 1);

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "10")]
    public Task Operator_InSeveralIncidents_IsToldTheTruthAndRestoresTheGoodConfiguration(int number) => RunAsync(number, incidents: 3);

    private static async Task RunAsync(int number, int incidents)
    {
        await using var lab = await Lab.OpenAsync(SimulatedTeam.StartShape);
        var testCase = new IncidentCase(lab, new SeededRandom(SampleSeed.Value).Fork($"incidents {number}"));

        var failure = await Record.ExceptionAsync(() => testCase.RunAsync(incidents, firstKind: number));

        Assert.True(failure is null, $"{failure}\n{lab.Transcript}");
    }
}
