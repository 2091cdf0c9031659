using System.Text.Json.Nodes;
using CsCheck;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Indices;

namespace Quorum.Tests.Features.Declarations.Indices;

public sealed class IndexDiffTests
{
    private const string Title = "title: {type: text}";

    [Theory]
    [InlineData("settings: {number_of_shards: 1, number_of_replicas: 1}", "{}")]
    [InlineData("settings: {index: {refresh_interval: 5s}}", "settings: {index.refresh_interval: 5s, number_of_shards: 4}")]
    [InlineData("settings: {number_of_shards: 2}", "settings: {number_of_shards: '2'}")]
    [InlineData("mappings: {properties: {a.b: {type: long, index: true}}}", "mappings: {properties: {a: {properties: {b: {type: long}}}}}")]
    [InlineData("mappings: {properties: {a: {type: object}}}", "mappings: {properties: {a: {properties: {b: {type: ip}}}, c: {}}}")]
    public void File_ThatTheLiveIndexSatisfies_HasNoDifference(string file, string live) => Assert.Empty(Between(live, file).Lines);

    [Theory]
    [InlineData("{}", "settings: {number_of_replicas: 2}", false)]
    [InlineData("{}", "settings: {number_of_shards: 2}", true)]
    [InlineData("{}", "settings: {analysis.analyzer.a.tokenizer: standard}", true)]
    [InlineData("{}", "settings: {a.setting.of.tomorrow: 1}", true)]
    [InlineData("{}", "mappings: {_meta: {a: 1}, runtime: {b: {type: long}}}", false)]
    [InlineData("{}", "mappings: {dynamic: strict}", true)]
    [InlineData("{}", "mappings: {properties: {a: {type: text, analyzer: simple, fields: {b: {type: keyword}}}}}", false)]
    [InlineData("mappings: {dynamic: strict}", "mappings: {properties: {a: {type: long}}}", false)]
    [InlineData("mappings: {dynamic: false}", "mappings: {properties: {a: {type: long}}}", true)]
    [InlineData("mappings: {dynamic: runtime}", "mappings: {properties: {a: {type: long}}}", true)]
    [InlineData("mappings: {runtime: {a: {type: long}}}", "mappings: {properties: {a: {type: long}}}", true)]
    [InlineData("mappings: {dynamic: false, properties: {a: {type: object}}}", "mappings: {properties: {a.b: {type: long}}}", true)]
    [InlineData("mappings: {dynamic: false, properties: {a: {dynamic: true}}}", "mappings: {properties: {a.b: {type: long}}}", false)]
    [InlineData("mappings: {properties: {a: {enabled: false}}}", "mappings: {properties: {a.b: {type: long}}}", true)]
    public void Change_NeedsARebuild_UnlessItIsKnownToTakeEffect(string live, string file, bool needsRebuild)
    {
        var diff = Between(live, file);

        Assert.NotEmpty(diff.Keys);
        Assert.Equal(needsRebuild, diff.NeedsRebuild);
    }

    [Theory]
    [InlineData("{type: text, search_analyzer: simple}", false)]
    [InlineData("{type: text, analyzer: simple}", true)]
    [InlineData("{type: text, copy_to: all}", true)]
    [InlineData("{type: text, fields: {raw: {type: keyword}}}", true)]
    [InlineData("{type: keyword}", true)]
    public void Change_OfAnExistingField_NeedsARebuild_ExceptForItsSearchAnalyzer(string field, bool needsRebuild) =>
        Assert.Equal(needsRebuild, Between(Fields(Title), Fields($"title: {field}")).NeedsRebuild);

    [Fact]
    public void Value_ThatTheFileNoLongerHas_ReturnsToItsDefault_ButAFieldStays()
    {
        var earlier = $"settings: {{refresh_interval: 5s}}\n{Fields("a: {type: text, analyzer: simple}, b: {type: ip}")}";
        var marks = IndexDiff.MarksOf(ShapeOf(earlier), ShapeOf(earlier));

        var diff = IndexDiff.Between(ShapeOf(earlier), ShapeOf(Fields("a: {type: text}")), marks);

        Assert.Equal(["analyzer of field a: simple → (default)", "index.refresh_interval: 5s → (default)"], diff.Lines);
        AssertSame(Fields("a: {type: text}, b: {type: ip}"), diff.Target);
    }

