using Quorum.Base.Running;
using Quorum.Infra;
using Quorum.Scenarios.Features.History;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Pipeline;

/// <summary>A run does not repeat a request to AWS, but never bases a decision on an outdated response.</summary>
public sealed class SharedFactsTests : LabScenario
{
    /// <summary>Half the number of AWS calls that release 1.3.0 made.</summary>
    private const int MaxCalls = 105;

    [Fact]
    [FromNothing(slotsPerZone: 2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Commands_OnAnUnchangedCluster_RepeatNoRequest()
    {
        await Lab.MustAsync("Deploy");
        using var recording = new Recording(Lab, "unchanged");

        var status = AwsCallsOf(await recording.RunAsync("Status"));
        var plan = AwsCallsOf(await recording.RunAsync("Plan"));
        var deploy = AwsCallsOf(await recording.RunAsync("Deploy"));
        var dryRun = AwsCallsOf(await recording.RunAsync("Deploy --dry-run"));

        Assert.All([status, plan, dryRun], calls => Assert.Equal("", RepeatedCalls(calls)));
        Assert.InRange(deploy.Count, 1, MaxCalls);
    }

    [Fact]
    public async Task Guard_AfterAnotherRunHasDeployedJustBeforeTheLock_SeesThatDeployment()
    {
        var team = new SimulatedTeam(Lab);

        var deploy = await DeployAsync(afterOutput: "account: [OK]", () =>
            team.RewriteRecord(text => text.Replace(QuorumRelease.Current, "99.0.0")));

        Assert.Matches("(?s)PushToEcr +Failed.*was deployed with Quorum 99.0.0", deploy.Output);
    }

    [Fact]
    public async Task Roll_AfterTheGuardsHaveReadTheInstances_ObservesThemAgain()
    {
        Lab.Conditions.Exchanges = [];

        var deploy = await DeployAsync(afterOutput: "users: up to date", Lab.Conditions.Exchanges.Clear);

        Assert.True(deploy.Succeeded, deploy.Output);
        var listing = Assert.Single(
            Lab.Conditions.Exchanges, call => call.Call.EndsWith(".ListContainerInstances", StringComparison.Ordinal));
        Assert.Contains("agentConnected==true", listing.ReadRequestText);
    }

    [Fact]
    public async Task Read_AfterAWriteOrAPause_GetsTheNewValue()
    {
        const string record = "/roll/test";
        using StageContext ownContext = new(Lab.Settings, Lab.Clock), other = new(Lab.Settings, Lab.Clock);
        ownContext.Facts.IsCaching = true;
        Assert.Null(await ReadAsync());

        await ownContext.Records.WriteAsync(record, "own", Lab.Cancellation);
        Assert.Equal("own", await ReadAsync());

        await other.Records.WriteAsync(record, "other", Lab.Cancellation);
        Assert.Equal("own", await ReadAsync());

        await ownContext.Clock.Delay(TimeSpan.FromSeconds(1), Lab.Cancellation);
        Assert.Equal("other", await ReadAsync());

        Task<string?> ReadAsync() => ownContext.Records.ReadAsync(record, Lab.Cancellation);
    }

    /// <summary>Returns the run's calls to AWS, except calls to APIs that only the embedded AWS has.</summary>
    private static List<RecordedExchange> AwsCallsOf(RecordedRun run)
    {
        Assert.True(run.Succeeded, run.Output);
        return [.. run.Calls.Where(call => call.Node is null && !call.Call.Contains("/_quorum/", StringComparison.Ordinal))];
    }

    private static string RepeatedCalls(List<RecordedExchange> calls)
    {
        Assert.NotEmpty(calls);
        return string.Join('\n', calls.CountBy(call => $"{call.Call} {call.ReadRequestText}").Where(callCount => callCount.Value > 1));
    }

    private Task<LabRun> DeployAsync(string afterOutput, Action action) => Lab.RunAsync(["Deploy"], new()
    {
        OnOutput = text =>
        {
            if (text.Contains(afterOutput, StringComparison.Ordinal)) action();
        },
    });
}
