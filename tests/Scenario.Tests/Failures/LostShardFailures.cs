using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using static Quorum.Scenarios.Failures.WatchedIndex;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which an index loses shards. Data that was readable before the repair must be unchanged afterwards.</summary>
internal static class LostShardFailures
{
    public const string Notes = "notes";
    public const string Restore = $"RestoreData --restore-indices {Notes}";

    private const string VectorMapping = """
        "properties":{"vector":{"type":"dense_vector","dims":3}}
        """;

    public static readonly FailureScenario[] All =
    [
        new("excluded-field", "a shard is lost, and the mapping leaves a field out of _source", async lab =>
        {
            await CreateAndSnapshotNotesAsync(lab, extraMappings: """ "_source":{"excludes":["tag"]}, """);
            await ChangeAndLoseShardAsync(lab);
        })
        {
            OnRealNodes = true,
            ExpectedOutput = ["cannot be repaired in place: its mapping leaves fields out of _source"],
            FinalChecks = async lab =>
            {
                await new WatchedIndex(lab, Notes).RequireDocumentsAsync(lostShardState: null);
                await new WatchedIndex(lab, Notes).RequireCopyAsync($"restored-{Notes}");
                const string tagQuery = """{"query":{"match":{"tag":"kept"}}}""";
                var found = JsonNode.Parse(await lab.SendAsync("POST", $"/restored-{Notes}/_count", tagQuery))!;
                Require((int)found["count"]! == 30, $"the excluded field finds {found["count"]} of 30");
            },
        },
        new("copy-name-taken", "a refill is refused, restored-notes is taken, and Status comes between two steps", async lab =>
        {
            await CreateAndSnapshotNotesAsync(lab, extraMappings: """ "_source":{"excludes":["tag"]}, """);
            await lab.FillAsync($"restored-{Notes}", 3, replicas: 1);
            await ChangeAndLoseShardAsync(lab);
        })
        {
            OnRealNodes = true,
            RunsOnlyFirstCommand = true,
            ExpectedOutput = [$"restored-2-{Notes} has the snapshot's documents already"],
            ExpectedDocuments = [($"restored-{Notes}", 3)],
            FinalChecks = lab => new WatchedIndex(lab, Notes).RequireCopyAsync($"restored-2-{Notes}"),
        },
        new("external-versions", "a shard with versions, routing and vectors is lost after more writes", async lab =>
        {
            await CreateAndSnapshotNotesAsync(lab);
            await lab.SendAsync("PUT", $"/{Notes}/_mapping", """{"properties":{"added":{"type":"keyword"}}}""");
            await lab.SendAsync("PUT", $"/{Notes}/_settings", """{"index.refresh_interval":"7s"}""");
            await ChangeAndLoseShardAsync(lab);
        })
        {
            OnRealNodes = true,
            ExpectedOutput = [@"loses +every write and delete in notes\[.*, permanently", "and the index's other shards kept their"],
            FinalChecks = RequireRepairedAsync,
        },
        new("rolled-over-lost", "an index loses its only shard after it was rolled over", async lab =>
        {
            var first = new WatchedIndex(lab, "logs-000001");
            await first.CreateAsync(shards: 1, extraJson: ""","aliases":{"logs":{"is_write_index":true}}""");
            await first.WriteAsync(1, 30);
            await first.RecordDocumentsAsync(AtSnapshot);
            await lab.MustAsync("Snapshot");
            await lab.SendAsync("POST", "/logs/_rollover");
            await lab.SendAsync("GET", "/_cluster/health?wait_for_status=green&timeout=60s");
            await lab.SendAsync("PUT", "/logs/_doc/31", "{}");
            await lab.SendAsync("PUT", "/logs-000001/_mapping", """{"properties":{"added":{"type":"keyword"}}}""");
            await LoseShardAsync(lab, first);
        })
        {
            OnRealNodes = true,
            ExpectedDocuments = [("logs", 31)],
            FinalChecks = lab => RequireRepairedAsync(lab, "logs-000001"),
        },
        new("alias-moved-lost", "an index loses its only shard after its alias has moved on", async lab =>
        {
            var old = new WatchedIndex(lab, "shop-v1");
            await old.CreateAsync(shards: 1, extraJson: ""","aliases":{"shop":{}}""");
            await lab.SendAsync("PUT", "/shop-v1/_settings", """{"index.max_result_window":5000}""");
            await old.WriteAsync(1, 30);
            await old.RecordDocumentsAsync(AtSnapshot);
            await lab.MustAsync("Snapshot");
            await lab.FillAsync("shop-v2", 30, replicas: 1);
            await lab.SendAsync("POST", "/_aliases", """
                {"actions":[{"remove":{"index":"shop-v1","alias":"shop"}},{"add":{"index":"shop-v2","alias":"shop"}}]}
                """);
            await lab.SendAsync("PUT", "/shop-v1/_settings", """
                {"index.max_result_window":null,"index.blocks.write":true}
                """);
            await LoseShardAsync(lab, old);
        })
        {
            OnRealNodes = true,
            ExpectedDocuments = [("shop", 30), ("shop-v1", 30)],
            FinalChecks = async lab =>
            {
                await RequireRepairedAsync(lab, "shop-v1");
                await lab.SendAsync("PUT", "/shop/_doc/31", "{}");
            },
        },
        new("closed-index", "a closed index loses a shard", async lab =>
        {
            var notes = await CreateAndSnapshotNotesAsync(lab);
            await notes.ChangeDocumentsAsync();
            await notes.RecordDocumentsAsync(BeforeLoss);
            await lab.SendAsync("POST", $"/{Notes}/_close?wait_for_active_shards=1");
            await LoseShardAsync(lab, notes);
        })
        {
            OnRealNodes = true,
            FinalChecks = async lab =>
            {
                await new WatchedIndex(lab, Notes).RequireSameDefinitionAsync();
                await lab.SendAsync("POST", $"/{Notes}/_open");
                await new WatchedIndex(lab, Notes).RequireDocumentsAsync();
            },
        },
        new("detached-volume", "a volume was only detached, and comes back after the advised command", async lab =>
        {
            var notes = await CreateAndSnapshotNotesAsync(lab);
            await notes.ChangeDocumentsAsync();
            await notes.RecordDocumentsAsync(BeforeLoss);
            var slot = await notes.RecordBeforeLossAsync();
            await lab.DetachVolumeAsync(slot);
            await lab.UntilShardsSettleAsync();

            await lab.MustAsync("Status");
            await lab.RunAsync(Restore);

            // Follow the advice. Otherwise a shard that was rebalanced to the empty volume would be lost with that volume.
            await ExcludeAsync(lab, slot);
            await lab.UntilDrainedAsync(slot, Notes);
            await lab.AttachVolumeAsync(slot);
            await ExcludeAsync(lab, null);
            await lab.UntilShardsSettleAsync();
        })
        {
            OnRealNodes = true,
            ExpectedOutput =
            [
                "is only detached, move all shards off the slot",
                "repair, check whether the lost data is on a detached volume. If so, move all shards off",
                $"--confirm {Lab.ClusterName}",
            ],
            ForbiddenOutput = ["outdated copy", "documents back"],
            FinalChecks = lab => new WatchedIndex(lab, Notes).RequireDocumentsAsync(lostShardState: BeforeLoss),
        },
        new("outdated-copy", "only a copy survives that has missed two writes", async lab =>
        {
            var notes = new WatchedIndex(lab, Notes);
            await notes.CreateAsync(shards: 1, replicas: 1);
            await notes.WriteAsync(1, 30);
            await lab.MustAsync("Snapshot");
            await notes.WriteAsync(31, 60);
            await notes.RecordDocumentsAsync(AtSnapshot);
            await lab.LeaveOutdatedCopyAsync(Notes, () => notes.WriteAsync(61, 62));
        })
        {
            OnRealNodes = true,
            ExpectedOutput = [@"has an outdated copy of notes\[0\]", "or, if you know that the copy stopped receiving writes before"],
            ForbiddenOutput = ["routing_table"],
            ExpectedDocuments = [(Notes, 60)],
            FinalChecks = lab => new WatchedIndex(lab, Notes).RequireCopyAsync(Notes),
        },
        new("younger-index-lost", "one of two lost indices is younger than the snapshot", async lab =>
        {
            await CreateAndSnapshotNotesAsync(lab);
            var young = new WatchedIndex(lab, "young");
            await young.CreateAsync(shards: 1);
            await young.WriteAsync(1, 5);
            await PinAsync(lab, "young", await lab.PrimarySlotAsync(Notes));
            await ChangeAndLoseShardAsync(lab);
        })
        {
            OnRealNodes = true,
            ExpectedOutput = [@"got \d+ documents back[^$]*no snapshot has all shards of the current index young"],
            ExpectedDocuments = [("young", 0)],
            FinalChecks = RequireRepairedAsync,
        },
        new("backing-index", "the write index of a data stream loses a shard", LoseShardOfStreamAsync)
        {
            OnRealNodes = true,
            ExpectedOutput = [@"Repair \.ds-events-"],
            FinalChecks = async lab =>
            {
                await RequireRepairedAsync(lab, await BackingIndexAsync(lab));
                await WriteEventsAsync(lab, 46, 46);
            },
        },
    ];

