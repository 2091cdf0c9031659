using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Scenarios.Output;

/// <summary>What a user sends with <c>Curl</c> or <c>Connect</c> reaches neither a report nor SSM's history of commands.</summary>
public sealed class PrivateRequestTests : LabScenario
{
    private const string Private = "hunter2";

    [Fact]
    public async Task Write_ThatIsInterrupted_LeavesItsBodyAndQueryInNoReport()
    {
        string[] write =
        [
            "Curl", $"/books/_doc/1?routing={Private}", "--curl-method", "PUT", "--curl-body", $$"""{"title":"{{Private}}"}""",
            "--curl-as", "elastic", "--confirm", Lab.ClusterName,
        ];
        using var ctrlC = new CancellationTokenSource();

        var run = await Lab.RunAsync(write, new() { CtrlC = ctrlC.Token, OnOutput = _ => ctrlC.Cancel() });

        Assert.Contains($"--curl-body '{Redaction.Mark}'", run.Output);
        Assert.DoesNotContain(Private, run.Output + Lab.LastStepOutputs());
        Assert.DoesNotContain("continues where it stopped", run.Output);
        Assert.Contains("interrupted", File.ReadAllText(Lab.PathOf("artifacts/Curl.json")));
        Assert.Empty(Lab.FilesWith([Private]));
    }

    [Theory]
    [InlineData("Curl /books/_search --curl-as elastic")]
    [InlineData("Curl /books/_doc/1 --curl-as elastic --curl-method PUT --curl-body {} --confirm quorum-local")]
    [InlineData("Curl /books/_doc/1 --curl-as elastic --curl-method PUT --curl-body {} --dry-run")]
    [InlineData("Connect --connect-as shop")]
    public async Task Request_WithALoginAndNoTunnel_IsRefusedWithTheCauseAndTheChoice(string command)
    {
        await Lab.MustAsync("Application --application-name shop");
        Lab.Set("SessionPlugin", "no-such-plugin");

        var run = await Lab.RunAsync($"{command} --cluster-access ssm", interruptAt: "Ctrl+C");

        Assert.False(run.Succeeded);
        Assert.Matches("(?s)Nothing was sent.*30 days.*session-manager-plugin.*→ .*--session-plugin none", run.Output);
        using var aws = new Quorum.Base.Clients.Aws.AwsClients(Lab.Settings, Lab.Clock);
        Assert.Empty((await aws.Ssm.ListCommandsAsync(new ListCommandsRequest(), Lab.Cancellation)).Commands ?? []);
    }

    [Theory]
    [InlineData("Curl /books/_count --curl-as elastic --session-plugin none")]
    [InlineData("Curl /_cluster/health")]
    [NeedsProcess("the bastion's shell")]
    public async Task Request_ThatChoosesRunCommandOrHasNoLogin_IsAnswered(string command)
    {
        await Lab.CreateIndexAsync(Lab.Books);
        Lab.Set("SessionPlugin", "no-such-plugin");

        Assert.Contains("_shards", (await Lab.MustAsync($"{command} --cluster-access ssm")).Output);
    }
}
