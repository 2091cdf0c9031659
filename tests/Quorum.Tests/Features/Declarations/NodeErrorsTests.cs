using System.Text.Json.Nodes;
using Quorum.Base.Input.Text;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Simulation;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

/// <summary>
/// Tests which definitions Plan accepts or refuses without a cluster. Each case was checked against real nodes. The end-to-end test
/// "verdicts" generates more cases.
/// </summary>
public sealed class NodeErrorsTests
{
    private const string Role = "roles/a.yml", Ilm = "ilm/a.yml", Slm = "slm/a.yml", Settings = "settings.yml";
    private const string SlmHead = "name: noon\nrepository: quorum\nschedule: ";
    private const string Watermark = "cluster.routing.allocation.disk.watermark";

    [Theory]
    [InlineData(Ilm, "policy: {phases: {warm: {actions: {shrink: {}}}}}", "shrink needs either")]
    [InlineData(Ilm, "policy: {phases: {hot: {actions: {rollover: {min_docs: 1}}}}}", "has no upper limit")]
    [InlineData(Ilm, "policy: {phases: {warm: {actions: {forcemerge: {max_num_segments: 0}}}}}", "0 is not a whole")]
    [InlineData(Ilm, "policy: {phases: {delete: {min_age: 1M, actions: {}}}}", "1M is not a time span")]
    [InlineData(Ilm, "policy: {phases: {frozen: {actions: {}}}}", "has no searchable_snapshot")]
    [InlineData(Slm, "{name: '<Noon-{now/d}>', schedule: 1d, repository: quorum}", "upper-case")]
    [InlineData(Slm, "{name: '<noon-{now/x}>', schedule: 1d, repository: quorum}", "cannot parse")]
    [InlineData(Slm, SlmHead + "0 0 1 ? * FOO", "the weekday FOO")]
    [InlineData(Slm, SlmHead + "0 0/5 * * * ?", "less than 15m apart")]
    [InlineData(Role, "indices: [{names: [a, -b], privileges: [read]}]", "-b excludes nothing")]
    [InlineData(Role, "indices: [{names: ['a,b'], privileges: [read]}]", "has a comma")]
    [InlineData(Role, "indices: [{names: a, privileges: [create_view]}]", "not a known index privilege in Elasticsearch 8")]
    [InlineData(Role, "indices: [{names: a, privileges: [read], field_security: {grant: []}}]", "Basic licence")]
    [InlineData(Role, "cluster: ['indices:data/read/search']", "not a known cluster privilege")]
    [InlineData(Role, "metadata: {_own: 1}", "reserved")]
    [InlineData("users.yml", "beat: {append: ['logs-*,-logs-audit']}", "-logs-audit excludes nothing")]
    [InlineData("users.yml", "eve: {read: ['/a']}", "not a valid regular expression")]
    [InlineData(Settings, "indices.queries.cache.size: 5%", "elasticsearch.yml")]
    [InlineData(Settings, "xpack.security.authc.token.enabled: true", "elasticsearch.yml")]
    [InlineData(Settings, "logger.level: debug", "elasticsearch.yml")]
    [InlineData(Settings, "xpack.security.nothing_like_it: 1", "is not a dynamic setting")]
    [InlineData(Settings, "slm.retention_schedules: 0 0 1 * * ?", "did you mean slm.retention_schedule?")]
    [InlineData(Settings, "slm.retention_schedule: 1d", "write a schedule")]
    [InlineData(Settings, "search.max_buckets: many", "write a whole number from 0")]
    [InlineData(Settings, "indices.lifecycle.poll_interval: 10ms", "from 1000ms")]
    [InlineData(Settings, "search.nothing_like_it: 1", "is not a setting")]
    [InlineData(Settings, Watermark + ".low: 93%", "low 93%, high 90%")]
    [InlineData(Settings, Watermark + ".low: 10gb", "all three as sizes")]
    public void File_ThatANodeRefusesOrMisreads_IsRefused(string path, string text, string problem) =>
        Assert.Contains(problem, Assert.Throws<StageException>(() => Plan("8.19.21", path, text)).Message);

    [Theory]
    [InlineData("8.19.21", Ilm, "policy: {phases: {hot: {actions: {rollover: {max_age: 12H, max_size: 1.5G}}}}}")]
    [InlineData("8.19.21", Ilm, "policy: {phases: {warm: {min_age: 5d, actions: {}}, cold: {actions: {}}}}")]
    [InlineData("8.19.21", Slm, SlmHead + "12H")]
    [InlineData("8.19.21", Role, "indices: [{names: a, privileges: [read], query: ''}]")]
    [InlineData("8.19.21", Settings, "node.bandwidth.recovery.factor.read: 0.5")]
    [InlineData("9.5.3", Role, "indices: [{names: a, privileges: [create_view]}]")]
    [InlineData("9.5.3", Settings, "synonyms.max_synonym_rules: 20000")]
    public void File_ThatANodeAccepts_PassesWithoutAWord(string version, string path, string text) =>
        Assert.Empty(Plan(version, path, text).Warnings);

