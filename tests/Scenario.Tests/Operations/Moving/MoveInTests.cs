using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Moving;

/// <summary>Tests the rounds of a move on simulated nodes. End-to-end tests run the same cases on real nodes.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class MoveInTests : LabScenario
{
    internal override Shape Shape => Shape.WithBooks;

    [Fact]
    public Task Round_Interrupted_IsNamedByStatusAndFinished() => new MoveCases(Lab, "orders").CheckInterruptedRoundsAsync();

    [Fact]
    public Task Round_OntoAnIndexThatWasWrittenTo_IsRefused() => new MoveCases(Lab, "carts").CheckModifiedCopyAsync();

    [Fact]
    public Task Copy_RestoredAfterTheMove_IsNamedAndCanBeKept() => new MoveCases(Lab, "bills").CheckRestoredCopyAsync();

    [Fact]
    public async Task GivingUp_AfterARunnerDiedInItsRound_LeavesNothing()
    {
        var move = new MoveCases(Lab, "stock");
        await move.BeginAsync();
        var runner = new Runner();
        await runner.RunAsync(
            () => Lab.RunAsync(PrintedAdvice.SplitArguments(move.RoundCommand(2)), new() { OnOutput = KillInTheRestore }));
        await Lab.Clock.Delay(TimeSpan.FromMinutes(2), Lab.Cancellation);

        var givenUp = await Lab.MustAsync($"MoveIn --move-give-up delete --confirm {Lab.ClusterName}");

        Assert.Matches("abandoned the unfinished MoveIn", givenUp.Output);
        Assert.DoesNotMatch("MoveIn", (await Lab.MustAsync("Status")).Output);
        Assert.Empty((await Lab.GetAsync("/stock*?expand_wildcards=all")).AsObject());
        Assert.Single((await Lab.GetAsync("/_snapshot")).AsObject());

        void KillInTheRestore(string printed)
        {
            if (printed.Contains("restoring", StringComparison.Ordinal)) runner.Kill();
        }
    }

    [Fact]
    public async Task Plan_OfALaterRound_ReportsWhatComesAndChangesNothing()
    {
        var move = new MoveCases(Lab, "offers");
        await move.BeginAsync();
        var before = await Lab.SendAsync("GET", "/offers");

        var nextRoundPlan = await Lab.MustAsync($"{move.RoundCommand(2)} --dry-run");
        var repeatedRound = await Lab.MustAsync(move.RoundCommand(1));
        await MoveCases.ExpectRefusalAsync(
            Lab, $"{move.RoundCommand(2)} --move-indices ofers", "has no index ofers", "You can choose from: offers");

        Assert.Contains("update  offers: 2 shards", nextRoundPlan.Output, StringComparison.Ordinal);
        Assert.Contains("keep    offers", repeatedRound.Output, StringComparison.Ordinal);
        Assert.Equal(before, await Lab.SendAsync("GET", "/offers"));
    }

    [Fact]
    public async Task LastRound_WhoseAliasIsInUseHere_LeavesItAlone()
    {
        var move = new MoveCases(Lab, "prices");
        await move.BeginAsync();
        await Lab.SendAsync("PUT", "/ours", """{"aliases":{"prices-now":{}}}""");

        var last = await Lab.MustAsync($"{move.RoundCommand(2)} --move-last");
        var aliasedIndices = await Lab.GetAsync("/prices-now");
        await Lab.SendAsync("DELETE", "/ours");

        Assert.Equal("ours", Assert.Single(aliasedIndices.AsObject()).Key);
        Assert.Contains("no aliases were restored", last.Output, StringComparison.Ordinal);
    }
}
