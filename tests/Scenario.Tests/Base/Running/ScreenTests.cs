namespace Quorum.Scenarios.Base.Running;

/// <summary>What a user sees in a terminal of 80 columns.</summary>
public sealed class ScreenTests : LabScenario
{
    private const int Columns = 80;

    [Fact]
    [FromNothing]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task FirstDeploy_InATerminal_LeavesTheResourceTypesToTheReport()
    {
        await ScreenOfAsync("Deploy");

        Assert.Contains(Lab.LastReport().Stages.SelectMany(stage => stage.Facts), fact => fact.Value.Contains("3 NatGateway"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Deletions_InATerminal_AreNamed()
    {
        Lab.Set("InfraOptions", "natGateways=one");

        Assert.Contains("would update: ", await ScreenOfAsync("ProvisionInfra --dry-run"));
        Assert.Contains("will delete: NatGateway nat-b, nat-c", await ScreenOfAsync("ProvisionInfra"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WithoutChanges_IsBriefAndNamesTheCommandForTheRest()
    {
        var screen = await ScreenOfAsync("Plan");

        Assert.Contains("Deploy would change nothing", screen);
        Assert.DoesNotContain("A month costs", screen);
        Assert.Contains("./build.sh Plan --verbosity verbose", screen);
        Assert.Contains("A month costs", await ScreenOfAsync("Plan --verbosity verbose"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Plan_WithoutChanges_KeepsTheWarningsOfItsSections()
    {
        Lab.Copy.Write("images/elasticsearch/words.txt", "couch\n");
        Lab.Set("InfraOptions", """tags={"team":"search"}""");
        await Lab.MustAsync("Deploy");

        var screen = await ScreenOfAsync("Plan");

        Assert.Matches(@"(?s)would change nothing.*warning: .*words\.txt", screen);
        Assert.Contains("./build.sh RefreshInstances", screen);
    }

    [Theory]
    [InlineData("Plan --volume-size 200", "grow 3 slots")]
    [InlineData("Deploy --volume-size 50", "./build.sh Deploy --volume-size 100")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Screen_OfACommand_FitsTheTerminal(string command, string expected) =>
        Assert.Contains(expected, await ScreenOfAsync(command));

    /// <summary>Runs a command, and checks that only a line with a single long word is wider than the terminal.</summary>
    private async Task<string> ScreenOfAsync(string command)
    {
        var run = await Lab.RunAsync(command.Split(' '), new() { Columns = Columns });
        var screen = run.Output.ReplaceLineEndings("\n");
        Assert.DoesNotContain(screen.Split('\n'), line => line.Length > Columns && line.Trim().Contains(' '));
        return screen;
    }
}
