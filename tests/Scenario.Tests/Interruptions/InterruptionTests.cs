using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Interruptions;

/// <summary>No matter when a runner dies, following the advice of Status leads to the same cluster as an uninterrupted run.</summary>
public sealed class InterruptionTests
{
    private const int SampledSituations = 3;

    private static readonly PointSelection Selection =
        new(Environment.GetEnvironmentVariable("QUORUM_INTERRUPTIONS") is { Length: > 0 } text ? text : PointSelection.All);

    public static IEnumerable<TheoryDataRow<string>> ChosenSituations => Selection.Names.Select(name =>
        new TheoryDataRow<string>(name).WithTrait("Weight", $"{Array.Find(Situations.All, each => each.Name == name)?.Weight}"));

    public static TheoryData<string> Bugs => [.. PlantedBug.All.Keys];

    [Theory]
    [MemberData(nameof(ChosenSituations))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Law", "Interruptions")]
    public Task Situation_InterruptedAtEachPoint_EndsAsWithoutTheInterruption(string situation) =>
        InterruptionProperty.RequireAsync(Situations.FindByName(situation), Selection);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sample_OfThisSeed_EndsAsWithoutTheInterruption()
    {
        var random = new SeededRandom(SampleSeed.Value);
        foreach (var situation in Situations.All.OrderBy(_ => random.NextUInt64()).Take(SampledSituations))
            await InterruptionProperty.RequireAsync(situation, new(PointSelection.Sample));
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Property_WithAPlantedBug_Fails(string name)
    {
        var bug = PlantedBug.All[name];
        var situation = Situations.FindByName(bug.Situation);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        var testCase = await InterruptionCase.BeginAsync(lab, situation);

        var first = await testCase.FailuresAsync(testCase.Points.Where(point => point.OtherCommand is null), bug).FirstOrDefaultAsync();

        Assert.Matches($"{bug.ExpectedDifference}.*; without the interruption: ", first.Details ?? "the property holds at every point");
    }

    [Fact]
    public void Command_ThatChangesACluster_HasASituation() => Assert.Empty(ChangingCommands.NotCoveredBy(Situations.All));

    [Fact]
    public void Choice_UnknownSituation_IsRefusedWithTheKnownOnes()
    {
        var refusal = Assert.Throws<ArgumentException>(() => Situations.FindByName(new PointSelection("rolback:7-after").Names.Single()));

        Assert.Matches("There is no situation rolback.* rollback, ", refusal.Message);
    }
}
