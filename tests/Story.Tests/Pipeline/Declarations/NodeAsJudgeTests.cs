using Quorum.Cluster.Declarations;
using Quorum.Foundation;

namespace Quorum.Pipeline.Tests;

/// <summary>What Plan accepts, Deploy applies. What still slips through fails early, or is undone.</summary>
[Trait("Kind", "Scenario")]
public sealed class NodeAsJudgeTests(DeployedCluster fixture) : IClassFixture<DeployedCluster>
{
    private const string Unknown = "{index_patterns: odd, template: {mappings: {properties: {a: {type: nothing}}}}}";

    private readonly Deployment _deployment = fixture.Deployment;
    private readonly DeclaredCluster _cluster = new(fixture.Deployment);

    [Theory]
    [InlineData("reader-minus", "users.yml line 2: -library-staff excludes nothing.* /library-.*&~")]
    [InlineData("component-mapping", "words.json line 7: ignore_abov is no parameter")]
    [InlineData("template-beside-new-component", "library.json line 12: string is no field type")]
    [InlineData("ilm-phase-order", "the phase delete would begin at 7d, before the phase warm at 30d")]
    [InlineData("ilm-no-rollover", "forcemerge needs a rollover")]
    [InlineData("ilm-unit", @"1w is no time span.*\s+.*50GiB is no size")]
    [InlineData("slm-name", "no < and > around it → write <noon-{now/d}>")]
    [InlineData("slm-counts", "min_count 10 is above max_count 5")]
    [InlineData("static-setting", "cannot change while a node runs → .*elasticsearch.yml")]
    [InlineData("setting-of-9", "is no setting of Elasticsearch 8")]
    public async Task Case_ThatWouldFailOrHarm_IsRefusedByPlan(string name, string refusal)
    {
        _cluster.PutCase(name);

        Assert.Matches(refusal, (await Assert.ThrowsAsync<StageException>(() => _cluster.PlanAsync())).Message);
    }

    [Theory]
    [InlineData("reader-comma", "/_security/role/quorum_reader_eve", """\["library-\*"\].*\["loans-\*"\]""")]
    [InlineData("role-single-string", "/_security/role/clerk", """privileges":\["read"\]""")]
    [InlineData("role-twice", "/_security/role/clerk", """privileges":\["read","write"\]""")]
    [InlineData("role-all-fields", "/_security/role/clerk", "library-")]
    [InlineData("ilm-upper-case", "/_ilm/policy/tidy", "30[dD]")]
    public async Task Case_ThatHasOneMeaning_IsApplied(string name, string path, string stored)
    {
        _cluster.PutCase(name);

        await _cluster.PlanAsync();
        await _cluster.RequireAsync();
        await _cluster.ApplyAsync();

        Assert.Matches(stored, await _cluster.GetAsync(path));
        Assert.StartsWith("nothing to change", await _cluster.PlanAsync());
        Assert.DoesNotContain("quorum-trial", await _cluster.GetAsync(path[..path.LastIndexOf('/')]));
    }

    [Fact]
    public void Setting_OfNine_IsAcceptedThere()
    {
        _cluster.PutCase("setting-of-9");

        Assert.Single(ClusterDeclarations.Read(_deployment.Settings with { ElasticsearchVersion = "9.5.3" }));
    }

    [Theory]
    [InlineData("xpack.license.self_generated.type: basic", true)]
    [InlineData("# xpack.license.self_generated.type: trial", true)]
    [InlineData("xpack.license: {self_generated: {type: trial}}", false)]
    public async Task Licence_SaidAloud_CountsOnlyAsATrial(string line, bool isRefused)
    {
        _cluster.PutCase("basic-said-aloud");
        var before = await File.ReadAllTextAsync(_deployment.ConfigFile);
        await File.WriteAllTextAsync(_deployment.ConfigFile, $"{before}\n{line}\n");
        using var context = new StageContext(_deployment.Settings, SystemClock.Instance);

        var error = await Record.ExceptionAsync(
            () => new ClusterDeclarations(context).PlanAsync(null, default, isNew: true));

        await File.WriteAllTextAsync(_deployment.ConfigFile, before);
        Assert.Equal(isRefused, error is not null);
        if (isRefused) Assert.Contains("the Basic licence lacks", error!.Message);
    }

    [Fact]
    public async Task ComponentAndTemplate_ThatFitInNeitherOrder_AreAppliedOrUndoneTogether()
    {
        _cluster.PutCase("component-and-template-1");
        await _cluster.ApplyAsync();
        var template = await File.ReadAllTextAsync(_deployment.Copy.At("cluster/index-templates/library.json"));
        var before = await _cluster.GetAsync("/_index_template/library");

        _cluster.PutCase("component-and-template-2");
        _cluster.Add("index-templates/odd.yml", Unknown);
        await Assert.ThrowsAnyAsync<StageException>(_cluster.ApplyAsync);
        Assert.Equal(before, await _cluster.GetAsync("/_index_template/library"));

        _cluster.PutCase("component-and-template-2");
        _cluster.Add("index-templates/library.json", template);
        var refused = await Assert.ThrowsAsync<StageException>(() => _cluster.PlanAsync());
        Assert.Contains("because it breaks index template library", refused.Message);

        _cluster.PutCase("component-and-template-2");
        await _cluster.PlanAsync();
        await _cluster.ApplyAsync();
        Assert.Matches("""composed_of":\["words"\]""", await _cluster.GetAsync("/_index_template/library"));
        Assert.DoesNotContain("analysis", await _cluster.GetAsync("/_index_template/library"));
        Assert.Contains("headings", await _cluster.GetAsync("/_component_template/words"));
        Assert.StartsWith("nothing to change", await _cluster.PlanAsync());
    }

