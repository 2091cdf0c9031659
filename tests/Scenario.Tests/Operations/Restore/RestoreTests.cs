using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Logins;
using Quorum.Features.Snapshots;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout.Observing;
using Quorum.Scenarios.EndToEnd;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Operations.Restore;

public sealed class RestoreTests : LabScenario
{
    private const string AllocationSetting = "cluster.routing.allocation.enable", MaxBucketsSetting = "search.max_buckets";
    private const int ManyDocuments = 1200;

    internal static readonly EndToEndTest[] EndToEndCases =
    [
        EndToEndTest.Of<RestoreTests>(
            "restore", "renamed, after a failure, resumed, and whole from a read-only repository: the same checksum",
            scenario => scenario.Index_RefusedThenInterruptedThenFromAnotherRepository_IsRestoredUnchanged()),
        EndToEndTest.Of<RestoreTests>("wipe-slot", "after a halted upgrade the slot joins as a new node: green, no document lost",
            scenario => scenario.WipeAfterAHaltedUpgradeAsync()),
    ];

    /// <summary>A restore test that is short enough to run on every commit, and leaves the cluster ready for the next test.</summary>
    internal static readonly EndToEndTest ShortTest = EndToEndTest.Of<RestoreTests>(
        "restore-short", "a deleted index comes back with its checksum, and without a filter that no node matches",
        scenario => scenario.Index_WhoseFilterMatchesNoNode_IsRestoredWithoutIt());

    private readonly Page _page = new("docs/guides/restore.md");

    [Fact]
    [NeedsProcess("the bastion's shell")]
    public async Task Index_ThatExists_IsRestoredOnlyUnderANewNameOrOnceDeleted()
    {
        var (books, client) = (await Lab.FillAsync("books"), await Lab.ClientAsync());
        await SnapshotAsync();
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-indices books");

        var advice = (await ExpectRefusalAsync("these names already exist: books", command)).Commands()[0];
        Assert.Equal(_page.Take("./build.sh RestoreData --profile prod --restore-indices books --restore-prefix restored-"), advice);
        var throughSsm = await Lab.OutcomeOfAsync([.. advice, "--cluster-access", "ssm"]);
        Assert.EndsWith("12 documents; 1 index with the original's checksum", throughSsm.Summary);

        await client.DeleteDocumentAsync("books", "1", refresh: false, default);
        var older = await Lab.OutcomeOfAsync([.. command, "--restore-prefix", "old-"]);
        Assert.EndsWith("1 index different from the original", older.Summary);

        // The index is deleted first, so that the newest snapshot does not contain it.
        await client.DeleteIndexAsync("books", default);
        await SnapshotAsync();
        await Lab.InterruptAtAsync(command, "verification");
        Assert.EndsWith(
            "1 index counted only, because there is no saved checksum or live original to compare with",
            (await Lab.OutcomeOfAsync(command)).Summary);
        Assert.Equal((books, 4), (await Lab.DigestAsync("books"), await Lab.StartedCopiesAsync("books")));
    }

    [Fact]
    public async Task Proof_SnapshotWithAChangedWord_Fails()
    {
        await Lab.FillAsync("films");
        await SnapshotAsync(checksums: true);
        foreach (var file in Directory.GetFiles(Lab.Settings.LocalSnapshotFolder, "snap-*.json"))
            File.WriteAllText(file, File.ReadAllText(file).Replace("films volume 12", "films volume 21"));

        await ExpectRefusalAsync("differ from the checksums", ["RestoreData", "--restore-indices", "films", "--restore-prefix", "x-"]);
    }

