using System.Text.Json.Nodes;
using Quorum.Features.Kibana;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which data is missing, and simply restoring the newest snapshot or its aliases would be wrong.</summary>
internal static class SnapshotFailures
{
    private const int SmallDocumentCount = 6;
    private const string AlertsPrefix = ".internal.alerts-default", Events = "events";

    private const string OrdersSnapshotBody =
        """{"indices":"orders","include_global_state":false,"metadata":{"policy":"orders-hourly"}}""";

    public static readonly FailureScenario[] All =
    [
        new("moved-alias", "indices are restored after their aliases have moved on", MoveAliasesAsync)
        {
            OnRealNodes = true,
            FirstCommand = "RestoreData --restore-indices shop-v1+logs-000001+products+drafts+films",
            ExpectedOutput =
            [
                "aliases are not restored for shop-v1, because alias shop now points to shop-v2",
                "products was restored without the alias offers, because alias offers now points to catalogue",
                "restored drafts without aliases, because Elasticsearch refused them",
                "detached ILM policy \"rolling\" from logs-000001, "
                    + "because the policy cannot roll over a former write index",
                "detached ILM policy \"brief\" from films, because the policy would delete the restored data at once",
            ],
            ExpectedDocuments = [("shop", 2), ("logs", 1), ("offers", 1), ("cinema", 1), ("shop-v1", 1), ("drafts", 1)],
            FinalChecks = RequireCurrentAliasesAsync,
        },
        new("hourly-policy", "all indices are deleted, and the newest snapshots hold one or none", async lab =>
        {
            await AddIndicesAndSnapshotAsync(lab);
            await SnapshotAsync(lab, "orders-with-state", """{"indices":"orders"}""");
            await SnapshotAsync(lab, "empty", """{"indices":"-*"}""");
            await SnapshotAsync(lab, "orders-1", OrdersSnapshotBody);
            await lab.MustAsync("RestoreDrill");
            await lab.SendAsync("DELETE", "/books,notes,orders");
        })
        {
            OnRealNodes = true,
            FirstCommand = "RestoreData",
            ExpectedOutput =
            [
                @"(?s)Snapshot +Changed .*?quorum/(quorum-manual-[\d-]+).*books was restored from snapshot \1",
                "more recent data for orders is in later",
            ],
            ExpectedDocuments = [(Lab.Books, Lab.BookCount), ("notes", SmallDocumentCount), ("orders", SmallDocumentCount)],
        },
        new("younger-index", "of four deleted indices, one is only in a team's snapshot, and one in none", async lab =>
        {
            await AddIndicesAndSnapshotAsync(lab);
            await lab.SendAsync("PUT", "/orders/_doc/late", "{}");
            await lab.FillAsync("young", SmallDocumentCount, replicas: 1);
            await SnapshotAsync(lab, "orders-1", """{"indices":"orders,young","include_global_state":false}""");
            await lab.SendAsync("DELETE", "/notes,orders,young");
        })
        {
            OnRealNodes = true,
            FirstCommand = "RestoreData --restore-indices notes+orders+young+youngest",
            ExpectedOutput = ["youngest could not be restored"],
            ExpectedDocuments = [("notes", SmallDocumentCount), ("orders", SmallDocumentCount + 1), ("young", SmallDocumentCount)],
        },
        new("empty-snapshot", "the only snapshots are an empty one and one of another index", async lab =>
        {
            await lab.FillAsync("orders", SmallDocumentCount, replicas: 1);
            var listed = await lab.GetAsync("/_snapshot/quorum/_all");
            foreach (var snapshot in listed["snapshots"]!.AsArray())
                await lab.SendAsync("DELETE", $"/_snapshot/quorum/{snapshot!["snapshot"]}");

            await SnapshotAsync(lab, "orders-1", OrdersSnapshotBody);
            await SnapshotAsync(lab, "empty", """{"indices":"-*"}""");
        })
        {
            OnRealNodes = true,
            FirstCommand = "Smoke",
            ExpectedOutput = ["no successful snapshot in repository quorum contains the entire cluster"],
            FinalChecks = lab => lab.MustAsync("Smoke"),
        },
        new("restore-beside-kibana", "a new Kibana has made its alerts index, which had rolled over", SimulateNewKibanaAsync)
        {
            OnRealNodes = true,
            Parameters = [("Kibana", "true")],
            FirstCommand = "RestoreData",
            ExpectedDocuments = [(Lab.Books, Lab.BookCount), (".alerts-default", 2)],
            FinalChecks = async lab =>
            {
                await lab.SendAsync("POST", "/.alerts-default/_rollover");
                var kibana = (await lab.StatusAsync()).Kibana ?? "missing";
                Require(kibana.EndsWith(", healthy", StringComparison.Ordinal), $"Kibana is {kibana}");
            },
        },
        new("only-data-streams", "all data is in a data stream, which is drilled and then deleted", DrillAndRestoreStreamAsync)
        {
            OnRealNodes = true,
            ExpectedOutput = [$"of the data stream {Events} was restored from snapshot quorum-manual-.* 2 documents, the same checksum"],
            ForbiddenOutput = ["nothing to restore"],
            ExpectedDocuments = [(Events, 3), ($"old-{Events}", 3)],
        },
    ];

