using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Declarations;

/// <summary>
/// Tests what the plan for a new cluster reports about definitions that Elasticsearch accepts, but that may not fit the planned nodes.
/// </summary>
public sealed class CompatibilityCheckTests : IDisposable
{
    private const string WatermarkSetting = "cluster.routing.allocation.disk.watermark";
    private const string Template = "index-templates/a.yml", Component = "component-templates/part.yml";
    private const string Policy = "ilm/p.yml";

    private const string TieredGroups = """
        { "hot": { "Roles": "master data_hot data_content ingest", "PerZone": 1, "VolumeSize": 500 },
          "warm": { "Roles": "data_warm", "PerZone": 1, "VolumeSize": 50, "Attributes": { "box": "big" } } }
        """;

    private readonly TeamFolder _folder = new();

    public CompatibilityCheckTests() => _folder.Settings = _folder.Settings with
    {
        Infra = _folder.Settings.Infra with { SlotsPerZone = 2, VolumeSize = 100 },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("logs-app-*", "priority: 100", "refused: .*built-in index template logs .*same priority 100")]
    [InlineData("*-app", "priority: 100", "refused: .*same priority 100")]
    [InlineData("logs-app-*", "", @"refused: .*logs-\*-\*.*priority above 100")]
    [InlineData("metrics-*", "priority: 99", "warning: .*built-in index template metrics")]
    [InlineData("logs-app-*", "priority: 101", @"\A\z")]
    [InlineData("logstash-*", "priority: 100", @"\A\z")]
    [InlineData("*-app", "", @"\A\z")]
    public void Template_BesideABuiltInTemplate_NeedsAHigherPriority(string pattern, string priority, string message) =>
        Assert.Matches(message, Plan((Template, $"index_patterns: '{pattern}'\n{priority}")));

    [Fact]
    public void Template_WhileBuiltInTemplatesAreOff_MayHaveTheirPriority()
    {
        _folder.Write(TeamFolder.Yml, "stack.templates.enabled: false");

        Assert.Empty(Plan((Template, "index_patterns: logs-app-*\npriority: 100")));
    }

    [Theory]
    [InlineData("logs@custom", 0, "warning: .*get no replica")]
    [InlineData("traces-apm@custom", 0, "warning: .*get no replica")]
    [InlineData("logs@custom", 1, @"\A\z")]
    public void CustomComponent_WithoutReplicas_IsWarnedOf(string name, int replicas, string message) =>
        Assert.Matches(message, Plan(($"component-templates/{name}.yml", $"template:\n settings:\n  number_of_replicas: {replicas}")));

    [Theory]
    [InlineData("watermarks-in-bytes", "refused: cluster/settings.json line .*250gb is reached on a volume of 100 GiB")]
    [InlineData("template-no-node", "refused: .*hot.json line 1: no node .*require.data=hot")]
    [InlineData("ilm-harm", "refused: .*by-attribute.json line 1: in the phase warm, no node .*data=warm")]
    [InlineData("ilm-harm", "refused: .*app.json line 1: .*neither a data stream nor index.lifecycle.rollover_alias")]
    [InlineData("slm-in-use", @"\A\z")]
    [InlineData("builtin-retention", "refused: .*logs is built in → .*component-templates/logs@custom.json")]
    [InlineData("missing-word-list", "refused: .*the image lacks config/analysis/not-there.txt")]
    public void Case_Planned_HasItsRightResult(string name, string expectedText)
    {
        var folder = Path.Combine(Repository.Root, "tests", "cases", "plan-cases", name, "cluster");
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories);

