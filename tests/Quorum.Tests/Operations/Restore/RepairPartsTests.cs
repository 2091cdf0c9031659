using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Operations.Restore.Repair;

namespace Quorum.Tests.Operations.Restore;

/// <summary>Tests the checksum, the settings and the records that an index repair uses.</summary>
public sealed class RepairPartsTests
{
    private const string Source = """{"a":"x","v":[0.25,-0.9411]}""";

    [Theory]
    [InlineData("2", null, 100, Source)]
    [InlineData("1", "r", 100, Source)]
    [InlineData("1", null, 1, Source)]
    [InlineData("1", null, 100, """{"a":"x"}""")]
    [InlineData("1", null, 100, """{"a":"y","v":[0.25,-0.9411]}""")]
    [InlineData("1", null, 100, """{"a":"x","v":[0.25,-0.9412]}""")]
    [InlineData("1", null, 100, """{"a":"x","v":[-0.9411,0.25]}""")]
    [InlineData("1", null, 100, """{"a":"x","v":[0.25,-0.9411,0]}""")]
    public void Sum_OfAChangedDocument_Differs(string id, string? routing, long version, string source)
    {
        var changed = Document(source, id, version) with { Routing = routing };

        Assert.False(ChecksumOf(false, Document(Source)).Matches(ChecksumOf(false, changed)));
        Assert.False(ChecksumOf(true, Document(Source)).Matches(ChecksumOf(true, changed)));
    }

    [Fact]
    public void Sum_OfAVectorWhoseLastDigitMoved_MatchesOnlyWhereRoundingIsAllowed()
    {
        var rounded = Document("""{"a":"x","v":[0.25,-0.94110006]}""");
        var other = Document("{}", "2");

        Assert.True(ChecksumOf(true, Document(Source), other).Matches(ChecksumOf(true, other, rounded)));
        Assert.False(ChecksumOf(false, Document(Source), other).Matches(ChecksumOf(false, other, rounded)));
    }

    [Fact]
    public void Settings_OfTheRepairedIndex_AreTodaysAndNoneThatARestoreRefuses()
    {
        var current = Index("""
            {"index.uuid":"a","index.number_of_shards":"2","index.sort.field":["at"],"index.number_of_replicas":"1",
             "index.refresh_interval":"5s","index.lifecycle.name":"logs","index.blocks.write":"true",
             "index.routing.allocation.require.box":"gone","index.verified_before_close":"true"}
            """);
        var copy = Index("""
            {"index.uuid":"b","index.number_of_shards":"2","index.sort.field":["at"],"index.number_of_replicas":"0",
             "index.max_result_window":"9","index.auto_expand_replicas":"0-1"}
            """);
        var settings = new RepairSettings(current, ["index.routing.allocation.require.box"]);

        var restoreRequest = settings.InPlaceRequest("copy", "books", copy);

        var expected = JsonNode.Parse("""
            {"index.number_of_replicas":"1","index.refresh_interval":"5s","index.lifecycle.name":"logs",
             "index.blocks.write":"true","index.auto_expand_replicas":"false"}
            """);
        Assert.True(JsonNode.DeepEquals(expected, restoreRequest.Settings), restoreRequest.Settings.ToJsonString());
        Assert.Contains("index.max_result_window", restoreRequest.IgnoredSettings);
        Assert.Equal("""{"index.number_of_replicas":"0"}""", settings.CopyRequest("books", "copy").Settings.ToJsonString());
    }

    [Fact]
    public void RepairRecord_WithAnyPartCutOut_IsReadOrEmpty()
    {
        var repair = new UnfinishedRepair("books", "nightly", [1]) { Before = new("u", null, true, false) };
        var text = $"{new RepairRecord("uuid", [repair])}";
        Assert.Equal(text, $"{RepairRecord.Parse(text, "uuid")}");
        Assert.Empty(RepairRecord.Parse(text, "another").Open);

        string[] fillers = ["", "null", "[]", "0"];
        Gen.Select(Gen.Int[0, text.Length - 1], Gen.Int[0, 20], Gen.Int[0, 3]).Seeded().Sample(
            (position, length, fillerIndex) =>
            {
                var damaged = text.Remove(position, Math.Min(length, text.Length - position)).Insert(position, fillers[fillerIndex]);
                return RepairRecord.Parse(damaged, "uuid").Open.All(open => $"{open}".Length > 0);
            },
            iter: 2000, threads: 1);
    }