    /// <summary>Creates an index with three shards and 30 documents, and takes a snapshot.</summary>
    /// <param name="extraMappings">Additional JSON members for the index's mappings, each followed by a comma.</param>
    public static async Task<WatchedIndex> CreateAndSnapshotNotesAsync(Lab lab, string extraMappings = "")
    {
        var notes = new WatchedIndex(lab, Notes);
        await notes.CreateAsync(Lab.ShardCount, extraJson: $$""","mappings":{ {{extraMappings}}{{VectorMapping}} }""");
        await notes.WriteAsync(1, 30);
        await notes.RecordDocumentsAsync(AtSnapshot);
        await lab.MustAsync("Snapshot");
        return notes;
    }

    public static async Task ChangeAndLoseShardAsync(Lab lab)
    {
        var notes = new WatchedIndex(lab, Notes);
        await notes.ChangeDocumentsAsync();
        await notes.RecordDocumentsAsync(BeforeLoss);
        await LoseShardAsync(lab, notes);
    }

    public static async Task LoseShardAsync(Lab lab, WatchedIndex index)
    {
        await lab.LoseVolumesAsync(await index.RecordBeforeLossAsync());
        await lab.UntilShardsSettleAsync();
    }

    public static Task RequireRepairedAsync(Lab lab) => RequireRepairedAsync(lab, Notes);

