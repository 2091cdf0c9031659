using Quorum.Scenarios.Operations.Rollback;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.History;

/// <summary>Tests that History lists what a run really applied.</summary>
public sealed class TruthfulHistoryTests : IncidentScenario
{
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Push_ThatChangesLoginsAndThenFails_NamesTheLoginsInItsErrorAndInTheHistory()
    {
        var failed = await PushAsync(
            () => Team.RemoveUser("bob"),
            () => Team.AddUser("ada"),
            () => Team.SetRetention(days: 30),
            () => Lab.BreakConfiguration());

        Assert.Matches("(?s)RollService failed: .*stay in effect: .*user ada.*disable user bob", failed.Output);
        var entry = (await OutputOfAsync("History")).Split("\n4 ")[0];
        Assert.Contains("  user ada (added)", entry);
        Assert.Contains("  user bob (removed)", entry);
        Assert.Contains("not applied: no.such.setting (added)", entry);
        Assert.DoesNotContain("policy shop", entry);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deployment_OfFortyFiles_ListsItsRestartsAndItsNewUser()
    {
        await DeployAsync(AddWordLists, () => Team.AddUser("ada"));

        var entry = (await OutputOfAsync("History")).Split("\n4 ")[0];

        Assert.Contains("3 slots restarted", entry);
        Assert.Contains("user ada (added)", entry);

        void AddWordLists()
        {
            foreach (var number in Enumerable.Range(1, 40)) Lab.Copy.Write($"images/elasticsearch/config/lists/{number}.txt", "a, b");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task ProvisionInfra_WithANewInstanceType_SaysThatTheSlotsDoNotHaveIt()
    {
        await Team.PushAsync(() => Lab.Set("SlotInstanceType", "r6i.xlarge"));

        await Lab.MustAsync("ProvisionInfra");

        Assert.Contains("not applied: the instance type of the group data m6i.large → r6i.xlarge", await OutputOfAsync("History"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policy_WhoseFileIsDeletedWhileItIsInUse_IsNotListedAsRemoved()
    {
        await Lab.SendAsync("PUT", $"/{Lab.Books}/_settings", """{"index.lifecycle.name":"shop"}""");

        await DeployAsync(() => File.Delete(Lab.PathOf(SimulatedTeam.Policy)));

        Assert.Matches(@"not applied: .*policy shop \(removed\)", await OutputOfAsync("History"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deploy_KilledInItsRoll_IsPossiblyAppliedUntilTheRetry()
    {
        await Team.PushAsync(LengthenTheQueue);
        await new Runner { DiesAfterWrite = "UpdateService es-b1" }.RunAsync(() => Lab.RunAsync("Deploy"));
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(20));

        await Lab.MustAsync("Deploy");

        var history = await OutputOfAsync("History");
        Assert.Matches($@"(?s)^6 .*completed\s+{Aspect.Queue}.*finished\s+possibly applied: {Aspect.Queue}", history);
    }

    [Theory]
    [InlineData("Deploy")]
    [InlineData("Rollback")]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "20")]
    public async Task Command_KilledAfterEachWrite_LosesNoEntryAndHidesNoChange(string command)
    {
        await Team.PushAsync((Action)LengthenTheQueue + (() => Team.RemoveUser("bob")) + (() => Team.SetRetention(days: 30)));
        var earlierHistory = await OutputOfAsync("History");
        var before = await ActualCluster.ReadAsync(Lab);
        var state = await Lab.SaveAsync();

        for (var write = 0; ; write++)
        {
            await Lab.RestoreAsync(state);
            var runner = new Runner(diesAtWrite: write, lastWriteArrives: true);
            await runner.RunAsync(() => Lab.RunAsync(command));
            if (!runner.IsDead) break;

            await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(20));
            await Lab.StartSlotsAsync("es-a1", "es-b1", "es-c1");
            await Lab.UntilAsync(status => Lab.Slots(status).All(slot => slot.InCluster));
            var history = await OutputOfAsync("History");
            Assert.Contains(earlierHistory, history);

            var newHistoryLines = history[..history.IndexOf(earlierHistory, StringComparison.Ordinal)].Split('\n');
            foreach (var (aspect, value) in await ActualCluster.ReadAsync(Lab))
            {
                var historyLine = newHistoryLines.LastOrDefault(aspect.IsNamedIn) ?? "not applied";
                if (historyLine.Contains("possibly applied")) continue;

                Assert.True(
                    historyLine.Contains("not applied") == (value == before[aspect]),
                    $"Write {write}: {aspect} is {value}.\n{history}");
            }
        }
    }
}
