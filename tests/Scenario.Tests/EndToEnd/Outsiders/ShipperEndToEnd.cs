using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Access;
using Quorum.Scenarios.Features.Logins;
using Quorum.Scenarios.Features.Logins.Shippers;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Outsiders;

/// <summary>Tests log shipping on real nodes. These tests leave data streams behind, because the test nodes cannot delete them.</summary>
internal static partial class ShipperEndToEnd
{
    public static readonly IReadOnlyList<EndToEndTest> All =
    [
        new("shipper-requests", "set up as the manual says, the requests of Filebeat and Logstash deliver their lines", ReplayAsync),
        new("mend-under-beats", "a red data stream is mended under a writer with the rule of Beats, and no line is dropped", RepairAsync),
        EndToEndTest.Of<RestoredLogsTests>("restored-logs", "restored logs lose archived settings, and do not age too soon", RestoreAsync),
    ];

    private const string Pipeline = "filebeat-9.5.0-nginx-access-pipeline";

    /// <summary>Replays requests taken from the source code of libbeat, Filebeat's filesets and logstash-output-elasticsearch.</summary>
    private static async Task<EndToEndResult> ReplayAsync(Lab lab)
    {
        var page = new Page("docs/guides/log-shippers.md");
        var stream = FilebeatIndexPattern.Match(page.Files["filebeat.yml"]).Value;

        // The test nodes lack Elastic's built-in index template for logs-*-*.
        await lab.SendAsync("PUT", "/_index_template/streams", """{"index_patterns":["logs-*-*"],"data_stream":{}}""");
        await lab.SendAsync("PUT", $"/_ingest/pipeline/{Pipeline}", """{"processors":[]}""");
        await lab.MustAsync(page.Take(page.Commands[0]));
        using var shipper = await ClientAsync(lab);

        await RequireStatusAsync(shipper, 200, "HEAD /", "GET /", "GET /_license", "GET /_license?human=false");
        Assert.Equal(201, await ShipAsync(shipper, new() { ["_index"] = stream }));
        Assert.Equal(201, await ShipAsync(shipper, new() { ["_id"] = null, ["_index"] = "logs-generic-default", ["routing"] = null }));
        Assert.Equal(403, await ShipAsync(shipper, new() { ["_index"] = "filebeat-9.5.0" }));

        string[] moduleRequests = ["GET /_nodes/ingest", $"GET /_ingest/pipeline/{Pipeline}"];
        await RequireStatusAsync(shipper, 403, moduleRequests);
        foreach (var (path, text) in page.Files) lab.Copy.Write(path, text);
        await lab.MustAsync("Deploy");
        await RequireStatusAsync(shipper, 200, moduleRequests);
        Assert.Equal(201, await ShipAsync(shipper, new() { ["_index"] = stream, ["pipeline"] = Pipeline }));

        // threats.md states that a shipper can update the mapping of a regular index, but not of a data stream.
        Assert.Equal(201, await ShipAsync(shipper, new() { ["_index"] = "logs-plain" }));
        await RequireStatusAsync(shipper, 200, """PUT /logs-plain/_mapping {"runtime":{"message":{"type":"long"}}}""");
        await RequireStatusAsync(shipper, 403, $$$$"""PUT /{{{{stream}}}}/_mapping {"runtime":{"message":{"type":"long"}}}""");

        await lab.SendAsync("POST", "/logs-*-default/_refresh");
        Assert.Equal(3, (int)(await lab.GetAsync("/logs-*-default/_count?q=message:hello"))["count"]!);
        return new($"the lines of Filebeat and of a module are in {stream}, and Logstash's in logs-generic-default");
    }

    private static async Task<EndToEndResult> RepairAsync(Lab lab)
    {
        var summaries = new List<string>();
        foreach (var (name, shards) in new[] { ("partly-lost", 3), ("all-lost", 1) })
        {
            var logs = new LogSeries(lab, name);
            var index = await logs.BeginAsync(shards);
            await lab.MustAsync("Snapshot");
            await logs.LoseAShardOfAsync(index);

            var writer = Assert.Single(await WriterProperty.RequireAsync(lab, logs.RestoreCommand, name));

            await AddReplicasAsync(lab, name);
            Assert.Equal(LogSeries.LinesInAnIndex + writer.Accepted.Count, (int)(await lab.GetAsync($"/{name}/_count"))["count"]!);
            summaries.Add($"{name}: {writer.Dropped.Count} of {writer.Accepted.Count} lines dropped");
        }

        return new(string.Join("; ", summaries));
    }

    private static async Task RestoreAsync(RestoredLogsTests scenario)
    {
        await scenario.Index_WithAnArchivedSetting_ComesBackWithoutItAndTakesWrites("deleted");
        await scenario.Index_WithAnArchivedSetting_ComesBackWithoutItAndTakesWrites("damaged");
        await scenario.WriteIndex_RepairedFromBeforeItsRollover_AgesFromThatRollover();
        await scenario.Stream_WhoseRetentionWouldDeleteIt_IsKeptAndNamed("due", """{"data_retention":"30m"}""", null, isExpired: true);
    }

    /// <summary>Adds replicas to the data stream, so that it survives the next loss of a volume.</summary>
    private static async Task AddReplicasAsync(Lab lab, string stream)
    {
        await lab.SendAsync("PUT", $"/{stream}/_settings", """{"number_of_replicas":1}""");
        await lab.UntilShardsSettleAsync();
        await lab.SendAsync("POST", $"/{stream}/_refresh");
    }

    /// <summary>Creates a client that logs in as Filebeat and Logstash do, with the API key's id and secret in Base64.</summary>
    private static async Task<HttpClient> ClientAsync(Lab lab)
    {
        var variables = await new ApplicationTask(lab, "filebeat").ReadVariablesAsync();
        var handler = DirectAccess.Create(variables["ELASTICSEARCH_CA"], null, new(), connectsAnew: true);
        var key = Convert.ToBase64String(Encoding.UTF8.GetBytes(variables["ELASTICSEARCH_API_KEY_PAIR"]!));
        var client = new HttpClient(handler) { BaseAddress = new(variables["ELASTICSEARCH_URL"]!) };
        client.DefaultRequestHeaders.Authorization = new("ApiKey", key);
        return client;
    }

    /// <returns>The status code of the log line's item in the bulk response.</returns>
    private static async Task<int> ShipAsync(HttpClient shipper, JsonObject target)
    {
        var lines = $$"""
            {"create":{{target.ToJsonString()}}}
            {"@timestamp":"2027-01-31T12:00:00.000Z","message":"hello","host":{"name":"till"} }

            """;
        using var body = new StringContent(lines, null, "application/json");
        using var answer = await shipper.PostAsync("/_bulk?filter_path=errors,items.*.error,items.*.status", body);
        var result = await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonObject>();
        return (int)result!["items"]![0]!["create"]!["status"]!;
    }

    private static async Task RequireStatusAsync(HttpClient shipper, int status, params string[] requests)
    {
        foreach (var parts in requests.Select(request => request.Split(' ')))
        {
            using var message = new HttpRequestMessage(new(parts[0]), parts[1]);
            if (parts is [_, _, var json]) message.Content = new StringContent(json, null, "application/json");
            using var answer = await shipper.SendAsync(message);
            Require((int)answer.StatusCode == status, $"{parts[0]} {parts[1]} got {(int)answer.StatusCode}, and not {status}");
        }
    }

    [GeneratedRegex(@"(?<=  index: )\S+")]
    private static partial Regex FilebeatIndexPattern { get; }
}
