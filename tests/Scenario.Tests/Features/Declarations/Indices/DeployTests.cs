using System.Text.Json.Nodes;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Features.Declarations.Indices;

/// <summary>Tests what Plan and Deploy do with a file of <c>cluster/indices</c>, short of a rebuild.</summary>
public sealed class DeployTests : IndexScenario
{
    private const string Films = "cluster/indices/films.json", Keyword = """{"mappings":{"properties":{"title":{"type":"keyword"}}}}""";

    [Fact, FromNothing]
    public async Task FirstDeploy_CreatesTheIndexAfterItsTemplateAndPipeline_AndThenFindsNoDrift()
    {
        Lab.Copy.Write("cluster/ingest/stamp.json", """{"processors":[]}""");
        Lab.Copy.Write("cluster/index-templates/shop.yml", "index_patterns: shop-*\ntemplate: {settings: {refresh_interval: 5s}}");
        Lab.Copy.Write(FilePath, """{"settings":{"number_of_shards":7}}""");
        Lab.Copy.Write($"cluster/indices/{Alias}.local.yml", "settings: {default_pipeline: stamp, number_of_shards: 2}");
        AssertSays(await Lab.MustAsync("Plan"), $"apply index {Alias}");

        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", """{"undeclared":1}""");

        Assert.Equal(First, await HolderAsync());
        Assert.Equal("5s", await SettingAsync(First, "index.refresh_interval"));
        Assert.Equal("2", await SettingAsync(First, "index.number_of_shards"));
        AssertSays(await Lab.MustAsync("Plan"), "would change nothing");
        AssertSays(await Lab.MustAsync("Deploy"), "RollService      Unchanged");
    }

    [Fact]
    public async Task InPlaceChanges_AreApplied_AndReturnToTheirDefaults()
    {
        var original = File.ReadAllText(Lab.PathOf(FilePath));
        await Lab.SendAsync("PUT", $"/{Alias}/_doc/1", """{"author":{"born":1775}}""");
        Edit(Lab, file =>
        {
            file["settings"]!["refresh_interval"] = "30s";
            file["mappings"]!["_meta"] = JsonNode.Parse("""{"owner":"shop"}""");
            file["mappings"]!["runtime"] = JsonNode.Parse("""{"decade":{"type":"long"}}""");
            file["mappings"]!["properties"]!["title"]!["search_analyzer"] = "simple";
            file["mappings"]!["properties"]!["author"] = JsonNode.Parse("""{"properties":{"name":{"type":"keyword"}}}""");
        });

        AssertSays(await Lab.MustAsync("Plan"), "index.refresh_interval: (none) → 30s");
        await Lab.MustAsync("Deploy");
        var mappings = await MappingsAsync();
        Assert.Equal("30s", await SettingAsync(First, "index.refresh_interval"));
        Assert.Equal(("shop", "long"), ($"{mappings["_meta"]!["owner"]}", $"{mappings["runtime"]!["decade"]!["type"]}"));
        Assert.Equal("simple", $"{mappings["properties"]!["title"]!["search_analyzer"]}");
        AssertSays(await Lab.MustAsync("Plan"), "would change nothing");

        Lab.Copy.Write(FilePath, original);
        await Lab.MustAsync("Deploy");
        mappings = await MappingsAsync();
        Assert.Null(await SettingAsync(First, "index.refresh_interval"));
        Assert.DoesNotMatch("owner|decade|simple", mappings.ToJsonString());
        Assert.Equal(["born", "name"], mappings["properties"]!["author"]!["properties"]!.AsObject().Select(field => field.Key));
        Assert.Equal([First], await VersionsAsync());
        AssertSays(await Lab.MustAsync("Plan"), "would change nothing");
    }

    [Fact]
    public async Task Definition_ThatANodeRefuses_LeavesTheIndexAsItIs_AndTheRestIsDeployed()
    {
        Lab.Copy.Write(Films, Keyword);
        Edit(Lab, file =>
        {
            file["settings"]!["refresh_interval"] = "30s";
            file["mappings"]!["properties"]!["title"]!["search_analyzer"] = "undefined";
        });

        await MustFailAsync("Deploy", $"Elasticsearch refuses index {Alias}");

        Assert.Null(await SettingAsync(First, "index.refresh_interval"));
        Assert.Contains("films-1", await Lab.SendAsync("GET", "/films"));
        Assert.DoesNotContain("quorum-trial", await Lab.SendAsync("GET", "/*/_settings?expand_wildcards=all"));
    }

    [Theory]
    [InlineData("films", "{}")]
    [InlineData("films_v7", """{"aliases":{"films":{}}}""")]
    public async Task ExistingIndex_IsAdopted_AndStaysWhenItsFileIsDeleted(string index, string body)
    {
        await Lab.SendAsync("PUT", $"/{index}", body);
        Lab.Copy.Write(Films, "{}");
        AssertSays(await Lab.MustAsync("Deploy"), $"adopt index films: {index} exists");

        File.Delete(Lab.PathOf(Films));
        AssertSays(await Lab.MustAsync("Plan"), "release index films");
        await Lab.MustAsync("Deploy");
        Assert.Equal([index], (await Lab.GetAsync("/films*/_settings")).AsObject().Select(each => each.Key));

        await Lab.SendAsync("DELETE", $"/{index}");
        Assert.Null((await Lab.StatusAsync()).Problem);
    }

    [Fact]
    public async Task LastFile_ThatIsDeleted_ReleasesItsIndex()
    {
        Directory.Delete(Lab.PathOf("cluster/indices"), recursive: true);

        AssertSays(await Lab.MustAsync("Plan"), $"release index {Alias}");
        await Lab.MustAsync("Deploy");

        await Lab.SendAsync("PUT", $"/{First}/_block/write");
        await Lab.MustAsync("Smoke");
    }

    [Fact]
    public async Task DeletedIndex_StartsEmptyOnlyWithItsName_AndNeverFromAFile()
    {
        await Lab.SendAsync("DELETE", $"/{First}");
        var name = ConsentName.Match((await Lab.MustAsync("Plan")).Output).Value;
        Lab.Set("Allow", name);
        await MustFailAsync("Deploy", "an empty index would hide the loss");

        await Lab.MustAsync($"Deploy --allow {name}");
        Assert.Equal(Second, await HolderAsync());

        await Lab.SendAsync("DELETE", $"/{Second}");
        await MustFailAsync($"Deploy --allow {name}", "an empty index would hide the loss");
    }

    [Theory]
    [InlineData("""{"index_patterns":"films-*","template":{"aliases":{"all":{}}}}""", "has aliases")]
    [InlineData("""{"index_patterns":"films-*","data_stream":{}}""", "creates only data streams")]
    [InlineData("""{"index_patterns":"films-*","template":{"settings":{"index.lifecycle.name":"logs"}}}""", "sets the policy logs")]
    public async Task Template_ThatMakesTheIndexUnsafe_IsRefused(string template, string problem)
    {
        await Lab.SendAsync("PUT", "/_index_template/films", template);
        Lab.Copy.Write(Films, Keyword);

        await MustFailAsync("Plan", $"index template films matches films-1, and {problem}");
        await MustFailAsync("Deploy", $"index template films matches films-1, and {problem}");
        Assert.Equal("{}", await Lab.SendAsync("GET", "/films*"));
    }

    [Fact]
    public async Task LiveIndex_WithALifecyclePolicy_IsRefusedUntilTheAdviceIsFollowed()
    {
        await Lab.SendAsync("PUT", $"/{First}/_settings", """{"index.lifecycle.name":"logs"}""");

        var refused = await MustFailAsync("Deploy", $"{First} has the lifecycle policy logs");

        await Lab.RunPrintedAsync(refused, "_ilm/remove");
        await Lab.MustAsync("Deploy");
    }

    [Fact]
    public async Task NewName_ThatOnlyARoleWithoutTheAliasCouldRead_IsRefused()
    {
        Lab.Copy.Write(Films, Keyword);
        Lab.Copy.Write("cluster/roles/critic.yml", "indices: [{names: ['films-*'], privileges: [read]}]");
        await MustFailAsync("Deploy", "role critic cannot read films, but its pattern films-* could read the same documents as films-1");

        Lab.Copy.Write("cluster/roles/critic.yml", "indices: [{names: ['films-*', films], privileges: [read]}]");
        await Lab.MustAsync("Deploy");
    }

    [Theory]
    [InlineData("Plan")]
    [InlineData("Status")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Command_With200Indices_NeedsAtMostTenMoreRequestsInARow(string command)
    {
        const int indices = 200, maxExtra = 10;
        Lab.Copy.Write("cluster/ingest/stamp.json", """{"processors":[]}""");
        File.Delete(Lab.PathOf(FilePath));
        await Lab.MustAsync("Deploy");
        var baseline = await CountAsync();
        for (var index = 0; index < indices; index++) Lab.Copy.Write($"cluster/indices/tenant-{index}-of-a-long-list.json", Keyword);
        await Lab.MustAsync("Deploy");

        var trips = await CountAsync();

        TestContext.Current.TestOutputHelper!.WriteLine($"{trips.Count} round trips, and {baseline.Count} without indices");
        Assert.True(trips.Count <= baseline.Count + maxExtra, $"{trips.Count} instead of {baseline.Count}:\n{trips}\n\n{baseline}");

        async Task<RoundTrips> CountAsync()
        {
            var counted = Lab.Conditions.RoundTrips = new() { IncludesAws = true };
            await Lab.MustAsync(command);
            Lab.Conditions.RoundTrips = null;
            return counted;
        }
    }
}