        Assert.Matches(expectedText, Plan([.. files.Select(file => (Path.GetRelativePath(folder, file), File.ReadAllText(file)))]));
    }

    [Theory]
    [InlineData("flood_stage", "95GB", "refused: .*when it is 5% full, and then the node's indices become read-only")]
    [InlineData("low", "5%", "refused: .*a percentage means the used space")]
    [InlineData("low", "0.3", "warning: .*when it is 30% full")]
    [InlineData("low", "80%", @"\A\z")]
    public void Watermark_InEitherFile_IsComparedWithTheVolume(string level, string value, string expectedText)
    {
        // Elasticsearch requires that either all three watermarks are sizes, or none of them.
        var others = value.EndsWith("GB", StringComparison.Ordinal) ? ["low", "high"] : Array.Empty<string>();
        var lines = string.Concat(others.Append(level).Select(each => $"{WatermarkSetting}.{each}: \"{value}\"\n"));
        var inCluster = Plan(("settings.yml", lines));

        _folder.Write(TeamFolder.Yml, File.ReadAllText(_folder[TeamFolder.Yml]) + lines);
        var inImage = WarningsOrRefusal(() => _folder.Read().Warnings.Select(warning => $"warning: {warning}"));

        Assert.All([inCluster, inImage], message => Assert.Matches(expectedText, message));
    }

    [Fact]
    public void Watermark_WithNodeGroups_IsComparedWithTheSmallestVolume()
    {
        _folder.Settings = _folder.Settings with { NodeGroups = TieredGroups };
        var lines = $"{WatermarkSetting}.low: 60gb\n{WatermarkSetting}.high: 20gb\n{WatermarkSetting}.flood_stage: 10gb";

        Assert.Matches("refused: .*volume of 50 GiB even when it is empty", Plan(("settings.yml", lines)));
    }

    [Theory]
    [InlineData("routing.allocation.require.box: big", "refused: .*no node in the index's tier would match")]
    [InlineData("routing.allocation: {require.box: big, include._tier_preference: data_warm}", @"\A\z")]
    [InlineData("routing.allocation.include._tier_preference: data_cold", "refused: .*is in the tier data_cold")]
    [InlineData("routing.allocation.include._tier_preference: 'data_cold,data_warm'", @"\A\z")]
    [InlineData("routing.allocation.require._tier: data_cold", "refused: .*would match .*_tier=data_cold")]
    [InlineData("routing.allocation.exclude._name: 'es-*'", "refused: .*exclude._name=es-")]
    [InlineData("routing.allocation.require._ip: '10.*'", @"\A\z")]
    [InlineData("routing.allocation.require._name: es-hot-a1", "warning: .*only 1 of a shard's 2 copies")]
    [InlineData("number_of_replicas: 3", "warning: .*only 3 of a shard's 4 copies can be allocated, .* limited to 3 nodes")]
    [InlineData("auto_expand_replicas: 0-all, number_of_replicas: 9", @"\A\z")]
    [InlineData("number_of_shards: 4, routing.allocation.total_shards_per_node: 1", "refused: .*3 of an index's 4 primary")]
    [InlineData("number_of_shards: 2, routing.allocation.total_shards_per_node: 1", "warning: .*raise the limit to 2")]
    public void Placement_InATemplateOrAComponent_IsJudgedAlike(string settings, string expectedText)
    {
        _folder.Settings = _folder.Settings with { NodeGroups = TieredGroups };
        var body = $"template: {{settings: {{{settings}}}}}";

        Assert.Matches(expectedText, Plan((Template, $"index_patterns: a-*\n{body}")));
        Assert.Matches(expectedText, Plan((Component, body)));
        Assert.Matches(expectedText, Plan((Component, body), (Template, "index_patterns: a-*\ncomposed_of: [part]")));
    }

    [Fact]
    public void Filter_ThatTheTemplateResets_IsCompatible() => Assert.Empty(Plan(
        (Component, "template: {settings: {routing.allocation.require.box: gone}}"),
        (Template, "index_patterns: a-*\ncomposed_of: [part]\ntemplate: {settings: {routing.allocation.require.box: }}")));

    [Fact]
    public void Component_ThatFitsOnlyTheHotTier_IsCompatible()
    {
        const string groups = """
            { "content": { "Roles": "master data_content ingest", "PerZone": 1 },
              "hot": { "Roles": "data_hot", "PerZone": 1, "Attributes": { "box": "fast" } } }
            """;
        _folder.Settings = _folder.Settings with { NodeGroups = groups };

        Assert.Empty(Plan((Component, "template: {settings: {routing.allocation.require.box: fast}}")));
    }

    [Fact]
    public void Watermark_InAVariableOfTheDockerfile_IsRefusedToo() =>
        Assert.Contains("volume of 100 GiB", _folder.AppendSteps($"ENV {WatermarkSetting}.flood_stage=200gb").Refusal());

    [Fact]
    public void Attribute_OfTheImage_IsOnEveryNode()
    {
        _folder.Write(TeamFolder.Yml, File.ReadAllText(_folder[TeamFolder.Yml]) + "node.attr.data: hot\n");

        Assert.Empty(Plan((Component, "template: {settings: {routing.allocation.require.data: hot}}")));
    }

    [Theory]
    [InlineData("cluster.routing.allocation.total_shards_per_node: 1", "refused: .*room for 6 shard copies")]
    [InlineData("cluster.max_shards_per_node: 1", "refused: .*room for 6 shard copies")]
    [InlineData("cluster.routing.allocation.total_shards_per_node: 2", "refused: .*a.yml.*12 of an index's 20 primary")]
    [InlineData("cluster.routing.allocation.total_shards_per_node: 400", @"\A\z")]
    public void ShardLimit_OfTheCluster_IsComparedWithTheNodes(string setting, string expectedText) => Assert.Matches(expectedText, Plan(
        ("settings.yml", setting), (Template, "index_patterns: a-*\ntemplate: {settings: {number_of_shards: 20}}")));

    [Theory]
    [InlineData("warm: {actions: {allocate: {require: {box: big}}}}", @"\A\z")]
    [InlineData("warm: {actions: {allocate: {require: {box: big}}, migrate: {enabled: false}}}", "phase warm, no node")]
    [InlineData("cold: {actions: {allocate: {exclude: {box: big}}}}", "in the phase cold, no node")]
    [InlineData("cold: {actions: {allocate: {number_of_replicas: '0'}}}", "warning: .*the phase cold removes all replicas")]
    [InlineData("warm: {actions: {allocate: {number_of_replicas: 5}}}", "only 3 of a shard's 6 copies")]
    [InlineData("warm: {actions: {allocate: {total_shards_per_node: 1}}}", "phase warm, .*3 of an index's 4 primary")]
    [InlineData("warm: {actions: {shrink: {number_of_shards: 3}}}", "refused: .*cannot shrink the 4 shards")]
    [InlineData("warm: {actions: {shrink: {number_of_shards: 1}, allocate: {total_shards_per_node: 1}}}", @"\A\z")]
    [InlineData("delete: {actions: {wait_for_snapshot: {policy: gone}, delete: {}}}", "refused: .*policy gone, which")]
    [InlineData("delete: {actions: {wait_for_snapshot: {policy: quorum-nightly}, delete: {}}}", @"\A\z")]
    public void Phase_OfAPolicy_IsFollowedWithTheTemplatesIndex(string phase, string expectedText)
    {
        _folder.Settings = _folder.Settings with { NodeGroups = TieredGroups };
        const string template = "index_patterns: a-*\ntemplate: {settings: {number_of_shards: 4, lifecycle.name: p}}";

        Assert.Matches(expectedText, Plan((Policy, $"policy: {{phases: {{{phase}}}}}"), (Template, template)));
    }

    [Theory]
    [InlineData(true, "data_stream: {}", @"\A\z")]
    [InlineData(true, "template: {settings: {lifecycle.rollover_alias: a}}", @"\A\z")]
    [InlineData(true, "priority: 5", "neither a data stream nor")]
    [InlineData(true, "template: {settings: {lifecycle.rollover_alias: a}, aliases: {a: {}}}", "would reject every rollover")]
    [InlineData(false, "data_stream: {}", "refused: .*has no rollover, so ILM would delete each whole data stream")]
    [InlineData(false, "priority: 5", @"\A\z")]
    public void Rollover_OfAPolicyThatAComponentSpecifies_IsComparedWithTheTemplate(bool hasRollover, string extraYaml, string expectedText)
    {
        var hot = hasRollover ? "hot: {actions: {rollover: {max_age: 1d}}}, " : "";

        Assert.Matches(expectedText, Plan(
            (Policy, $"policy: {{phases: {{{hot}delete: {{min_age: 7d, actions: {{delete: {{}}}}}}}}}}"),
            (Component, "template: {settings: {lifecycle.name: p}}"),
            (Template, $"index_patterns: a-*\ncomposed_of: [part]\n{extraYaml}")));
    }

    [Theory]
    [InlineData(Policy, "policy: {phases: {delete: {min_age: 6m, actions: {delete: {}}}}}", true)]
    [InlineData(Policy, "policy: {phases: {delete: {min_age: 0m, actions: {delete: {}}}}}", false)]
    [InlineData(Policy, "policy: {phases: {delete: {min_age: 6ms, actions: {delete: {}}}}}", false)]
    [InlineData(Policy, "policy: {phases: {warm: {min_age: 6m, actions: {}}}}", false)]
    [InlineData(Policy, "policy: {phases: {warm: {min_age: 6m, actions: {}}, delete: {actions: {delete: {}}}}}", true)]
    [InlineData(Policy, "policy: {phases: {warm: {min_age: 6m, actions: {}}, delete: {min_age: 9d, actions: {delete: {}}}}}", false)]
    [InlineData(Policy, "policy: {phases: {hot: {actions: {rollover: {max_age: 6m}}}, delete: {actions: {delete: {}}}}}", true)]
    [InlineData(Component, "template: {lifecycle: {data_retention: 6m}}", true)]
    [InlineData(Template, "index_patterns: a-*\ntemplate: {data_stream_options: {failure_store: {lifecycle: {data_retention: 6m}}}}", true)]
    [InlineData(Component, "template: {settings: {refresh_interval: 6m}}", false)]
    [InlineData("slm/a.yml", "name: a\nschedule: 0 0 3 * * ?\nrepository: quorum\nretention: {expire_after: 6m}", true)]
    [InlineData("settings.yml", "data_streams.lifecycle.retention.max: 6m", true)]
    [InlineData("settings.yml", "indices.lifecycle.poll_interval: 6m", false)]
    public void Minutes_InAnAgeThatDeletes_AreRefused(string file, string text, bool isRefused) =>
        Assert.Matches(isRefused ? "refused: .*6m is ambiguous.* 180d .* 360s " : @"\A\z", Plan((file, text)));

    [Theory]
    [InlineData("", "true", "refused: .*write index of the alias b")]
    [InlineData("", "false", @"\A\z")]
    [InlineData("data_stream: {}", "true", @"\A\z")]
    public void WriteAlias_InATemplate_IsRefusedExceptForADataStream(string extraYaml, string flag, string expectedText) => Assert.Matches(
        expectedText,
        Plan((Template, $"index_patterns: a-*\ntemplate: {{aliases: {{a: {{}}, b: {{is_write_index: {flag}}}}}}}\n{extraYaml}")));

    [Theory]
    [InlineData("filter.f: {type: stop, stopwords_path: ./analysis/there.txt}", @"\A\z")]
    [InlineData("filter.f: {type: stop, stopwords_path: /usr/share/elasticsearch/config/analysis/there.txt}", @"\A\z")]
    [InlineData("filter.f: {type: stop, stopwords_path: analysis/There.txt}", "refused: .*lacks config/analysis/There")]
    [InlineData("filter.f: {type: stop, stopwords_path: config/analysis/there.txt}", "lacks config/config/analysis")]
    [InlineData("tokenizer.t: {type: kuromoji_tokenizer, user_dictionary: ja.txt}", "refused: .*lacks config/ja.txt")]
    [InlineData("filter.f: {type: hunspell, locale: en_US}", "refused: .*lacks config/hunspell/en_US/")]
    [InlineData("filter.f: {type: stemmer, language: english}", @"\A\z")]
    public void File_ThatAnAnalyzerSpecifies_MustBeInTheImage(string analysis, string expectedText)
    {
        _folder.Write("config/analysis/there.txt", "the\n");

        Assert.Matches(expectedText, Plan((Template, $"index_patterns: a-*\ntemplate: {{settings: {{analysis: {{{analysis}}}}}}}")));
    }

    [Fact]
    public void File_ThatAStepOfTheDockerfileMayBring_IsOnlyWarnedOf()
    {
        _folder.AppendSteps("RUN touch config/words.txt");
        const string component = "template: {settings: {analysis.filter.f: {type: stop, stopwords_path: words.txt}}}";

        Assert.StartsWith("warning: ", Plan((Component, component)));
    }

    [Theory]
    [InlineData("component-templates/metrics@settings.yml", "template: {}", "metrics@custom.json")]
    [InlineData("ingest/logs@default-pipeline.yml", "processors: []", "name your pipeline logs@custom")]
    public void BuiltInName_OnANewCluster_IsRefusedWithWhatHelps(string file, string text, string remedy) =>
        Assert.Matches($"refused: .*is built in → .*{remedy}", Plan((file, text)));

    [Fact]
    public void SnapshotPolicy_ThatALifecyclePolicyWaitsFor_IsKept()
    {
        var policies = ClusterFolderTests.Read(
            ("slm/daily.yml", "name: <d-{now/d}>\nschedule: 0 0 3 * * ?\nrepository: quorum"),
            (Policy, "policy: {phases: {delete: {actions: {wait_for_snapshot: {policy: daily}, delete: {}}}}}"));

        var lines = ChangeSet.Between(ContentWith(policies), [policies[1]]).Lines();

        Assert.Contains("keep snapshot policy daily: it is no longer declared, but lifecycle policy p uses it", lines);
    }

    [Theory]
    [InlineData("a-1", "the existing index a-1 stays as it is")]
    [InlineData("a-1 b-1 .ds-a-log-2026.01.31-000002", "2 existing indices stay as they are, such as a-1")]
    [InlineData("b-1", null)]
    public void Component_Changed_ReportsThatExistingIndicesStay(string indices, string? note)
    {
        (string, string) template = (Template, "index_patterns: a-*\ncomposed_of: [part]");
        var content = ContentWith(ClusterFolderTests.Read((Component, "template: {}"), template));
        content.Indices.AddRange(indices.Split(' ').Select(name => new IndexSettings(name, new Dictionary<string, string>())));
        var changed = ClusterFolderTests.Read((Component, "template: {settings: {number_of_shards: 2}}"), template);

        var change = Assert.Single(ChangeSet.Between(content, changed).Changes);

        Assert.Equal(note, change.Note?.Split(';')[0]);
    }

    private static ClusterContent ContentWith(IEnumerable<Definition> definitions)
    {
        var content = new ClusterContent();
        foreach (var each in definitions)
        {
            content.Stored[each.Id] = each with { Location = "" };
            content.AppliedRecords[each.Id] = new(each.Id, IsCreatedByQuorum: true, each.Hash, each.Hash);
        }

        return content;
    }

    private static string WarningsOrRefusal(Func<IEnumerable<string>> check)
    {
        try
        {
            return string.Join('\n', check());
        }
        catch (StageException refused)
        {
            return string.Join('\n', refused.Message.Split('\n').Select(line => $"refused: {line}"));
        }
    }

    private string Plan(params (string Path, string Text)[] files)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder.Settings.Root, "cluster")).FullName;
        Directory.Delete(folder, recursive: true);
        foreach (var (path, text) in files)
        {
            var file = Path.Combine(folder, path);
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllText(file, text);
        }

        var settings = _folder.Settings;
        return WarningsOrRefusal(() =>
            new DeclarationsPlanner(settings, ClusterDeclarations.Read(settings), new(() => PlannedImage.ReadSource(settings).NodeImage))
                .WarningsWithoutCluster(isNewCluster: true)
                .Select(warning => $"warning: {warning}"));
    }
}
