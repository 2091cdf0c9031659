using Quorum.Scenarios.Leftovers;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>Tests that an edit in the ECS console is reported as one.</summary>
public sealed class EditedServiceTests : LeftoverScenario
{
    private const string ByHand = "changed by hand";

    [Fact]
    public async Task TaskDefinition_ThatWasEdited_IsReportedUntilDeployUndoesIt()
    {
        await EditServiceAsync("es-b1", node => node.Memory -= 512);

        // A roll of another slot must not make the edit Quorum's own.
        await Lab.MustAsync("Restart --slot-to-restart es-a1 --write-proof false");

        await RequireReportedAsync($"task definition of es-b1 was {ByHand}");
        Assert.Contains("restart es-b1: to undo a manual change", (await Lab.MustAsync("Plan")).Output);
        await Lab.MustAsync("Deploy --write-proof false");
        await RequireNothingReportedAsync();
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task DesiredCount_ThatWasEdited_IsReported(int count)
    {
        await UpdateServiceAsync("es-b1", revision: null, count);

        await RequireReportedAsync($"desired count of es-b1 was {ByHand} to {count}");
    }

    [Theory]
    [InlineData("Deploy --write-proof false", null)]
    [InlineData("Deploy --write-proof false", "to be STOPPED")]
    [InlineData("RotateSecrets --write-proof false", null)]
    [InlineData("RenewCertificates --confirm quorum-test", null)]
    [InlineData("Deploy --slots-per-zone 2 --write-proof false", null)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Change_OfQuorumItself_IsNotReported(string command, string? interruptAt)
    {
        Lab.ConfigureRecovery("70mb");

        var run = await Lab.RunAsync(command, interruptAt);

        Assert.True(run.Succeeded == interruptAt is null, run.Output);
        await RequireNothingReportedAsync();
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_ThatWentBackByItself_IsNotReported()
    {
        Lab.BreakConfiguration();

        await Lab.RunAsync("Deploy --write-proof false");

        await RequireNothingReportedAsync();
    }

    private async Task RequireReportedAsync(string text)
    {
        foreach (var command in (string[])["Status", "Status --json", "Plan", Smoke])
            Assert.Contains(text, (await Lab.RunAsync(command)).Output);

        Assert.Contains(text, Lab.LastStepOutputs());
    }

    private async Task RequireNothingReportedAsync()
    {
        foreach (var command in (string[])["Status", "Plan"]) Assert.DoesNotContain(ByHand, (await Lab.RunAsync(command)).Output);
    }
}
