using System.Text.Json.Nodes;
using Quorum.Features.Declarations;

namespace Quorum.Tests.Features.Declarations;

/// <summary>
/// Tests that a shorter retention is detected. Each case has a definition with a # placeholder, a value for the placeholder that keeps more
/// data, and a value that keeps less.
/// </summary>
public sealed class RetentionTests
{
    private const string Phases = """{"policy":{"phases":{#}}}""";
    private const string DeletePolicy = """{"policy":{"phases":{"delete":{"min_age":"#","actions":{"delete":{}}}}}}""";
    private const string Snapshots = """{"retention":{#}}""";

    private static readonly Dictionary<Id, Definition> Components =
        new[] { WithRetention("week", "7d"), WithRetention("year", "365d") }.ToDictionary(component => component.Id);

    [Theory]
    [InlineData("ilm", DeletePolicy, "365d", "7d")]
    [InlineData("ilm", DeletePolicy, "2d", "47h")]
    [InlineData("ilm", Phases, "", "\"delete\":{\"min_age\":\"9d\",\"actions\":{\"delete\":{}}}")]
    [InlineData("slm", Snapshots, "\"expire_after\":\"30d\"", "\"expire_after\":\"14d\"")]
    [InlineData("slm", Snapshots, "", "\"max_count\":50")]
    [InlineData("slm", Snapshots, "\"min_count\":5", "")]
    [InlineData("index-templates", """{"template":{"lifecycle":{#}}}""", "", "\"data_retention\":\"7d\"")]
    [InlineData("component-templates", """{"template":{"settings":{#}}}""", "", "\"index.lifecycle.name\":\"week\"")]
    [InlineData("index-templates", """{"composed_of":[#]}""", "\"year\"", "\"week\"")]
    [InlineData("index-templates", """{"composed_of":[#]}""", "\"week\",\"year\"", "\"year\",\"week\"")]
    [InlineData("index-templates", """{"composed_of":["year"],"template":{"lifecycle":{#}}}""", "", "\"data_retention\":\"7d\"")]
    [InlineData("index-templates", """{"template":{"lifecycle":{"data_retention":"#"}}}""", "7d", "0d")]
    [InlineData("index-templates", """{"template":{"settings":{"lifecycle":{"name":"#"}}}}""", "", "week")]
    [InlineData("settings", "\"#\"", "-1", "90d")]
    public void Change_ThatKeepsLess_IsACutAndItsOppositeIsNone(string folder, string json, string longer, string shorter)
    {
        var id = new Id(Kind.InApplyOrder.Single(kind => kind.Folder == folder), "data_streams.lifecycle.retention.max");

        Assert.Single(Reductions(longer, shorter));
        Assert.Empty(Reductions(shorter, longer));
        Assert.Empty(Reductions(shorter, shorter));

        IEnumerable<string> Reductions(string stored, string wanted) =>
            Retention.DescribeReductions(new(Verb.Update, id, With(wanted), With(stored), null), Components, Components);

        Definition With(string part) => new(id, JsonNode.Parse(json.Replace("#", part, StringComparison.Ordinal))!);
    }

    [Theory]
    [InlineData(null, "set a retention in the new component template logs: template.lifecycle.data_retention 7d")]
    [InlineData("30d", "shorten a retention of component template logs: template.lifecycle.data_retention 30d → 7d")]
    public void Cut_IsDescribedWithItsValues(string? storedTime, string expected)
    {
        var stored = storedTime is null ? null : WithRetention("logs", storedTime);

        Assert.Equal([expected], Retention.DescribeReductions(stored, WithRetention("logs", "7d"), Components, Components));
    }

    [Theory]
    [InlineData(7, 2, false)]
    [InlineData(8, 1, false)]
    [InlineData(8, 2, true)]
    [InlineData(1, 4, false)]
    [InlineData(1, 5, true)]
    public void Snapshot_IsDeletedIfItIsExpiredBeyondTheMinimumOrBeyondTheMaximum(int ageInDays, int newerSnapshots, bool isDeleted)
    {
        var body = JsonNode.Parse("""{"retention":{"expire_after":"7d","min_count":2,"max_count":5}}""")!;
        var policy = new Definition(new(Kind.Slm, "nightly"), body);

        Assert.Equal(isDeleted, Retention.DeletesSnapshot(policy, TimeSpan.FromDays(ageInDays), newerSnapshots));
    }

    private static Definition WithRetention(string name, string time) =>
        new(new(Kind.Component, name), new JsonObject { ["template.lifecycle.data_retention"] = time });
}
