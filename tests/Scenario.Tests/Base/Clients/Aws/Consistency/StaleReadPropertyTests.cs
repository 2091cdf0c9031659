using Quorum.Models.Kernel;
using Quorum.Scenarios.Interruptions;
using Quorum.Scenarios.Interruptions.Ends;

namespace Quorum.Scenarios.Base.Clients.Aws.Consistency;

/// <summary>
/// SSM returns earlier values for a few seconds after each write. Every changing command, and a second command that follows it at once,
/// must end as they do without that lag.
/// </summary>
public sealed class StaleReadPropertyTests
{
    private static readonly string[] EveryCommitSituations = ["first-deploy", "application-rotate"];

    public static IEnumerable<TheoryDataRow<string>> Names =>
        from situation in Situations.All
        let tier = EveryCommitSituations.Contains(situation.Name) ? Tier.EveryCommit : Tier.Scheduled
        select new TheoryDataRow<string>(situation.Name).WithTrait(Tier.Name, tier);

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Commands_WhileSsmReturnsOldValues_EndAsUsual(string name)
    {
        var situation = Situations.FindByName(name);
        await using var lab = await Lab.OpenAsync(situation.Shape);
        await situation.SetUp(lab);
        var savedState = await lab.SaveAsync();
        await lab.RestoreAsync(savedState);
        var initialState = await InitialState.ReadAsync(lab);
        var expected = await RunAndReadFinalStateAsync();

        SeededRandom?[] randoms = [null, new SeededRandom(SampleSeed.Value).Fork(name)];
        foreach (var random in randoms)
        {
            await lab.RestoreAsync(savedState);
            var stale = StaleSsm.Begin(lab, StaleSsm.Lag, random);

            var differences = (await RunAndReadFinalStateAsync()).DifferencesFrom(expected);

            Assert.True(differences is [], $"{string.Join('\n', differences)}\n{lab.Transcript}");
            Assert.NotEqual(0, stale.Count);
        }

        async Task<Facts> RunAndReadFinalStateAsync()
        {
            await lab.MustAsync(situation.Command);
            var next = await lab.RunAsync(situation.OtherCommands[0]);
            StaleSsm.End(lab);

            var facts = await Facts.ReadAsync(lab, initialState);
            var history = await lab.RunAsync("History");
            facts.Add("the second command succeeds", $"{next.Succeeded}");
            facts.Add("lines of the history", $"{history.Output.Split('\n').Length}");
            return facts;
        }
    }
}
