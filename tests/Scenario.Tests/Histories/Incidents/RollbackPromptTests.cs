using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Histories.Incidents;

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
    [InlineData("Rollback", false)]
    [InlineData($"Rollback {Confirm}", true)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_InAScriptOrConfirmed_WarnsAndContinues(string command, bool isAtATerminal)
    {
        var run = await RunAsync(command, reply: "n", isAtATerminal);

        Assert.Empty(_questions);
        Assert.Contains("warning: the fault may be in a later deployment (5)", run.Output);
        Assert.Equal("", await ActualValueAsync(Aspect.Recovery));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Rollback_ThatWasInterrupted_ResumesWithoutAQuestion()
    {
        await Lab.RunAsync("Rollback", interruptAt: "rejoined and recovered");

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
