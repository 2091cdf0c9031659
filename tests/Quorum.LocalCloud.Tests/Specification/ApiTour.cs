using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using Quorum.LocalCloud.Tests.Elasticsearch;

namespace Quorum.LocalCloud.Tests.Specification;

/// <summary>One call of the Elasticsearch client, with the requests and responses that it caused.</summary>
internal sealed record RecordedCall(string Text, Func<Task> Invoke, IReadOnlyList<Exchange> Exchanges);

/// <summary>Calls each method of the client, and then the routes of the simulated nodes that the client does not use.</summary>
internal sealed class ApiTour(RecordedCluster cluster)
{
    private const string Template = """{"index_patterns":["events*"],"data_stream":{},"composed_of":["part"],"priority":500}""";
    private const string Pipeline = """{"processors":[{"set":{"field":"seen","value":true}}]}""";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    /// <summary>The source text of each client call that sent at least one request.</summary>
    public List<string> CallTexts { get; } = [];

    public List<RecordedCall> Recorded { get; } = [];

    private ElasticsearchClient Client { get; set; } = cluster.Client;

    /// <summary>Repeats a recorded call with a different client. Use this only after all calls have been recorded.</summary>
    public Task RepeatAsync(RecordedCall call, ElasticsearchClient client)
    {
        Client = client;
        return call.Invoke();
    }

    public async Task RunAsync()
    {
        await cluster.StartAsync();
        var node = (await Call(() => Client.NodesAsync(default)))[0];
        await CallDocumentApisAsync(node);
        await CallSecurityApisAsync();
        await CallDefinitionApisAsync();
        await CallSnapshotApisAsync();
        await CallReadApisAsync(node);
        await CallOtherRoutesAsync(node);
        await CallWriteApisAsync(node);
    }

    private async Task CallDocumentApisAsync(NodeInfo node)
    {
        await Call(() => Client.CreateIndexAsync("books", 1, 2, default));
        await Call(() => Client.WaitAsync("wait_for_status=green", Minute, default, "books"));
        await Call(() => Client.CreateDocumentAsync("books", "1", """{"title":"one"}""", default));
        await Call(() => Client.BulkCreateAsync("books", [new("1", "{}"), new("2", "{}")], default, refresh: true));
        await Call(() => Client.RefreshAsync("books", default));
        await Call(() => Client.GetDocumentAsync("books", "1", default));
        await Call(() => Client.GetDocumentAsync("books", "none", default));
        await Call(() => Client.GetDocumentsAsync("books", ["1", "none"], node.Id, default));
        await Call(() => Client.SearchAsync("books", "title", "one", 1, node.Id, default));
        await Call(() => Client.CountAsync("books", default));
        await Call(() => Client.CountInShardsAsync("books", [0], default));
        await ScrollAsync();
        var query = new DocumentQuery("books", DocumentPart.VersionAndSource, [0]);
        var pages = await Call(() => Client.ReadDocumentsAsync(query, all => all.ToListAsync().AsTask(), default));
        await Call(() => Client.DeleteDocumentAsync("books", "2", refresh: true, default));
        await Call(() => Client.CopyDocumentsAsync("books", pages[0], default));
        await Call(() => Client.FlushAsync(default));
        await cluster.MustSendAsync("PUT", "/books/_doc/3", "{}");
    }

    private async Task CallRepairApisAsync()
    {
        var restoreRequest = new IndexRestoreRequest("books", "mended", new() { ["index.number_of_replicas"] = "0" }, ["index.blocks.*"]);
        await Call(() => Client.RestoreIndexAsync("backup", "first", restoreRequest, default));
        await Client.WaitAsync("wait_for_status=green", Minute, default);
        var definition = await Call(() => Client.DefinitionOfAsync("mended", default));
        await Call(() => Client.PutMappingsAsync("mended", definition.Mappings, default));
        await Call(() => Client.RefreshRedIndexAsync("mended", default));
        await Call(() => Client.RefreshCountsAsync("mended", default));
        await Call(() => Client.CloseIndexAsync("mended", default));
        await Call(() => Client.OpenIndexAsync("mended", default));
        var alias = new JsonObject { ["index"] = "mended", ["alias"] = "moved" };
        await Call(() => Client.ChangeAliasesAsync([new() { ["add"] = alias.DeepClone() }], default));
        await Call(() => Client.DescribeIndicesAsync(["mended"], default));
        await Call(() => Client.RestoreAsync("backup", "first", new([]) { Settings = restoreRequest.Settings }, default));
        await Call(() => Client.ChangeSettingsOfAsync(["mended"], restoreRequest.Settings, default));
        await Call(() => Client.PrimaryStatisticsAsync([], default));
        await Call(() => Client.RestoredShardsAsync(["mended"], default));
        await Call(() => Client.AllowWritesAsync("mended", default));
        await Call(() => Client.DeleteIndicesAsync(["mended", "missing"], default));
    }

