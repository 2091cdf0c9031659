using System.Text.Json;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running.Unfinished;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Declarations.Indices;
using Quorum.Features.History;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Lifecycles;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Operations.Restore;
using Quorum.Operations.Restore.Lifecycles;
using Quorum.Operations.Restore.Steps;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Operations.Restore;

public sealed class RestoreStepGuardTests : GuardScenario
{
    private const string Confirm = $"--confirm {Lab.ClusterName}", ShrunkIndex = "shrink-ab12-logs-1";

    private static readonly RestoreRequest SecurityRequest = RestoreRequest.Read(features: RestoreRequest.Security);

    [Fact]
    public async Task Restore_ThatWasInterrupted_KeepsItsSnapshotOnlyWhileItsRecordApplies()
    {
        await Lab.CreateSecurityIndexAsync();
        await Lab.CreateIndexAsync("books");
        await SnapshotAsync("first");
        var cutoff = Lab.Clock.Now.ToUnixTimeMilliseconds();
        await SnapshotAsync("second");
        var record = new RestoreRecord("", "first", [], Undo: null, HasState: true);
        var books = RestoreRequest.Read(indices: "books");
        var fullRestore = RestoreRequest.Read();

        Assert.True((await ResumeAsync(books with { ReplacesExisting = true }, record)).Replaced.IsEmpty);
        await Lab.SendAsync("DELETE", "/books");
        Assert.EndsWith("from second", $"{await ResumeAsync(books, record)}");
        Assert.EndsWith("from first", $"{await ResumeAsync(fullRestore, record)}");
        Assert.EndsWith("from first", $"{await ResumeAsync(fullRestore, record with { SnapshotsUntil = cutoff })}");
        Assert.EndsWith("from second", $"{await ResumeAsync(fullRestore, record with { Snapshot = "deleted" })}");
        Assert.EndsWith("from second", $"{await ResumeAsync(SecurityRequest, record, Lab.SecurityIndex)}");

        async Task<RestorePlans> ResumeAsync(RestoreRequest request, RestoreRecord saved, params string[] lost)
        {
            await SaveRecordAsync(request, saved);
            var session = await ConnectAsync(request);
            var target = await RestoreSite.ReadAsync(session.Client, Lab.Cancellation);
            target = target with { LostShardsByIndex = lost.ToDictionary(index => index, _ => new int[1]) };
            return await new RestorePlanner(session).PlanAsync(request, target, UnwrittenIndices.None);
        }
    }

    [Fact]
    public async Task Restore_WithARecordOrAHeldIndex_LeavesWork()
    {
        var restoreBooks = new RestoreDataCommand(null, "books", null, null, null);
        var restoreSecurity = new RestoreDataCommand(null, null, "security", null, null);
        await SaveRecordAsync(SecurityRequest, new("", "any", [], Undo: null));
        Assert.True(await restoreSecurity.LeavesUnfinishedWorkAsync(NewRun(), new IOException()));
        Assert.False(await restoreBooks.LeavesUnfinishedWorkAsync(NewRun(), new IOException()));

        var settings = LifecycleHold.MarkOnlySettings(LifecycleMark.Blank);
        await Lab.SendAsync("PUT", "/held", JsonSerializer.Serialize(new { settings }));
        var run = NewRun() with
        {
            Work = new(Context.UnfinishedWorkStore, new("RestoreData", "ada", Lab.Clock.Now), [], _ => WorkHandling.LeavesUnfinished)
        };
        await Assert.ThrowsAsync<StageException>(() => restoreBooks.RunAsync(run));

        Assert.True(await restoreBooks.LeavesUnfinishedWorkAsync(NewRun(), new IOException()));
    }

    [Fact]
    [FromNothing]
    public void Restore_WhoseRequestGotNoResponse_KeepsIlmOnHold()
    {
        var record = new WorkRecord("RestoreData", "ada", Lab.Clock.Now);
        var run = NewRun() with { Work = new(Context.UnfinishedWorkStore, record, [record], _ => WorkHandling.Resumes) };
        var cause = new ElasticsearchException("restore", new("http://node.test"), null, ElasticsearchException.TypeNoAnswer, "cut off");

        Assert.False(RestoredLifecycles.MayResumeIlmAfter(run, new("stopped", "repeat", cause)));
    }

    [Fact]
    public async Task Repair_OfLostShards_NeedsConsentAndReportsWhatItSkipped()
    {
        await Lab.FillAsync(ShrunkIndex, documents: 1, replicas: 0);
        await Lab.CreateIndexAsync("books");
        await SnapshotAsync("saved");
        await Lab.SendAsync("DELETE", "/books");
        await Lab.FillAsync("unsaved", documents: 1, replicas: 0);
        await Lab.LoseVolumesAsync(await Lab.PrimarySlotAsync(ShrunkIndex));
        await Lab.UntilShardsSettleAsync();

        Assert.Contains("needs your confirmation", await RestoreOutputAsync($"--restore-indices {ShrunkIndex}"));
        Assert.Contains("which ILM created", await RestoreOutputAsync($"--restore-indices books+logs-* {Confirm}"));
        Assert.Contains("were not repaired: unsaved", await RestoreOutputAsync($"--restore-indices books+unsaved {Confirm}"));
        await Lab.MustAsync($"RestoreData --restore-indices {ShrunkIndex} {Confirm}");
        Assert.DoesNotContain("quorum_restore", await Lab.SendAsync("GET", $"/{ShrunkIndex}/_settings"));
    }