    [Theory]
    [InlineData("9.6.0", Settings, "brand.new.setting: 1", "is not in Quorum's list")]
    [InlineData("8.19.22", Settings, "search.brand_new: 1", "is not in Quorum's list")]
    [InlineData("9.6.0", Role, "cluster: [manage_brand_new]", "not a known cluster privilege in Elasticsearch 9.5.3")]
    [InlineData("9.6.0", Ilm, "policy: {phases: {warm: {actions: {brand_new: {}}}}}", "does not know the field brand_new")]
    public void Name_OnAVersionNewerThanItsList_PassesWithAWarning(
        string version, string path, string text, string warning) =>
        Assert.Contains(warning, Assert.Single(Plan(version, path, text).Warnings));

    [Fact]
    public void Role_ThatANodeAccepts_KeepsItsHash()
    {
        const string role =
            """{"indices":[{"names":"a","privileges":["read","READ"]}],"cluster":["monitor","monitor"]}""";

        Assert.Equal(JsonTree.Hash(JsonNode.Parse(role)!), Plan("8.19.21", "roles/a.json", role).Declared[0].Hash);
    }

    [Fact]
    public void Components_WrittenIntoATemplate_MergeAsOnANode()
    {
        var all = ClusterFolderTests.Read(
            ("component-templates/same.yml", "template: {}"),
            ("component-templates/new.yml", "template: {settings: {index: {codec: a, priority: 1}}, "
                + "mappings: {properties: {a: {type: text, norms: false}, b: {properties: {c: {type: ip}}}}}}"),
            ("index-templates/t.yml", "{index_patterns: t, composed_of: [same, new], template: {settings: {codec: b}, "
                + "mappings: {properties: {a: {type: long}, b: {properties: {d: {type: ip}}}}}}}"));
        const string merged = """
            {"index_patterns":"t","composed_of":["same"],"template":{"settings":{"index.codec":"b","index.priority":1},
            "mappings":{"properties":{"a":{"type":"long"},"b":{"properties":{"c":{"type":"ip"},"d":{"type":"ip"}}}}}}}
            """;

        var inlined = TemplateComposition.Inline(all[^1], [new(Kind.Component, "new")], all.ToDictionary(each => each.Id));

        Assert.Equal(JsonTree.Hash(JsonNode.Parse(merged)!), JsonTree.Hash(inlined));
    }

    [Theory]
    [InlineData(Ilm, """
        {"policy":{"phases":{"hot":{"min_age":"1d","actions":{"rollover":{"max_age":"1d"},
            "downsample":{"fixed_interval":"1h"},
        "searchable_snapshot":{"snapshot_repository":"a"}}},
            "warm":{"actions":{"migrate":{},"allocate":{"require":{"a":"b"}}}}}}}
        """)]
    [InlineData(Slm, """
        {"name":"<a-{now/d}>","schedule":"0 0 1 * * ?","repository":"quorum","config":{"metadata":{}},
        "retention":{"min_count":1},"unhealthy_if_no_snapshot_within":"2d"}
        """)]
    [InlineData(Role, """
        {"cluster":["all"],
            "indices":[{"names":["a"],"privileges":["read"],"field_security":{"grant":["*"]},"query":{}}],
        "applications":[{"application":"shop","privileges":["a"],"resources":["*"]}],"metadata":{},"global":{},
        "remote_cluster":[{"clusters":["a"],"privileges":["monitor_stats"]}]}
        """)]
    [InlineData("component-templates/a.yml", """
        {"template":{"mappings":{"properties":{"a":{"type":"text","fields":{"b":{"type":"ip"}}}}}}}
        """)]
    public void File_WithAnyValueReplaced_IsReadOrRefused(string path, string json)
    {
        var nodeCount = Descendants(JsonNode.Parse(json)!).Count();
        foreach (var replacement in (string[])["null", "[]", "[null]", "{}", "\"\"", "-1"])
        {
            for (var position = 0; position < nodeCount; position++)
            {
                var damaged = JsonNode.Parse(json)!;
                Descendants(damaged).ElementAt(position).ReplaceWith(JsonNode.Parse(replacement));

                var error = Record.Exception(() => Plan("9.5.3", path, damaged.ToJsonString()));
                Assert.True(error is null or StageException, $"{damaged.ToJsonString()}\n{error}");
            }
        }
    }

    private static IEnumerable<JsonNode> Descendants(JsonNode node)
    {
        var children = node is JsonObject map ? map.Select(pair => pair.Value) : node as JsonArray ?? [];
        return children.OfType<JsonNode>().SelectMany(child => Descendants(child).Prepend(child));
    }

    private static (IReadOnlyList<Definition> Declared, List<string> Warnings) Plan(
        string version, string path, string text)
    {
        using var root = new TempFolder();
        root.Write($"cluster/{path}", text);

        var findings = new Findings(ClusterFolder.Name);
        var declared = ClusterFolder.Read(root.Path, ElasticsearchVersion.Parse(version), findings: findings);
        ChangeSet.Between(new(), declared);
        return (declared, [.. findings.Warnings, .. new DefinitionValidator(new(), declared).Warnings]);
    }
}
