using System.Text.Json.Nodes;
using Quorum.Base.Clients.Changes;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.History;

/// <summary>History also lists the runs that change the cluster without deploying.</summary>
public sealed class RunLogTests : LabScenario
{
    private const string Write = $"--curl-method PUT --curl-as elastic --confirm {Lab.ClusterName} --curl-body";

    internal override Shape Shape => Shape.WithBooks;

    [Fact]
    public async Task History_ListsEachChangeWithItsAuthorAndResult_ButNoRefusalOrCheck()
    {
        await Lab.MustAsync("Restart --slot-to-restart es-b1");
        await Lab.MustAsync("RestoreData --restore-indices books --restore-prefix old-");
        await Lab.RunAsync("RestoreData --restore-indices books --restore-prefix old-");
        await Lab.MustAsync("Smoke");
        await Lab.MustAsync($$"""Curl /books/_doc/ada@example.org?routing=private {{Write}} {"title":"Secret"}""");
        await Lab.RunAsync($$"""Curl /books/_settings {{Write}} {"index.number_of_shards":9}""");

        var history = await Lab.MustAsync("History");

        string[] expected =
        [
            "Curl PUT /books/_settings as elastic  failed",
            "Curl PUT /books/_doc as elastic  completed",
            "RestoreData --restore-indices books --restore-prefix old-  completed",
            "Restart --slot-to-restart es-b1  completed",
        ];
        var lines = history.Output.Split('\n').TakeWhile(line => line.StartsWith('-'));
        Assert.Equal(expected, lines.Select(line => line.Split($"  {Environment.UserName}  ")[^1]));
        Assert.Equal(expected, Runs().Select(run => $"{run!["command"]}  {run["result"]}"));
    }

    [Fact]
    public async Task Run_ThatIsKilled_IsListedAsNotFinished()
    {
        var runner = new Runner { DiesAfterWrite = "UpdateService es-b1" };
        await runner.RunAsync(() => Lab.RunAsync("Restart --slot-to-restart es-b1"));

        Assert.Contains("Restart --slot-to-restart es-b1  not finished", (await Lab.MustAsync("History")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Runs_HoweverMany_PushNoDeploymentOut()
    {
        for (var number = 1; number <= 55; number++) await Lab.MustAsync($"Curl /index-{number} {Write} {{}}");

        var history = await Lab.MustAsync("History");

        Assert.Equal(Enumerable.Range(36, 20).Reverse().Select(number => $"Curl PUT /index-{number} as elastic"), Commands());
        Assert.Contains("the first deployment on record", history.Output);
    }

    [Fact]
    public async Task Record_ThatCannotBeWritten_StopsNothing()
    {
        Lab.Conditions.DeniedWrite = $"PutParameter {Lab.Settings.ParameterPath}{RecordName.Runs}";

        var run = await Lab.MustAsync($"Curl /notes {Write} {{}}");

        Assert.Contains("this run could not be recorded for History", run.Output);
        Assert.Contains("notes", await Lab.SendAsync("GET", "/notes"));
    }

    private JsonArray Runs() => JsonNode.Parse(File.ReadAllText(Lab.PathOf("artifacts/run.json")))!["runs"]!.AsArray();

    private IEnumerable<string> Commands() => Runs().Select(run => $"{run!["command"]}");
}
