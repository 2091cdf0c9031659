using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>A command must reload the synonyms after it has restored them or has started all nodes at the same time.</summary>
public sealed class SynonymReloadTests : LabScenario
{
    private const string IndexDefinition = """
        {"settings":{"analysis":{"filter":{"words":{"type":"synonym_graph","synonyms_set":"words","updateable":true}}}}}
        """;

    private static readonly string[] Slots = ["es-a1", "es-b1", "es-c1"];
    private static readonly string[] ReloadActions = ["indices:admin/reload_analyzers", "indices:admin/cache/clear"];

    internal override Shape Shape => Shape.WithBooks.Then("synonyms", async lab =>
    {
        await lab.SendAsync("PUT", "/_synonyms/words", """{"synonyms_set":[{"synonyms":"tv, television"}]}""");
        await lab.SendAsync("PUT", "/products", IndexDefinition);
        await lab.MustAsync("Snapshot");
    });

    [Theory]
    [InlineData("RestoreData")]
    [InlineData("RestoreData --restore-features global-state")]
    [InlineData("StartSlots")]
    [InlineData("RenewCertificates")]
    [InlineData("Deploy")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Command_AfterWhichCopiesMayLackTheSynonyms_ReloadsThemAndClearsTheCache(string command)
    {
        if (command == "RestoreData") await Lab.SendAsync("DELETE", "/books,products");
        if (command == "StartSlots") await Lab.StopAsync(Slots);
        if (command == "RenewCertificates") await Lab.AdvanceTimeAsync(TimeSpan.FromDays(366));
        if (command == "Deploy") await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");

        await Lab.MustAsync(command);

        Assert.Equal(ReloadActions, SentReloadActions());
    }

    [Fact]
    public async Task Reload_ThatFails_FailsTheCommandAfterItsOtherWork()
    {
        await Lab.StopAsync(Slots);
        Lab.Conditions.LosesResponse = request => request.Contains("_reload_search_analyzers", StringComparison.Ordinal);

        var failure = await Lab.FailureOfAsync("StartSlots");

        Assert.StartsWith("searches in products may ignore synonyms", failure.Summary);
        Assert.Contains("Incomplete", File.ReadAllText(Lab.PathOf("artifacts/StartSlots.json")));
        Assert.Empty((await Lab.UntilAsync(Lab.IsGreenAndComplete)).UnderWay);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Roll_OfAClusterThatKeepsItsMaster_LeavesTheCacheAlone()
    {
        await Lab.MustAsync("Restart");

        Assert.Empty(SentReloadActions());
    }

    private IEnumerable<string> SentReloadActions() => ReloadActions.Where(Lab.World.Get<SimulatedNodes>().Writes.ContainsKey);
}
