using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Quorum.Scenarios.Base.Running;

/// <summary>The advice that a user of each shell gets in a narrow terminal.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class UserShellTests : LabScenario
{
    [Theory]
    [InlineData("posix", "./build.sh", """'PAIRS;tags={"team":"a b"}'""")]
    [InlineData("powershell", @".\build.ps1", """'PAIRS;tags={"team":"a b"}'""")]
    [InlineData("cmd", @".\build.cmd", @"""PAIRS;tags={""""team"""":""""a b""""}""")]
    public async Task Refusal_InAnyShell_RepeatsTheCommandOnOneLineAndStoresItForBash(string shell, string script, string quoted)
    {
        const string pairs = "natGateways=one;containerInsights=false", command = "ProvisionInfra --volume-size 100 --infra-options";
        string[] arguments = ["ProvisionInfra", "--volume-size", "50", "--infra-options", .. pairs.Split(';'), """tags={"team":"a b"}"""];

        var run = await Lab.RunAsync(arguments, new() { Columns = 80, Variables = { [ShellSyntax.Variable] = shell } });

        Assert.Contains($"{script} {command} {quoted.Replace("PAIRS", pairs)}", run.Output);
        var stored = JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/ProvisionInfra.json")))!;
        Assert.Contains($$"""./build.sh {{command}} '{{pairs}};tags={"team":"a b"}'""", string.Concat(stored["next"]!.AsArray()));
    }
}