    [Fact]
    public void RestoreRecord_OfAnotherRestore_StaysUntilThatIsFinished()
    {
        var first = new RestoreRecord("first", "nightly", new() { ["a"] = "b" }, "undo");
        var stored = RestoreRecord.Parse($"{new RestoreRecord("second", "hourly", [], null).PrependTo(first)}")!;

        Assert.Equal($"{first}", $"{stored.Of("first")}");
        Assert.Equal($"{first}", $"{stored.Without("second")}");
        Assert.Null(stored.Without("first")!.Earlier);
    }

    [Fact]
    public void RestoreRecord_ThatWouldNotFit_LosesTheOldest()
    {
        var large = new RestoreRecord("large", "nightly", [], new string('x', 3900));
        var stored = new RestoreRecord("new", "s", [], null).PrependTo(new("small", "s", [], null));

        Assert.Null(large.PrependTo(stored).Of("small"));
        Assert.InRange($"{large.PrependTo(stored)}".Length, 3900, 4096);
    }

    [Fact]
    public void RestoreRecord_WithListsOfAnyLength_FitsAndKeepsTheKeysFirst() =>
        Gen.Select(Gen.Int[0, 300], Gen.Int[0, 100]).Seeded().Sample(
            (keys, names) =>
            {
                var record = new RestoreRecord(new string('r', 87), new string('s', 60), [], new string('u', 60))
                {
                    WorkingKeys = [.. Enumerable.Repeat(new string('k', 20), keys)],
                    Indices = [.. Enumerable.Repeat("журнал-2027.01.31", names)],
                };

                var stored = record.PrependTo(new("earlier", "s", [], null));

                Assert.InRange(Encoding.UTF8.GetByteCount($"{stored}"), 1, 4096);
                Assert.True(keys > 150 || stored.WorkingKeys is not null);
                Assert.True(keys > 50 || names > 40 || stored is { Indices: not null, Earlier: not null });
            },
            iter: 300, threads: 1);

    [Theory]
    [InlineData("", "")]
    [InlineData("b", "a b")]
    [InlineData("a b", "a b")]
    [InlineData("deleted", "")]
    public void RestoreRecord_ThatNotesASnapshotsAliases_HasThoseOfAllBeforeIt(string recorded, string expected)
    {
        string[] order = ["a", "b", "c"];
        var record = new RestoreRecord("key", "a", [], null) { SnapshotsUntil = 1, WithAliases = recorded.Split(' ') };

        Assert.Equal(expected, string.Join(' ', order.Where(snapshot => record.AreAliasesSetUpFor(snapshot, order))));
    }

    [Theory]
    [InlineData(true, true, 10, true)]
    [InlineData(true, false, 20, true)]
    [InlineData(true, false, 10, false)]
    [InlineData(false, true, 20, false)]
    public void RestoreRecord_OfAFeatureThatWasBackSince_IsNotContinued(
        bool isLost, bool hasState, long newestEnded, bool expected)
    {
        var recorded = new SnapshotContent("old", "SUCCESS", [".security-7"])
        {
            EndTimeInMillis = 10,
            FeatureStates = [new("security", [".security-7"])],
        };
        var lost = new Dictionary<string, int[]> { [isLost ? ".security-7" : "books"] = [0] };
        var target = RestorePlanTests.CreateTarget() with { LostShardsByIndex = lost };
        var record = new RestoreRecord("key", "old", [], null, hasState);

        SnapshotContent[] all = [recorded, recorded with { EndTimeInMillis = newestEnded }];
        Assert.Equal(expected, record.IsLostAgain(["security"], target, recorded, all));
    }

    private static IndexDefinition Index(string settings) => new([], JsonNode.Parse(settings)!.AsObject());

    private static FoundDocument Document(string source, string id = "1", long version = 100) =>
        new(id, Source: JsonSerializer.Deserialize<JsonElement>(source)) { Version = version };

    private static ContentChecksum ChecksumOf(bool allowsRounding, params FoundDocument[] documents)
    {
        var sum = new ContentChecksum(allowsRounding);
        foreach (var document in documents) sum.Add(document);
        return sum;
    }
}
