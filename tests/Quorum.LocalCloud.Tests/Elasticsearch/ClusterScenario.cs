namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>
/// One walk through what a roll relies on. It needs three formed nodes es-a1, es-b1, es-c1 in three zones with forced awareness, and
/// someone to start and stop them.
/// </summary>
public sealed class ClusterScenario(INodeController nodes) : NodeScenario(nodes)
{
    protected override async Task PlayAsync()
    {
        await FormAsync();
        await DocumentsAsync();
        await RestartRecordAsync();
        await RecordExpiredAsync();
        await ReplicasAsync();
        await HandOverAsync();
        await AllocationSettingAsync();
        await LostNodeAsync();
        await NoQuorumAsync();
        await RedAsync();
        await RefusalsAsync();
    }

    private async Task FormAsync()
    {
        await UntilAsync("_cluster/health?wait_for_nodes=3&timeout=10s", r => r.Status == 200);
        var uuids = new HashSet<string>();
        foreach (var name in Cluster.Nodes.Keys) uuids.Add($"{(await AskAsync("GET", "", via: name)).Json!["cluster_uuid"]}");
        Say("formed", $"uuids {uuids.Count}, {await HealthAsync()}, voters {await VotersAsync(3)}");
        var created = await PutAsync("books", """{"settings":{"number_of_shards":2,"number_of_replicas":2}}""");
        Say("create index", $"{created.Status} {created.Json!["shards_acknowledged"]}");
        Say("create it again", Outcome(await PutAsync("books", "{}")));
        await GreenAsync();
        Say("green", $"{await HealthAsync()}; {await ShardsAsync()}");
    }

    private async Task DocumentsAsync()
    {
        var first = await PutAsync("books/_create/1", """{"n":1}""");
        var copies = first.Json!["_shards"]!;
        Say("create", $"{first.Status} {first.Json["result"]} seq {first.Json["_seq_no"]} copies {copies["successful"]}/{copies["total"]}");
        Say("create again", Outcome(await PutAsync("books/_doc/1?op_type=create", """{"n":1}""")));
        var second = await PutAsync("books/_doc/1", """{"n":2}""");
        Say("update", $"{second.Status} {second.Json!["result"]} version {second.Json["_version"]}");
        var found = await AskAsync("GET", "books/_doc/1");
        var missing = $"{Outcome(await AskAsync("GET", "books/_doc/2"))} {Outcome(await AskAsync("GET", "nope/_doc/2"))}";
        Say("get", $"{found.Json!["_source"]!.ToJsonString()} {missing}");
        var bulk = await AskAsync("POST", "_bulk?refresh=true", """
            {"create":{"_index":"books","_id":"b1"}}
            {"n":3}
            {"create":{"_index":"books","_id":"1"}}
            {"n":1}
            {"delete":{"_index":"books","_id":"none"}}

            """);
        var items = bulk.Json!["items"]!.AsArray().Select(item => item!.AsObject().Single()).Select(i => $"{i.Key}={i.Value!["status"]}");
        Say("bulk", $"{bulk.Status} errors {bulk.Json["errors"]} {string.Join(' ', items)}");
        var search = (await AskAsync("GET", "books/_search?size=0")).Json!;
        var count = (await AskAsync("GET", "books/_count")).Json!["count"];
        Say("search", $"{search["hits"]!["total"]!["value"]} of {search["_shards"]!["successful"]} shards; count {count}");
        Say("every copy", await EveryCopyAsync("1"));
    }

    private async Task RestartRecordAsync()
    {
        var other = await OtherThanMasterAsync();
        var id = await IdAsync(other);
        var put = await PutAsync($"_nodes/{id}/shutdown", """{"type":"restart","reason":"scenario","allocation_delay":"20m"}""");
        Say("restart record", $"{put.Status}; {await ShutdownAsync(id)}");
        await StopAsync(other);
        Say("node stopped", $"{await HealthAsync()}; {await ShardsAsync()}; voters {await VotersAsync(3)}");
        Say("in-sync before a write", await InSyncAsync());
        await WriteToEachShardAsync();
        Say("in-sync after writes", await InSyncAsync());
        Say("three copies wanted", Outcome(await PutAsync("books/_doc/q?wait_for_active_shards=3&timeout=1s", "{}")));
        Say("two copies wanted", Outcome(await PutAsync("books/_doc/q?wait_for_active_shards=2&timeout=1s", "{}")));
        await Cluster.StartAsync(other);
        await GreenAsync();
        Say("node back", $"{await HealthAsync()}; every copy {await EveryCopyAsync("w1")}");
        var record = await ShutdownAsync(id);
        var (deleted, again) = (await AskAsync("DELETE", $"_nodes/{id}/shutdown"), await AskAsync("DELETE", $"_nodes/{id}/shutdown"));
        Say("record", $"{record}; delete {deleted.Status}; again {Outcome(again)}");
    }