    private static async Task MoveAliasesAsync(Lab lab)
    {
        const string rolloverSettings = """ "index.lifecycle.name":"rolling","index.lifecycle.rollover_alias":"logs" """;
        await PutPolicyAsync("rolling", """{"hot":{"actions":{"rollover":{"max_age":"9d"}}}}""");
        await PutPolicyAsync("brief", """{"delete":{"min_age":"30m","actions":{"delete":{}}}}""");
        await CreateAsync(lab, "shop-v1", """{"shop":{}}""");
        await CreateAsync(lab, "logs-000001", """{"logs":{"is_write_index":true}}""", rolloverSettings);
        await CreateAsync(lab, "products", """{"offers":{"is_write_index":true},"cheap":{"filter":{"term":{"price":1}}}}""");
        await CreateAsync(lab, "drafts", """{"texts":{}}""");
        await CreateAsync(lab, "films", """{"cinema":{}}""", """ "index.lifecycle.name":"brief" """);
        if (lab.IsReal) await lab.SendAsync("PUT", "/products/_settings", """{"index.blocks.read_only":true}""");
        await lab.MustAsync("Snapshot");

        if (lab.IsReal) await lab.SendAsync("PUT", "/products/_settings", """{"index.blocks.read_only":false}""");
        await lab.SendAsync("POST", "/logs/_rollover");
        await lab.SendAsync("DELETE", "/shop-v1,logs-000001,products,drafts,films");
        await CreateAsync(lab, "shop-v2", """{"shop":{}}""");
        await CreateAsync(lab, "catalogue", """{"offers":{}}""");
        await CreateAsync(lab, "texts", "{}");
        await lab.SendAsync("PUT", "/shop/_doc/2", "{}");
        await lab.SendAsync("PUT", "/logs/_doc/2", "{}");

        Task PutPolicyAsync(string name, string phases) =>
            lab.SendAsync("PUT", $"/_ilm/policy/{name}", $$$"""{"policy":{"phases":{{{phases}}} }}""");
    }

    private static async Task RequireCurrentAliasesAsync(Lab lab)
    {
        foreach (var (alias, index) in new[] { ("shop", "shop-v2"), ("logs", "logs-000002"), ("offers", "catalogue") })
        {
            await lab.SendAsync("PUT", $"/{alias}/_doc/after", "{}");
            var found = await lab.GetAsync($"/{alias}/_doc/after");
            Require($"{found["_index"]}" == index, $"a write to {alias} went to {found["_index"]}");
        }

        var productAliases = (await lab.GetAsync("/products/_alias"))["products"]!["aliases"]!.AsObject();
        Require(productAliases.Count == 1 && productAliases["cheap"]?["filter"] is not null, $"products has {productAliases}");

        var settings = await (await lab.ClientAsync()).IndexSettingsAsync(lab.Cancellation);
        var managed = settings.Where(index => index["index.lifecycle.name"] is "rolling" or "brief").ToList();
        Require(managed is [], $"{string.Join(", ", managed.Select(index => index.Name))} kept the policy");
        await lab.SendAsync("PUT", "/cinema/_doc/after", "{}");
        if (!lab.IsReal) return;

        Require(settings.Single(index => index.Name == "products").IsOn("index.blocks.read_only"), "the block is gone");
        await lab.SendAsync("PUT", "/products/_settings", """{"index.blocks.read_only":false}""");
    }

