using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments.Points;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Operations.Moving;
using Quorum.Operations.Restore;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Roll;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore;

public sealed class IndexGuardTests : GuardScenario
{
    [Fact]
    public async Task Upgrade_ReusesItsOwnSnapshot_IfThatIsRecentOrTheUpgradeHasBegun()
    {
        Assert.False(await ReusesSnapshotAsync("8.17.3"));
        Assert.True(await ReusesSnapshotAsync("8.17.3"));
        Assert.False(await ReusesSnapshotAsync("8.17.4"));

        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var snapshots = await cluster.SnapshotsAsync(ClusterUse.Deploy, Lab.Cancellation);
        var dayLaterClock = new StoppedClock((await snapshots.NewestHeadAsync(Lab.Cancellation))!.Ended!.Value.AddDays(1));
        using var late = new StageContext(Context.Settings with { ElasticsearchVersion = "8.17.4" }, dayLaterClock);
        Assert.DoesNotContain(
            "upgrade began",
            (await new UpgradeSnapshot(late, cluster).TakeAsync(Lab.SilentProgress, Lab.Cancellation))[0].Value);

        await BeginUpgradeAsync(cluster, "8.17.3");
        using var resumed = new StageContext(Context.Settings with { ElasticsearchVersion = "8.17.3" }, dayLaterClock);
        Assert.Contains(
            "upgrade began",
            (await new UpgradeSnapshot(resumed, cluster).TakeAsync(Lab.SilentProgress, Lab.Cancellation))[0].Value);

        await BeginUpgradeAsync(cluster, "8.17.5");
        Assert.False(await ReusesSnapshotAsync("8.17.5"));

        async Task<bool> ReusesSnapshotAsync(string version)
        {
            var context = ContextOf(Context.Settings with { ElasticsearchVersion = version });
            var snapshot = new UpgradeSnapshot(context, await context.FindClusterAsync(Lab.Cancellation));
            return (await snapshot.TakeAsync(Lab.SilentProgress, Lab.Cancellation))[0].Value.Contains("when this upgrade began");
        }
    }

    [Fact]
    public async Task RestoredIndex_IsRecordedBeforeItLosesItsPolicy()
    {
        await Lab.SendAsync("PUT", "/_ilm/policy/short", """{"policy":{"phases":{"delete":{"min_age":"30m","actions":{"delete":{}}}}}}""");
        var client = await Lab.ClientAsync();

        var baselineWrites = await CountWritesAsync("plain", LifecycleHold.MarkOnlySettings(LifecycleMark.Blank));

        Assert.True(await CountWritesAsync("expiring", LifecycleHold.MarkOnlySettings(new() { Policy = "short" })) > baselineWrites);

        async Task<int> CountWritesAsync(string index, JsonObject settings)
        {
            await Lab.SendAsync("PUT", $"/{index}", new JsonObject { ["settings"] = settings }.ToJsonString());
            var runner = new Runner();
            await runner.RunAsync(new RestoredLifecycles(NewRun(), client).ResumePoliciesAsync);
            return runner.Writes.Count;
        }
    }

    [Fact]
    public async Task Restore_ReplacesShrunkIndicesOnlyWithTypedConsentToEach()
    {
        const string first = "shrink-ab12-logs-1", second = "shrink-ab12-logs-2";
        const string restore = $"RestoreData --restore-from old/ --restore-indices logs-* --restore-replace --confirm {Lab.ClusterName}";
        var client = await Lab.ClientAsync();
        foreach (var index in (string[])[first, second, "logs-3"]) await client.CreateIndexAsync(index, 1, 1, Lab.Cancellation);
        await SaveAsOldClusterAsync();
        Lab.Copy.Write("cluster/users.json", "a restore of indices does not read this file");

        Assert.Contains("which ILM created", (await Lab.RunAsync($"{restore} --allow {first}")).Output);
        Lab.SetInfraOption("allow", $"{first},{second}");
        Assert.Contains("which ILM created", (await Lab.RunAsync(restore)).Output);
        Lab.SetInfraOption("allow", null);
        await Lab.MustAsync($"{restore} --allow {first}+{second}");
    }

    [Fact]
    public async Task Restore_ReplacesTheOtherIndicesIfOneIsDeletedAfterThePlan()
    {
        var client = await Lab.ClientAsync();
        foreach (var index in (string[])["logs-1", "logs-2"]) await client.CreateIndexAsync(index, 1, 1, Lab.Cancellation);
        await SaveAsOldClusterAsync();
        await Lab.SendAsync("PUT", "/logs-2/_doc/later?refresh=true", "{}");
        const string restore = $"RestoreData --restore-from old/ --restore-indices logs-* --restore-replace --confirm {Lab.ClusterName}";

        var run = await Lab.RunAsync(PrintedAdvice.SplitArguments(restore), new() { OnOutput = DeleteTheFirstIndex });

        Assert.True(run.Succeeded, run.Output);
        Assert.Equal(0, await client.CountAsync("logs-2", Lab.Cancellation));

        void DeleteTheFirstIndex(string printed)
        {
            if (!printed.Contains("with all their documents", StringComparison.Ordinal)) return;

            var model = Lab.World.Get<SimulatedNodes>().Model;
            Lab.World.Do(() => model.DeleteIndex(model.Cluster!.Master!, "logs-1"));
        }
    }