    // A runner that died leaves its record behind; its delay ends all the same, and then the copies are free to go elsewhere, if there is a
    // place.
    private async Task RecordExpiredAsync()
    {
        var other = await OtherThanMasterAsync();
        var id = await IdAsync(other);
        await PutAsync("books/_settings", """{"index.unassigned.node_left.delayed_timeout":"1s"}""");
        await PutAsync($"_nodes/{id}/shutdown", """{"type":"restart","reason":"scenario","allocation_delay":"3s"}""");
        var flush = await AskAsync("POST", "books/_flush");
        Say("flush", $"{flush.Status} {flush.Json!["_shards"]!.ToJsonString()}");
        await StopAsync(other);
        await UntilHealthAsync("delayed_unassigned_shards", 0);
        Say("record expired", $"{await HealthAsync()}; {await DecidersAsync()}; {await ShutdownAsync(id)}");
        await Cluster.StartAsync(other);
        await GreenAsync();
        var left = $"{await HealthAsync()}; {await ShutdownAsync(id)}";
        Say("node back, record left", $"{left}; delete {(await AskAsync("DELETE", $"_nodes/{id}/shutdown")).Status}");
        await PutAsync("books/_settings", """{"index.unassigned.node_left.delayed_timeout":null}""");
    }

    private async Task ReplicasAsync()
    {
        Say("one replica", Outcome(await PutAsync("books/_settings", """{"index.number_of_replicas":1}""")));
        await GreenAsync();

        // Without a write, real nodes keep a removed copy in the in-sync set for a time that varies.
        await WriteToEachShardAsync();
        Say("one replica green", $"{await HealthAsync()}; in-sync after writes {await InSyncAsync()}");
        Say("two replicas", Outcome(await PutAsync("books/_settings", """{"index.number_of_replicas":2}""")));
        await GreenAsync();
        Say("two replicas green", $"{await HealthAsync()}; in-sync {await InSyncAsync()}; every copy {await EveryCopyAsync("w1")}");
        Say("more copies than zones", Outcome(await PutAsync("books/_settings", """{"index.number_of_replicas":3}""")));
        await UntilHealthAsync("unassigned_shards", 2);
        Say("more copies than zones", $"{await HealthAsync()}; {await DecidersAsync()}");
        await PutAsync("books/_settings", """{"index.number_of_replicas":2}""");
        await GreenAsync();
    }

    private async Task WriteToEachShardAsync()
    {
        foreach (var n in Enumerable.Range(1, 8)) await PutAsync($"books/_doc/w{n}", """{"n":4}""");
    }

    private async Task HandOverAsync()
    {
        const string exclusions = "_cluster/voting_config_exclusions";
        var master = await MasterAsync();
        var answer = await AskAsync("POST", $"{exclusions}?node_names={master}");
        await UntilAsync("_cat/master?h=node", r => r.Status == 200 && r.Text.Trim() != master);
        Say("hand-over", $"{answer.Status}, another master, voters {await VotersAsync(1)}");
        var cleared = await AskAsync("DELETE", $"{exclusions}?wait_for_removal=false");
        Say("exclusions cleared", $"{cleared.Status}, voters {await VotersAsync(3)}");
        Say("too many exclusions", Outcome(await AskAsync("POST", $"{exclusions}?node_names=a,b,c,d,e,f,g,h,i,j,k")));
        Say("neither names nor ids", Outcome(await AskAsync("POST", exclusions)));
    }

    private async Task AllocationSettingAsync()
    {
        var set = await PutAsync("_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"primaries"}}""");
        Say("allocation primaries", set.Text);
        var other = await OtherThanMasterAsync();
        await StopAsync(other);
        await Cluster.StartAsync(other);
        await UntilAsync("_cluster/health?wait_for_nodes=3&timeout=20s", r => r.Status == 200);
        await UntilHealthAsync("initializing_shards", 0);
        Say("node back, replicas off", $"{await HealthAsync(delayed: false)}; {await DecidersAsync()}");
        var reset = await PutAsync("_cluster/settings", """{"persistent":{"cluster":{"routing":{"allocation":{"enable":null}}}}}""");
        Say("setting reset", reset.Text);
        await GreenAsync();
    }

