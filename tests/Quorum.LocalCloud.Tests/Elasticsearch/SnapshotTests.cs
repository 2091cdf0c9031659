using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Smoke;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Operations.Restore.Steps;

namespace Quorum.LocalCloud.Tests.Elasticsearch;

/// <summary>The pipeline's snapshots on simulated nodes: the documents travel through files.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class SnapshotTests
{
    private static readonly RepositoryGoal Goal = new(
        RepositoryGoal.DefaultName,
        "fs",
        new Dictionary<string, string?> { ["location"] = SimulatedCluster.SnapshotPath });

    private static readonly IProgress<StageProgress> Progress = new SynchronousProgress<StageProgress>(_ => { });

    [Fact]
    public async Task Repository_EnsuredTwice_ChangesNothingTheSecondTimeAndEveryNodeHasVerifiedIt()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        var snapshots = Snapshots(Client(cluster));

        var first = await snapshots.EnsureAsync(Progress, default);
        Assert.True(first.Changed);
        Assert.Equal(cluster.Names, first.Nodes);
        Assert.Contains("quorum-nightly", first.Policy, StringComparison.Ordinal);
        Assert.False((await snapshots.EnsureAsync(Progress, default)).Changed);
        var policy = (await cluster.GetAsync("es-b1", "_slm/policy/quorum-nightly")).Json!["quorum-nightly"]!["policy"]!;
        Assert.Equal("0 30 1 * * ?", policy["schedule"]!.ToString());
        // The file by which nodes see each other is gone again.
        Assert.Empty(Directory.EnumerateFiles(cluster.SnapshotFolder, "tests-*"));

        // With nothing in it, a drill says what to do.
        var none = await Assert.ThrowsAsync<StageException>(() => DrillAsync(Client(cluster)));
        Assert.Contains("holds no index that still exists in the cluster and has documents", none.Message, StringComparison.Ordinal);
        var other = await Assert.ThrowsAsync<StageException>(() => DrillAsync(Client(cluster), "books"));
        Assert.Contains("holds no index books", other.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Repository_OneNodeWithoutTheFolder_IsRefusedByItsName()
    {
        var cluster = new SimulatedCluster();
        cluster.WithoutSnapshots.Add("es-c1");
        await using var running = await cluster.StartAllAsync();

        var refused = await Assert.ThrowsAsync<StageException>(() => Snapshots(Client(cluster)).EnsureAsync(Progress, default));
        Assert.Contains("repository_verification_exception", refused.Message, StringComparison.Ordinal);
        Assert.Contains("es-c1", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("es-b1]]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Repository_ThatCannotHoldAByte_IsRefused()
    {
        await using var cluster = await new SimulatedCluster().StartAllAsync();
        foreach (var (body, status, reason) in new[]
        {
            ("""{"type":"fs","settings":{"location":"/etc"}}""", 500, "locations specified by path.repo: [/snapshots]"),
            ("""{"type":"s3","settings":{"bucket":"b"}}""", 500, "store location [s3://b] is not accessible"),
            ("""{"type":"fs","settings":{"location":"/snapshots","io_buffer_size":"8kb"}}""", 400, "repository setting io_buffer_size"),
        })
        {
            var answer = await cluster.PutAsync("es-a1", "_snapshot/backup", body);
            Assert.Equal(status, answer.Status);
            Assert.Contains(reason, answer.Json!["error"]!["reason"]!.ToString(), StringComparison.Ordinal);
        }

        await cluster.PutAsync("es-a1", "_snapshot/backup", """{"type":"fs","settings":{"location":"/snapshots","readonly":true}}""");
        Assert.Contains("repository is readonly", (await cluster.PutAsync("es-a1", "_snapshot/backup/first", "{}")).Text);
    }

    [Fact]
    public async Task Snapshot_OfAnIndexSinceDeleted_BringsEveryDocumentBackAsItWas()
    {
        await using var cluster = await BooksAsync();
        var client = Client(cluster);
        var before = await client.DigestAsync("books");
        var taken = await Snapshots(client).TakeAsync("test", null, Progress, default);
        Assert.Equal((true, 2), (taken.Complete, taken.Shards));

        // Later writes are not in it; the index itself may go.
        await cluster.PutAsync("es-a1", "books/_doc/1", """{"n":"changed"}""");
        Assert.Equal(200, (await cluster.SendAsync("es-a1", "DELETE", "books")).Status);
        var restored = await cluster.SendAsync(
            "es-b1",
            "POST",
            $"_snapshot/quorum/{taken.Snapshot}/_restore?wait_for_completion=true",
            """{"indices":"books","rename_pattern":"^(.+)$","rename_replacement":"again-$1"}""");
        Assert.Equal(200, restored.Status);

        Assert.Equal(before, await client.DigestAsync("again-books"));
        Assert.Equal(49, before.Count);
        await cluster.GreenAsync("es-a1");
        foreach (var node in await cluster.NodeIdsAsync())
            Assert.Equal(200, (await cluster.GetAsync("es-a1", $"again-books/_doc/3?preference=_only_nodes:{node}")).Status);
        // A write after the restore goes on with the numbers of the old ones.
        Assert.Equal(2, (int)(await cluster.PutAsync("es-a1", "again-books/_doc/3", "{}")).Json!["_version"]!);
    }

    [Fact]
    public async Task Restore_WithOneWrongPart_RestoresNothing()
    {
        await using var cluster = await BooksAsync();
        await cluster.PutAsync("es-a1", "films", "{}");
        var taken = await Snapshots(Client(cluster)).TakeAsync("test", "books,films", Progress, default);
        await cluster.SendAsync("es-a1", "DELETE", "books");
        foreach (var (body, reason) in new[]
        {
            ("{}", "cannot restore index [films]"),
            ("""{"rename_pattern":".+","rename_replacement":"one"}""", "renamed into the same index"),
            ("""{"indices":"books","include_global_state":true}""", "without global state"),
            ("""{"indices":"books","feature_states":["security"]}""", "not present in snapshot"),
        })
            Assert.Contains(reason, (await cluster.SendAsync("es-a1", "POST", $"_snapshot/quorum/{taken.Snapshot}/_restore", body)).Text);
        Assert.Equal(["films"], await Client(cluster).NamesInUseAsync(default));

        // A new cluster finds the snapshots in its repository, and an older one cannot restore them.
        await using var older = new SimulatedCluster(["es-a1"]) { Version = "8.16.6" };
        Directory.Move(cluster.SnapshotFolder, older.SnapshotFolder);
        await Snapshots(Client(await older.StartAllAsync())).EnsureAsync(Progress, default);
        Assert.Contains("is higher than", (await older.SendAsync("es-a1", "POST", $"_snapshot/quorum/{taken.Snapshot}/_restore")).Text);
    }

    [Fact]
    public async Task Snapshot_AfterARestart_IsStillThereWithItsDocuments()
    {
        string folder, snapshot;
        IndexDigest before;
        await using (var first = await BooksAsync())
        {
            (folder, first.KeepFolder) = (first.Folder, true);
            before = await Client(first).DigestAsync("books");
            snapshot = (await Snapshots(Client(first)).TakeAsync("test", null, Progress, default)).Snapshot;
        }

        await using var second = await new SimulatedCluster(folder: folder) { Bootstrap = false }.StartAllAsync();
        await second.GreenAsync("es-a1");
        var snapshots = Snapshots(Client(second));
        Assert.False((await snapshots.EnsureAsync(Progress, default)).Changed);
        Assert.Equal(snapshot, (await snapshots.NewestAsync(default))!.Snapshot);
        var result = await DrillAsync(Client(second), "books");
        Assert.Equal((snapshot, before), (result.Snapshot, result.Digest));
    }

    [Fact]
    public async Task Drill_ComparesTheNewestSnapshot_OrOneOfItsOwnAfterAWrite_AndLeavesNothing()
    {
        await using var cluster = await BooksAsync();
        var client = Client(cluster);
        var newest = (await Snapshots(client).TakeAsync("test", null, Progress, default)).Snapshot;
        // What an interrupted drill left.
        await cluster.PutAsync("es-a1", RestoreComparison.Prefix + "old", "{}");

        var atRest = await DrillAsync(client);
        Assert.Equal(("books", newest, 49, null), (atRest.Index, atRest.Snapshot, atRest.Digest.Count, atRest.DiffersFrom));
        await cluster.PutAsync("es-a1", "books/_doc/new", """{"n":1}""");
        var written = await DrillAsync(client);
        Assert.Equal((50, newest), (written.Digest.Count, written.DiffersFrom));
        Assert.StartsWith("quorum-drill-", written.Snapshot, StringComparison.Ordinal);

        Assert.Equal(["books"], (await cluster.GetAsync("es-a1", "_settings")).Json!.AsObject().Select(each => each.Key));
        Assert.Equal([newest], (await client.SnapshotsAsync("quorum", default)).Select(each => each.Snapshot));
    }

    [Fact]
    public async Task Drill_SnapshotWithAChangedWord_Fails()
    {
        await using var cluster = await BooksAsync();
        await Snapshots(Client(cluster)).TakeAsync("test", null, Progress, default);
        var tampering = new Tampering(cluster.SnapshotFolder);

        var failed = await Assert.ThrowsAsync<StageException>(() => DrillAsync(Client(cluster, tampering)));
        // The newest snapshot, then the one taken to compare.
        Assert.Equal(2, tampering.Changed);
        Assert.Contains("49 documents instead of 49", failed.Message, StringComparison.Ordinal);
        Assert.Contains("checksum", failed.Message, StringComparison.Ordinal);
        Assert.Contains("POST /_snapshot/quorum/_verify_integrity", failed.Remedy.ToString(), StringComparison.Ordinal);
        Assert.Equal(["books"], (await cluster.GetAsync("es-a1", "_settings")).Json!.AsObject().Select(each => each.Key));
    }

    [Fact]
    public async Task LifecyclePolicy_ExecutedNow_TakesASnapshotOfItsNameAndRemembersIt()
    {
        await using var cluster = await BooksAsync();
        var name = $"{(await cluster.SendAsync("es-b1", "POST", "_slm/policy/quorum-nightly/_execute")).Json!["snapshot_name"]}";
        Assert.Matches(@"^quorum-nightly-\d{4}\.\d{2}\.\d{2}-[0-9a-f]{32}$", name);
        var taken = await NodeClient.UntilAsync(
            async () => (await cluster.GetAsync("es-a1", $"_snapshot/quorum/{name}")).Json!["snapshots"]![0]!,
            snapshot => snapshot["state"]!.ToString() == "SUCCESS");
        Assert.Equal("quorum-nightly", taken["metadata"]!["policy"]!.ToString());
        var policy = (await cluster.GetAsync("es-a1", "_slm/policy")).Json!["quorum-nightly"]!;
        Assert.Equal(name, policy["last_success"]!["snapshot_name"]!.ToString());
        var hourly = """{"name":"<x>","schedule":"0 0 * * * ?","repository":"quorum"}""";
        Assert.Equal(200, (await cluster.PutAsync("es-a1", "_slm/policy/other", hourly)).Status);
        var fiveFields = hourly.Replace("0 0 * * * ?", "0 * * * *", StringComparison.Ordinal);
        Assert.Equal(400, (await cluster.PutAsync("es-a1", "_slm/policy/other", fiveFields)).Status);
    }

    [Fact]
    public async Task Snapshot_Mounted_IsReadOnlyWithoutReplicasAndNotChosenForTheDrill()
    {
        await using var cluster = await BooksAsync();
        var client = Client(cluster);
        var taken = await Snapshots(client).TakeAsync("test", null, Progress, default);
        var mount = $"_snapshot/quorum/{taken.Snapshot}/_mount?wait_for_completion=true";
        Assert.Equal(200, (await cluster.SendAsync("es-a1", "POST", mount, """{"index":"books","renamed_index":"archive"}""")).Status);

        Assert.Equal(403, (await cluster.PutAsync("es-a1", "archive/_doc/1", "{}")).Status);
        Assert.Equal(["archive"], (await SmokeObservation.ReadAsync(client, tls: false, default, default)).Mounted);
        await Snapshots(client).TakeAsync("test", null, Progress, default);
        Assert.Equal("books", (await DrillAsync(client)).Index);
    }

    [Fact]
    public async Task Repository_S3OnSevenWithoutThePlugin_NamesThePluginAndNotTheRights()
    {
        await using var cluster = await new SimulatedCluster { Version = "7.17.29" }.StartAllAsync();
        var bucket = Goal with { Type = "s3", Settings = new Dictionary<string, string?> { ["bucket"] = "snapshots" } };

        var failed = await Assert.ThrowsAsync<StageException>(
            () => new ClusterSnapshots(Client(cluster), bucket, SystemClock.Instance).EnsureAsync(Progress, default));

        Assert.Contains("repository-s3", failed.Remedy.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("permissions", failed.Remedy.ToString(), StringComparison.Ordinal);
    }

    private static ElasticsearchClient Client(SimulatedCluster cluster, HttpMessageHandler? handler = null) =>
        new(new HttpMessageInvoker(handler ?? new SocketsHttpHandler()), [.. cluster.Nodes.Values]);

    private static ClusterSnapshots Snapshots(ElasticsearchClient client) => new(client, Goal, SystemClock.Instance);

    private static async Task<RestoreComparison.Result> DrillAsync(ElasticsearchClient client, string? index = null) =>
        (await new RestoreComparison(client, Snapshots(client), Goal, SystemClock.Instance)
            .RunAllAsync(index, allowsEmptyCluster: false, Progress, default))[0];

    /// <summary>An index of 49 documents, and a repository.</summary>
    private static async Task<SimulatedCluster> BooksAsync()
    {
        var cluster = await new SimulatedCluster().StartAllAsync();
        await cluster.PutAsync("es-a1", "books", """{"settings":{"number_of_shards":2,"number_of_replicas":2}}""");
        await cluster.GreenAsync("es-a1");
        for (var n = 0; n < 50; n++)
            Assert.Equal(201, (await cluster.PutAsync("es-b1", $"books/_doc/{n}", $$"""{"n":{{n}},"text":"volume {{n}}"}""")).Status);
        Assert.Equal(200, (await cluster.SendAsync("es-c1", "DELETE", "books/_doc/7")).Status);
        Assert.Equal(200, (await cluster.SendAsync("es-c1", "POST", "books/_refresh")).Status);
        await Snapshots(Client(cluster)).EnsureAsync(Progress, default);
        return cluster;
    }

    /// <summary>Bit rot: a word of one document is another one when the snapshot is read back.</summary>
    private sealed class Tampering(string folder) : DelegatingHandler(new SocketsHttpHandler())
    {
        public int Changed { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (request.RequestUri!.AbsolutePath.EndsWith("/_restore", StringComparison.Ordinal))
            {
                foreach (var file in Directory.EnumerateFiles(folder, "snap-*.json"))
                {
                    var text = File.ReadAllText(file);
                    if (!text.Contains("volume 31", StringComparison.Ordinal)) continue;
                    Changed++;
                    File.WriteAllText(file, text.Replace("volume 31", "volume 13", StringComparison.Ordinal));
                }
            }

            return base.SendAsync(request, cancellationToken);
        }
    }
}
