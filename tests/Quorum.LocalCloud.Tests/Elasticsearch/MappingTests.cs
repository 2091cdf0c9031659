using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Models.Elasticsearch;
using static Quorum.LocalCloud.Tests.Elasticsearch.SingleNode;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>Tests how mappings are stored and merged, and which documents they accept. No node runs.</summary>
public sealed class MappingTests
{
    private const string Rejected = "document_parsing_exception", Strict = "strict_dynamic_mapping_exception";

    [Theory]
    [InlineData("""{"a":{"type":"long","index":true,"doc_values":"true","store":false}}""", """{"a":{"type":"long"}}""")]
    [InlineData("""{"a":{"type":"text","copy_to":"b"}}""", """{"a":{"type":"text","copy_to":["b"]}}""")]
    [InlineData("""{"a":{"type":"text","analyzer":"stop","search_analyzer":"stop"}}""", """{"a":{"type":"text","analyzer":"stop"}}""")]
    [InlineData("""{"a":{"properties":{},"dynamic":false}}""", """{"a":{"type":"object","dynamic":"false"}}""")]
    [InlineData(
        """{"a.b":{"type":"long"},"a":{"type":"object","properties":{"c":{"type":"ip"}}}}""",
        """{"a":{"properties":{"b":{"type":"long"},"c":{"type":"ip"}}}}""")]
    public void Mapping_OfANewIndex_IsNormalized(string given, string expected) =>
        AssertJson(expected, MappingMerge.Compose([WithFields(given)])["properties"]);

    [Fact]
    public void Mapping_OverATemplate_ReplacesAFieldWhole()
    {
        var template = WithFields("""{"a":{"type":"text","analyzer":"stop"},"b":{"type":"long"}}""");

        var mappings = MappingMerge.Compose([template, WithFields("""{"a":{"type":"keyword"}}""")]);

        AssertJson("""{"a":{"type":"keyword"},"b":{"type":"long"}}""", mappings["properties"]);
    }

    [Theory]
    [InlineData("""{"type":"text","search_analyzer":"stop"}""", """{"type":"text"}""", """{"type":"text"}""")]
    [InlineData(
        """{"type":"text","fields":{"x":{"type":"keyword"}}}""",
        """{"type":"text","fields":{"y":{"type":"long"}}}""",
        """{"type":"text","fields":{"x":{"type":"keyword"},"y":{"type":"long"}}}""")]
    [InlineData(
        """{"dynamic":"strict","properties":{"x":{"type":"ip"}}}""",
        """{"properties":{"y":{"type":"long"}}}""",
        """{"dynamic":"strict","properties":{"x":{"type":"ip"},"y":{"type":"long"}}}""")]
    public void Update_OfAField_ReplacesParametersAndMergesChildren(string before, string update, string expected) =>
        AssertJson(expected, MappingMerge.Update(WithField(before), WithField(update))["properties"]!["a"]);

    [Theory]
    [InlineData("""{"type":"text","analyzer":"stop"}""", """{"type":"text"}""", "[analyzer] from [stop] to [default]")]
    [InlineData("""{"type":"long"}""", """{"type":"long","index":false}""", "[index] from [true] to [false]")]
    [InlineData("""{"type":"long","doc_values":false}""", """{"type":"long"}""", "[doc_values]")]
    [InlineData("""{"type":"date"}""", """{"type":"date","format":"yyyy"}""", "[format]")]
    [InlineData("""{"type":"long"}""", """{"type":"text"}""", "from type [long] to [text]")]
    [InlineData("""{"type":"nested"}""", """{"properties":{"x":{"type":"ip"}}}""", "nested")]
    [InlineData("""{"type":"ip","fields":{"x":{"type":"ip"}}}""", """{"type":"ip","fields":{"x":{"type":"text"}}}""", "[a.x]")]
    public void Update_OfWhatIsFixed_IsRefused(string before, string update, string phrase)
    {
        var error = Assert.Throws<RestError>(() => MappingMerge.Update(WithField(before), WithField(update)));

        Assert.Equal(400, error.Status);
        Assert.Contains(phrase, error.Reason);
    }

