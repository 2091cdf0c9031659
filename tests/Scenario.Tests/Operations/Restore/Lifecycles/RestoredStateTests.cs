using Quorum.LocalCloud.Elasticsearch;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Restore.Lifecycles;

/// <summary>An older global state deletes no live index, and takes no node out of service.</summary>
public sealed class RestoredStateTests : LifecycleScenario
{
    private const string Restore = "RestoreData --restore-features global-state";

    internal override Shape Shape => WithIlmSkipSupport;

    [Fact]
    public async Task OlderRetention_ThatTheFolderCorrects_DeletesNothingAndIlmRunsAgain()
    {
        await RaiseRetentionAfterASnapshotAsync("declared-audit");
        Lab.Copy.Write("cluster/ilm/declared-audit.json", Ilm.Policy(Ilm.DeletePhase("90d")));

        await new SlowRestore(Lab).RunAsync(Restore);
        await Ilm.WaitForThreePollsAsync();

        Assert.Equal(Ilm.Documents, await Lab.CountAsync("declared-audit*"));
        Assert.DoesNotContain("ILM", (await Lab.MustAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task OlderRetention_OutsideTheFolder_KeepsIlmStoppedUntilSomebodyStartsIt()
    {
        await RaiseRetentionAfterASnapshotAsync("trail");
        var snapshot = (await Lab.SnapshotNamesAsync("quorum"))[^1];

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("trail (delete.min_age 90d → 7d)", run.Output);
        Assert.Matches("ILM is stopped.*trail .delete.min_age 90d → 7d", (await Lab.MustAsync(Restore)).Output);
        await Lab.MustAsync("RestoreData --restore-indices spare --restore-prefix copy-");
        await Lab.SendAsync("DELETE", "/spare");
        Lab.CopySnapshots("earlier");
        await Lab.MustAsync($"MoveIn --move-from earlier/ --move-snapshot {snapshot} --move-indices spare --move-last");
        Assert.Equal("STOPPED", await Ilm.ModeAsync());
        Assert.DoesNotContain("RUNNING", await Lab.SendAsync("GET", "/_cluster/settings"));

        var status = await Lab.MustAsync("Status");
        Assert.Matches("warning: ILM is stopped.*trail .delete.min_age 90d → 7d", status.Output);
        Assert.DoesNotContain("finish it with", status.Output);
        await Ilm.PutPolicyAsync("trail", Ilm.DeletePhase("90d"));
        await Lab.RunPrintedAsync(status, "/_ilm/start");
        await Ilm.WaitForThreePollsAsync();
        Assert.Equal(Ilm.Documents, await Lab.CountAsync("trail"));
        Assert.DoesNotContain("ILM", (await Lab.MustAsync("Status")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task KilledRestore_With200Policies_NamesOnlyTheShortenedOneAfterOtherRestores()
    {
        // These indices were already about to expire, which only the record of their former retentions can tell.
        for (var number = 1; number < 200; number++)
        {
            var name = $"a-policy-with-a-rather-long-name-{number}";
            await Ilm.PutPolicyAsync(name, Ilm.DeletePhase("59m"));
            await Lab.SendAsync("PUT", $"/brief-{number}", $$"""{"settings":{"lifecycle.name":"{{name}}","number_of_replicas":0} }""");
        }

        await RaiseRetentionAfterASnapshotAsync("trail");
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await Lab.MustAsync("RestoreData --restore-indices spare --restore-prefix copy-");

        var run = await Lab.RunAsync(Restore);

        Assert.Contains("trail (delete.min_age 90d → 7d)", run.Output);
        Assert.DoesNotContain("rather-long-name", run.Output);
        Assert.Equal(("STOPPED", Ilm.Documents), (await Ilm.ModeAsync(), await Lab.CountAsync("trail")));
    }

    [Fact]
    public async Task KilledRestore_FollowedByOneOfAnotherSnapshot_IsJudgedByTheFirstRetentions()
    {
        await RaiseRetentionAfterASnapshotAsync("trail");
        var snapshot = (await Lab.SnapshotNamesAsync("quorum"))[^1];
        await Lab.KillAfterTheRestoreRequestAsync(Restore);

        var run = await Lab.RunAsync($"{Restore} --restore-snapshot {snapshot}");

        Assert.Contains("trail (delete.min_age 90d → 7d)", run.Output);
        Assert.Equal("STOPPED", await Ilm.ModeAsync());
    }

    [Fact]
    public async Task OlderRetention_ThatDeletesNothingYet_AlsoKeepsIlmStopped()
    {
        await RaiseRetentionAfterASnapshotAsync("trail", ageDays: 3);

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("trail (delete.min_age 90d → 7d)", run.Output);
        await Lab.UntilAsync(async () => await Ilm.ModeAsync() == "STOPPED");
    }

    [Fact]
    public async Task OlderPolicy_ThatOnlyLacksTheWaitForASnapshot_AlsoKeepsIlmStopped()
    {
        await SnapshotLongRetentionAsync(today: "365d", declared: null);
        const string actions = """{"wait_for_snapshot":{"policy":"quorum-nightly"},"delete":{}}""";
        await Ilm.PutPolicyAsync("trail", $$""" "delete":{"min_age":"365d","actions":{{actions}} } """);

        var run = await Lab.RunAsync(Restore);

        Assert.False(run.Succeeded, run.Output);
        Assert.Contains("delete.wait_for_snapshot.policy quorum-nightly → (none)", run.Output);
        await Lab.UntilAsync(async () => await Ilm.ModeAsync() == "STOPPED");
    }

    [Fact]
    public async Task Index_CreatedDuringTheRestore_DoesNotKeepIlmStopped()
    {
        await Ilm.PutPolicyAsync("trail", Ilm.DeletePhase("7d"));
        await Lab.CreateIndexAsync("spare");
        await Lab.MustAsync("Snapshot");
        await Lab.KillAfterTheRestoreRequestAsync(Restore);
        await Lab.SendAsync("PUT", "/trail", """{"settings":{"lifecycle.name":"trail"}}""");

        await Lab.MustAsync(Restore);

        Assert.Equal("RUNNING", await Ilm.ModeAsync());
    }

    [Theory]
    [InlineData("7.17.29", "start", "stop", "STOPPED")]
    [InlineData("7.17.29", "stop", "start", "RUNNING")]
    [InlineData(Lab.DefaultVersion, "start", "stop", "STOPPED")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public static async Task IlmMode_OfTheSnapshot_IsNotInherited(string version, string saved, string live, string mode)
    {
        await using var lab = await Lab.OpenAsync(Shape.Deployed.With(("ElasticsearchVersion", version)));
        await lab.SendAsync("POST", $"/_ilm/{saved}");
        await lab.MustAsync("Snapshot");
        await lab.SendAsync("POST", $"/_ilm/{live}");

        var plan = await lab.MustAsync($"{Restore} --dry-run");
        await lab.MustAsync(Restore);
        await lab.PauseAsync();

        Assert.Equal(mode, await new Ilm(lab).ModeAsync());
        Assert.Equal(version.StartsWith('7'), plan.Output.Contains("also restores whether ILM runs"));
    }

    [Fact]
    public async Task DefaultRetention_OfDataStreams_IsNotReplacedByAnOlderOne()
    {
        await SetDefaultRetentionAsync("7d");
        await Lab.MustAsync("Snapshot");
        await SetDefaultRetentionAsync("90d");

        await Lab.MustAsync(Restore);

        Assert.Contains("90d", await Lab.SendAsync("GET", "/_cluster/settings"));

        Task SetDefaultRetentionAsync(string retention) => Lab.SendAsync(
            "PUT", "/_cluster/settings", $$$"""{"persistent":{"data_streams.lifecycle.retention.default":"{{{retention}}}"}}""");
    }

    [Fact]
    public async Task ReadOnlyBlock_OfTheSnapshot_IsNotRestored()
    {
        await SnapshotUnderABlockAsync();

        await Lab.MustAsync($"{Restore} --restore-snapshot blocked");

        Assert.DoesNotContain("read_only", await Lab.SendAsync("GET", "/_cluster/settings"));
        await Ilm.WriteAsync("after-the-block", 1);
    }

    [Theory]
    [InlineData("discovery.zen.publish_timeout")]
    [InlineData("archived.discovery.zen.publish_timeout")]
    public async Task Setting_ThatOnlyAnOlderVersionKnows_IsRemovedAndBlocksNoUpdate(string setting)
    {
        var settings = Lab.World.Get<SimulatedNodes>().Model.Cluster!.Persistent;
        Lab.World.Do(() => settings[setting] = "30s");
        await Lab.MustAsync("Snapshot");
        Lab.World.Do(() => settings.Remove(setting));

        await Lab.MustAsync(Restore);

        Assert.DoesNotContain("zen", await Lab.SendAsync("GET", "/_cluster/settings"));
        Assert.Equal("RUNNING", await Ilm.ModeAsync());
    }

    [Theory]
    [InlineData("")]
    [InlineData(Restore)]
    [InlineData($"{Restore} --restore-snapshot quorum-manual")]
    public async Task DeclaredRetention_ThatWasInEffectBeforeTheRestore_NeedsNoConfirmation(string killedCommand)
    {
        await SnapshotLongRetentionAsync(today: "7d", declared: "7d");
        if (killedCommand != "") await Lab.KillAfterTheRestoreRequestAsync(killedCommand);

        await Lab.MustAsync(Restore);

        Assert.Contains("7d", await Lab.SendAsync("GET", "/_ilm/policy/trail"));
    }

    [Fact]
    public async Task DeclaredRetention_ShorterThanBeforeTheRestore_IsSkippedUntilADeploymentNamesIt()
    {
        await SnapshotLongRetentionAsync(today: "90d", declared: "6d");

        var run = await Lab.RunAsync($"{Restore} --confirm {Lab.ClusterName}");

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches("(?s)cluster/ was applied without lifecycle policy trail.*6d", run.Output);
        Assert.Contains("365d", await Lab.SendAsync("GET", "/_ilm/policy/trail"));
        Assert.Equal("RUNNING", await Ilm.ModeAsync());
        await Lab.RunPrintedAsync(run, "Deploy --allow ilm-trail-");
        Assert.Contains("6d", await Lab.SendAsync("GET", "/_ilm/policy/trail"));
    }

    [Fact]
    public async Task ShutdownRecords_SavedDuringARoll_DoNotReturn()
    {
        var nodes = (await Lab.GetAsync("/_nodes"))["nodes"]!.AsObject().Select(node => node.Key).ToList();
        foreach (var node in nodes[..2]) await Lab.SendAsync("PUT", $"/_nodes/{node}/shutdown", """{"type":"restart","reason":"a roll"}""");
        await Lab.MustAsync("Snapshot");
        await Lab.SendAsync("DELETE", $"/_nodes/{nodes[0]}/shutdown");

        await Lab.MustAsync(Restore);

        var records = (await Lab.GetAsync("/_nodes/shutdown"))["nodes"]!.AsArray();
        Assert.Equal([nodes[1]], records.Select(record => $"{record!["node_id"]}"));
    }

    private async Task SnapshotLongRetentionAsync(string today, string? declared)
    {
        await Ilm.PutPolicyAsync("trail", Ilm.DeletePhase("365d"));
        await Lab.SendAsync("PUT", "/trail", """{"settings":{"lifecycle.name":"trail"}}""");
        await Lab.MustAsync("Snapshot");
        await Ilm.PutPolicyAsync("trail", Ilm.DeletePhase(today));
        if (declared is not null) Lab.Copy.Write("cluster/ilm/trail.json", Ilm.Policy(Ilm.DeletePhase(declared)));
    }

    /// <summary>Creates an index and a policy of the same name. The snapshot has 7 days as the retention, and the cluster has 90.</summary>
    private async Task SnapshotUnderABlockAsync()
    {
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.blocks.read_only":true}}""");
        await Lab.SendAsync("PUT", "/_snapshot/quorum/blocked?wait_for_completion=true", """{"include_global_state":true}""");
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.blocks.read_only":null}}""");
    }

    private async Task RaiseRetentionAfterASnapshotAsync(string name, int ageDays = 30)
    {
        await Ilm.PollOftenAsync();
        await Ilm.PutPolicyAsync(name, Ilm.DeletePhase("7d"));
        await Lab.CreateIndexAsync("spare");
        await Lab.MustAsync("Snapshot");
        await Ilm.PutPolicyAsync(name, Ilm.DeletePhase("90d"));

        var origin = Lab.Clock.Now.AddDays(-ageDays).ToUnixTimeMilliseconds();
        var settings = $$"""{"settings":{"lifecycle.name":"{{name}}","lifecycle.origination_date":{{origin}} } }""";
        await Lab.SendAsync("PUT", $"/{name}", settings);
        await Ilm.WriteAsync(name, Ilm.Documents);
    }
}
