using Quorum.Applications;
using Quorum.Aws;
using Quorum.Commands.Operate;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Secrets;

namespace Quorum.Pipeline.Tests;

[Trait("Kind", "Scenario")]
public sealed class RestoreTests(DeployedCluster shared) : IClassFixture<DeployedCluster>
{
    private const string Allocation = "cluster.routing.allocation.enable", Buckets = "search.max_buckets";

    private readonly Deployment _deployment = shared.Deployment;
    private readonly Page _page = new("docs/restore.md");

    [Fact]
    public async Task Index_ThatExists_IsNotOverwrittenAndComesBackBesideItOrOnceDeleted()
    {
        var (books, client) = (await _deployment.FillAsync("books"), await _deployment.ClientAsync());
        await SnapshotAsync();
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-indices books");

        var advice = (await RefusedAsync("these exist: books", _deployment.RestoreAsync(command))).Commands(command)[0];
        Assert.Equal(_page.Take("./build.sh RestoreData --profile prod --restore-indices books --restore-prefix restored-"), advice);
        var throughSsm = await _deployment.RestoreAsync(advice, _deployment.By(["--cluster-access", "ssm"]));
        Assert.EndsWith("12 documents; indices: 1 with the original's checksum", throughSsm.Summary);

        await client.DeleteDocumentAsync("books", "1", default);
        Assert.EndsWith("1 unlike the original", (await _deployment.RestoreAsync([.. command, "--restore-prefix", "old-"])).Summary);

        // The newest snapshot lacks it.
        await client.DeleteIndexAsync("books", default);
        await SnapshotAsync();
        await InterruptedAsync(command, "proof");
        Assert.EndsWith("1 with no original to compare with", (await _deployment.RestoreAsync(command)).Summary);
        Assert.Equal((books, 4), (await _deployment.DigestAsync("books"), await _deployment.StartedCopiesAsync("books")));
    }

    [Fact]
    public async Task Proof_SnapshotWithAChangedWord_Fails()
    {
        await _deployment.FillAsync("films");
        await SnapshotAsync(checksums: true);
        foreach (var file in Directory.GetFiles(_deployment.Settings.LocalSnapshotFolder, "snap-*.json"))
            File.WriteAllText(file, File.ReadAllText(file).Replace("films volume 12", "films volume 21"));

        await RefusedAsync("differ from the checksums", _deployment.RestoreAsync(["--restore-indices", "films", "--restore-prefix", "x-"]));
    }

    [Fact]
    public async Task Index_ThatNoNodeTakes_IsToldWithTheReasonAndLeavesTheClusterGreen()
    {
        await _deployment.FillAsync("maps");
        await SnapshotAsync();
        string[] command = ["--restore-indices", "maps", "--restore-prefix", "x-"];
        await _deployment.UntilAsync(status => status.Health == HealthStatus.Green);
        await SetAsync(Allocation, "none");

        var refused = await RefusedAsync("x-maps[0] starts on no node", _deployment.RestoreAsync(command));

        Assert.Contains("routing.allocation.enable", refused.Message);
        Assert.Equal(HealthStatus.Green, (await _deployment.StatusAsync()).Health);
        await SetAsync(Allocation, null);
        await _deployment.RestoreAsync(command);
    }

    [Fact]
    public async Task Index_WhoseFilterMatchesNoNode_ComesBackWithoutIt()
    {
        const string box = "index.routing.allocation.require.box";
        var (songs, client) = (await _deployment.FillAsync("songs"), await _deployment.ClientAsync());
        await client.DefineAsync("/songs/_settings", new() { [box] = "gone" }, default);
        await SnapshotAsync();
        await client.DeleteIndexAsync("songs", default);

        var restored = await _deployment.RestoreAsync(["--restore-indices", "songs"]);

        Assert.Contains(restored.Facts, fact => fact.Value == $"songs came back without {box}, which no node matches");
        Assert.Equal(songs, await _deployment.DigestAsync("songs"));
    }

    [Fact]
    public async Task GlobalState_FromTheMiddleOfARollAndInterrupted_ComesBackWithoutItsAllocationSettings()
    {
        await SetAsync(Buckets, "7");
        await SetAsync(Allocation, "primaries");
        await SnapshotAsync();
        await SetAsync(Buckets, "8");
        await SetAsync(Allocation, null);
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-features global-state");

        await InterruptedAsync(command, "global-state");
        Assert.Equal(("7", "primaries"), await SettingsAsync());
        await _deployment.RestoreAsync(command);
        Assert.Equal(("7", null), await SettingsAsync());

        await _deployment.RestoreAsync([.. command, "--restore-snapshot", "quorum-before-restore"]);
        Assert.Equal(("8", null), await SettingsAsync());

        async Task<(string?, string?)> SettingsAsync()
        {
            var settings = await (await _deployment.ClientAsync()).SettingsAsync(default);
            return (settings.Given(Buckets), settings.Given(Allocation));
        }
    }