    [Fact]
    public void Update_OfMetaAndRuntimeFields_ReplacesAndRemoves()
    {
        var before = Mappings.Parse("""{"dynamic":false,"_meta":{"a":1},"runtime":{"x":{"type":"long"},"y":{"type":"ip"}}}""");

        var after = MappingMerge.Update(before, Mappings.Parse("""{"_meta":{"b":2},"runtime":{"x":null}}"""));

        AssertJson("""{"dynamic":"false","_meta":{"b":2},"runtime":{"y":{"type":"ip"}}}""", after);
    }

    [Theory]
    [InlineData("""{"type":"integer"}""", "\"many\"", Rejected)]
    [InlineData("""{"type":"integer"}""", "3000000000", Rejected)]
    [InlineData("""{"type":"long"}""", """[1,"x"]""", Rejected)]
    [InlineData("""{"type":"double"}""", "\"NaN\"", Rejected)]
    [InlineData("""{"type":"float"}""", "true", Rejected)]
    [InlineData("""{"type":"long","coerce":false}""", "\"1\"", Rejected)]
    [InlineData("""{"type":"text","fields":{"n":{"type":"long"}}}""", "\"x\"", Rejected)]
    [InlineData("""{"type":"keyword"}""", """{"b":1}""", Rejected)]
    [InlineData("""{"type":"object"}""", "1", Rejected)]
    [InlineData("""{"type":"long"}""", """["1.5","",null,2]""", null)]
    [InlineData("""{"type":"long","ignore_malformed":true}""", "\"x\"", null)]
    [InlineData("""{"dynamic":"strict","properties":{"b":{"type":"object"}}}""", """{"b":[{"c":1}]}""", Strict)]
    [InlineData("""{"dynamic":"strict","properties":{"b":{"type":"object"}}}""", """{"b.c":1}""", Strict)]
    [InlineData("""{"dynamic":"strict","properties":{"b":{"type":"object","dynamic":true}}}""", """{"b":{"c":1}}""", null)]
    [InlineData("""{"dynamic":"strict","properties":{"b":{"enabled":false}}}""", """{"b":{"c":1}}""", null)]
    public void Document_WithAValue_IsRejectedOnlyIfItDoesNotFit(string field, string value, string? errorType)
    {
        var error = (RestError?)Record.Exception(() => Parse(WithField(field), $$"""{"a":{{value}}}"""));

        Assert.Equal(errorType, error?.Inner(withRoot: false)["type"]!.ToString());
    }

    [Fact]
    public void Document_RejectedByVersion7_HasTheOlderErrorType()
    {
        var error = Assert.Throws<RestError>(() => Parse(WithField("""{"type":"long"}"""), """{"a":"x"}""", major: 7));

        Assert.StartsWith("mapper_parsing_exception", error.Message);
    }

    [Fact]
    public void Document_WithNewFields_MapsThemByTemplateOrValue()
    {
        var mappings = Mappings.Parse("""{"dynamic_templates":[{"ids":{"match":"*_id","mapping":{"type":"keyword"}}}]}""");

        var after = Parse(mappings, """{"shop_id":1,"a.b":[1.5],"none":null}""");

        AssertJson("""{"a":{"properties":{"b":{"type":"float"}}},"shop_id":{"type":"keyword"}}""", JsonNode.Parse(after!)!["properties"]);
    }

    private static string? Parse(JsonObject mappings, string document, int major = 9)
    {
        var outline = new IndexOutline { Mappings = MappingForm.Normalize(mappings).ToJsonString() };
        var index = new IndexState("books", "uuid", shards: 1, replicas: 0, default) { Outline = outline };
        return new DocumentParser(index, "1", new(major, 17, 0)).Parse(document);
    }

    private static JsonObject WithField(string field) => WithFields($$"""{"a":{{field}}}""");

    private static JsonObject WithFields(string fields) => new() { ["properties"] = JsonNode.Parse(fields) };
}
