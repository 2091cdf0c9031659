using System.Text.Json.Nodes;
using Quorum.Declarations;

namespace Quorum.Tests.Declarations;

/// <summary>
/// Tests that a shorter retention is detected. Each case has a definition with a # placeholder, a value for the placeholder that keeps more
/// data, and a value that keeps less.
/// </summary>
public sealed class RetentionTests
{
    private const string Phases = """{"policy":{"phases":{#}}}""";
    private const string Deleting = """{"policy":{"phases":{"delete":{"min_age":"#","actions":{"delete":{}}}}}}""";
    private const string Snapshots = """{"retention":{#}}""";

    private static readonly Dictionary<Id, Definition> Components =
        new[] { Keeping("week", "7d"), Keeping("year", "365d") }.ToDictionary(component => component.Id);

    [Theory]
    [InlineData("ilm", Deleting, "365d", "7d")]
    [InlineData("ilm", Deleting, "2d", "47h")]
    [InlineData("ilm", Phases, "", "\"delete\":{\"min_age\":\"9d\",\"actions\":{\"delete\":{}}}")]
    [InlineData("slm", Snapshots, "\"expire_after\":\"30d\"", "\"expire_after\":\"14d\"")]
    [InlineData("slm", Snapshots, "", "\"max_count\":50")]
    [InlineData("slm", Snapshots, "\"min_count\":5", "")]
    [InlineData("index-templates", """{"template":{"lifecycle":{#}}}""", "", "\"data_retention\":\"7d\"")]
    [InlineData("component-templates", """{"template":{"settings":{#}}}""", "", "\"index.lifecycle.name\":\"week\"")]
    [InlineData("index-templates", """{"composed_of":[#]}""", "\"year\"", "\"week\"")]
    [InlineData("index-templates", """{"composed_of":[#]}""", "\"week\",\"year\"", "\"year\",\"week\"")]
    [InlineData("settings", "\"#\"", "-1", "90d")]
    public void Change_ThatKeepsLess_IsACutAndItsOppositeIsNone(string folder, string json, string more, string less)
    {
        var id = new Id(Kind.InOrder.Single(kind => kind.Folder == folder), "data_streams.lifecycle.retention.max");

        Assert.Single(Cuts(more, less));
        Assert.Empty(Cuts(less, more));
        Assert.Empty(Cuts(less, less));

        IEnumerable<string> Cuts(string stored, string wanted) =>
            Retention.Cuts(new(Verb.Update, id, With(wanted), With(stored), null), Components, Components);

        Definition With(string part) => new(id, JsonNode.Parse(json.Replace("#", part, StringComparison.Ordinal))!);
    }

    private static Definition Keeping(string name, string time) =>
        new(new(Kind.Component, name), new JsonObject { ["template.lifecycle.data_retention"] = time });
}
