using Quorum.Foundation;

namespace Quorum.Scenarios.Running;

/// <summary>The advice that a user of each shell gets in a narrow terminal.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class UserShellTests : LabScenario
{
    [Theory]
    [InlineData("posix", "./build.sh", """'tags={"team":"a b"}'""")]
    [InlineData("powershell", @".\build.ps1", """'tags={"team":"a b"}'""")]
    [InlineData("cmd", @".\build.cmd", @"""tags={""""team"""":""""a b""""}""")]
    public async Task Refusal_InAnyShell_RepeatsTheCommandOnOneLineAndStoresItForBash(string shell, string script, string tags)
    {
        const string options = "--infra-options natGateways=one containerInsights=false";
        string[] arguments = ["ProvisionInfra", "--volume-size", "50", .. options.Split(' '), """tags={"team":"a b"}"""];

        var run = await Lab.RunAsync(arguments, new() { Columns = 80, Variables = { [ShellSyntax.Variable] = shell } });

        Assert.Contains($"{script} ProvisionInfra --volume-size 100 {options} {tags}", run.Output);
        var stored = new ArtifactStore(Lab.Settings.ArtifactsFolder, new()).Load("ProvisionInfra")!;
        Assert.Contains($$"""./build.sh ProvisionInfra --volume-size 100 {{options}} 'tags={"team":"a b"}'""", string.Concat(stored.Next));
    }
}