    private async Task CallSecurityApisAsync()
    {
        var password = new SecretInBody("/password", RecordedCluster.Password);
        foreach (var role in ClusterRoles.All.Select(each => each.Role).Append(Account.Application("shop").OwnRole!))
            await Call(() => Client.PutRoleIfOtherAsync(role.Name, role.ToJson(), default));
        await Call(() => Client.PutUserAsync("ann", password, "quorum_smoke", default));
        await Call(() => Client.ChangePasswordAsync("ann", password, default));
        await Call(() => Client.DisableUserAsync("ann", default));
        await cluster.MustSendAsync("PUT", "/_security/user/ann/_enable");
        await Call(() => Client.HasUserAsync("ann", "quorum_smoke", default));
        await Call(() => Client.UsersAsync([], default));
        await Call(() => Client.AuthenticateAsync(default));
        await Call(() => Client.DefinitionsAsync("/_security/role", default));
        await Call(() => Client.DeleteUserAsync("ann", default));
        await Call(() => Client.DeleteRoleAsync("quorum_smoke", default));
        await Call(() => Client.CreateKibanaTokenAsync("first", default));
        await Call(() => Client.KibanaTokensAsync(default));
        await Call(() => Client.DeleteKibanaTokenAsync("first", default));
        await cluster.MustSendAsync("PUT", "/_security/service/elastic/kibana/credential/token/second");
        await Call(() => Client.SecurityVersionsAsync(default));
        await Call(() => Client.DeleteServiceTokenAsync("elastic/kibana/second", default));
        await Call(() => Client.PutTransientSettingAsync("cluster.metadata.note", null, default));
        await Call(() => Client.OwnPrivilegesAsync(default));
        await Call(() => Client.CertificatesAsync(default));

        var roles = Json("""{"reader":{"indices":[{"names":["books"],"privileges":["read"]}]}}""");
        var key = await Call(() => Client.CreateApiKeyAsync("shop", roles, Json("""{"for":"shop"}"""), lifetimeDays: 90, default));
        await Call(() => Client.UpdateApiKeyAsync(key.Id, [], [], default));
        await Call(() => Client.InvalidateApiKeysAsync([key.Id], default));
        await Call(() => Client.InvalidateApiKeysOfAsync("ann", default));
        await Call(() => Client.ApiKeysAsync(default));
        await cluster.MustSendAsync("GET", "/_security/api_key");
    }

