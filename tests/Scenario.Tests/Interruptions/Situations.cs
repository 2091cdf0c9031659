using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Scenarios.Features.Logins.Shippers;
using Quorum.Scenarios.Operations.Moving;
using Quorum.Scenarios.Operations.Restore;

namespace Quorum.Scenarios.Interruptions;

/// <summary>The situations for the interruption tests. <see cref="ChangingCommands"/> ensures that no command is missing.</summary>
internal static class Situations
{
    private const string ConfirmOption = $"--confirm {Lab.ClusterName}";
    private const string ShopCommand = "Application --application-name shop";
    private const string Notes = "notes";
    private const string MoveCommand = $"MoveIn --move-from backups/{Notes}/ --move-snapshot move-2";

    public static readonly Situation[] All =
    [
        new("first-deploy", "Deploy") { Shape = Shape.Empty, OtherCommands = ["Snapshot"] },
        new("deploy", "Deploy") { SetUp = Edit(ChangeNodeSetting) },
        new("upgrade", "Deploy") { SetUp = Edit(lab => lab.Set("ElasticsearchVersion", "8.17.3")) },
        new("reshape", "Deploy") { SetUp = PrepareSlotReplacementAsync },
        new("cluster-folder", "Deploy") { SetUp = ChangeDeclarationsAsync },
        new("declare-index", "Deploy") { SetUp = Edit(DeclareAnIndex), OtherCommands = ["Snapshot"] },
        new("typed-option", "Deploy --kibana true") { OtherCommands = ["Snapshot", ShopCommand] },
        new("rollback", "Rollback") { SetUp = DeployAChangeAsync },
        new("rotate-secrets", "RotateSecrets"),
        new("refresh-instances", "RefreshInstances") { SetUp = ChangeInstancesAsync },
        new("leave-spot", "Deploy") { SetUp = Quorum.Scenarios.Base.Stack.SpotTests.MoveToSpotAsync },
        new("restart", "Restart"),
        new("wipe-slot", "WipeSlot --slot-to-wipe es-a1") { SetUp = lab => lab.StopAsync("es-a1") },
        new("start-slots", "StartSlots") { SetUp = lab => lab.StopAsync("es-a1", "es-b1"), OtherCommands = ["Deploy"] },
        new("renew-certificates", "RenewCertificates") { SetUp = ExpireCertificatesAsync, OtherCommands = ["StartSlots"] },
        new("renew-due", "RenewDue") { SetUp = lab => lab.AdvanceTimeAsync(TimeSpan.FromDays(300)) },
        new("smoke", "Smoke"),
        new("test-alarm", "TestAlarm") { SetUp = SubscribeAsync },
        new("keystore", $"Keystore --keystore-setting s3.client.other.secret_key --keystore-file {Lab.ConfigFile}"),
        new("drill", "Drill --drill-kind node"),
        new("drill-disk", "Drill --drill-kind disk"),
        new("snapshot", "Snapshot --snapshot-checksums"),
        new("restore-drill", "RestoreDrill"),
        new("restore-copy", "RestoreData --restore-indices books --restore-prefix restored-"),
        new("restore-deleted", "RestoreData --restore-indices books")
        {
            SetUp = lab => lab.SendAsync("DELETE", "/books"),
            OtherCommands = ["Deploy", ShopCommand],
        },
        new("restore-shard", $"RestoreData --restore-indices {Notes} {ConfirmOption}")
        {
            // Use RollService instead of Deploy, whose smoke test fails on an index without a replica.
            SetUp = LoseAShardAsync,
            OtherCommands = ["RollService", "Snapshot", ShopCommand],
        },
        new("restore-stream", $"RestoreData --restore-indices events {ConfirmOption}")
        {
            SetUp = LoseAWriteIndexAsync,
            OtherCommands = [ShopCommand],
        },
        new("restore-all", $"RestoreData {ConfirmOption}") { SetUp = LoseEverythingAsync, OtherCommands = ["Deploy", ShopCommand] },
        new("restore-declared", $"RestoreData --restore-indices {Notes}-1") { SetUp = StartADeclaredIndexEmptyAsync },
        new("restore-replace", $"RestoreData --restore-from prod/ --restore-replace true {ConfirmOption}")
        {
            SetUp = CopyAnotherClusterAsync,
        },
        new("backup", "Deploy") { SetUp = Edit(lab => lab.SetInfraOption("backupBucket", "acme-backups@eu-west-3")) },
        new("move-round", MoveCommand) { SetUp = lab => new MoveCases(lab, Notes).BeginAsync() },
        new("move-last", $"{MoveCommand} --move-last true") { SetUp = lab => new MoveCases(lab, Notes).BeginAsync() },
        new("move-give-up", $"MoveIn --move-give-up delete {ConfirmOption}") { SetUp = lab => new MoveCases(lab, Notes).BeginAsync() },
        new("application", $"{ShopCommand} --login-key true"),
        new("application-rotate", $"{ShopCommand} --login-action rotate") { SetUp = lab => lab.MustAsync(ShopCommand) },
        new("application-remove", $"{ShopCommand} --login-action remove") { SetUp = lab => lab.MustAsync(ShopCommand) },
        new("reader", "Reader --reader-name ann --reader-indices books"),
        new("shipper", "Shipper --shipper-name filebeat --shipper-indices logs-shop"),
        new("monitoring", "Monitoring --monitoring-name prometheus"),
        new("curl", $"Curl /books --curl-method DELETE --curl-as elastic {ConfirmOption}"),
        new("destroy", $"Destroy {ConfirmOption}") { OtherCommands = ["Deploy", "Snapshot"], AbandonedBy = "Deploy" },
    ];

