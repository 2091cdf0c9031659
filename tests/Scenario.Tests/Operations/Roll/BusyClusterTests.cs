using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Scenarios.EndToEnd;

namespace Quorum.Scenarios.Operations.Roll;

/// <summary>Tests commands on a busy cluster, where shards are relocating and snapshots take a long time.</summary>
public sealed class BusyClusterTests : LabScenario
{
    internal static readonly EndToEndTest EndToEndCase = EndToEndTest.Of<BusyClusterTests>(
        "busy-roll",
        "a roll and a Rollback end while a copy moves and a snapshot runs: never red, nothing lost, and a whole snapshot is left",
        scenario => scenario.RollAndRollback_WhileACopyMovesAndASnapshotRuns_FinishAndLeaveACompleteSnapshot());

    private const string RelocatedIndex = "moved", SnapshotIndex = "saved", NextVersion = "8.19.26";
    private const string RecoveryRate = "indices.recovery.max_bytes_per_sec";
    private const int Documents = 20;

    /// <summary>Rebalancing is disabled, so that only the test's own shard moves run at the low recovery rate.</summary>
    private const string RebalancingSetting = "cluster.routing.rebalance.enable";

    /// <summary>
    /// Real nodes get larger documents instead of a lower recovery rate, because a node shares that rate among all recoveries, including
    /// the roll's.
    /// </summary>
    private int DocumentBytes => Lab.IsReal ? 500_000 : 50_000;

    private int MoveSeconds => Lab.IsReal ? 60 : 3600;

    /// <summary>
    /// How long each snapshot takes. The roll waits for the first snapshot. The second must still be running when the rollback stops the
    /// node that holds its shard.
    /// </summary>
    private (int Roll, int Rollback) SnapshotSeconds => Lab.IsReal ? (90, 900) : (20, 20);

