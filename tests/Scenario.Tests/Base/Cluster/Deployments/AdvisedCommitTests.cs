using System.Text.Json.Nodes;
using Quorum.Base.Clients.Changes;
using Quorum.Base.Running;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Outages;

namespace Quorum.Scenarios.Base.Cluster.Deployments;

/// <summary>Quorum never advises switching to a commit that lacks a deployed change.</summary>
public sealed class AdvisedCommitTests : LabScenario
{
    private const string DryRunFirst = "./build.sh Deploy --dry-run, and if its plan is what you expect";

    internal override Shape Shape => SimulatedTeam.StartShape;

    private SimulatedTeam Team => new(Lab);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task NewVolume_AfterAZoneExchangeThatWasCommittedLater_KeepsTheNewZone()
    {
        Lab.SetInfraOption("zoneLetters", "a,b,d");
        await Lab.MustAsync("Deploy");
        Lab.Commit("Leave the dead zone");
        new AffectedSlot(Lab, "es-b1").Apply(Outage.FindByName("damaged-volume").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "volume-damaged");
        await Lab.MustAsync($"WipeSlot --slot-to-wipe es-b1 --new-volume --confirm {Lab.ClusterName}");
        await Lab.UntilAsync(status => status.Problem?.Name == "no-volume");

        var advice = PrintedAdvice.First((await Lab.RunAsync("Status")).Output)!;
        advice.ApplyEdits(Lab);
        foreach (var command in PrintedAdvice.AllCommands(advice.Line)) await Lab.MustAsync(command);

        Assert.Equal(["es-a1", "es-b1", "es-d1"], Lab.Slots(await Lab.StatusAsync()).Select(slot => slot.Name));
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
    }

    /// <param name="release">Null for a release before 1.3.0, which recorded only the commit.</param>
    [Theory]
    [InlineData("1.2.9")]
    [InlineData(null)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_AfterANewReleaseHasProvisioned_NeverSwitchesToTheOlderOne(string? release)
    {
        if (release is null) await KeepOnlyTheCommitAsync();
        else Team.RewriteRecord(text => RecordWithRelease(release, text));

        var updateCommit = await Team.PushAsync();
        await Lab.MustAsync("ProvisionInfra");
        await Team.PushAsync();

        Assert.Contains($"git switch --detach {updateCommit[..8]} && ./build.sh ProvisionInfra", await AdviceToProvisionAsync());
        Assert.Contains(DryRunFirst, await AdviceToDeployAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_AfterUncommittedEditsWereProvisioned_KeepsTheStack()
    {
        Lab.Set("VolumeSize", "200");
        await Lab.MustAsync("ProvisionInfra");
        Lab.Commit("Enlarge the disks");

        Assert.Contains("Deploy --skip ProvisionInfra", await AdviceToDeployAsync());
        Assert.DoesNotMatch("git switch .* && ./build.sh ProvisionInfra", await AdviceToProvisionAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_AfterTheDeployedEditsWereCommitted_SwitchesToThatCommit()
    {
        Lab.ConfigureRecovery("70mb");
        Lab.Copy.Write("images/elasticsearch/config/wörter.txt", "novel, book");
        File.Delete(Lab.PathOf(SimulatedTeam.Policy));
        await Lab.MustAsync("Deploy");
        var committed = Lab.Commit("Recover faster");
        await Team.PushAsync(() => Lab.ConfigureRecovery("80mb"));

        Assert.Contains($"git switch --detach {committed[..8]} && ./build.sh Deploy", await AdviceToDeployAsync());
    }

    [Fact]
    public async Task Advice_AfterTheTeamsOwnResourcesWereProvisioned_KeepsTheStack()
    {
        await Team.PushAsync(() => Lab.Copy.Write("infra/Queue.txt", "A resource of the team."));
        await Lab.MustAsync("ProvisionInfra");

        Assert.Contains("Deploy --skip ProvisionInfra", await AdviceToDeployAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_ToExchangeAZoneWhileTheStackIsAhead_DoesNotSkipTheStack()
    {
        await Team.PushAsync(() => Lab.SetInfraOption("fallbackInstanceTypes", "m6a.large"));
        await Lab.MustAsync("ProvisionInfra");
        new AffectedSlot(Lab, "es-c1").Apply(Outage.FindByName("zone-gone").Begin);
        await Lab.UntilAsync(status => status.Problem?.Name == "no-instance");

        var advice = Assert.Single((await Lab.RunAsync("Status")).Output.Split('\n'), line => line.Contains("set \"zoneLetters\": ["));

        Assert.DoesNotMatch("--skip|git switch", advice);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Advice_AfterAFailedRollThatChangedTheStackOrALogin_BeginsWithADryRun(bool changesTheStack)
    {
        Lab.BreakConfiguration();
        if (changesTheStack) Lab.Set("VolumeSize", "200");
        else Team.RemoveUser("bob");
        Lab.Commit("Change two things");
        Assert.False((await Lab.RunAsync("Deploy")).Succeeded);

        Assert.Contains(DryRunFirst, await AdviceToDeployAsync());
        Lab.SwitchTo("HEAD~1");
        Assert.Equal(changesTheStack, (await Lab.RunAsync("Smoke")).Output.Contains("--skip ProvisionInfra --dry-run"));
    }

    [Fact]
    public async Task Advice_AfterAnInterruptedDeploymentOfEdits_StaysInTheCheckoutThatHasThem()
    {
        Lab.ConfigureRecovery("70mb");
        Assert.False((await Lab.RunAsync("Deploy", interruptAt: "rejoined and recovered")).Succeeded);
        Assert.DoesNotMatch("git switch|--dry-run", (await Lab.RunAsync("Status")).Output);

        Lab.Commit("Recover faster");

        Assert.DoesNotContain("git switch", (await Lab.RunAsync("Status")).Output);
    }

    private async Task KeepOnlyTheCommitAsync()
    {
        using var context = new StageContext(Lab.Settings, Lab.Clock);
        await context.Records.DeleteAsync(RecordName.Deployed, Lab.Cancellation);
        await context.Records.WriteAsync(RecordName.DeployedCommit, Team.Head, Lab.Cancellation);
    }

    private static string RecordWithRelease(string release, string text)
    {
        var record = JsonNode.Parse(text)!;
        foreach (var part in (string[])["stack", "nodes", "definitions"]) record[part]!["release"] = release;
        return record.ToJsonString();
    }

    private async Task<string> AdviceToDeployAsync()
    {
        await Lab.SendAsync("DELETE", "/_ingest/pipeline/tidy");
        return (await Lab.RunAsync("Smoke")).Output;
    }

    private async Task<string> AdviceToProvisionAsync()
    {
        await Lab.DisconnectAgentAsync("es-c1");
        return (await Lab.RunAsync("Verify")).Output;
    }
}