    [Fact]
    public async Task Index_RefusedThenInterruptedThenFromAnotherRepository_IsRestoredUnchanged()
    {
        // A restore fails for an index that only the previous snapshot has, such as one that another test deleted from a shared cluster.
        if (Lab.IsReal) await SnapshotAsync();
        var maps = await Lab.FillAsync("maps", ManyDocuments);
        await SnapshotAsync(checksums: true);
        string[] command = ["RestoreData", "--restore-indices", "maps", "--restore-prefix", "x-"];
        await Lab.UntilAsync(status => status.Health == HealthStatus.Green);
        await SetAsync(AllocationSetting, "none");

        var refused = await ExpectRefusalAsync("x-maps[0] cannot start on any node", command);

        Assert.Contains(Lab.IsReal ? AllocationSetting : "routing.allocation.enable", refused.Summary);
        Assert.Equal(HealthStatus.Green, (await Lab.StatusAsync()).Health);
        await SetAsync(AllocationSetting, null);
        var failingProgress = PrintedProgress.Watch(_ => throw new TimeoutException("interrupted"));
        var interrupted = await Lab.FailureOfAsync(command, failingProgress);
        Assert.Contains("interrupted", interrupted.Summary);
        await Lab.OutcomeOfAsync(command);
        await ExpectRefusalAsync("overwrites nothing", ["RestoreData"]);
        await Lab.MustAsync("RestoreDrill --drill-index maps");

        var client = await Lab.ClientAsync();
        var indices = (await client.IndexSettingsAsync(default)).Select(index => index.Name);
        foreach (var index in indices.Where(RestoreSelection.IsUserData)) await client.DeleteIndexAsync(index, default);
        Lab.CopySnapshots("moved");
        await Lab.RestoreAsync(["--restore-from", "moved/"]);
        await RequireGreenWithAsync("maps", maps);
        Assert.Single(await client.RepositoriesAsync(default));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Index_WhoseFilterMatchesNoNode_IsRestoredWithoutIt()
    {
        const string box = "index.routing.allocation.require.box";
        var (songs, client) = (await Lab.FillAsync("songs"), await Lab.ClientAsync());
        await client.PutOrDeleteDefinitionAsync("/songs/_settings", new() { [box] = "gone" }, default);
        await SnapshotAsync();
        await client.DeleteIndexAsync("songs", default);

        var restored = await Lab.RestoreAsync(["--restore-indices", "songs"]);

        Assert.Contains(restored.Facts, fact => fact.Value == $"restored songs without the allocation filters that no node matches: {box}");
        Assert.Equal(songs, await Lab.DigestAsync("songs"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task GlobalState_FromTheMiddleOfARollAndInterrupted_IsRestoredWithoutItsAllocationSettings()
    {
        await SetAsync(MaxBucketsSetting, "7");
        await SetAsync(AllocationSetting, "primaries");
        await SnapshotAsync();
        await SetAsync(MaxBucketsSetting, "8");
        await SetAsync(AllocationSetting, null);
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-features global-state");

        await Lab.InterruptAtAsync(command, "global-state");
        Assert.Equal(("7", "primaries"), await SettingsAsync());
        await Lab.OutcomeOfAsync(command);
        Assert.Equal(("7", null), await SettingsAsync());

        await Lab.OutcomeOfAsync([.. command, "--restore-snapshot", "quorum-before-restore"]);
        Assert.Equal(("8", null), await SettingsAsync());

        async Task<(string?, string?)> SettingsAsync()
        {
            var settings = await (await Lab.ClientAsync()).SettingsAsync(default);
            return (settings.Given(MaxBucketsSetting), settings.Given(AllocationSetting));
        }
    }

    [Fact]
    public async Task Security_OlderThanThePasswords_LeavesTodaysLoginsWorkingAndNoRetiredOne()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var store = new SecretStore(aws.Ssm, new Redaction());
        var names = new SecretNames(Lab.Settings.ParameterPath, Lab.Settings.ClusterName);
        var command = _page.Take("./build.sh RestoreData --profile prod --restore-features security");
        await RotateAsync();
        await (await Lab.ClientAsync()).PutUserAsync(new("ann", ["viewer"], []), new("unused", "a-long-password"), default);
        await SnapshotAsync();
        await (await Lab.ClientAsync()).DeleteUserAsync("ann", default);
        await Lab.MustAsync("Application --application-name shop");

        await Lab.OutcomeOfAsync(command);
        Assert.Superset(new HashSet<string> { "ann", "shop-a" }, await UsersAsync());
        await Lab.SendAsync("PUT", "/_security/user/ann/_enable");

        var previousLogin = (await Lab.LoginAsync(ClusterUse.Admin))!;
        await RotateAsync();
        var users = await UsersAsync();
        // Simulate a cluster from an earlier release, which has no working rescue login.
        var (parameter, rescueParameter) = (names.UserPassword("elastic-of-snapshot"), names.UserPassword("quorum-rescue-1"));
        var password = (await store.ReadAsync(rescueParameter, default))!;
        await store.WriteSecretAsync(rescueParameter, "unknown-to-the-nodes", overwrite: true, default);
        Assert.Contains((await ExpectRefusalAsync("lock everybody out", command)).Next, line => line.Contains(parameter));
        await store.WriteSecretAsync(rescueParameter, password, overwrite: true, default);
        await Lab.InterruptAtAsync(command, "features");
        var resumed = await Lab.OutcomeOfAsync(command);

        Assert.Contains("user ann is disabled", Assert.Single(resumed.Facts, fact => fact.Key == StageOutcome.Warning).Value);
        Assert.Equal(users.Order(), (await UsersAsync()).Order());
        await Assert.ThrowsAsync<Quorum.Base.Clients.Elasticsearch.ElasticsearchException>(() => Lab.OnClusterAsync(async (_, cluster) =>
            await cluster.Connect(previousLogin, await cluster.NodesAsync(default)).AuthenticateAsync(default)));
        await Lab.MustAsync("Smoke");

        async Task<HashSet<string>> UsersAsync() =>
            [.. (await (await Lab.ClientAsync()).UsersAsync([], default)).Select(user => user.Username)];

        Task RotateAsync() => Lab.OnClusterAsync(async (_, cluster) =>
        {
            var nodes = await cluster.NodesAsync(default);
            var clusterUsers = new ClusterUsers(store, names, new(store, names), login => cluster.Connect(login, nodes));
            await clusterUsers.RotateAsync([], default);
            await clusterUsers.RetireAsync(default);
            return clusterUsers;
        });
    }

    [Fact]
    public async Task WipeSlot_MemberOrWithAnOnlyCopy_IsRefusedAndTheDocumentSurvives()
    {
        var client = await Lab.ClientAsync();
        await client.CreateIndexAsync("single", shards: 1, replicas: 0, default);
        await client.CreateDocumentAsync("single", "1", "{}", default);
        await SetAsync("cluster.routing.rebalance.enable", "none");
        await client.WaitAsync("wait_for_no_relocating_shards=true", TimeSpan.FromMinutes(2), default);
        var slot = (await client.ShardsAsync(default)).Single(copy => copy.Index == "single").NodeName!;
        await ExpectRefusalAsync("SlotToWipe = es-z9: expected one of", ["WipeSlot", "--slot-to-wipe", "es-z9"]);
        await ExpectRefusalAsync("working member", ["WipeSlot", "--slot-to-wipe", slot]);
        await ScaleSlotAsync(tasks: 0, HealthStatus.Red);

        await ExpectRefusalAsync("only copy of [single][0]", ["WipeSlot", "--slot-to-wipe", slot]);

        await ScaleSlotAsync(tasks: 1, HealthStatus.Green);
        Assert.Equal(1, (await Lab.DigestAsync("single")).Count);
        await client.DeleteIndexAsync("single", default);
        await SetAsync("cluster.routing.rebalance.enable", null);

        async Task ScaleSlotAsync(int tasks, HealthStatus expectedHealth)
        {
            using var aws = new AwsClients(Lab.Settings, Lab.Clock);
            await aws.Ecs.UpdateServiceAsync(new() { Cluster = Lab.Settings.EcsClusterName, Service = slot, DesiredCount = tasks });
            await Lab.UntilAsync(status => status.Health == expectedHealth);
        }
    }

    private async Task WipeAfterAHaltedUpgradeAsync()
    {
        var poems = await Lab.FillAsync("poems", ManyDocuments);
        var before = await RollTests.NodeIdsAsync(Lab);
        var halted = await FailureTests.HaltAtABrokenVersionAsync(Lab);
        var slot = halted.Roll!.Touched[0];

        await Lab.WipeAsync(slot);

        var after = await RollTests.NodeIdsAsync(Lab);
        Assert.StartsWith($"{slot} ", Assert.Single(after.Except(before)));
        await RequireGreenWithAsync("poems", poems);
    }

    private async Task RequireGreenWithAsync(string index, IndexDigest original)
    {
        Assert.Equal(original, await Lab.DigestAsync(index));
        Assert.Equal(HealthStatus.Green, (await Lab.StatusAsync()).Health);
    }

    private Task<LabRun> SnapshotAsync(bool checksums = false) => Lab.MustAsync(checksums ? "Snapshot --snapshot-checksums" : "Snapshot");

    private async Task SetAsync(string name, string? value) =>
        await (await Lab.ClientAsync()).PutSettingsAsync(new Dictionary<string, string?> { [name] = value }, default);

    private async Task<StageOutcome> ExpectRefusalAsync(string phrase, string[] command)
    {
        var refused = await Lab.FailureOfAsync(command);
        Assert.Contains(phrase, refused.Summary);
        return refused;
    }
}
