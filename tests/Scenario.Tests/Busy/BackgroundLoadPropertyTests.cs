using Quorum.Models.Kernel;
using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Busy;

/// <summary>Tests that the nightly check and every command that changes the cluster finish under constant background load.</summary>
public sealed class BackgroundLoadPropertyTests
{
    private const int FewSlotsPerZone = 2, ManySlotsPerZone = 20;

    /// <summary>The situations that get no indexing load, because they create or delete the cluster, or need it to be empty.</summary>
    private static readonly string[] SituationsWithoutLoad = ["first-deploy", "destroy", "restore-all"];

    private static readonly Situation Nightly = new("nightly", "Smoke --write-probe false");

    private static readonly Situation[] All = [.. Situations.All, Nightly];

    public static IEnumerable<TheoryDataRow<string, int>> Cases =>
        from slotsPerZone in new[] { FewSlotsPerZone, ManySlotsPerZone }
        from situation in All
        select new TheoryDataRow<string, int>(situation.Name, slotsPerZone).WithTrait("Weight", $"{situation.Weight}");

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task Command_UnderLoadAndInShortJobs_GetsDoneAndNeverLeavesANodeDown(string situation, int slotsPerZone) =>
        AssertFinishesAsync(All.Single(each => each.Name == situation), slotsPerZone);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sample_OfThisSeed_GetsDoneAndNeverLeavesANodeDown()
    {
        var random = new SeededRandom(SampleSeed.Value);
        var others = All.Where(each => each.Weight == 1).OrderBy(_ => random.NextUInt64()).Take(2);
        foreach (var situation in others.Prepend(Situations.FindByName("deploy"))) await AssertFinishesAsync(situation, FewSlotsPerZone);
    }

    private static async Task AssertFinishesAsync(Situation situation, int slotsPerZone)
    {
        await using var lab = await Lab.OpenAsync(situation.Shape.With(("SlotsPerZone", $"{slotsPerZone}")));
        await situation.SetUp(lab);
        lab.BeginScenario(TimeSpan.FromHours(12));
        await using var load = SituationsWithoutLoad.Contains(situation.Name)
            ? BackgroundLoad.NetworkLimitsOnly(lab)
            : await BackgroundLoad.BeginAsync(lab, SampleSeed.Value);

        var last = await new ShortJobs(lab, SampleSeed.Value).FinishAsync(situation.Command);

        Assert.DoesNotContain("WITHOUT A WRITE PROOF", lab.Transcript);
        Assert.DoesNotContain("is still not finished", last.Output);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{situation.Name}: {lab.Conditions.ThrottledCount} calls throttled; {string.Join(", ", load.EventCounts)}");
    }
}
