using System.Net;
using System.Text;
using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;

namespace Quorum.Tests.Base.Clients.Elasticsearch;

/// <summary>Answers of an 8.19 whose indices are from several versions, in Elasticsearch's shapes.</summary>
public sealed class UpgradeObstaclesTests
{
    private const string Settings =
        """
        {"new":{"settings":{"index.version.created":"8536000"}},
        "old":{"settings":{"index.version.created":"7172999"}},
        "old-blocked-by-setting":{"settings":{"index.version.created":"7172999","index.blocks.write":"true"}},
        "old-read-only":{"settings":{"index.version.created":"7172999","index.blocks.write":"true","index.verified_read_only":"true"}},
        "old-sealed":{"settings":{"index.version.created":"7172999","index.blocks.read_only":"true","index.verified_read_only":"true"}},
        "old-snapshot":{"settings":{"index.version.created":"7172999","index.store.type":"snapshot","index.blocks.write":"true"}},
        "old-unblocked":{"settings":{"index.version.created":"7172999","index.verified_read_only":"true"}},
        "older":{"settings":{"index.version.created":"6082399","index.blocks.read_only":"true","index.verified_read_only":"true"}},
        "archived":{"settings":{"index.version.created":"6082399","index.version.compatibility":"8536000"}}}
        """;

    private const string Deprecations =
        """
        {"cluster_settings":[{"level":"critical","message":"m1","details":"d1","url":"u1","resolve_during_rolling_upgrade":false}],
        "node_settings":[{"level":"critical","message":"m2","details":"d2","url":"u2","resolve_during_rolling_upgrade":true}],
        "index_settings":{"old":[{"level":"critical","message":"Old index with a compatibility version < 8.0","details":"d","url":"u"}]},
        "data_streams":{"metrics":[{"level":"critical","message":"m3","details":"d3","url":"u3"}]},
        "templates":{"t":[{"level":"warning","message":"m4","details":"d4","url":"u4"}]},"ml_settings":[]}
        """;

    private const string Features =
        """
        {"features":[{"feature_name":"security","minimum_index_version":"7100099","migration_status":"MIGRATION_NEEDED","indices":[]},
        {"feature_name":"tasks","minimum_index_version":"8536000","migration_status":"NO_MIGRATION_NEEDED","indices":[]}],
        "migration_status":"MIGRATION_NEEDED"}
        """;

    [Theory]
    [InlineData(9, "old, old-blocked-by-setting, old-unblocked, older")]
    [InlineData(8, "older")]
    public async Task Read_IndicesOfSeveralVersions_NamesThoseTheNextDoesNotStartWith(int major, string names)
    {
        var found = await ReadAsync(major, Deprecations, Features);

        Assert.Equal(names, string.Join(", ", found.Indices.Select(each => each.What.Split(' ')[2])));
        Assert.Equal(major == 9, found.Indices[0].WayOut.Contains("_block/write"));
    }

    [Fact]
    public async Task Read_UpgradeAssistant_IsReadForWhatIsCriticalAndNotSettledByTheUpgrade()
    {
        var found = await ReadAsync(9, Deprecations, Features);

        Assert.Equal(
            ["cluster_settings: m1. d1", "metrics: m3. d3", "The system indices of the feature security (MIGRATION_NEEDED) are too old"],
            found.Critical.Select(each => each.What));
        Assert.Null(found.Unread);
    }

    [Fact]
    public async Task Read_NoUpgradeAssistant_StillReadsTheIndicesAndSaysSo()
    {
        var found = await ReadAsync(9, null, null);

        Assert.Equal((4, 0), (found.Indices.Count, found.Critical.Count));
        Assert.NotNull(found.Unread);
    }

    /// <param name="wayOut">Null: 9.x starts with it.</param>
    [Theory]
    [InlineData("verified_before_close", null)]
    [InlineData("blocks.write version.created=6082399 version.compatibility=7172999", null)]
    [InlineData("blocks.write frozen store.type=snapshot", null)]
    [InlineData("store.type=snapshot", "_block/write")]
    [InlineData("blocks.write verified_read_only frozen", "POST /old/_unfreeze")]
    [InlineData("verified_before_close frozen", "POST /old/_unfreeze")]
    [InlineData("blocks.write verified_read_only xpack.ccr.following_index", "POST /old/_ccr/unfollow")]
    [InlineData("verified_before_close version.created=6082399", "reindex or delete each index;")]
    public async Task Read_IndexOfSevenBeforeNine_IsJudgedAsTheServerDoes(string has, string? wayOut)
    {
        var settings = new Dictionary<string, string> { ["index.version.created"] = "7172999" };
        foreach (var pair in has.Split(' ').Select(each => $"{each}=true".Split('='))) settings[$"index.{pair[0]}"] = pair[1];

        var found = await ReadAsync(9, Deprecations, Features, JsonSerializer.Serialize(new { old = new { settings } }));

        if (wayOut is null) Assert.Empty(found.Indices);
        else Assert.Contains(wayOut, Assert.Single(found.Indices).WayOut);
        Assert.DoesNotContain(found.Critical, each => each.What.StartsWith("old:", StringComparison.Ordinal));
    }

    private static async Task<UpgradeObstacles> ReadAsync(int major, string? deprecations, string? features, string settings = Settings)
    {
        using var http = new HttpMessageInvoker(Scripted(path => path switch
        {
            "/*,-.*/_settings" => settings,
            "/_cluster/state/metadata/.*" => "{}",
            "/_migration/deprecations" => deprecations,
            "/_migration/system_features" => features,
            _ => throw new ArgumentException(path),
        }));
        return await UpgradeObstacles.ReadAsync(
            new ElasticsearchClient(http, [new("http://es-a1:9200")], LongTimeouts.Client), major, default);
    }

    /// <summary>Null: the call is not known.</summary>
    private static StubHandler Scripted(Func<string, string?> answer) => new(request =>
    {
        var text = answer(request.RequestUri!.AbsolutePath);
        return new HttpResponseMessage(text is null ? HttpStatusCode.BadRequest : HttpStatusCode.OK)
        {
            Content = new StringContent(text ?? """{"error":"no handler found"}""", Encoding.UTF8, "application/json"),
        };
    });
}
