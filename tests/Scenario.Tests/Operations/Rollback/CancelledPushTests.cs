namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests that Rollback does not silently undo a good deployment after a wrong push was cancelled.</summary>
public sealed class CancelledPushTests : IncidentScenario
{
    private const string Doubt = "the fault may be in a later deployment";

    [Theory]
    [InlineData("/manifests/")]
    [InlineData("RegisterTaskDefinition")]
    public async Task Rollback_AtATerminal_ShowsTheCancelledPushAndAsks(string lastWrite)
    {
        await Team.PushAsync(LengthenTheQueue);
        await Team.CancelDeployAfterAsync(lastWrite);

        var declined = await Lab.RunAsync(["Rollback"], new() { Prompt = new(_ => "n", IsAtATerminal: true) });

        Assert.Matches($"(?s)cannot undo these later.*{Team.Head[..8]}.*you did not confirm", declined.Output);
        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_InAScript_IsRefused()
    {
        await Team.PushAsync(LengthenTheQueue);
        await Team.CancelDeployAfterAsync("RegisterTaskDefinition");

        Assert.Contains($"{Doubt} (5)", (await Lab.FailureOfAsync("Rollback")).Summary);
        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_OfAPushThatWasCancelledAfterItsLastSlot_NeedsNoConfirmation()
    {
        await Team.PushAsync((Action)LengthenTheQueue + (() => Team.SetRetention(days: 30)));
        await Team.CancelDeployAfterAsync("_ilm/policy/shop");

        Assert.Equal("20000", await ActualValueAsync(Aspect.Queue));
        Assert.DoesNotContain(Doubt, await OutputOfAsync("Rollback --dry-run"));
    }
}