    private async Task CallDefinitionApisAsync()
    {
        (string Path, string Body)[] definitions =
        [
            ("/_ilm/policy/month", """{"policy":{"phases":{"delete":{"min_age":"30d","actions":{"delete":{}}}}}}"""),
            ("/_synonyms/words", """{"synonyms_set":[{"synonyms":"tv, television"}]}"""),
            ("/_scripts/one", """{"script":{"lang":"painless","source":"1"}}"""),
            ("/_ingest/pipeline/mark", Pipeline),
            ("/_component_template/part", """{"template":{"settings":{"index.lifecycle.name":"month"}}}"""),
            ("/_index_template/events", Template),
        ];
        foreach (var (path, body) in definitions)
        {
            await Call(() => Client.PutOrDeleteDefinitionAsync(path, Json(body), default));
            await Call(() => Client.DefinitionsAsync(path, default));
        }
        await Call(() => Client.SynonymSetNamesAsync(default));
        await Call(() => Client.SynonymSetAsync("words", default));
        await Call(() => Client.ReloadSynonymsAsync(["books"], default));
        await Call(() => Client.StoredScriptsAsync(default));
        await Call(() => Client.SimulateAsync("/_index_template", Json(Template.Replace("500", "501")), default));
        var simulation = Json($$$"""{"pipeline":{{{Pipeline}}},"docs":[{"_source":{}}]}""");
        await Call(() => Client.SimulateAsync("/_ingest/pipeline", simulation, default));
        await cluster.MustSendAsync("PUT", "/_data_stream/events");
        var index = (await Call(() => Client.LatestLayoutAsync(null, default)))!.Layout.IlmSteps[0].Index;
        await cluster.MustSendAsync("POST", $"/_ilm/move/{index}", """
            {"current_step":{"phase":"new","action":"complete","name":"complete"},
             "next_step":{"phase":"delete","action":"delete","name":"delete"}}
            """);
        await cluster.MustSendAsync("GET", $"/{index},books/_ilm/explain");
        await Call(() => Client.IlmProgressAsync(default));
        await Call(() => Client.StopIlmAsync(default));
        await Call(() => Client.IlmModeAsync(default));
        await Call(() => Client.StartIlmAsync(default));
        await Call(() => Client.RemoveIlmAsync([index], default));
        await Call(() => Client.RollOverAsync("events", default));
        await Call(() => Client.HasWritesInProgressAsync(index, default));
        await Call(() => Client.StreamRetentionsAsync(default));
        await Call(() => Client.StreamStatesAsync(default));
        await cluster.MustSendAsync("PUT", "/_data_stream/events/_lifecycle", """{"data_retention":"7d"}""");
        await cluster.MustSendAsync("GET", "/_data_stream/events/_lifecycle");
        await cluster.MustSendAsync("DELETE", "/_data_stream/events/_lifecycle");
        await cluster.MustSendAsync("PUT", "/_data_stream/events/_options", """{"failure_store":{"enabled":true}}""");
        await cluster.MustSendAsync("DELETE", "/_data_stream/events/_options");
        await cluster.MustSendAsync("GET", "/_data_stream");
        await Call(() => Client.DataStreamsAsync(default));
        await Call(() => Client.StreamMembersAsync(default));
        await Call(() => Client.AliasMembersAsync(default));
        await cluster.MustSendAsync("POST", "/_aliases", """{"actions":[{"add":{"index":"books","alias":"library"}}]}""");
        await Call(() => Client.AliasesAsync(default));
        await Call(() => Client.RemoveAliasesAsync("books", ["library"], default));
        await cluster.MustSendAsync("DELETE", "/_data_stream/events");
        foreach (var (path, _) in definitions.Reverse()) await Call(() => Client.PutOrDeleteDefinitionAsync(path, null, default));
    }

    private async Task CallSnapshotApisAsync()
    {
        var settings = new Dictionary<string, string?> { ["location"] = SimulatedCluster.SnapshotPath };
        await Call(() => Client.PutRepositoryAsync("backup", "fs", settings, default));
        await Call(() => Client.VerifyRepositoryAsync("backup", default));
        await Call(() => Client.RepositoriesAsync(default));
        await Call(() => Client.CreateSnapshotAsync("backup", "first", "books", default, new() { ["why"] = "test" }));
        await WaitForSnapshotsAsync();
        await Call(() => Client.RunningSnapshotsAsync(default));
        await Call(() => Client.RunningSnapshotsAsync(default));
        await Call(() => Client.SnapshotProgressAsync(default));
        await Call(() => Client.SnapshotHeadsAsync("backup", "first", default).ToListAsync().AsTask());
        await Call(() => Client.SnapshotSummariesSinceAsync("backup", DateTimeOffset.UnixEpoch, default));
        await Call(() => Client.SnapshotsByPolicyAsync("backup", default));
        await Call(() => Client.ContentsOfAsync("backup", "first", default).ToListAsync().AsTask());
        await Call(() => Client.SnapshotNamesAsync("backup", default));
        await Call(() => Client.WhyUnlistedAsync("backup", "first", sinceMillis: 0, default));
        await Call(() => Client.SnapshotsAsync("backup", default));
        await Call(() => Client.SnapshotContentsAsync("backup", "first", default));
        await Call(() => Client.RestoreAsync("backup", "first", new(["books"], "copy-$1"), default));
        await cluster.MustSendAsync("GET", "/_snapshot/backup");
        await cluster.MustSendAsync("GET", "/_snapshot/backup/first/_status");
        await cluster.MustSendAsync("POST", "/_snapshot/backup/first/_mount?wait_for_completion=true", """
            {"index":"books","renamed_index":"mounted"}
            """);
        await Call(() => Client.WaitAsync("wait_for_status=green", Minute, default));
        await Call(() => Client.DeleteIndexAsync("mounted", default));
        await CallRepairApisAsync();
        await Call(() => Client.PutSlmPolicyAsync(new("yearly", "<y-{now/d}>", "0 0 0 1 1 ? 2099", "backup", "30d", 1, 5, null), default));
        await Call(() => Client.SlmPoliciesAsync(default));
        await Call(() => Client.SlmPoliciesAsync(default));
        await Call(() => Client.SlmStatusAsync(default));
        await cluster.MustSendAsync("PUT", "/_slm/policy/yearly/_execute");
        await WaitForSnapshotsAsync();
        await cluster.MustSendAsync("POST", "/_slm/stop");
        await cluster.MustSendAsync("POST", "/_slm/start");
        await cluster.MustSendAsync("DELETE", "/_slm/policy/yearly");
        await Call(() => Client.DeleteSnapshotAsync("backup", "first", default));
        await Call(() => Client.DeleteRepositoryAsync("backup", default));
    }

