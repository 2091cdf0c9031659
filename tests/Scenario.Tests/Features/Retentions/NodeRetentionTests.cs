using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Features.Retentions;

/// <summary>No roll changes a retention of data streams.</summary>
public sealed class NodeRetentionTests : LabScenario
{
    internal const string Max = "data_streams.lifecycle.retention.max";

    private const string OfFailures = "data_streams.lifecycle.retention.failures_default";
    private const string Dockerfile = "images/elasticsearch/Dockerfile", Settings = "images/elasticsearch/config/elasticsearch.yml";

    internal override Shape Shape => Shape.Deployed.With(("ElasticsearchVersion", Lab.DefaultVersion));

    [Theory]
    [InlineData(Settings, $"{Max}: 30d")]
    [InlineData(Settings, "data_streams: {lifecycle: {retention: {max: '${KEEP:30d}'}}}")]
    [InlineData(Dockerfile, $"ENV {Max}=30d")]
    [InlineData(Dockerfile, "ENV ES_SETTING_DATA__STREAMS_LIFECYCLE_RETENTION_MAX=30d")]
    [InlineData(Dockerfile, $"RUN echo '{Max}: 30d' >> config/elasticsearch.yml")]
    public async Task Retention_NewInTheImage_IsRefusedUntilItIsInTheClusterFolder(string file, string line)
    {
        var tasks = await Lab.TasksAsync();
        var original = File.ReadAllText(Lab.PathOf(file));
        Lab.Copy.Write(file, $"{original}{line}\n");

        var refusal = $@"(?s){file} line \d+: {Max}: 30d would change a retention.*cluster/settings.json";
        Assert.Matches(refusal, await RefusalAsync("Plan"));
        Assert.Matches(refusal, await RefusalAsync("Deploy"));

        Lab.Copy.Write(file, original);
        Lab.Copy.Write("cluster/settings.json", $$"""{"persistent":{"{{Max}}":"30d"} }""");
        await Lab.MustAsync("Deploy");
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    public async Task Retention_ThatTheNodesHave_BlocksNoRollButCannotChange()
    {
        await DeployUncheckedAsync($"{Max}: 90d");
        Lab.Copy.Write("images/elasticsearch/config/words.txt", "the\n");
        await Lab.MustAsync("Deploy");

        Lab.SetNodeSetting($"{Max}: 30d");
        Assert.Contains("30d would change a retention", await RefusalAsync("Deploy"));

        await Lab.StopAsync("es-a1", "es-b1", "es-c1");
        Assert.Contains("30d would change a retention", await RefusalAsync("Deploy"));

        Lab.SetNodeSetting($"{Max}: 90d");
        Lab.Copy.Write("images/elasticsearch/config/words.txt", "a\n");
        Assert.DoesNotContain("would change a retention", (await Lab.RunAsync("Plan")).Output);
    }

    [Theory]
    [InlineData("31d", true)]
    [InlineData("30d", false)]
    public async Task RetentionOfFailures_RemovedFromTheImage_IsRefusedIfTheDefaultIsShorter(string retention, bool isRefused)
    {
        await DeployUncheckedAsync($"{OfFailures}: {retention}");
        Lab.RemoveNodeSetting(OfFailures);
        Assert.Equal(isRefused, (await Lab.RunAsync("Plan")).Output.Contains("would shorten that retention to 30d"));

        Lab.SetNodeSetting($"{OfFailures}: {retention}");
        Lab.Copy.Write("cluster/settings.json", $$"""{"persistent":{"{{OfFailures}}":"{{retention}}"} }""");
        await Lab.MustAsync("Deploy");
        Lab.RemoveNodeSetting(OfFailures);
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task Retention_NewInAPullRequest_FailsItsPlan()
    {
        await Lab.MustAsync("Plan");
        File.Copy(Path.Combine(Lab.Settings.ArtifactsFolder, "plan.json"), Lab.PathOf("earlier.json"));
        Lab.SetNodeSetting($"{Max}: 30d");

        Assert.Contains("30d would change a retention", await RefusalAsync("Plan --since earlier.json"));
    }

    /// <summary>Deploys a line of <c>elasticsearch.yml</c> as an earlier release did, by pretending that the nodes have it.</summary>
    private async Task DeployUncheckedAsync(string line)
    {
        var (name, value) = (line.Split(": ")[0], line.Split(": ")[1]);
        Lab.SetNodeSetting(line);
        var master = Lab.World.Get<SimulatedNodes>().Model.Cluster!.Master!;
        Lab.World.Do(() => ((IDictionary<string, string>)master.Start.Settings)[name] = value);
        await Lab.MustAsync("Deploy");
    }

    private async Task<string> RefusalAsync(string command)
    {
        var run = await Lab.RunAsync(command);
        Assert.False(run.Succeeded, run.Output);
        return run.Output;
    }
}
