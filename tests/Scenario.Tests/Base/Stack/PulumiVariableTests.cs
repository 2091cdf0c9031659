namespace Quorum.Scenarios.Base.Stack;

[FromNothing]
[NeedsProcess("Pulumi's CLI")]
public sealed class PulumiVariableTests : LabScenario
{
    private const string Value = "from-the-shell";

    [Fact]
    public async Task Variables_ThatAreHarmful_AreDroppedWithAWarningAndOthersPass()
    {
        string[] harmful = ["PULUMI_OPTION_TARGET", "PULUMI_OPTION_OF_A_LATER_VERSION", "PULUMI_SKIP_CHECKPOINTS"];
        string[] harmless = ["PULUMI_OPTION_POLICY_PACK", "PULUMI_PLUGIN_DOWNLOAD_URL_OVERRIDES", "TEAMS_OWN"];
        await Lab.MustAsync("LocalUp");
        using var aws = new FakeAwsAccount(Lab);
        foreach (var name in harmful.Concat(harmless)) aws.Set(name, Value);

        var run = await Lab.RunAsync("ProvisionInfra --dry-run");

        var passed = aws.Pulumi.StackCalls.Last(call => call.Arguments.Contains("export")).Variables.Keys;
        Assert.Empty(harmful.Intersect(passed));
        Assert.Empty(harmless.Except(passed));
        Assert.All(harmful, name => Assert.Contains($"Warning: {name} is not passed to Pulumi", run.Output));
        Assert.All(harmless.Append(Value), word => Assert.DoesNotContain(word, run.Output));
    }
}
