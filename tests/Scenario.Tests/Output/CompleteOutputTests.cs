using Quorum.LocalCloud.Logs;

namespace Quorum.Scenarios.Output;

/// <summary>Tests that shortened output hides nothing that matters, and that a name cannot add an entry to a list.</summary>
public sealed class CompleteOutputTests : LabScenario
{
    private static RunHooks WideTerminal => new() { Columns = 1000 };

    [Fact]
    public async Task BriefPlan_AfterChangesByHand_NamesWhatDeployLeaves()
    {
        Lab.Copy.Write("cluster/users.yml", "till: {application: true}");
        Lab.Copy.Write("cluster/settings.yml", "search.max_buckets: 100");
        await Lab.MustAsync("Deploy");
        var user = (await Lab.GetAsync("/_security/user/till-a"))["till-a"]!;
        var disabled = $$"""{"roles":{{user["roles"]}},"metadata":{{user["metadata"]}},"enabled":false}""";
        await Lab.SendAsync("PUT", "/_security/user/till-a", disabled);
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"transient":{"search.max_buckets":5}}""");

        var plan = await Lab.RunAsync(["Plan"], WideTerminal);

        Assert.Contains("To see the complete plan", plan.Output);
        Assert.Contains("warning: leave user till: ", plan.Output);
        Assert.Contains("warning: leave setting search.max_buckets: ", plan.Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task BriefPlan_SinceAnEarlierOne_KeepsTheWarningsAboutFiles()
    {
        Lab.Copy.Write("cluster/scripts/zip.json", """{"script":{"lang":"painless","source":"1","params":{"zip":7}}}""");
        await Lab.MustAsync("Plan");
        Assert.DoesNotContain("[redacted]", File.ReadAllText(Lab.PathOf("artifacts/plan.json")));

        var plan = await Lab.RunAsync(["Plan", "--since", "artifacts/plan.json"], WideTerminal);

        Assert.Contains("To see the complete plan", plan.Output);
        Assert.Contains("warning: cluster/scripts/zip.json line 1", plan.Output);
    }

    [Theory]
    [InlineData(200, false)]
    [InlineData(201, true)]
    public async Task Logs_WithMoreLinesThanItPrints_SaysWhereTheRestIs(int lineCount, bool isTruncated)
    {
        // Let the nodes write the lines of their start first.
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        var group = $"/quorum/{Lab.ClusterName}/elasticsearch";
        var lines = Enumerable.Range(1, lineCount).Select(number => (Lab.Clock.Now.ToUnixTimeMilliseconds(), $"entry {number}"));
        var store = Lab.World.Get<LogStore>();
        Lab.World.Do(() =>
        {
            foreach (var stream in store.Groups[group].Values) stream.Events.Clear();
            store.CreateStream(group, "es-a1/elasticsearch/busy");
            store.Append(group, "es-a1/elasticsearch/busy", lines);
        });

        var output = (await Lab.MustAsync("Logs --logs-of es-a1")).Output;

        Assert.Equal(200, output.AsSpan().Count("es-a1 entry "));
        Assert.Contains($"entry {lineCount}\n", output);
        Assert.Equal(isTruncated, output.Contains($"logs tail {group} --since 1h --log-stream-name-prefix es-a1/"));
        Assert.Equal(isTruncated, output.Contains($"filter-log-events --log-group-name {group} --log-stream-name-prefix es-a1/ --start-"));
    }

    [Theory]
    [InlineData("Logs", 0)]
    [InlineData("Logs --since 4h", 0)]
    [InlineData("Logs --since 6h", 300)]
    [InlineData("Logs --since 3d", 300)]
    [InlineData("Logs --since 9999d", 300)]
    public async Task Logs_SinceADuration_PrintsAllLinesOfThatPeriod(string command, int lineCount)
    {
        var group = $"/quorum/{Lab.ClusterName}/elasticsearch";
        var lines = Enumerable.Range(1, 300).Select(number => (Lab.Clock.Now.AddHours(-5).ToUnixTimeMilliseconds(), $"entry {number}"));
        var store = Lab.World.Get<LogStore>();
        Lab.World.Do(() =>
        {
            store.CreateStream(group, "es-a1/elasticsearch/earlier");
            store.Append(group, "es-a1/elasticsearch/earlier", lines);
        });

        Assert.Equal(lineCount, (await Lab.MustAsync(command)).Output.AsSpan().Count("es-a1 entry "));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Name_WithALineBreak_StaysOneEntryOfAList()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows allows no line break in a file's name");
        Lab.Copy.Write("infra/a\nforged.txt", "text");
        Lab.Copy.Write("cluster/settings.yml", "search.max_buckets: 100");
        await Lab.SendAsync("PUT", "/_ingest/pipeline/b%0Aforged", """{"processors":[]}""");

        foreach (var command in (string[])["Plan", "Export", "Deploy", "History"]) await Lab.MustAsync(command);

        Assert.DoesNotMatch(@"\n\s*forged", Lab.Transcript);
        Assert.Contains("infra/a<U+000A>forged.txt (added)", Lab.Transcript);
        Assert.Contains("b<U+000A>forged", Lab.Transcript);
    }
}