    [Fact]
    public async Task RollAndRollback_WhileACopyMovesAndASnapshotRuns_FinishAndLeaveACompleteSnapshot()
    {
        var (before, originalConfig) = (await Lab.TasksAsync(), File.ReadAllText(Lab.ConfigPath));
        await SetAsync(RebalancingSetting, "none");
        await SetAsync(RecoveryRate, $"{await FillAsync(RelocatedIndex) / MoveSeconds}b");
        await RequireThatACancelStopsOnlyTheMoveAsync();

        Lab.ConfigureRecovery("62mb");
        var (rolled, firstState) = await WhileBusyAsync(
            "first", SnapshotSeconds.Roll, async () => RollTests.RequireProof(await Lab.MustDeployAsync()));
        var (rollback, secondState) = await WhileBusyAsync("second", SnapshotSeconds.Rollback, () => Lab.MustAsync("Rollback"));

        Assert.True(rolled.Acknowledged > 0);
        Assert.Equal("SUCCESS", firstState);
        Assert.Equal(Lab.Revisions(before), Lab.Revisions(await Lab.TasksAsync()));
        Assert.Equal(Documents, (int)(await Lab.GetAsync($"/{RelocatedIndex}/_count"))["count"]!);

        // The rollback reports that it does not wait for the snapshot, and no command treats the interrupted snapshot as complete.
        var output = rollback.Output.ReplaceLineEndings(" ");
        Assert.Equal("PARTIAL", secondState);
        Assert.Contains("although a running snapshot will then lack shards", output);
        Assert.Contains("snapshot second did not save all shards, so the complete snapshot quorum-after-roll-", output);
        Assert.Matches("snapshot-age.*quorum-after-roll-", output);

        File.WriteAllText(Lab.ConfigPath, originalConfig);
        await Lab.SendAsync("DELETE", $"/{RelocatedIndex}");
        await SetAsync(RecoveryRate, null);
        await SetAsync(RebalancingSetting, null);
        await LimitSnapshotsAsync(null);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Upgrade_WhoseSnapshotTakesHoursAndIsInterrupted_ShowsItsBytesAndTakesItOnce()
    {
        Lab.BeginScenario(TimeSpan.FromHours(4));
        await LimitSnapshotsAsync($"{await FillAsync(SnapshotIndex) / (3 * 3600)}b");
        Lab.Set("ElasticsearchVersion", NextVersion);

        var interrupted = await Lab.RunAsync("Deploy", interruptAt: "in_progress");
        var finished = await Lab.MustAsync("Deploy");

        Assert.False(interrupted.Succeeded);
        Assert.Matches(@"in_progress.* KiB of .*iB", finished.Output);
        Assert.Single(await UpgradeSnapshotsAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Upgrade_ResumedDaysAfterItsFirstRestart_KeepsItsFirstSnapshot()
    {
        Lab.Set("ElasticsearchVersion", NextVersion);
        await Lab.RunAsync("Deploy", interruptAt: "rejoined and recovered");
        var first = Assert.Single(await UpgradeSnapshotsAsync());
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(2));

        await Lab.MustAsync("Deploy");

        Assert.Equal([first], await UpgradeSnapshotsAsync());
    }

    /// <summary>If a run that made no progress requested another run, the workflow would restart itself forever.</summary>
    [Fact]
    public async Task Deploy_WhoseJobTimesOut_RequestsAnotherRunOnlyAfterARestart()
    {
        // A run keeps five minutes in reserve, and needs eight more to begin a restart.
        var minJobTime = TimeSpan.FromMinutes(13);
        Lab.ConfigureRecovery("62mb");
        HashSet<bool> seenOutcomes = [];
        for (var extraSeconds = 0; seenOutcomes.Count < 2; extraSeconds += 2)
        {
            var before = await Lab.TasksAsync();
            var (end, canResume) = (Lab.Clock.Now + minJobTime + TimeSpan.FromSeconds(extraSeconds), default(bool?));
            var job =
                new RunHooks
                {
                    Variables = { [RunDeadline.JobEndVariable] = $"{end:O}" },
                    OnEnded = results => canResume = results.CanResume
                };

            var run = await Lab.RunAsync(["Deploy"], job);

            var hasRestarted = before.Except(await Lab.TasksAsync()).Any();
            Assert.Contains("Stopped, because the job times out", run.Output);
            Assert.Equal(hasRestarted, canResume);
            seenOutcomes.Add(hasRestarted);
        }
    }

    [Fact]
    public async Task Deploy_IndexWithoutAReplica_IsRefusedBeforeAnyStopAndPassesWithConsent()
    {
        await (await Lab.ClientAsync()).CreateIndexAsync("scratch", shards: 1, replicas: 0, Lab.Cancellation);
        var before = await Lab.TasksAsync();
        Lab.ConfigureRecovery("62mb");

        var refused = await Lab.FailureOfAsync("Deploy");
        Assert.Contains("indices without replicas: scratch", refused.Summary);
        Assert.Equal(before, await Lab.TasksAsync());

        await Lab.MustAsync("Deploy --skip-rules zero-replicas");
        Assert.Empty(before.Intersect(await Lab.TasksAsync()));
        Assert.False((await Lab.RunAsync("Smoke")).Succeeded);
        await Lab.MustAsync("Smoke --skip-rules zero-replicas");
    }

    /// <summary>
    /// Checks that cancelling a shard move on its target node, as a roll does, loses no shard copy and cannot cancel a primary.
    /// </summary>
    private async Task RequireThatACancelStopsOnlyTheMoveAsync()
    {
        var client = await Lab.ClientAsync();
        var before = await CopiesAsync();
        var nodes = await client.NodesAsync(Lab.Cancellation);
        var target = nodes.Single(node => before.TrueForAll(copy => copy.NodeName != node.Name));
        var source = nodes.Single(node => before.Exists(copy => copy.Primary && copy.NodeName == node.Name));
        Assert.True(await TryRelocateAsync(client));

        await client.CancelArrivalAsync(RelocatedIndex, 0, target.Id, Lab.Cancellation);
        var refusal = await Assert.ThrowsAnyAsync<ElasticsearchException>(
            () => client.CancelArrivalAsync(RelocatedIndex, 0, source.Id, Lab.Cancellation));

        Assert.Contains("shard is primary", refusal.Message);
        Assert.Equal(before, await CopiesAsync());

        async Task<List<(string? NodeName, bool Primary, ShardState State)>> CopiesAsync() =>
        [
            .. (await client.ShardsAsync(Lab.Cancellation)).Where(copy => copy.Index == RelocatedIndex)
                .Select(copy => (copy.NodeName, copy.Primary, copy.State)).Order(),
        ];
    }

    /// <summary>Starts a snapshot, and keeps relocating a primary shard until the work is done.</summary>
    /// <returns>The work's result and the snapshot's final state.</returns>
    private async Task<(T Result, string State)> WhileBusyAsync<T>(string snapshot, int seconds, Func<Task<T>> work)
    {
        await LimitSnapshotsAsync($"{await FillAsync(SnapshotIndex) / seconds}b");
        await Lab.SendAsync("PUT", $"/_snapshot/quorum/{snapshot}", $$"""{"indices":"{{SnapshotIndex}}","include_global_state":false}""");
        var client = await Lab.ClientAsync();
        await TryRelocateAsync(client);

        var workTask = work();
        var (moves, isSnapshotThrottled, isMoving) = (0, true, true);
        while (!workTask.IsCompleted)
        {
            if (isMoving) isMoving = !await TryLiftRecoveryLimitAsync(client);
            if (isMoving && await TryRelocateAsync(client)) moves++;
            if (isSnapshotThrottled) isSnapshotThrottled = !await TryLiftSnapshotLimitAsync(snapshot, client);
            await Lab.PauseAsync();
        }

        var result = await workTask;
        Assert.True(moves > 0, "no move began while the slots restarted");
        var state = (await client.SnapshotsAsync("quorum", snapshot, Lab.Cancellation)).Single().State;
        await Lab.SendAsync("DELETE", $"/_snapshot/quorum/{snapshot}");
        await Lab.SendAsync("DELETE", $"/{SnapshotIndex}");
        return (result, state);
    }

    /// <summary>
    /// Removes the recovery rate limit when the post-roll snapshot starts. Elasticsearch cannot snapshot a relocating primary, so the
    /// snapshot would otherwise wait for the slow move.
    /// </summary>
    /// <returns>False until the post-roll snapshot has started.</returns>
    private async Task<bool> TryLiftRecoveryLimitAsync(ElasticsearchClient client)
    {
        try
        {
            var running = await client.RunningSnapshotsAsync(Lab.Cancellation);
            if (!running.Any(each => each.Name.StartsWith("quorum-after-roll-", StringComparison.Ordinal))) return false;

            await SetAsync(RecoveryRate, null);
            return true;
        }
        catch (ElasticsearchException)
        {
            // The queried node has just stopped.
            return false;
        }
    }

    /// <summary>
    /// Removes the snapshot rate limit when the given snapshot finishes. Otherwise, the full snapshot that replaces an interrupted snapshot
    /// would take half an hour.
    /// </summary>
    /// <returns>False while the snapshot runs.</returns>
    private async Task<bool> TryLiftSnapshotLimitAsync(string snapshot, ElasticsearchClient client)
    {
        try
        {
            if (await client.SnapshotsAsync("quorum", snapshot, Lab.Cancellation) is not [{ State: not "IN_PROGRESS" }]) return false;

            await LimitSnapshotsAsync(null);
            return true;
        }
        catch (ElasticsearchException)
        {
            // The queried node has just stopped.
            return false;
        }
    }

    /// <returns>True if the primary has started moving to the slot that has no copy of the shard.</returns>
    private async Task<bool> TryRelocateAsync(ElasticsearchClient client)
    {
        try
        {
            var copies = (await client.ShardsAsync(Lab.Cancellation)).Where(copy => copy.Index == RelocatedIndex).ToList();
            var freeNode = (await client.NodesAsync(Lab.Cancellation))
                .FirstOrDefault(node => copies.All(copy => copy.NodeName != node.Name));
            if (freeNode is null || copies.Any(copy => copy.State != ShardState.Started)) return false;

            var move = new JsonObject
            {
                ["index"] = RelocatedIndex,
                ["shard"] = 0,
                ["from_node"] = copies.Single(copy => copy.Primary).NodeName,
                ["to_node"] = freeNode.Name,
            };
            await Lab.SendAsync("POST", "/_cluster/reroute?metric=none", $$"""{"commands":[{"move":{{move.ToJsonString()}}}]}""");
            return true;
        }
        catch (ElasticsearchException)
        {
            // The queried node, or the move's source or target node, has just stopped.
            return false;
        }
    }

    /// <returns>The size in bytes of the index's only shard, whose random data does not compress.</returns>
    private async Task<long> FillAsync(string index)
    {
        const string definition = """{"settings":{"number_of_shards":1,"number_of_replicas":1},"mappings":{"dynamic":false}}""";
        await Lab.SendAsync("PUT", $"/{index}", definition);
        await Lab.SendAsync("GET", $"/_cluster/health/{index}?wait_for_status=green");
        var client = await Lab.ClientAsync();
        var (random, noise) = (new Random(1), new byte[DocumentBytes]);
        for (var number = 0; number < Documents; number++)
        {
            random.NextBytes(noise);
            await client.CreateDocumentAsync(index, $"{number}", $$"""{"noise":"{{Convert.ToBase64String(noise)}}"}""", Lab.Cancellation);
        }

        await client.RefreshAsync(index, Lab.Cancellation);
        await Lab.SendAsync("POST", $"/{index}/_flush");
        return (long)Documents * DocumentBytes * 4 / 3;
    }

    private Task<string> SetAsync(string setting, string? value) =>
        Lab.SendAsync("PUT", "/_cluster/settings", new JsonObject { ["persistent"] = new JsonObject { [setting] = value } }.ToJsonString());

    private async Task LimitSnapshotsAsync(string? rate)
    {
        var repository = (await Lab.GetAsync("/_snapshot/quorum"))["quorum"]!;
        var settings = new JsonObject { ["location"] = $"{repository["settings"]!["location"]}" };
        if (rate is not null) settings["max_snapshot_bytes_per_sec"] = rate;

        await Lab.SendAsync("PUT", "/_snapshot/quorum", new JsonObject { ["type"] = "fs", ["settings"] = settings }.ToJsonString());
    }

    private async Task<List<string>> UpgradeSnapshotsAsync()
    {
        var all = await (await Lab.ClientAsync()).SnapshotsAsync("quorum", Lab.Cancellation);
        return [.. all.Select(each => each.Snapshot).Where(name => name.StartsWith("quorum-before-", StringComparison.Ordinal))];
    }
}