    private async Task LostNodeAsync()
    {
        var other = await OtherThanMasterAsync();
        Via = Cluster.Nodes.Keys.First(n => n != other);
        await Cluster.KillAsync(other);
        await UntilHealthAsync("number_of_nodes", 2);
        Say("node killed", $"{await HealthAsync()}; {await ShardsAsync()}");
        // Only now, so that the delay is not over before it was seen.
        await PutAsync("books/_settings", """{"index.unassigned.node_left.delayed_timeout":"1s"}""");
        await UntilHealthAsync("delayed_unassigned_shards", 0);
        Say("delay over", $"{await HealthAsync()}; {await DecidersAsync()}");
        await Cluster.StartAsync(other);
        await GreenAsync();
        await PutAsync("books/_settings", """{"index.unassigned.node_left.delayed_timeout":null}""");
    }

    private async Task NoQuorumAsync()
    {
        await Cluster.StopAsync("es-b1");
        await Cluster.StopAsync("es-c1");
        Via = "es-a1";
        await UntilAsync("_cluster/health?local=true", r => r.Json!["status"]!.ToString() == "red");
        var health = Outcome(await AskAsync("GET", "_cluster/health?timeout=1s&master_timeout=1s"));
        var (read, write) = (await AskAsync("GET", "books/_doc/1"), await PutAsync("books/_doc/1?timeout=1s", "{}"));
        var set = """{"persistent":{"cluster.routing.allocation.enable":"all"}}""";
        var settings = Outcome(await PutAsync("_cluster/settings?master_timeout=1s", set));
        var root = await AskAsync("GET", "");
        Say("two of three gone", $"health {health}; read {read.Status}; write {Outcome(write)}; settings {settings}; root {root.Status}");
        await Cluster.StartAsync("es-b1");
        await Cluster.StartAsync("es-c1");
        await UntilAsync("_cluster/health?wait_for_nodes=3&timeout=20s", r => r.Status == 200);
        await GreenAsync();
        Say("quorum back", $"{await HealthAsync()}; every copy {await EveryCopyAsync("w1")}");
    }

    private async Task RedAsync()
    {
        await PutAsync("solo", """{"settings":{"number_of_shards":1,"number_of_replicas":0}}""");
        await GreenAsync();
        await PutAsync("solo/_doc/1", "{}");
        var holder = (await AskAsync("GET", "_cat/shards/solo?h=node")).Text.Trim();
        Via = Cluster.Nodes.Keys.First(n => n != holder);
        await Cluster.KillAsync(holder);
        await UntilAsync("_cluster/health/solo", r => r.Status == 200 && r.Json!["status"]!.ToString() == "red");
        var explain = await AskAsync("POST", "_cluster/allocation/explain", """{"index":"solo","shard":0,"primary":true}""");
        var (read, write) = (await AskAsync("GET", "solo/_doc/1"), await PutAsync("solo/_doc/1?timeout=1s", "{}"));
        var search = Outcome(await AskAsync("GET", "solo/_search"));
        Say("only copy gone", $"read {Outcome(read)}; write {Outcome(write)}; search {search}; {explain.Json!["can_allocate"]}");
        await Cluster.StartAsync(holder);
        await GreenAsync();
        var back = await AskAsync("GET", "solo/_doc/1");
        var (deleted, again) = (await AskAsync("DELETE", "solo"), await AskAsync("DELETE", "solo"));
        Say("only copy back", $"{back.Status}, delete {deleted.Status}, again {Outcome(again)}");
    }

    private async Task RefusalsAsync()
    {
        Say("unknown setting", Outcome(await PutAsync("_cluster/settings", """{"persistent":{"cluster.bogus":"1"}}""")));
        Say("static setting", Outcome(await PutAsync("_cluster/settings", """{"persistent":{"node.name":"x"}}""")));
        Say("unknown parameter", Outcome(await AskAsync("GET", "_cluster/health?bogus=1")));
        Say("bad index name", Outcome(await PutAsync("BAD", "{}")));
        Say("record without reason", Outcome(await PutAsync("_nodes/x/shutdown", """{"type":"restart"}""")));
        var delayed = await PutAsync("_nodes/x/shutdown", """{"type":"remove","reason":"x","allocation_delay":"1m"}""");
        Say("delay of a removal", Outcome(delayed));
        Say("bulk without newline", Outcome(await AskAsync("POST", "_bulk", "{}")));
        Say("unknown node preferred", Outcome(await AskAsync("GET", "books/_doc/1?preference=_only_nodes:nobody")).Split('[')[0]);
        Say("cluster", (await AskAsync("GET", "_cluster/settings")).Text);
    }
}