    private static async Task AddIndicesAndSnapshotAsync(Lab lab)
    {
        await lab.FillAsync("notes", SmallDocumentCount, replicas: 1);
        await lab.FillAsync("orders", SmallDocumentCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    }

    private static async Task SimulateNewKibanaAsync(Lab lab)
    {
        const string hidden = """ "index.hidden":true """;
        const string alias = """{".alerts-default":{"is_write_index":true,"is_hidden":true}}""";
        await CreateAsync(lab, $"{AlertsPrefix}-000001", """{".alerts-default":{"is_hidden":true}}""", hidden);
        await CreateAsync(lab, $"{AlertsPrefix}-000002", alias, hidden);
        await lab.MustAsync("Snapshot");

        await lab.SendAsync("DELETE", $"/books,{AlertsPrefix}-000001,{AlertsPrefix}-000002");
        await lab.SendAsync("PUT", $"/{AlertsPrefix}-000001", $$"""{"aliases":{{alias}},"settings":{ {{hidden}} } }""");

        var interrupted = await lab.RunAsync("RestoreData", interruptAt: "global-state: restored");
        Require(!interrupted.Succeeded, "the restore was not interrupted");
        var kibana = await lab.OnClusterAsync(cluster => cluster.Kibana!.Service.ReadAsync(lab.Cancellation));
        Require(kibana.Service?.DesiredCount == 1, "Kibana stays stopped");
    }

    private static async Task DrillAndRestoreStreamAsync(Lab lab)
    {
        const string document = """{"@timestamp":"2027-01-31T00:00:00Z"}""";
        await lab.SendAsync("DELETE", "/books");
        await lab.SendAsync("PUT", $"/_index_template/{Events}", """{"index_patterns":["*events"],"data_stream":{}}""");
        await lab.SendAsync("PUT", $"/{Events}/_create/1?refresh=true", document);
        await lab.SendAsync("PUT", $"/{Events}/_create/2?refresh=true", document);
        await lab.SendAsync("POST", $"/{Events}/_rollover");
        await lab.SendAsync("PUT", $"/{Events}/_create/3?refresh=true", document);
        await lab.MustAsync("Snapshot");

        await lab.MustAsync("RestoreDrill");
        await lab.MustAsync($"RestoreDrill --drill-index {Events}");
        await lab.MustAsync($"RestoreData --restore-indices {Events} --restore-prefix old-");

        // The test images cannot delete a data stream.
        if (lab.IsReal) return;
        await lab.SendAsync("DELETE", $"/_data_stream/{Events}");
        await lab.MustAsync($"RestoreData --restore-indices {Events}");
    }

    /// <summary>Creates an index with one document.</summary>
    private static async Task CreateAsync(Lab lab, string index, string aliases, string settings = "")
    {
        var body = new JsonObject
        {
            ["aliases"] = JsonNode.Parse(aliases),
            ["settings"] = JsonNode.Parse($"{{{settings}}}"),
        };
        await lab.SendAsync("PUT", $"/{index}", body.ToJsonString());
        await lab.SendAsync("PUT", $"/{index}/_doc/1", "{}");
    }

    private static Task<string> SnapshotAsync(Lab lab, string name, string body) =>
        lab.SendAsync("PUT", $"/_snapshot/quorum/{name}?wait_for_completion=true", body);
}
