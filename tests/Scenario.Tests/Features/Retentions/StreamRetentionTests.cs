using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Features.Retentions;

/// <summary>A template's lifecycle and stream options also apply to its existing data streams, under the rule for retentions.</summary>
public sealed class StreamRetentionTests : LabScenario
{
    private const string TemplateFile = "cluster/index-templates/events.json", Lifecycle = "/_data_stream/events/_lifecycle";

    /// <summary>Stream options came with 8.19.</summary>
    internal override Shape Shape => Shape.Deployed.With(("ElasticsearchVersion", Lab.DefaultVersion));

    [Fact]
    public async Task Retention_RaisedInTheTemplate_ReachesTheExistingStreamAtOnce()
    {
        await DeployStreamAsync("7d");
        DeclareRetention("365d");

        var plan = await Lab.MustAsync("Plan");
        Assert.Matches("(?s)update the lifecycle of data stream events.*data_retention: 7d → 365d", plan.Output);
        Assert.DoesNotMatch("next rollover|--allow", plan.Output);
        await Lab.MustAsync("Deploy");

        await Lab.SendAsync("POST", "/events/_rollover");
        Assert.Equal("365d", await RetentionAsync());
        Assert.DoesNotContain("data stream events", (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Retention_LoweredInTheTemplate_NeedsOneNameForAllItsStreams()
    {
        await DeployStreamAsync("90d");
        await Lab.SendAsync("PUT", "/_data_stream/events-2");
        DeclareRetention("7d");

        var refused = await Lab.RunAsync("Deploy");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Matches("streams-events-[0-9a-f]{6}: .*90d → 7d, which affects the existing events, events-2", refused.Output);
        Assert.Equal("90d", await RetentionAsync());
        await Lab.RunPrintedAsync(refused, "--allow streams-events-");
        Assert.Equal("7d", await RetentionAsync());
    }

    [Fact]
    public async Task Stream_ThatKeepsMoreThanItsUnchangedTemplate_IsLeftWithAWarningBesideOtherChanges()
    {
        await DeployStreamAsync("7d");
        await Lab.SendAsync("PUT", Lifecycle, """{"data_retention":"90d"}""");
        Declare(""" "lifecycle":{"data_retention":"7d"},"mappings":{"properties":{"shop":{"type":"keyword"}}} """);
        Lab.Copy.Write("cluster/settings.yml", "data_streams.lifecycle.retention.max: 90d");

        var run = await Lab.MustAsync("Deploy");

        Assert.Equal("90d", await RetentionAsync());
        Assert.Contains("keyword", await Lab.SendAsync("GET", "/_index_template/events"));
        Assert.Contains("retention.max", await Lab.SendAsync("GET", "/_cluster/settings?flat_settings"));
        await Lab.RunPrintedAsync(run, "--allow streams-events-");
        Assert.Equal("7d", await RetentionAsync());
    }

    [Fact]
    public async Task Retention_RemovedInFavourOfTheClustersDefault_IsJudgedByThatDefault()
    {
        await DeployStreamAsync("90d");
        Declare(""" "lifecycle":{} """);
        Lab.Copy.Write("cluster/settings.yml", "data_streams.lifecycle.retention.default: 89d");
        Assert.Contains("data_retention 90d → 89d", (await Lab.RunAsync("Deploy")).Output);

        Lab.Copy.Write("cluster/settings.yml", "data_streams.lifecycle.retention.default: 90d");
        await Lab.MustAsync("Deploy");

        Assert.Null(await RetentionAsync());
    }

    [Fact]
    public async Task ClustersDefault_ThatAnExistingStreamUses_AsksOnlyIfItFalls()
    {
        Declare(""" "lifecycle":{} """);
        await DeployDefaultAsync("30d");
        await Lab.SendAsync("PUT", "/_data_stream/events");
        await new Ilm(Lab).UntilGreenAsync();

        Assert.True((await DeployDefaultAsync("60d")).Succeeded);
        Assert.Contains("data_retention 60d → 59d, which affects the existing events", (await DeployDefaultAsync("59d")).Output);

        Task<LabRun> DeployDefaultAsync(string retention)
        {
            Lab.Copy.Write("cluster/settings.yml", $"data_streams.lifecycle.retention.default: {retention}");
            return Lab.RunAsync("Deploy");
        }
    }

    [Fact]
    public async Task Lifecycle_SwitchedOffInFrontOfAPolicy_NeedsAConsent()
    {
        await DeployStreamAsync("90d");
        await Lab.SendAsync("PUT", "/events/_settings", """{"index.lifecycle.name":"week","index.lifecycle.prefer_ilm":false}""");
        Declare(""" "lifecycle":{"data_retention":"90d","enabled":false} """);

        var refused = await Lab.RunAsync("Deploy");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains("managed_by the stream → ILM", refused.Output);
    }

    [Fact]
    public async Task FailureRetention_InAComponent_IsAppliedAndAsksOnlyBelowTheDefaultOf30Days()
    {
        DeclareComponent("""{"enabled":true}""");
        Lab.Copy.Write(TemplateFile, """{"index_patterns":["events*"],"priority":200,"data_stream":{},"composed_of":["failures"]}""");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_data_stream/events");
        await Lab.SendAsync("POST", "/events::failures/_rollover");
        await new Ilm(Lab).UntilGreenAsync();

        DeclareComponent("""{"enabled":true,"lifecycle":{"data_retention":"29d"}}""");
        Assert.Contains("30d → 29d, which affects the existing events::failures", (await Lab.RunAsync("Deploy")).Output);
        DeclareComponent("""{"enabled":true,"lifecycle":{"data_retention":"31d"}}""");
        await Lab.MustAsync("Deploy");

        Assert.Contains("31d", await Lab.SendAsync("GET", "/_cluster/state/metadata?filter_path=metadata.data_stream"));
        Assert.DoesNotContain("data stream events", (await Lab.MustAsync("Deploy")).Output);

        void DeclareComponent(string store) => Lab.Copy.Write(
            "cluster/component-templates/failures.json", $$"""{"template":{"data_stream_options":{"failure_store":{{store}} } } }""");
    }

    [Fact]
    public async Task Restore_OfAStreamThatKeptMore_LeavesItsRetention()
    {
        await DeployStreamAsync("90d");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", "/_data_stream/events");
        DeclareRetention("7d");
        await Lab.MustAsync("Deploy");

        await Lab.MustAsync("RestoreData");
        await Lab.MustAsync("Deploy");

        Assert.Equal("90d", await RetentionAsync());
        Assert.Contains("7d", await Lab.SendAsync("GET", "/_index_template/events"));
    }

    private void Declare(string content) =>
        Lab.Copy.Write(TemplateFile, $$"""{"index_patterns":["events*"],"priority":200,"data_stream":{},"template":{ {{content}} } }""");

    private void DeclareRetention(string retention) => Declare($$""" "lifecycle":{"data_retention":"{{retention}}"} """);

    private async Task DeployStreamAsync(string retention)
    {
        DeclareRetention(retention);
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_data_stream/events");
        await new Ilm(Lab).UntilGreenAsync();
    }

    private async Task<string?> RetentionAsync() =>
        (string?)(await Lab.GetAsync(Lifecycle))["data_streams"]![0]!["lifecycle"]!["data_retention"];
}
