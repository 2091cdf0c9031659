using System.Text.Json.Nodes;
using Quorum.Features.Declarations;

namespace Quorum.Tests.Features.Declarations;

/// <summary>
/// Tests which definitions count as created by hand rather than by Elasticsearch or Kibana. Export writes only those definitions, and Plan
/// lists them.
/// </summary>
public sealed class ElasticManagedTests
{
    private const string NoOpPolicy = """{"policy":{"phases":{"hot":{"min_age":"0ms","actions":{}}}}}""";
    private const string DeletePolicy = """{"policy":{"phases":{"delete":{"min_age":"9d","actions":{"delete":{}}}}}}""";

    private const string ManagedPipeline =
        """{"description":"An internal pipeline.","processors":[],"_meta":{"managed":true}}""";

    private const string ReportingTemplate = """{"template":{"settings":{"index":{"lifecycle":{"name":"kibana-reporting"}}}}}""";

    [Theory]
    [InlineData("ingest", "reindex-data-stream-pipeline", ManagedPipeline)]
    [InlineData("ingest", "of-a-later-version", ManagedPipeline)]
    [InlineData("ingest", "xpack_monitoring_7", """{"processors":[]}""")]
    [InlineData("ilm", "kibana-reporting", NoOpPolicy)]
    [InlineData("ilm", "entities_v1_history_ilm_policy", NoOpPolicy)]
    [InlineData("ilm", "kibana-event-log-policy", DeletePolicy)]
    [InlineData("component-templates", "kibana-reporting@custom", ReportingTemplate)]
    [InlineData("index-templates", "apm-source-map", """{"index_patterns":[".apm-source-map"]}""")]
    [InlineData("index-templates", "kibana_sample_data_logs", """{"index_patterns":["kibana_sample_data_logs"]}""")]
    [InlineData("settings", "logsdb.prior_logs_usage", "\"true\"")]
    [InlineData("settings", "archived.search.remote.connect", "\"true\"")]
    public void Definition_ThatElasticsearchOrKibanaCreated_IsNotListedAsManual(string kind, string name, string body) =>
        Assert.Empty(ManualDefinitions(kind, name, body));

    [Theory]
    [InlineData("ingest", "logs-ours", """{"description":"For internal use.","processors":[]}""")]
    [InlineData("ingest", "firewall", """{"processors":[],"_meta":{"managed":true}}""")]
    [InlineData("ilm", "kibana-reporting", DeletePolicy)]
    [InlineData("ilm", "keep-for-ever", NoOpPolicy)]
    [InlineData("component-templates", "logs@custom", ReportingTemplate)]
    [InlineData("component-templates", "kibana-reporting@custom", """{"template":{"settings":{"codec":"default"}}}""")]
    [InlineData("index-templates", "apm-ours", """{"index_patterns":[".apm-ours","apm-ours-*"]}""")]
    [InlineData("index-templates", "our-monitoring", """{"index_patterns":[".monitoring-*"]}""")]
    [InlineData("roles", "kibana-readers", """{"cluster":[]}""")]
    [InlineData("settings", "search.max_buckets", "\"9\"")]
    public void Definition_ThatPeopleCreatedOrFilledIn_IsListedAsManual(string kind, string name, string body) =>
        Assert.Equal(name, Assert.Single(ManualDefinitions(kind, name, body)).Name);

    [Fact]
    public void Definition_ThatAnEarlierExportWrote_IsStillAdopted()
    {
        var declared = ClusterFolderTests.Read(("ilm/kibana-reporting.json", NoOpPolicy));

        var changes = ChangeSet.Between(Content("ilm", "kibana-reporting", NoOpPolicy), declared).Changes;

        Assert.Equal(Verb.Adopt, Assert.Single(changes).Verb);
    }

    private static IReadOnlyList<Id> ManualDefinitions(string kind, string name, string body) =>
        ChangeSet.Between(Content(kind, name, body), []).ManuallyCreated;

    private static ClusterContent Content(string kind, string name, string body)
    {
        var id = new Id(Kind.InApplyOrder.Single(each => each.Folder == kind), name);
        return new() { Stored = { [id] = new(id, JsonNode.Parse(body)!) } };
    }
}
