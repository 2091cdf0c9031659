using System.Text.Json.Nodes;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Governing;

namespace Quorum.Tests.Features.Declarations.Governing;

/// <summary>A template overrides its component. A wrong order would let a shorter retention pass without a consent.</summary>
public sealed class LifecyclesTests
{
    [Theory]
    [InlineData("year", "week", "week")]
    [InlineData("", "week", "week")]
    [InlineData("year", "", null)]
    public void Policy_NamedByAComponentAndItsTemplate_IsTheTemplates(string ofComponent, string ofTemplate, string? expected)
    {
        var (lifecycles, template) = Compose("settings", SettingsWith(ofComponent), SettingsWith(ofTemplate));

        Assert.Equal(expected, lifecycles.SettingsOf(template).GetValueOrDefault("index.lifecycle.name"));

        static string SettingsWith(string policy) => $"{{'index.lifecycle.name':'{policy}'}}";
    }

    [Theory]
    [InlineData("{'data_retention':'7d'}", "{}", "{'data_retention':'7d'}")]
    [InlineData("{'data_retention':'7d','enabled':false}", "{}", "{'data_retention':'7d'}")]
    [InlineData("{'data_retention':'90d'}", "{'data_retention':'7d'}", "{'data_retention':'7d'}")]
    [InlineData("{'data_retention':'90d'}", "{'data_retention':null}", "{}")]
    [InlineData("{'data_retention':'7d','enabled':false}", "null", "{'data_retention':'7d','enabled':false}")]
    public void Lifecycle_OfAComponentAndItsTemplate_IsMergedByField(string ofComponent, string ofTemplate, string expected)
    {
        var (lifecycles, template) = Compose("lifecycle", ofComponent, ofTemplate);

        Assert.Equal(expected, TextOf(lifecycles.SectionOf(template, Kind.StreamLifecycle)));
    }

    [Theory]
    [InlineData("{'failure_store':{'enabled':true}}", "{'failure_store':{'lifecycle':{'data_retention':'7d'},'enabled':true}}")]
    [InlineData("null", null)]
    public void StreamOptions_OfAComponentAndItsTemplate_AreMergedInDepthOrReset(string ofTemplate, string? expected)
    {
        var (lifecycles, template) = Compose("data_stream_options", "{'failure_store':{'lifecycle':{'data_retention':'7d'}}}", ofTemplate);

        Assert.Equal(expected, TextOf(lifecycles.SectionOf(template, Kind.StreamOptions)));
    }

    private static string? TextOf(JsonObject? section) => section?.ToJsonString().Replace('"', '\'');

    private static (Lifecycles Lifecycles, Definition Template) Compose(string section, string ofComponent, string ofTemplate)
    {
        var component = Define(new(Kind.Component, "base"), $"{{'template':{{'{section}':{ofComponent}}}}}");
        var template = Define(new(Kind.Template, "events"), $"{{'composed_of':['base'],'template':{{'{section}':{ofTemplate}}}}}");
        return (new(new[] { component, template }.ToDictionary(definition => definition.Id)), template);

        static Definition Define(Id id, string json) => new(id, JsonNode.Parse(json.Replace('\'', '"'))!);
    }
}
