using System.Text.Json.Nodes;
using Quorum.LocalCloud.Elasticsearch;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>A cluster with a snapshot every 30 minutes in each of two repositories.</summary>
internal static class BackedUpCluster
{
    public const string OwnRepository = "quorum", BackupRepository = "quorum-backup", Bucket = "acme-backups";

    public const string Options = $"snapshotInterval=30m;backupBucket={Bucket}@eu-west-3";

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(30);

    public static Shape Shape { get; } = Shape.WithBooks.With(("InfraOptions", Options));

    /// <summary>Returns the repository's snapshots, the oldest first.</summary>
    public static async Task<List<JsonNode>> SnapshotsAsync(this Lab lab, string repository) =>
        [.. (await lab.GetAsync($"/_snapshot/{repository}/_all"))["snapshots"]!.AsArray().Select(snapshot => snapshot!)];

    public static async Task<List<string>> SnapshotNamesAsync(this Lab lab, string repository) =>
        (await lab.SnapshotsAsync(repository)).ConvertAll(snapshot => $"{snapshot["snapshot"]}");

    public static async Task<List<string>> PoliciesAsync(this Lab lab) =>
        [.. (await lab.GetAsync("/_slm/policy")).AsObject().Select(policy => policy.Key).Order(StringComparer.Ordinal)];

    public static async Task SetSnapshotDurationAsync(this Lab lab, int seconds)
    {
        const int shards = 30, shardBytes = 1 << 20;
        var model = lab.World.Get<SimulatedNodes>().Model;
        lab.World.Do(() => model.CreateIndex(model.Cluster!.Master!, "wide", shards, bytesPerShard: shardBytes));
        await lab.SendAsync("GET", "/_cluster/health/wide?wait_for_status=green");
        foreach (var repository in (string[])[OwnRepository, BackupRepository])
        {
            var settings = (await lab.GetAsync($"/_snapshot/{repository}"))[repository]!["settings"]!.DeepClone();
            settings["max_snapshot_bytes_per_sec"] = $"{shards * shardBytes / seconds}b";
            var body = new JsonObject { ["type"] = "fs", ["settings"] = settings };
            await lab.SendAsync("PUT", $"/_snapshot/{repository}", body.ToJsonString());
        }
    }

    /// <summary>Advances the clock one day at a time. Each day, snapshot retention runs and each policy takes one snapshot.</summary>
    public static async Task AdvanceDaysAsync(this Lab lab, int days)
    {
        for (var day = 0; day < days; day++) await lab.AdvanceTimeAsync(TimeSpan.FromDays(1));
    }

    /// <summary>Creates a profile with its own embedded AWS. The given settings override those of the first profile.</summary>
    public static void AddProfile(this Lab lab, string profile, params (string Name, string Value)[] settings)
    {
        var parameters = new JsonObject { ["LocalPort"] = $"{TestPorts.FindFree()}" };
        foreach (var (name, value) in settings) parameters[name] = value;
        File.WriteAllText(lab.PathOf($".nuke/parameters.{profile}.json"), parameters.ToJsonString());
    }

    public static async Task<long> CountAsync(this Lab lab, string index)
    {
        await lab.SendAsync("POST", $"/{index}/_refresh");
        return (long)(await lab.GetAsync($"/{index}/_count"))["count"]!;
    }
}
