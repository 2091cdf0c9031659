using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Base.Running.Display;
using Quorum.Features.Inspection;
using Quorum.Features.Logins;
using Quorum.Foundation;
using Quorum.Hosting.Runner;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Features.Logins;

public sealed class RescueTests : LabScenario
{
    private const string SecurityIndex = ".security-7";

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Volume_LostWithAShardAndTheSecurityIndex_IsRepairedAndNoSurvivingDocumentIsLost()
    {
        // Use a plain client, because Quorum's own client would fall back to the rescue login.
        using var plainHttp = await Lab.HttpAsync();
        var client = new ElasticsearchClient(plainHttp, (await Lab.ClientAsync()).Nodes, clock: Lab.Clock);
        await client.CreateIndexAsync("notes", shards: 3, replicas: 0, default);
        await Lab.CreateSecurityIndexAsync();
        // Nobody can log in until the shard of the security index has started.
        await Lab.Clock.Delay(TimeSpan.FromSeconds(5), Lab.Cancellation);
        await client.WaitAsync("wait_for_status=green&wait_for_no_relocating_shards=true", TimeSpan.FromMinutes(1), default);
        await WriteAsync(1);
        await Lab.MustAsync("Snapshot");
        await WriteAsync(31);
        await Lab.FillAsync("healthy");
        var shards = await client.ShardsAsync(default);
        var slot = shards.Single(copy => copy.Index == SecurityIndex).NodeName!;
        var lostShard = shards.Single(copy => copy.Index == "notes" && copy.NodeName == slot).Shard;
        await client.RefreshAsync("notes", default);
        var lostShardDocuments = await client.ReadDocumentsAsync(
            new("notes", Shards: [lostShard]), pages => pages.SingleAsync().AsTask(), default);
        string[] command = ["RestoreData", "--restore-indices", "notes", "--confirm", Lab.Settings.ClusterName];

        await RunAsync(slot, tasks: 0);
        await Assert.ThrowsAsync<ElasticsearchException>(() => client.AuthenticateAsync(default));
        var refusal = await Lab.FailureOfAsync(command);
        Assert.Contains($"its data may be on a slot that is not in the cluster: {slot}", refusal.Summary);
        foreach (var file in Directory.GetFiles(Lab.Settings.LocalFolder + $"/volumes/{slot}", "*", SearchOption.AllDirectories))
            File.Delete(file);
        await RunAsync(slot, tasks: 1);
        Assert.Contains("all other indices are saved", (await Lab.FailureOfAsync("Snapshot")).Summary);
        await Lab.RestoreAsync(["--restore-features", "security", "--confirm", Lab.Settings.ClusterName]);
        await Lab.InterruptAtAsync(command, $"quorum-refill-notes[{lostShard}]");
        var repaired = await Lab.OutcomeOfAsync(command);

        Assert.Contains(repaired.Facts, fact => fact.Value.StartsWith($"anything written to notes[{lostShard}] after"));
        Assert.Equal(60 - lostShardDocuments.Count(note => int.Parse(note.Id) > 30), (await Lab.DigestAsync("notes")).Count);
        Assert.DoesNotContain(await client.NamesInUseAsync(default), name => name.StartsWith("quorum-"));
        await Lab.UntilAsync(status => status.Health == HealthStatus.Green);
        // Only the partial snapshot contains this index.
        var healthy = await Lab.RestoreAsync(["--restore-indices", "healthy", "--restore-prefix", "x"]);
        Assert.Contains("12 documents", healthy.Summary);

        Task WriteAsync(int from) =>
            client.BulkCreateAsync("notes", Enumerable.Range(from, 30).Select(id => KeyValuePair.Create($"{id}", "{}")), default);
    }

    [Fact]
    public async Task Curl_Write_NeedsConfirmObeysTheDryRunAndIsRecordedWithoutItsBody()
    {
        var write = new CurlCommand("/typed/_doc/1?refresh=true", "put", """{"a":"private"}""", "elastic", Confirm: null);
        var (client, confirmed) = (await Lab.ClientAsync(), write with { Confirm = Lab.Settings.ClusterName });

        Assert.Contains("--confirm quorum-test", (await Assert.ThrowsAsync<StageException>(() => RunAsync(write))).Remedy.ToString());
        await RunAsync(confirmed, dryRun: true);
        Assert.DoesNotContain("typed", await client.NamesInUseAsync(default));
        await RunAsync(confirmed);

        Assert.Equal(1, await client.CountAsync("typed", default));
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var recorded = await aws.Ssm.FindAsync($"{Lab.Settings.ParameterPath}/roll/runs", default);
        Assert.Contains("\"Curl PUT /typed/_doc as elastic\"", recorded?.Value);
        Assert.DoesNotContain("private", File.ReadAllText(Path.Combine(Lab.Settings.ArtifactsFolder, "Curl.json")));
        await client.DeleteIndexAsync("typed", default);
        Assert.Equal(3, Assert.Throws<InputException>(new CurlCommand("/", "PATCH", "text", "Ann", null).Check).Problems.Count);
    }

    [Fact]
    public Task NextPassword_ThatTheClusterRefusesToo_DoesNotReplaceThePresentOne() => Lab.OnClusterAsync(async (_, cluster) =>
    {
        var (store, names, nodes) = (cluster.Secrets.Store, cluster.Secrets.Names, await cluster.NodesAsync(default));
        var currentPassword = await store.ReadAsync(names.ElasticPassword, default);
        await store.WriteSecretAsync(names.NextElasticPassword, Passwords.Make(), overwrite: true, default);
        var refused = cluster.Secrets.Users(login => cluster.Connect(login with { Password = "refused-by-all" }, nodes));

        await Assert.ThrowsAsync<StageException>(() => refused.EnsureAsync(default));

        Assert.Equal(currentPassword, await store.ReadAsync(names.ElasticPassword, default));
        await store.DeleteAsync(names.NextElasticPassword, default);
        return true;
    });

    [Fact]
    public Task DeployUser_RestoringUnderItsOwnName_IsRefused() => Lab.OnClusterAsync(async (_, cluster) =>
    {
        var deploy = await cluster.ClientAsync(ClusterUse.Deploy, default);
        var refused = await Assert.ThrowsAsync<ElasticsearchException>(() =>
            deploy.RestoreAsync("quorum", "any", new(["books"], "quorum-x"), default));
        Assert.Equal(System.Net.HttpStatusCode.Forbidden, refused.Status);
        return true;
    });

    private async Task RunAsync(string slot, int tasks)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = Lab.Settings.EcsClusterName, Service = slot, DesiredCount = tasks });
        await Lab.UntilAsync(status => status.Health == HealthStatus.Red && Lab.Slot(status, slot).InCluster == tasks > 0);
        while (tasks == 0 && !(await Lab.StoppedTasksAsync()).Any(task => task.Group.EndsWith(slot) && task.LastStatus == "STOPPED"))
            await Lab.PauseAsync();
    }

    private async Task RunAsync(Command command, bool dryRun = false)
    {
        var console = Terminal.Create(TextWriter.Null, redirected: true, _ => null);
        var display = new ConsoleDisplay(console, console);
        await using var runner = new CommandRunner(Lab.Settings, Lab.Clock, [command], display) { DryRun = dryRun };
        await runner.RunAsync(command, default);
    }
}