    [Fact]
    public async Task Move_BringsAnIndexWithItsPolicy_OnlyInALastRoundWithoutTheOldCluster()
    {
        await Lab.SendAsync("PUT", "/_ilm/policy/kept", """{"policy":{"phases":{"hot":{"actions":{}}}}}""");
        await Lab.SendAsync("PUT", "/books", """{"settings":{"index.lifecycle.name":"kept"}}""");
        await SaveAsOldClusterAsync();
        var client = await Lab.ClientAsync();
        var source = new RestoreSource("old/", Context.Settings, "--restore-from");
        var books = await client.DescribeIndicesAsync(["books"], Lab.Cancellation);
        var noShards = Array.Empty<ShardStatistics>().ToLookup(shard => shard.Index);

        Assert.False(await HasPolicyAsync(isLast: false, old: null));
        Assert.False(await HasPolicyAsync(isLast: true, new(books, noShards)));
        Assert.True(await HasPolicyAsync(isLast: true, old: null));

        async Task<bool> HasPolicyAsync(bool isLast, OldState? old)
        {
            await client.DeleteIndexAsync("books", Lab.Cancellation);
            await client.PutRepositoryAsync(source.Repository.Name, "fs", source.Repository.Settings, Lab.Cancellation);
            var request = new MoveRequest("old/", ["books"], [], null, null, isLast);
            var target = await RestoreSite.ReadAsync(client, Lab.Cancellation);
            var plan = new MovePlan(request, source.Key, new("saved", "SUCCESS", ["books"]), target, noShards) { OldCluster = old };
            var moved = new MovedIndices(client, source, request, new(client, Lab.Clock, Lab.SilentProgress), Lab.Cancellation);
            Assert.Empty(await moved.RestoreAsync(plan, Lab.SilentProgress));
            return (await client.DefinitionOfAsync("books", Lab.Cancellation))[IlmSettings.PolicySetting] == "kept";
        }
    }

    [Fact]
    public async Task Move_ThatIsGivenUp_DeletesOnlyTheSelectedCopies()
    {
        var client = await Lab.ClientAsync();
        foreach (var index in (string[])["books-copied", "books-own", "films"]) await client.CreateIndexAsync(index, 1, 1, default);
        var source = new RestoreSource("old/", Context.Settings with { Cloud = CloudKind.Aws }, "--restore-from");
        var moveMarkSettings = new JsonObject
        {
            [MoveMark.Setting] = $"{new MoveMark(source.Key, 0, false)}",
            [MoveMark.BlockSetting] = "true"
        };
        await client.ChangeSettingsOfAsync(["books-copied", "films"], moveMarkSettings, Lab.Cancellation);
        var request = MoveRequest.Read(null, "books-*", null, null, null, isFinalRound: false, UnfinishedMove.Delete);
        var moved = new MovedIndices(client, source, request, new(client, Lab.Clock, Lab.SilentProgress), Lab.Cancellation);
        Assert.Equal(1, await moved.CountUnfinishedAsync());

        await new MoveAbandonment(NewRun(), client, request).RunAsync(Lab.ClusterName);

        Assert.Equal(["books-own", "films"], (await client.NamesInUseAsync(Lab.Cancellation)).Where(RestoreSelection.IsUserData).Order());
    }

    [Fact]
    public async Task Restore_WhileAllocationIsOff_IsRefusedOnlyIfItNeedsShards()
    {
        var request = new RestoreRequest(null, [], [RestoreRequest.Security], "", null);
        var session = await RestoreSession.ConnectAsync(NewRun(), await Context.FindClusterAsync(Lab.Cancellation), request);
        var target = await RestoreSite.ReadAsync(session.Client, Lab.Cancellation);
        var snapshot = new SnapshotContent("any", "SUCCESS", []) { IncludeGlobalState = true, FeatureStates = [new("security", [])] };
        await PreviewAsync(RestoreRequest.Security);

        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.enable":"none"}}""");

        await PreviewAsync(RestoreRequest.GlobalState);
        await Assert.ThrowsAsync<StageException>(() => PreviewAsync(RestoreRequest.Security));

        Task PreviewAsync(string feature) =>
            new StateRestore(session).PreviewAsync(new(request with { Features = [feature] }, snapshot, target));
    }

    private async Task BeginUpgradeAsync(ProvisionedCluster cluster, string version)
    {
        var currentRevisions = await new RevisionStore(cluster).ReadCurrentAsync(Lab.Cancellation);
        var next = currentRevisions["es-c1"].WithLabel(TaskDefinitionSpec.VersionLabel, version).Definition;
        var registered = await Context.Aws.Ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = next.Family,
            NetworkMode = next.NetworkMode,
            ExecutionRoleArn = next.ExecutionRoleArn,
            Volumes = next.Volumes,
            ContainerDefinitions = next.ContainerDefinitions,
        });
        var arn = registered.TaskDefinition.TaskDefinitionArn;
        await Context.Aws.Ecs.UpdateServiceAsync(new() { Cluster = Lab.Settings.EcsClusterName, Service = "es-c1", TaskDefinition = arn });
    }

    private async Task SaveAsOldClusterAsync()
    {
        var repository = new { type = "fs", settings = new { location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/old" } };
        await Lab.SendAsync("GET", "/_cluster/health?wait_for_status=green");
        await Lab.SendAsync("PUT", "/_snapshot/old", JsonSerializer.Serialize(repository));
        await Lab.SendAsync("PUT", "/_snapshot/old/saved?wait_for_completion=true");
        await Lab.SendAsync("DELETE", "/_snapshot/old");
    }

    private sealed record StoppedClock(DateTimeOffset Now) : IClock
    {
        public Task Delay(TimeSpan time, CancellationToken cancellation) => Task.CompletedTask;
    }
}