    [Fact]
    public void Value_ThatElasticsearchSpellsDifferently_IsEqualUntilEitherSideChanges()
    {
        var (live, file) = (ShapeOf(Fields("a: {type: scaled_float, scaling_factor: '10.0'}")), WithFactor("10"));
        var marks = IndexDiff.MarksOf(live, file);

        Assert.Empty(IndexDiff.Between(live, file, marks).Keys);
        Assert.NotEmpty(IndexDiff.Between(live, WithFactor("100"), marks).Keys);
        Assert.NotEmpty(IndexDiff.Between(WithFactor("100.0"), file, marks).Keys);

        static IndexShape WithFactor(string factor) => ShapeOf(Fields($"a: {{type: scaled_float, scaling_factor: '{factor}'}}"));
    }

    [Theory]
    [InlineData("a: {type: text, analyzer: x, fields: {k: {type: long}}}", "a: {type: ip}", "a: {type: ip, fields: {k: {type: long}}}")]
    [InlineData("a: {properties: {b: {type: ip}}}", "a: {type: flattened}", "a: {type: flattened}")]
    [InlineData("a: {properties: {b: {type: ip}}}", "a: {type: nested}", "a: {type: nested, properties: {b: {type: ip}}}")]
    [InlineData("a: {type: text, fields: {k: {type: keyword}}}", "a: {properties: {b: {type: ip}}}", "a: {properties: {b: {type: ip}}}")]
    public void Target_OfANewType_KeepsOnlyWhatFitsThatType(string live, string file, string target) =>
        AssertSame(Fields(target), Between(Fields(live), Fields(file)).Target);

    [Fact]
    public void Lines_ShowNoStructure_BecauseItCanHoldASecret() =>
        Assert.Equal(["_meta of the mappings: added"], Between("{}", "mappings: {_meta: {token: hunter2}}").Lines);

    [Fact]
    public void Target_OfAnyTwoDefinitions_SatisfiesTheFile_AlsoAsARequest()
    {
        var leaf = Gen.OneOf("{type: ip}", "{type: text, analyzer: a}", "{type: text, fields: {x: {type: keyword}}}", "{type: nested}");
        var definition = PropertiesOf(Gen.Frequency((1, leaf), (1, PropertiesOf(leaf)))).Select(mappings => $"mappings: {mappings}");

        Gen.Select(definition, definition).Seeded().Sample(
            (live, file) =>
            {
                var created = IndexShape.Of(new Definition(new(Kind.Index, "a"), Between(live, file).Target.ToRequest([])));
                Assert.Empty(IndexDiff.Between(created, ShapeOf(file), new Dictionary<string, string>()).Lines);
            },
            iter: 200,
            threads: 1);

        static Gen<string> PropertiesOf(Gen<string> field) => field.Array[0, 2]
            .Select(fields => $"{{properties: {{{string.Join(", ", fields.Zip("xy", (value, name) => $"{name}: {value}"))}}}}}");
    }

    [Fact]
    public void PastedResponse_IsReadAsTheDefinitionInIt()
    {
        const string response = """
            {"books-1":{"aliases":{"books":{}},"mappings":{"properties":{"title":{"type":"text"}}},
             "settings":{"index":{"uuid":"x","creation_date":"1","provided_name":"books-1","version":{"created":"8"}}}}}
            """;

        AssertSame(Fields(Title), IndexShape.Of(ClusterFolderTests.Read(("indices/books.json", response)).Single()));
    }

    private static string Fields(string fields) => $"mappings: {{properties: {{{fields}}}}}";

    private static IndexShape ShapeOf(string yaml) => IndexShape.Of(ClusterFolderTests.Read(("indices/a.yml", yaml)).Single());

    private static IndexDiff Between(string live, string file) =>
        IndexDiff.Between(ShapeOf(live), ShapeOf(file), new Dictionary<string, string>());

    private static void AssertSame(string expected, IndexShape shape) =>
        Assert.True(JsonNode.DeepEquals(ShapeOf(expected).ToRequest([]), shape.ToRequest([])), shape.ToRequest([]).ToJsonString());
}
