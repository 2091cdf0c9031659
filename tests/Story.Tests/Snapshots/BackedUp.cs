using System.Text.Json.Nodes;

namespace Quorum.Stories.Snapshots;

/// <summary>A cluster with a snapshot every 30 minutes in each of two repositories.</summary>
internal static class BackedUp
{
    public const string Own = "quorum", Backup = "quorum-backup", Bucket = "acme-backups";

    public const string Options = $"snapshotInterval=30m;backupBucket={Bucket}@eu-west-3";

    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(30);

    public static Shape Shape { get; } = Shape.Settled.With(("InfraOptions", Options));

    /// <summary>Returns the repository's snapshots, the oldest first.</summary>
    public static async Task<List<JsonNode>> SnapshotsAsync(this Lab lab, string repository) =>
        [.. (await lab.GetAsync($"/_snapshot/{repository}/_all"))["snapshots"]!.AsArray().Select(snapshot => snapshot!)];

    public static async Task<List<string>> SnapshotNamesAsync(this Lab lab, string repository) =>
        (await lab.SnapshotsAsync(repository)).ConvertAll(snapshot => $"{snapshot["snapshot"]}");

    public static async Task<List<string>> PoliciesAsync(this Lab lab) =>
        [.. (await lab.GetAsync("/_slm/policy")).AsObject().Select(policy => policy.Key).Order(StringComparer.Ordinal)];

    /// <summary>Each day's retention runs, and each policy takes one snapshot a day.</summary>
    public static async Task PassDaysAsync(this Lab lab, int days)
    {
        for (var day = 0; day < days; day++) await lab.PassAsync(TimeSpan.FromDays(1));
    }

    /// <summary>Makes a profile with an embedded AWS of its own. It has the first profile's settings, except for these.</summary>
    public static void AddProfile(this Lab lab, string profile, params (string Name, string Value)[] settings)
    {
        var parameters = new JsonObject { ["LocalPort"] = $"{TestPorts.Free()}" };
        foreach (var (name, value) in settings) parameters[name] = value;
        File.WriteAllText(lab.At($".nuke/parameters.{profile}.json"), parameters.ToJsonString());
    }

    public static async Task<long> CountAsync(this Lab lab, string index)
    {
        await lab.SendAsync("POST", $"/{index}/_refresh");
        return (long)(await lab.GetAsync($"/{index}/_count"))["count"]!;
    }
}