    public static Situation FindByName(string name) => Array.Find(All, each => each.Name == name) ?? throw new ArgumentException(
        $"There is no situation {name}. Choose all, sample, or of {Words.List(All.Select(each => each.Name))}.");

    private static Func<Lab, Task> Edit(Action<Lab> edit) => lab =>
    {
        edit(lab);
        return Task.CompletedTask;
    };

    private static void ChangeNodeSetting(Lab lab) => lab.SetNodeSetting("indices.recovery.max_bytes_per_sec: 70mb");

    /// <summary>Prepares a deployment that adds one slot, and drains and removes another.</summary>
    private static async Task PrepareSlotReplacementAsync(Lab lab)
    {
        lab.Set("NodeGroups", """{"data":{},"old":{"Roles":"data","Count":1}}""");
        await lab.MustAsync("Deploy");
        lab.Set("NodeGroups", """{"data":{},"next":{"Roles":"data","Count":1}}""");
    }

    /// <summary>Prepares a deployment that changes a setting, and replaces an index template and a user.</summary>
    private static async Task ChangeDeclarationsAsync(Lab lab)
    {
        Declare("events", buckets: 20000);
        await lab.MustAsync("Deploy");
        Directory.Delete(lab.PathOf("cluster"), recursive: true);
        Declare("orders", buckets: 30000);

        void Declare(string name, int buckets)
        {
            Directory.CreateDirectory(lab.PathOf("cluster/index-templates"));
            File.WriteAllText(lab.PathOf($"cluster/index-templates/{name}.yml"), $"index_patterns: [{name}-*]");
            File.WriteAllText(lab.PathOf("cluster/settings.yml"), $"persistent:\n  search.max_buckets: {buckets}");
            File.WriteAllText(lab.PathOf("cluster/users.yml"), $"{name}:\n  read: [{name}-*]");
        }
    }

    private static void DeclareAnIndex(Lab lab) => lab.Copy.Write($"cluster/indices/{Notes}.yml", "settings: {number_of_shards: 1}");

    /// <summary>Leaves a declared index that was never written to, and a snapshot of an earlier one that has a document.</summary>
    private static async Task StartADeclaredIndexEmptyAsync(Lab lab)
    {
        await lab.SendAsync("PUT", $"/{Notes}-1", $$"""{ "aliases": { "{{Notes}}": {} } }""");
        await lab.SendAsync("PUT", $"/{Notes}/_doc/1?refresh=true", "{}");
        await lab.MustAsync("Snapshot");
        await lab.SendAsync("DELETE", $"/{Notes}-1");
        DeclareAnIndex(lab);
        await lab.MustAsync("Deploy");
    }

    /// <summary>Takes a snapshot, then deletes the data and an index template, which represents the global state.</summary>
    private static async Task LoseEverythingAsync(Lab lab)
    {
        await lab.SendAsync("PUT", "/_index_template/events", """{"index_patterns":["events-*"]}""");
        await lab.MustAsync("Snapshot");
        await lab.SendAsync("DELETE", "/_index_template/events");
        await lab.SendAsync("DELETE", "/books");
    }

    /// <summary>Copies the cluster's snapshots to simulate those of another cluster, then creates an index that they lack.</summary>
    private static async Task CopyAnotherClusterAsync(Lab lab)
    {
        lab.CopySnapshots("prod");
        await lab.CreateIndexAsync("scratch");
    }

    private static async Task DeployAChangeAsync(Lab lab)
    {
        ChangeNodeSetting(lab);
        await lab.MustAsync("Deploy");
    }

    /// <summary>
    /// Lets the certificates expire. Also stops two slots, because the test would otherwise assume a working master and query the cluster
    /// for ids.
    /// </summary>
    private static async Task ExpireCertificatesAsync(Lab lab)
    {
        await lab.AdvanceTimeAsync(TimeSpan.FromDays(366));
        await lab.StopAsync("es-a1", "es-b1");
    }

    private static async Task SubscribeAsync(Lab lab)
    {
        lab.Set("InfraOptions", "alarmEmails=ann@example.org");
        await lab.MustAsync("ProvisionInfra");

        var mail = File.ReadLines(Path.Combine(lab.Settings.LocalFolder, "mail", "ann@example.org.txt"));
        var link = mail.Single(line => line.StartsWith("http", StringComparison.Ordinal));
        using var http = new LocalAccessKey(lab.Settings.LocalKeyFile).Client();
        await http.GetStringAsync(new Uri(link), lab.Cancellation);
    }

    private static async Task ChangeInstancesAsync(Lab lab)
    {
        lab.Set("SlotInstanceType", "m7i.large");
        await lab.MustAsync("ProvisionInfra");
    }

    private static async Task LoseAWriteIndexAsync(Lab lab)
    {
        var logs = new LogSeries(lab, "events");
        var index = await logs.BeginAsync(shards: 1);
        await lab.MustAsync("Snapshot");
        await logs.LoseAShardOfAsync(index);
    }

    /// <summary>Destroys one shard. The surviving shards have documents that the snapshot lacks, which a restore must keep.</summary>
    private static async Task LoseAShardAsync(Lab lab)
    {
        await lab.FillAsync(Notes, Lab.BookCount, replicas: 0);
        await lab.MustAsync("Snapshot");
        foreach (var number in Enumerable.Range(1, 9))
            await lab.SendAsync("PUT", $"/{Notes}/_doc/later-{number}?refresh=true", """{"title":"Later"}""");

        await lab.LoseVolumesAsync(lab.Settings.SlotsPerZone == 1 ? "es-a1" : await lab.PrimarySlotAsync(Notes));
        await lab.Clock.Delay(TimeSpan.FromMinutes(2), lab.Cancellation);
    }
}