    [Fact]
    public async Task Restore_FromAnotherCluster_NeedsAFallbackLoginOrAConfirmation()
    {
        const string replace = "--restore-from old/ --restore-indices events --restore-replace";
        const string template = """{"index_patterns":["events"],"data_stream":{},"template":{"lifecycle":{"data_retention":"30m"}}}""";
        await Lab.CreateSecurityIndexAsync();
        await Lab.SendAsync("PUT", "/_index_template/events", template);
        await Lab.SendAsync("PUT", "/_data_stream/events");
        await Lab.SendAsync("POST", "/events/_rollover");
        await Lab.CreateIndexAsync("partial-logs");
        await SaveAsOldClusterAsync();
        await Lab.SendAsync("DELETE", "/partial-logs");
        await Secrets.DeleteAsync(RescueLogin.PasswordParameter(Names, 1), Lab.Cancellation);

        Assert.Contains("could lock everybody out", await RestoreOutputAsync("--restore-from old/ --restore-features security"));
        Assert.Contains("would be deleted first", await RestoreOutputAsync(replace));
        Assert.Contains("retention of events count from now", await RestoreOutputAsync($"{replace} {Confirm}"));
        Assert.Contains("mounted searchable snapshot", await RestoreOutputAsync("--restore-from old/ --restore-indices partial-logs"));
    }

    [Fact]
    public async Task Restore_ThatLosesKibanasToken_IsRefusedOnlyThroughRunCommand()
    {
        await SaveAsOldClusterAsync();
        var foreignRequest = SecurityRequest with { From = "old/" };
        var target = await RestoreSite.ReadAsync(await Lab.ClientAsync(), Lab.Cancellation);

        await PreviewAsync(SecurityRequest, usesRunCommand: true, hasKibana: true);
        await PreviewAsync(foreignRequest, usesRunCommand: true, hasKibana: false);
        await PreviewAsync(foreignRequest, usesRunCommand: false, hasKibana: true);
        var refusal = await Assert.ThrowsAsync<StageException>(() => PreviewAsync(foreignRequest, usesRunCommand: true, hasKibana: true));

        Assert.Contains("new service token", refusal.Message);

        async Task PreviewAsync(RestoreRequest request, bool usesRunCommand, bool hasKibana)
        {
            using var runCommand = usesRunCommand ? new AddedHandler(() => new FakeRunCommandHandler()) : null;
            var session = await ConnectAsync(request, hasKibana);
            await new StateRestore(session).PreviewAsync(new(request, SnapshotOf(RestoreRequest.Security), target));
        }
    }

    [Theory]
    [InlineData("kibana", false)]
    [InlineData("other", true)]
    public async Task Kibana_BeforeItsIndicesAreReplaced_IsCheckedToHaveStopped(string feature, bool hasPlaceholders)
    {
        var request = RestoreRequest.Read(features: feature);
        var session = await ConnectAsync(request, hasKibana: true);
        var target = await RestoreSite.ReadAsync(session.Client, Lab.Cancellation);
        var plan = new RestorePlan(request, SnapshotOf(feature), target with { Placeholders = hasPlaceholders ? [".alerts"] : [] });
        Invocation.Current = new(Lab.Profile, [], []);
        Lab.Conditions.Exchanges = [];
        var runner = new Runner(diesAtWrite: 0);

        await runner.RunAsync(() => new StateRestore(session).RunAsync(plan, new("", "any", [], Undo: null)));

        Assert.Contains(Lab.Conditions.Exchanges, exchange => exchange.Call.Contains("DescribeServices"));
    }

    [Fact]
    public async Task Restore_OfSecurity_KeepsNewerRolesAndAppliesNoFolderThatRemovesALogin()
    {
        const string role = "/_security/role/newer";
        var passwordName = Names.UserPassword("elastic-of-snapshot");
        await Lab.CreateSecurityIndexAsync();
        await SnapshotAsync("saved");
        await Lab.SendAsync("PUT", role, """{"cluster":["monitor"],"metadata":{"managed_by":"quorum"}}""");
        await Secrets.WriteSecretAsync(passwordName, "an old password", overwrite: true, Lab.Cancellation);
        Lab.Copy.Write("cluster/users.json", """{"ada":{"read":["a"]}}""");
        await Lab.OnClusterAsync((context, cluster) => new DeclarationsDeployer(context, context.Desired.Declared)
            .ApplyLoginsAsync(cluster, _ => Task.CompletedTask, Lab.SilentProgress, Lab.Cancellation, _ => true));
        Lab.Copy.Write("cluster/users.json", "{}");
        var step = new DeploymentStep(StepKind.Definitions, StepState.Applied) { Part = new(From: new('a', 40)) };
        await Context.Deployed.RecordAsync(step, Lab.Cancellation);

        Assert.Contains("cluster/ was not applied", await RestoreOutputAsync("--restore-features security"));
        Assert.Contains("monitor", await Lab.SendAsync("GET", role));
        Assert.Null(await Lab.OnClusterAsync(cluster => cluster.Secrets.Store.ReadAsync(passwordName, Lab.Cancellation)));
    }

