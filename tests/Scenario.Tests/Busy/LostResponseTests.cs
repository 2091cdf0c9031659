using Quorum.Operations.Roll.Proof;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Scenarios.Busy;

/// <summary>Scenarios in which a busy cluster carries out a request, but the response does not arrive in time.</summary>
public sealed class LostResponseTests : LabScenario
{
    private const string SlowestRead = "GET /_cluster/state/customs";

    [Theory]
    [InlineData(WriterProof.IndexPrefix)]
    [InlineData(WriteProbe.IndexPrefix)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task TestIndex_WhoseCreationIsRepeated_IsUsed(string prefix)
    {
        HashSet<string> lostCalls = [];
        Lab.Conditions.LosesResponse = call => IsCreation(call) && lostCalls.Add(call);
        Lab.ConfigureRecovery("80mb");

        var run = await Lab.MustAsync("Deploy");

        Assert.NotEmpty(lostCalls);
        Assert.DoesNotContain("already_exists", run.Output);
        Assert.DoesNotContain("WITHOUT A WRITE PROOF", run.Output);

        bool IsCreation(string call) => call.Split('/') is ["PUT ", var index] && index.StartsWith(prefix, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Roll_HaltedByAFailedPoll_DeletesItsRestartRecordsAndNoOthers()
    {
        var client = await Lab.ClientAsync();
        await client.PutRestartAsync("another-node", "maintenance", TimeSpan.FromMinutes(5), Lab.Cancellation);

        await HaltAfterAsync("PUT /_nodes/", "Deploy --skip-rules no-leftovers");

        Assert.Equal(["maintenance"], (await client.ShutdownsAsync(Lab.Cancellation))!.Select(record => record.Reason));
    }

    /// <summary>Covers a major upgrade, in which a roll restricts allocation instead of creating restart records.</summary>
    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Upgrade_HaltedByAFailedPoll_EnablesAllocationAgain()
    {
        Lab.Set("AllowVersions", "time-series-divergence-9.5");
        await Lab.MustAsync($"Deploy --elasticsearch-version {Lab.DefaultVersion}");

        await HaltAfterAsync("PUT /_cluster/settings", $"Deploy --elasticsearch-version {Lab.NextMajor}");

        var settings = await (await Lab.ClientAsync()).SettingsAsync(Lab.Cancellation);
        Assert.Null(settings.Given("cluster.routing.allocation.enable"));
    }

    private async Task HaltAfterAsync(string write, string command)
    {
        var isWritten = false;
        Lab.Conditions.LosesResponse = call =>
        {
            isWritten |= call.StartsWith(write, StringComparison.Ordinal);
            return isWritten && call == SlowestRead;
        };
        Lab.ConfigureRecovery("80mb");

        var run = await Lab.RunAsync($"{command} --write-proof false");

        Assert.True(isWritten && !run.Succeeded, run.Output);
    }
}