    [Theory]
    [InlineData("component-templates/odd.yml", "template: {mappings: {properties: {a: {type: nothing}}}}")]
    [InlineData("index-templates/odd.yml", Unknown)]
    public async Task Definition_ThatOnlyTheNodeCanJudge_IsRefusedAlsoBesideANewImage(string path, string text)
    {
        _cluster.Put((path, text), ("settings.yml", "search.max_buckets: 777"));

        var refused = await Assert.ThrowsAsync<StageException>(() => _cluster.PlanAsync(keepsImage: false));

        Assert.Matches("odd.yml line 1: Elasticsearch refuses .* type \\[nothing\\]", refused.Message);
    }

    [Fact]
    public async Task Refusal_ThatANewPluginMayCure_IsOnlyAWarning()
    {
        _cluster.Put(("index-templates/odd.yml", Unknown));
        var plugins = _deployment.Copy.At("images/elasticsearch/plugins.txt");
        var before = await File.ReadAllTextAsync(plugins);
        await File.WriteAllTextAsync(plugins, "mapper-size\n");

        var plan = await _cluster.PlanAsync(keepsImage: false);

        await File.WriteAllTextAsync(plugins, before);
        Assert.Contains("warning: as it runs now, cluster/index-templates/odd.yml", plan);
    }

    [Fact]
    public async Task Setting_ThatPlanCannotJudge_IsRefusedBeforeTheRollAndNeverSet()
    {
        _cluster.Put(("settings.yml", "search.max_buckets: 888\ncluster.max_shards_per_node: 900"));
        await _cluster.RequireAsync();
        Assert.DoesNotContain("888", await _cluster.GetAsync("/_cluster/settings"));

        // Plan only warns of it, because it takes the version for a newer one than the nodes run.
        _cluster.Put(("settings.yml", "search.max_buckets: 888\nsearch.brand_new_thing: 1"));
        var declared = ClusterDeclarations.Read(_deployment.Settings with { ElasticsearchVersion = "9.9.0" });
        var refused = await Assert.ThrowsAsync<StageException>(() => _deployment.OnClusterAsync(async (run, cluster) =>
        {
            await new DeclarationsDeployer(run, declared).RequireAsync(cluster, default);
            return true;
        }));

        Assert.StartsWith(
            "cluster/settings.yml line 2: Elasticsearch refuses setting search.brand_new_thing", refused.Message);
        Assert.DoesNotContain("888", await _cluster.GetAsync("/_cluster/settings"));
    }

    [Fact]
    public async Task User_ThatFailsLast_LeavesNothingOfTheFolderApplied()
    {
        _cluster.Put(("users.yml", "amy: {read: [old]}\nzoe: {read: [old]}"));
        await _cluster.ApplyAsync();
        await _deployment.OnClusterAsync(async (_, cluster) =>
        {
            await cluster.Secrets.Store.WriteSecretAsync(cluster.Secrets.Names.Login("yan"), "no login", true, default);
            return true;
        });
        _cluster.Put(
            ("ingest/early.yml", "processors: []"),
            ("users.yml", "amy: {read: [new]}\nbea: {read: [new]}\nyan: {read: [new]}\nzoe: {read: [old]}"));

        var refused = await Assert.ThrowsAnyAsync<StageException>(_cluster.ApplyAsync);

        Assert.Contains("holds no login of yan", refused.Message);
        Assert.Null(await _cluster.GetAsync("/_ingest/pipeline/early"));
        Assert.Contains("\"old\"", await _cluster.GetAsync("/_security/role/quorum_reader_amy"));
        Assert.False(await _cluster.CanLogInAsync("bea"));
        _cluster.Put(("users.yml", "amy: {read: [old]}\nzoe: {read: [old]}"));
        Assert.StartsWith("nothing to change", await _cluster.PlanAsync());
    }

    [Fact]
    public async Task User_WhoseNameIsTakenByHand_IsRefusedByPlan()
    {
        await _cluster.SendAsync("/_security/user/kim-b", """{"password":"made by hand","roles":[]}""");
        _cluster.Put(("users.yml", "kim: {read: [a]}"));

        var refused = await Assert.ThrowsAsync<StageException>(() => _cluster.PlanAsync());

        await _cluster.SendAsync("/_security/user/kim-b", null);
        Assert.Contains("needs the user kim-b, which somebody made by hand", refused.Message);
    }
}