    [Fact]
    public async Task Security_OlderThanThePasswords_LeavesTodaysLoginsWorkingAndNoRetiredOne()
    {
        using var aws = new AwsClients(_deployment.Settings);
        var store = new SecretStore(aws.Ssm, new Redaction());
        var names = new SecretNames(_deployment.Settings.ParameterPath, _deployment.Settings.ClusterName);
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-features security");
        await RotateAsync();
        await (await _deployment.ClientAsync()).PutUserAsync(new("ann", ["viewer"], []), new("unused", "a-long-password"), default);
        await SnapshotAsync();
        await (await _deployment.ClientAsync()).DeleteUserAsync("ann", default);
        var shop = AccountRequest.Read(AccountKind.Application, "shop", null, null);
        await _deployment.OnClusterAsync((context, cluster) => LoginCommand.For(shop).RunOnAsync(context, cluster));

        await _deployment.RestoreAsync(command);
        Assert.Superset(new HashSet<string> { "ann", "shop-a" }, await UsersAsync());

        var former = (await _deployment.LoginAsync(ClusterUse.Admin))!;
        await RotateAsync();
        var users = await UsersAsync();
        // As on a cluster that an earlier release deployed.
        var (parameter, rescue) = (names.UserPassword("elastic-of-snapshot"), names.UserPassword("quorum-rescue-1"));
        var password = (await store.ReadAsync(rescue, default))!;
        await store.WriteSecretAsync(rescue, "unknown-to-the-nodes", overwrite: true, default);
        Assert.Contains(parameter, (await RefusedAsync("lock everybody out", _deployment.RestoreAsync(command))).WayOut);
        await store.WriteSecretAsync(rescue, password, overwrite: true, default);
        await InterruptedAsync(command, "features");
        var resumed = await _deployment.RestoreAsync(command);

        Assert.Contains("shop-a", Assert.Single(resumed.Facts, fact => fact.Key == StageOutcome.Warning).Value);
        Assert.Equal(users.Except(["shop-a"]).Order(), (await UsersAsync()).Order());
        await Assert.ThrowsAsync<Elasticsearch.ElasticsearchException>(() => _deployment.OnClusterAsync(async (_, cluster) =>
            await cluster.Connect(former, await cluster.NodesAsync(default)).AuthenticateAsync(default)));
        await _deployment.SmokeAsync();

        async Task<HashSet<string>> UsersAsync() =>
            [.. (await (await _deployment.ClientAsync()).UsersAsync([], default)).Select(user => user.Username)];

        Task RotateAsync() => _deployment.OnClusterAsync(async (_, cluster) =>
        {
            var nodes = await cluster.NodesAsync(default);
            var ours = new ClusterUsers(store, names, new(store, names), login => cluster.Connect(login, nodes));
            await ours.RotateAsync(default);
            await ours.RetireAsync(default);
            return ours;
        });
    }

    [Fact]
    public async Task WipeSlot_MemberOrWithAnOnlyCopy_IsRefusedAndTheDocumentSurvives()
    {
        var client = await _deployment.ClientAsync();
        await client.CreateIndexAsync("single", shards: 1, replicas: 0, default);
        await client.CreateDocumentAsync("single", "1", "{}", default);
        await SetAsync("cluster.routing.rebalance.enable", "none");
        await client.WaitAsync("wait_for_no_relocating_shards=true", TimeSpan.FromMinutes(2), default);
        var slot = (await client.ShardsAsync(default)).Single(copy => copy.Index == "single").NodeName!;
        await Assert.ThrowsAsync<InputException>(() => _deployment.WipeAsync("es-z9"));
        await RefusedAsync("working member", _deployment.WipeAsync(slot));
        await RunAsync(tasks: 0, HealthStatus.Red);

        await RefusedAsync("only copy of [single][0]", _deployment.WipeAsync(slot));

        await RunAsync(tasks: 1, HealthStatus.Green);
        Assert.Equal(1, (await _deployment.DigestAsync("single")).Count);
        await client.DeleteIndexAsync("single", default);
        await SetAsync("cluster.routing.rebalance.enable", null);

        async Task RunAsync(int tasks, HealthStatus until)
        {
            using var aws = new AwsClients(_deployment.Settings);
            await aws.Ecs.UpdateServiceAsync(new() { Cluster = _deployment.Settings.EcsClusterName, Service = slot, DesiredCount = tasks });
            await _deployment.UntilAsync(status => status.Health == until);
        }
    }

    private Task<StageOutcome> SnapshotAsync(bool checksums = false) =>
        _deployment.OnClusterAsync((context, cluster) => new SnapshotCommand(SnapshotChecksums: checksums).RunOnAsync(context, cluster));

    private async Task SetAsync(string name, string? value) =>
        await (await _deployment.ClientAsync()).PutSettingsAsync(new Dictionary<string, string?> { [name] = value }, default);

    private Task<OperationCanceledException> InterruptedAsync(string[] command, string at) =>
        Assert.ThrowsAnyAsync<OperationCanceledException>(() => _deployment.RestoreAsync(command, progress: Recovery.EndsAt(at)));

    private static async Task<StageException> RefusedAsync(string words, Task run)
    {
        var refused = await Assert.ThrowsAsync<StageException>(() => run);
        Assert.Contains(words, refused.Message);
        return refused;
    }
}
