namespace Quorum.Scenarios.Operations.Restore;

public sealed class IndexDependenciesTests : LabScenario
{
    private const string Template = """{"index_patterns":["events"],"data_stream":{}}""";
    private const string Synonyms = """{"analysis":{"filter":{"a":{"type":"synonym_graph","synonyms_set":"own","updateable":true}}}}""";

    [Theory]
    [InlineData("/_ingest/pipeline/own", """{"processors":[]}""", """{"default_pipeline":"own"}""", "the ingest pipeline own")]
    [InlineData("/_ilm/policy/own", """{"policy":{"phases":{}}}""", """{"lifecycle.name":"own"}""", "the lifecycle policy own")]
    [InlineData("/_synonyms/own", """{"synonyms_set":[{"synonyms":"a, b"}]}""", Synonyms, "the synonym set own")]
    [InlineData("/_index_template/own", Template, null, "a matching index template")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Restore_WithoutADefinition_FailsIfWritesOrSearchesNeedItAndSmokeWarnsUntilItIsBack(
        string path, string body, string? settings, string missing)
    {
        var events = settings is null ? "/_data_stream/events" : "/events";
        await Lab.SendAsync("PUT", path, body);
        await Lab.SendAsync("PUT", events, settings is null ? null : $$"""{"settings":{{settings}}}""");
        await Lab.CreateIndexAsync("other");
        await Lab.UntilAsync(Lab.IsGreenAndComplete);
        await Lab.MustAsync("Snapshot");
        foreach (var lost in new[] { events, path, "/other" }) await Lab.SendAsync("DELETE", lost);

        var run = await Lab.RunAsync("RestoreData --restore-indices events");

        Assert.Matches($"lacks {missing}.* events", run.Output);
        Assert.Equal(path.Contains("_ilm") || path.Contains("_template"), run.Succeeded);
        Assert.Matches($"lacks {missing}.* events", (await Lab.MustAsync("Smoke")).Output);
        Assert.DoesNotContain("lacks", (await Lab.MustAsync("RestoreData --restore-indices other")).Output);

        await Lab.SendAsync("PUT", path, body);
        Assert.DoesNotContain("lacks", (await Lab.MustAsync("Smoke")).Output);
    }
}
