using Quorum.Scenarios.Features.History;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Rollback;

/// <summary>Tests when Rollback asks, after a later deployment has changed something that it cannot undo.</summary>
public sealed class RollbackPromptTests : IncidentScenario
{
    private static readonly Shape WithALaterDeployment = WithChangedSetting.Then("with a shorter retention", async lab =>
    {
        var team = new SimulatedTeam(lab);
        await team.PushAsync(() => team.SetRetention(days: 1));
        Assert.True((await lab.RunInJobAsync("Deploy")).Succeeded);
    });

    private readonly List<string> _questions = [];

    internal override Shape Shape => WithALaterDeployment;

    [Fact]
    public async Task Rollback_AtATerminal_TakesNoLockAndChangesNothingUntilTheUserAgrees()
    {
        var declined = new Runner();
        await declined.RunAsync(async () => Assert.Contains("you did not confirm", (await RunAsync("Rollback", reply: "")).Output));
        Assert.Empty(declined.Writes);

        var agreed = await RunAsync("Rollback", reply: "y");

        Assert.True(agreed.Succeeded, agreed.Output);
        Assert.Equal(Enumerable.Repeat("Roll back deployment 4 anyway? [y/N] ", 2), _questions);
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    [Theory]
    [InlineData("Rollback", null)]
    [InlineData("Rollback --ecs-alone", null)]
    [InlineData($"Rollback {Confirm}-2", null)]
    [InlineData("Rollback", Lab.ClusterName)]
    public async Task Rollback_InAScript_IsRefusedAndNamesTheConfirmation(string command, string? confirmInAFile)
    {
        if (confirmInAFile is not null) Lab.Set("Confirm", confirmInAFile);

        var refused = await RunAsync(command, reply: "y", isAtATerminal: false);

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches($@"(?s)the fault may be in a later deployment \(5\).*Rollback.* {Confirm}\s", refused.Output);
        Assert.Equal("70mb", await ActualValueAsync(Aspect.Recovery));
        Assert.DoesNotContain("rollback of", await OutputOfAsync("History"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_ConfirmedAsTheRefusalSays_AsksNothingAndRollsBack(bool isAtATerminal)
    {
        var advice = PrintedAdvice.AllCommands((await Lab.RunAsync("Rollback")).Output).Single(words => words.Contains("--confirm"));

        var run = await RunAsync(string.Join(' ', advice), reply: "n", isAtATerminal);

        Assert.True(run.Succeeded, run.Output);
        Assert.Empty(_questions);
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    public async Task DryRun_WithoutTheConfirmation_SucceedsAndNamesIt() =>
        Assert.Matches($"(?s)would roll back deployment 4.*Rollback {Confirm}", await OutputOfAsync("Rollback --dry-run"));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_ThatWasInterrupted_ResumesWithoutAQuestion()
    {
        await Lab.RunAsync($"Rollback {Confirm}", interruptAt: "rejoined and recovered");

        await RunAsync("Rollback", reply: "n");

        Assert.Empty(_questions);
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DryRun_AfterALaterDeploymentHasRestoredAnOldValue_ListsThatChange()
    {
        await DeployAsync(() => Team.SetRetention(days: 7));

        Assert.Matches("would not undo.*policy shop", await OutputOfAsync("Rollback --dry-run"));
    }

    private Task<LabRun> RunAsync(string command, string reply, bool isAtATerminal = true)
    {
        return Lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { Prompt = new(Reply, isAtATerminal) });

        string Reply(string question)
        {
            _questions.Add(question);
            return reply;
        }
    }
}