    // filter_path keeps in-progress responses minimal, so the set of validated fields does not depend on the number of polls.
    private Task<NodeAnswer> WaitForSnapshotsAsync() => NodeClient.UntilAsync(
        () => cluster.SendAsync("GET", "/_snapshot/backup/_all?filter_path=snapshots.state"),
        answer => answer.Text.Contains("SUCCESS") && !answer.Text.Contains("IN_PROGRESS"));

    private async Task CallReadApisAsync(NodeInfo node)
    {
        await Call(() => Client.RootAsync(default));
        await Call(() => Client.HealthAsync(default));
        await Call(() => Client.MastersHealthAsync(default));
        await Call(() => Client.HealthReportAsync(default));
        await Call(() => Client.NodeListAsync(default));
        await Call(() => Client.StatsAsync(default));
        await Call(() => Client.MasterAsync(default));
        await Call(() => Client.SettingsAsync(default));
        await Call(() => Client.ExplicitSettingsAsync(default));
        await Call(() => Client.OldestPendingTaskAsync(default));
        await Call(() => Client.OldestPendingTaskAsync(default));
        await Call(() => Client.WhyAwayAsync(default));
        await Call(() => Client.ClusterOfAsync(Client.Nodes[0], default));
        await Call(() => Client.LocalViewAsync(default));
        await Call(() => Client.BriefLocalViewAsync(needsNames: _ => true, default));
        await Call(() => Client.CoordinationAsync(default));
        var (layout, _) = await Call(() => Client.LatestLayoutAsync(null, default));
        await Call(() => Client.LatestLayoutAsync(layout with { StateUuid = "earlier" }, default));
        await Call(() => Client.ShardsAsync(default));
        await Call(() => Client.ShardSizesAsync(default));
        await Call(() => Client.IndexSettingsAsync(default));
        await Call(() => Client.NamesInUseAsync(default));
        await Call(() => Client.RecoveriesAsync(default));
        await Call(() => Client.CriticalDeprecationsAsync(default));
        await Call(() => Client.FeaturesToMigrateAsync(default));
        await Call(() => Client.WhyStuckAsync("books", 0, layout.Copies.Single(IsBooksCopyOnNode).Primary, node.Name, default));

        bool IsBooksCopyOnNode(ShardCopy copy) => copy.Index == "books" && copy.NodeName == node.Name;
    }

    /// <summary>The client scrolls only through an index whose documents do not fit into its first request.</summary>
    private async Task ScrollAsync()
    {
        await Client.CreateIndexAsync("shelf", shards: 1, replicas: 0, default);
        var documents = Enumerable.Range(1, 200).Select(id => KeyValuePair.Create($"{id}", "{}"));
        await Client.BulkCreateAsync("shelf", [.. documents], default, refresh: true);
        await Call(() => Client.ReadDocumentsAsync(new("shelf"), pages => pages.ToListAsync().AsTask(), default));
        await Client.DeleteIndexAsync("shelf", default);
    }

    private async Task CallOtherRoutesAsync(NodeInfo node)
    {
        foreach (var table in "nodes shards indices recovery health master allocation pending_tasks nodeattrs".Split(' '))
            await cluster.MustSendAsync("GET", $"/_cat/{table}?format=json");
        foreach (var path in new[] { "/_license", "/_xpack", $"/_nodes/{node.Id}/shutdown", $"/_nodes/{node.Id}/stats" })
            await cluster.MustSendAsync("GET", path);
        await cluster.MustSendAsync("GET", "/_cluster/pending_tasks");
        await cluster.MustSendAsync("HEAD", "/books");
        foreach (var part in new[] { "_alias", "_mapping", "_shard_stores" })
            await cluster.MustSendAsync("GET", $"/books/{part}");
        await Call(() => Client.AddWriteBlockAsync("copy-books", default));
        await CallReindexRoutesAsync();
    }