    public static async Task RequireRepairedAsync(Lab lab, string name)
    {
        var index = new WatchedIndex(lab, name);
        await index.RequireDocumentsAsync();
        await index.RequireSameDefinitionAsync();

        var snapshots = await lab.SendAsync("GET", "/_snapshot/quorum/_all");
        Require(!snapshots.Contains("quorum-refill-", StringComparison.Ordinal), "a scratch snapshot is left behind");
    }

    private static async Task LoseShardOfStreamAsync(Lab lab)
    {
        await lab.SendAsync("PUT", "/_index_template/events", """
            {"index_patterns":["events"],"data_stream":{},
             "template":{"settings":{"number_of_shards":3,"number_of_replicas":0}}}
            """);
        await WriteEventsAsync(lab, 1, 30);
        var backing = new WatchedIndex(lab, await BackingIndexAsync(lab));
        await backing.RecordDocumentsAsync(AtSnapshot);
        await lab.MustAsync("Snapshot");

        await WriteEventsAsync(lab, 31, 45);
        await backing.RecordDocumentsAsync(BeforeLoss);
        await LoseShardAsync(lab, backing);
    }

    private static async Task WriteEventsAsync(Lab lab, int from, int to)
    {
        for (var id = from; id <= to; id++)
            await lab.SendAsync("PUT", $"/events/_create/{id}", $$"""{"@timestamp":"2027-01-31","n":{{id}}}""");
    }

    private static async Task<string> BackingIndexAsync(Lab lab) =>
        $"{(await lab.GetAsync("/_resolve/index/events"))["data_streams"]![0]!["backing_indices"]![0]}";

    private static async Task PinAsync(Lab lab, string index, string slot)
    {
        var filter = $$"""{"index.routing.allocation.require._name":"{{slot}}"}""";
        await lab.SendAsync("PUT", $"/{index}/_settings", filter);
        await lab.UntilAsync(async () => await lab.PrimarySlotAsync(index) == slot);
    }

    private static async Task ExcludeAsync(Lab lab, string? slot)
    {
        var settings = new JsonObject { ["persistent"] = new JsonObject { [ElasticsearchClient.ExcludedNames] = slot } };
        await lab.SendAsync("PUT", "/_cluster/settings", settings.ToJsonString());
    }
}