    [Fact]
    public async Task Copy_FromTheOwnRepository_KeepsItsReplicasAndStopsNoIlm()
    {
        await Lab.SendAsync("PUT", "/books", """{"settings":{"index.number_of_replicas":3}}""");
        await SnapshotAsync("saved");
        var runner = new Runner();

        await runner.RunAsync(() => Lab.MustAsync("RestoreData --restore-indices books --restore-prefix x-"));

        Assert.DoesNotContain("are reduced", Lab.Transcript);
        Assert.DoesNotContain(runner.Writes, write => write.Name == "POST /_ilm/stop");
    }

    [Fact]
    public async Task Index_ThatAnInterruptedRunRestored_LeavesAnAliasThatHasMoved()
    {
        foreach (var index in (string[])["books", "films"]) await Lab.SendAsync("PUT", $"/{index}", """{"aliases":{"shop":{}}}""");
        var client = await Lab.ClientAsync();
        var target = await RestoreSite.ReadAsync(client, Lab.Cancellation);
        var snapshot = new SnapshotContent("any", "SUCCESS", ["books"]) { EndTimeInMillis = long.MaxValue };
        var plan = new RestorePlan(RestoreRequest.Read(indices: "books"), snapshot, target, resumes: true);

        await new IndexRestore(client, "quorum", new(client, Lab.Clock, Lab.SilentProgress), _ => { }).RunAsync(plan, Lab.Cancellation);

        Assert.Equal(["films"], (await client.AliasesAsync(Lab.Cancellation))["shop"]);
    }

    [Fact]
    public async Task Restore_OfTheGlobalState_ReappliesExclusionsButNoIncompleteFolder()
    {
        await Lab.SendAsync("PUT", "/_cluster/settings", """{"persistent":{"cluster.routing.allocation.exclude.box":"old"}}""");
        await SnapshotAsync("saved");
        Lab.Copy.Write("cluster/users.json", $"version https://git-lfs.github.com/spec/v1\noid sha256:{new string('a', 64)}\nsize 11\n");
        var runner = new Runner();

        await runner.RunAsync(async () => Assert.False((await Lab.RunAsync("RestoreData --restore-features global-state")).Succeeded));

        Assert.Matches("(?s)cluster/ was not applied.*some files cannot be read", Lab.Transcript);

        // One write puts the setting back. Two more change and reset it, so that Elasticsearch reads it again. The other three note
        // that ILM is stopped, that it may start, and that it runs.
        Assert.Equal(6, runner.Writes.Count(write => write.Name == "PUT /_cluster/settings"));
    }

    private static SnapshotContent SnapshotOf(string feature) => new("any", "SUCCESS", []) { FeatureStates = [new(feature, [])] };

    private async Task<string> RestoreOutputAsync(string options) => (await Lab.RunAsync($"RestoreData {options}")).Output;

    private async Task SnapshotAsync(string name, string repository = "quorum")
    {
        await Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
        await Lab.SendAsync("PUT", $"/_snapshot/{repository}/{name}?wait_for_completion=true");
    }

    private async Task SaveAsOldClusterAsync()
    {
        var repository = new { type = "fs", settings = new { location = $"{TaskDefinitionSpec.ContainerSnapshotPath}/old" } };
        await Lab.SendAsync("PUT", "/_snapshot/old", JsonSerializer.Serialize(repository));
        await SnapshotAsync("saved", "old");
        await Lab.SendAsync("DELETE", "/_snapshot/old");
    }

    private async Task SaveRecordAsync(RestoreRequest request, RestoreRecord record)
    {
        var session = await ConnectAsync(request);
        await session.SaveAsync(record with { Request = $"{session.ClusterUuid} {request.Key}" });
    }

    private async Task<RestoreSession> ConnectAsync(RestoreRequest request, bool hasKibana = false)
    {
        var context = ContextOf(Context.Settings);
        var cluster = await context.FindClusterAsync(Lab.Cancellation);
        if (hasKibana) cluster = new(context, cluster.Infra with { Kibana = new("role", "group", []) });
        return await RestoreSession.ConnectAsync(NewRun(), cluster, request);
    }

    private sealed class FakeRunCommandHandler : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            response.Headers.Add(RunCommandState.ResponseMarkerHeader, "true");
            return response;
        }
    }
}