    private async Task CallReindexRoutesAsync()
    {
        const string copy = """{"source":{"index":"books"},"dest":{"index":"reindexed","version_type":"external","pipeline":"_none"}}""";
        await Call(() => Client.CreateIndexAsync("reindexed", new JsonObject { ["mappings"] = new JsonObject() }, default));
        await cluster.MustSendAsync("POST", "/_reindex?refresh=true", copy);
        var books = (await Client.IndexSettingsAsync(default)).Single(index => index.Name == "books");
        var task = await Call(() => Client.StartReindexAsync(books, "reindexed", batchSize: 1000, default));
        await Call(() => Client.CancelReindexAsync("reindexed", default));
        await cluster.MustSendAsync("POST", $"/_tasks/{task}/_cancel?wait_for_completion=true");
        await Call(() => Client.ReindexStateAsync(task, default));
        await cluster.MustSendAsync("GET", $"/_tasks/{task}");
        await cluster.MustSendAsync("POST", "/_aliases", """{"actions":[{"remove_index":{"index":"reindexed"}}]}""");
    }

    private async Task CallWriteApisAsync(NodeInfo node)
    {
        await Call(() => Client.BlockWritesAsync("books", default));
        await Call(() => Client.CreateIndexAsync("crowded", 1, 3, default));
        var (settled, _) = await NodeClient.UntilAsync(
            () => Client.LatestLayoutAsync(null, default),
            latest => latest.Layout.Copies.Count(copy => copy is { Index: "crowded", State: ShardState.Started }) == 3);
        var unassigned = settled.Copies.First(copy => copy.State == ShardState.Unassigned);
        await Call(() => Client.DiagnoseAsync(unassigned, default));
        await Call(() => Client.WhyUnassignedAsync(unassigned, default));
        await Call(() => Client.DiagnosePrimaryAsync("crowded", 0, default));
        await Call(() => Client.IsReplicaThrottledAsync("crowded", 0, default));
        await Call(() => Client.NodeDecisionsAsync("crowded", 0, primary: false, default));
        await Call(() => Client.CanAllocateReplicaAsync("crowded", 0, default));
        await Call(() => Client.ShardsOfAsync(["crowded"], default));
        await Call(() => Client.RoughCountsAsync(default));
        await Call(() => Client.RecoveriesAsync(default));
        await Call(() => Client.RetryFailedCopiesAsync(default));
        var replica = settled.Copies.First(copy => copy is { Index: "crowded", State: ShardState.Started, Primary: false });
        await Call(() => Client.CancelArrivalAsync("crowded", 0, replica.NodeName!, default));
        var settings = new Dictionary<string, string?> { ["cluster.routing.allocation.enable"] = "all" };
        await Call(() => Client.PutSettingsAsync(settings, default));
        await Call(() => Client.ReapplyExclusionsAsync(default));
        await Call(() => Client.EffectiveSettingsAsync(default));
        await Call(() => Client.ChangeExcludedNamesAsync(_ => ["gone"], default));
        await Call(() => Client.ExcludeFromVotingAsync(["gone"], default));
        await Call(() => Client.ClearVotingExclusionsAsync(default));
        await Call(() => Client.PutRestartAsync(node.Id, "test", Minute, default));
        await Call(() => Client.ShutdownsAsync(default));
        await Call(() => Client.PutRemovalAsync(node.Id, "test", default));
        await Call(() => Client.DeleteShutdownAsync(node.Id, default));
    }

    private static JsonObject Json(string text) => JsonNode.Parse(text)!.AsObject();

    private async Task<T> Call<T>(Func<Task<T>> call, [CallerArgumentExpression(nameof(call))] string text = "")
    {
        T answer = default!;
        await Call(async () => { answer = await call(); }, text);
        return answer;
    }

    private async Task Call(Func<Task> call, [CallerArgumentExpression(nameof(call))] string text = "")
    {
        var before = cluster.Exchanges.Count;
        await call();
        if (cluster.Exchanges.Count > before) CallTexts.Add(text);
        Recorded.Add(new(text, call, [.. cluster.Exchanges.Skip(before)]));
    }
}
