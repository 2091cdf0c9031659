using Quorum.Base.Running;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Secrets;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>
/// Tests that Deploy can apply the definitions that Plan accepts. If Plan misses an error, Deploy must fail early or undo its changes.
/// </summary>
public sealed class NodeValidationTests : LabScenario
{
    private const string UnknownTypeTemplate = "{index_patterns: odd, template: {mappings: {properties: {a: {type: nothing}}}}}";

    private DeclaredCluster Cluster => field ??= new(Lab);

    [Theory]
    [InlineData("reader-minus", "users.yml line 2: -library-staff excludes nothing.* /library-.*&~")]
    [InlineData("component-mapping", "words.json line 7: ignore_abov is not a mapping parameter")]
    [InlineData("template-beside-new-component", "library.json line 12: string is not a field type")]
    [InlineData("ilm-phase-order", "the phase delete would begin at 7d, before the phase warm at 30d")]
    [InlineData("ilm-no-rollover", "forcemerge is allowed in the hot phase only together with a rollover")]
    [InlineData("ilm-unit", @"1w is not a time span.*\s+.*50GiB is not a size")]
    [InlineData("slm-name", "is not enclosed in < and > → write <noon-{now/d}>")]
    [InlineData("slm-counts", "min_count 10 is above max_count 5")]
    [InlineData("static-setting", "cannot change while a node runs → .*elasticsearch.yml")]
    [InlineData("setting-of-9", "is not a setting of Elasticsearch 8")]
    public async Task Case_ThatWouldFailOrHarm_IsRefusedByPlan(string name, string refusal)
    {
        Cluster.LoadCase(name);

        Assert.Matches(refusal, (await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync())).Message);
    }

    [Theory]
    [InlineData("reader-comma", "/_security/role/quorum_reader_eve", """\["library-\*"\].*\["loans-\*"\]""")]
    [InlineData("role-single-string", "/_security/role/clerk", """privileges":\["read"\]""")]
    [InlineData("role-twice", "/_security/role/clerk", """privileges":\["read","write"\]""")]
    [InlineData("role-all-fields", "/_security/role/clerk", "library-")]
    [InlineData("ilm-upper-case", "/_ilm/policy/tidy", "30[dD]")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Case_ThatHasOneMeaning_IsApplied(string name, string path, string storedPattern)
    {
        Cluster.LoadCase(name);

        await Cluster.PlanAsync();
        await Cluster.CheckBeforeRollAsync();
        await Cluster.ApplyAsync();

        Assert.Matches(storedPattern, await Cluster.GetAsync(path));
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());
        Assert.DoesNotContain("quorum-trial", await Cluster.GetAsync(path[..path.LastIndexOf('/')]));
    }

    [Fact]
    public void Setting_OfNine_IsAcceptedThere()
    {
        Cluster.LoadCase("setting-of-9");

        Assert.Single(ClusterDeclarations.Read(Lab.Settings with { ElasticsearchVersion = "9.5.3" }));
    }

    [Theory]
    [InlineData("xpack.license.self_generated.type: basic", true)]
    [InlineData("# xpack.license.self_generated.type: trial", true)]
    [InlineData("xpack.license: {self_generated: {type: trial}}", false)]
    public async Task Licence_SetExplicitly_CountsOnlyAsATrial(string line, bool isRefused)
    {
        Cluster.LoadCase("basic-said-aloud");
        var before = File.ReadAllText(Lab.ConfigPath);
        File.WriteAllText(Lab.ConfigPath, $"{before}\n{line}\n");
        using var context = new StageContext(Lab.Settings, Lab.Clock);

        var error = await Record.ExceptionAsync(
            () => new ClusterDeclarations(context).PlanAsync(null, default, isNew: true));

        File.WriteAllText(Lab.ConfigPath, before);
        Assert.Equal(isRefused, error is not null);
        if (isRefused) Assert.Contains("the Basic licence lacks", error!.Message);
    }

    [Fact]
    public async Task ComponentAndTemplate_ThatFitInNeitherOrder_AreAppliedOrUndoneTogether()
    {
        Cluster.LoadCase("component-and-template-1");
        await Cluster.ApplyAsync();
        var template = File.ReadAllText(Lab.PathOf("cluster/index-templates/library.json"));
        var before = await Cluster.GetAsync("/_index_template/library");

        Cluster.LoadCase("component-and-template-2");
        Cluster.AddFile("index-templates/odd.yml", UnknownTypeTemplate);
        await Assert.ThrowsAnyAsync<StageException>(Cluster.ApplyAsync);
        Assert.Equal(before, await Cluster.GetAsync("/_index_template/library"));

        Cluster.LoadCase("component-and-template-2");
        Cluster.AddFile("index-templates/library.json", template);
        var refused = await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync());
        Assert.Contains("because it breaks index template library", refused.Message);

        Cluster.LoadCase("component-and-template-2");
        await Cluster.PlanAsync();
        await Cluster.ApplyAsync();
        Assert.Matches("""composed_of":\["words"\]""", await Cluster.GetAsync("/_index_template/library"));
        Assert.DoesNotContain("analysis", await Cluster.GetAsync("/_index_template/library"));
        Assert.Contains("headings", await Cluster.GetAsync("/_component_template/words"));
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());
    }

    [Theory]
    [InlineData("component-templates/odd.yml", "template: {mappings: {properties: {a: {type: nothing}}}}")]
    [InlineData("index-templates/odd.yml", UnknownTypeTemplate)]
    public async Task Definition_ThatOnlyTheNodeCanValidate_IsRefusedAlsoBesideANewImage(string path, string text)
    {
        Cluster.ReplaceFiles((path, text), ("settings.yml", "search.max_buckets: 777"));

        var refused = await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync(keepsImage: false));

        Assert.Matches("odd.yml line 1: Elasticsearch refuses .* type \\[nothing\\]", refused.Message);
    }

    [Fact]
    public async Task Refusal_ThatANewPluginMayFix_IsOnlyAWarning()
    {
        Cluster.ReplaceFiles(("index-templates/odd.yml", UnknownTypeTemplate));
        var plugins = Lab.PathOf("images/elasticsearch/plugins.txt");
        var before = File.ReadAllText(plugins);
        File.WriteAllText(plugins, "mapper-size\n");

        var plan = await Cluster.PlanAsync(keepsImage: false);

        File.WriteAllText(plugins, before);
        Assert.Contains(
            "warning: the running nodes reject a file, but may accept it with this deployment's new image or settings. "
                + "If they still reject it after the roll, Deploy fails: cluster/index-templates/odd.yml",
            plan);
    }

    [Fact]
    public async Task Setting_ThatPlanCannotValidate_IsRefusedBeforeTheRollAndNeverSet()
    {
        Cluster.ReplaceFiles(("settings.yml", "search.max_buckets: 888\ncluster.max_shards_per_node: 900"));
        await Cluster.CheckBeforeRollAsync();
        Assert.DoesNotContain("888", await Cluster.GetAsync("/_cluster/settings"));

        // Plan only warns about the unknown setting, because the configured version is newer than the version that the nodes run.
        Cluster.ReplaceFiles(("settings.yml", "search.max_buckets: 888\nsearch.brand_new_thing: 1"));
        var declared = ClusterDeclarations.Read(Lab.Settings with { ElasticsearchVersion = "9.9.0" });
        var refused = await Assert.ThrowsAsync<StageException>(() => Lab.OnClusterAsync(async (run, cluster) =>
        {
            await new DeclarationsDeployer(run, declared).RequireApplicableAsync(cluster, default);
            return true;
        }));

        Assert.StartsWith(
            "cluster/settings.yml line 2: Elasticsearch refuses setting search.brand_new_thing", refused.Message);
        Assert.DoesNotContain("888", await Cluster.GetAsync("/_cluster/settings"));
    }

    [Fact]
    public async Task User_ThatFailsLast_LeavesNothingOfTheFolderApplied()
    {
        Cluster.ReplaceFiles(("users.yml", "amy: {read: [old]}\nzoe: {read: [old]}"));
        await Cluster.ApplyAsync();
        await Lab.OnClusterAsync(async (_, cluster) =>
        {
            await cluster.Secrets.Store.WriteSecretAsync(cluster.Secrets.Names.Login("yan"), "no login", true, default);
            return true;
        });
        Cluster.ReplaceFiles(
            ("ingest/early.yml", "processors: []"),
            ("users.yml", "amy: {read: [new]}\nbea: {read: [new]}\nyan: {read: [new]}\nzoe: {read: [old]}"));

        var refused = await Assert.ThrowsAnyAsync<StageException>(Cluster.ApplyAsync);

        Assert.Contains("does not contain a valid login for yan", refused.Message);
        Assert.Null(await Cluster.GetAsync("/_ingest/pipeline/early"));
        Assert.Contains("\"old\"", await Cluster.GetAsync("/_security/role/quorum_reader_amy"));
        Assert.Null(await Cluster.GetAsync("/_security/user/bea-a"));
        Cluster.ReplaceFiles(("users.yml", "amy: {read: [old]}\nzoe: {read: [old]}"));
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task Plan_WithoutTheSuperusersPassword_ReportsTheSkippedValidation()
    {
        Cluster.ReplaceFiles(("index-templates/odd.yml", UnknownTypeTemplate));
        await ParameterLosses.DeleteAsync(Lab, $"{Lab.Settings.ParameterPath}/elastic-password");

        Assert.Contains("not validated by Elasticsearch", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task User_WhoseNameIsTakenByHand_IsRefusedByPlan()
    {
        await Cluster.PutOrDeleteAsync("/_security/user/kim-b", """{"password":"made by hand","roles":[]}""");
        Cluster.ReplaceFiles(("users.yml", "kim: {read: [a]}"));

        var refused = await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync());

        await Cluster.PutOrDeleteAsync("/_security/user/kim-b", null);
        Assert.Contains("needs the name kim-b, but somebody created a user of that name by hand", refused.Message);
    }
}
