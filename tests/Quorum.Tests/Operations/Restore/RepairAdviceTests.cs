using Quorum.Base.Running.Unfinished;
using Quorum.Features.Status;
using Quorum.Operations.Restore;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests how an unfinished restore affects the next restore, and the advice for a lost shard of <c>books</c>.</summary>
public sealed class RepairAdviceTests
{
    [Theory]
    [InlineData("books+films", null, "unfinished")]
    [InlineData("films", null, "shards-lost")]
    [InlineData("books", "old-", "shards-lost")]
    public void UnfinishedRestore_BesideALostShard_ComesFirstOnlyIfItRepairsIt(
        string indices, string? prefix, string firstProblem)
    {
        var symptoms = new Symptoms("prod", "parameters.json", [new("a", SlotState.Joined)])
        {
            CurrentUuid = "uuid",
            Health = HealthStatus.Red,
            Unassigned = [new("books", ["books[0]"], IsLost: true, "")],
        };

        Assert.Equal(firstProblem, ProblemList.Of(symptoms, [Unfinished(indices, prefix)])[0].Name);
    }

    [Theory]
    [InlineData("books", null, true)]
    [InlineData("books+films", null, false)]
    [InlineData("books", "old-", false)]
    public void Restore_FromAnotherSnapshot_DropsOnlyWhatItCovers(string indices, string? prefix, bool supersedes)
    {
        var command = new RestoreDataCommand("nightly", "books", null, null, null);

        Assert.Equal(
            supersedes ? WorkHandling.Supersedes : WorkHandling.LeavesUnfinished,
            UnfinishedWorkRules.HandlingOf(command.ResumeCommand, Unfinished(indices, prefix)));
    }

    private static WorkRecord Unfinished(string indices, string? prefix)
    {
        var finishCommand = new RestoreDataCommand(null, indices, null, prefix, null).ResumeCommand;
        return new(finishCommand.Target, "ann", DateTimeOffset.UnixEpoch) { Options = WorkOption.Of(finishCommand) };
    }
}
