namespace Quorum.Stories.Moving;

/// <summary>Rounds of a move on simulated nodes. Trials play the same cases on real ones.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class MoveInTests : Story
{
    internal override Shape Shape => Shape.Settled;

    [Fact]
    public Task Round_Interrupted_IsNamedByStatusAndFinished() => new MoveCases(Lab, "orders").InterruptedAsync();

    [Fact]
    public Task Round_OntoAnIndexThatWasWrittenTo_IsRefused() => new MoveCases(Lab, "carts").WrittenToAsync();

    [Fact]
    public async Task Plan_OfALaterRound_SaysWhatComesAndChangesNothing()
    {
        var move = new MoveCases(Lab, "offers");
        await move.BeginAsync();
        var before = await Lab.SendAsync("GET", "/offers");

        var later = await Lab.MustAsync($"{move.Round(2)} --dry-run");
        var same = await Lab.MustAsync(move.Round(1));
        await MoveCases.RefusedAsync(Lab, $"{move.Round(2)} --move-indices ofers", "has no index ofers", "it has: offers");

        Assert.Contains("update  offers: 2 shards", later.Output, StringComparison.Ordinal);
        Assert.Contains("keep    offers", same.Output, StringComparison.Ordinal);
        Assert.Equal(before, await Lab.SendAsync("GET", "/offers"));
    }

    [Fact]
    public async Task LastRound_WhoseAliasIsInUseHere_LeavesItAlone()
    {
        var move = new MoveCases(Lab, "prices");
        await move.BeginAsync();
        await Lab.SendAsync("PUT", "/ours", """{"aliases":{"prices-now":{}}}""");

        var last = await Lab.MustAsync($"{move.Round(2)} --move-last");
        var holders = await Lab.GetAsync("/prices-now");
        await Lab.SendAsync("DELETE", "/ours");

        Assert.Equal("ours", Assert.Single(holders.AsObject()).Key);
        Assert.Contains("no alias came", last.Output, StringComparison.Ordinal);
    }
}
