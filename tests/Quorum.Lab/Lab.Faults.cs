using System.Globalization;
using System.Text.Json.Nodes;

namespace Quorum.Testing;

// Failures that take several steps to inject.
internal sealed partial class Lab
{
    private const string DetachedFolder = ".nuke/temp/detached";
    private const string AllocationSetting = "index.routing.allocation.enable";
    private const string DelaySetting = "index.unassigned.node_left.delayed_timeout";

    /// <summary>Restarts the slot on an empty volume, and keeps the original volume for <see cref="AttachVolumeAsync"/>.</summary>
    public async Task DetachVolumeAsync(string slot)
    {
        await StopAsync(slot);
        MoveContents(VolumeFolderOf(slot), PathOf($"{DetachedFolder}/{slot}"));
        await StartSlotsAsync(slot);
    }

    /// <summary>Restarts the slot on its detached volume. Anything that the slot wrote in the meantime is lost.</summary>
    public async Task AttachVolumeAsync(string slot)
    {
        await StopAsync(slot);
        EmptyVolume(slot);
        MoveContents(PathOf($"{DetachedFolder}/{slot}"), VolumeFolderOf(slot));
        await StartSlotsAsync(slot);
    }

    /// <summary>Also waits for all relocations, because a shard that is still moving to the slot is not listed on it yet.</summary>
    public Task UntilDrainedAsync(string slot, string index) => UntilAsync(async () =>
    {
        var health = await GetAsync("/_cluster/health");
        return (int)health["relocating_shards"]! == 0 && !(await CopiesAsync(index)).Exists(copy => copy.Slot == slot);
    });

    public void DeleteDetachedVolumes()
    {
        if (Directory.Exists(PathOf(DetachedFolder))) Directory.Delete(PathOf(DetachedFolder), recursive: true);
    }

    /// <summary>Waits until no shard moves, and returns the slot of a shard's primary.</summary>
    public async Task<string> PrimarySlotAsync(string index, int shard = 0)
    {
        await SendAsync("GET", "/_cluster/health?wait_for_no_relocating_shards=true&timeout=60s");
        return (await CopiesAsync(index)).Single(copy => copy.Shard == shard && copy.IsPrimary).Slot!;
    }

    /// <summary>
    /// Leaves shard 0 with only a stale copy. The index must be green and have one replica. First the replica misses
    /// <paramref name="write"/>, which must be routed to shard 0. Then the primary's volume is erased.
    /// </summary>
    /// <returns>The slot that has the outdated copy.</returns>
    public async Task<string> LeaveOutdatedCopyAsync(string index, Func<Task> write)
    {
        await SendAsync("GET", $"/_cluster/health/{index}?wait_for_status=green&timeout=60s");
        await SetIndexSettingAsync(index, AllocationSetting, "primaries");
        var primary = await PrimarySlotAsync(index);
        var replica = (await CopiesAsync(index)).Single(copy => copy is { Shard: 0, IsPrimary: false }).Slot!;

        await SendAsync("POST", $"/{index}/_flush");
        await SendAsync("POST", "/_cluster/reroute?metric=none", $$$"""
            {"commands":[{"cancel":{"index":"{{{index}}}","shard":0,"node":"{{{replica}}}"}}]}
            """);
        await write();

        await LoseVolumesAsync(primary);
        await UntilAsync(status => Slots(status).All(slot => slot.InCluster));
        await SetIndexSettingAsync(index, AllocationSetting, null);
        await UntilShardsSettleAsync();
        return replica;
    }

    /// <summary>
    /// Waits until every slot is in the cluster, and every shard copy that can start has started. Skips the one-minute allocation delay for
    /// the replicas of a node that has lost its volume.
    /// </summary>
    public async Task UntilShardsSettleAsync()
    {
        await UntilAsync(status => Slots(status).All(slot => slot.InCluster));
        var delayedIndices = await IndicesMissingReplicasAsync();
        if (delayedIndices.Remove(SecurityIndex) && IsReal)
        {
            // The security index's allocation delay cannot be changed. Remove and re-add the replica, because a new replica is not delayed.
            const string noReplicas = """{"security":{"index.auto_expand_replicas":"false","index.number_of_replicas":0}}""";
            await SendAsync("PUT", "/_security/settings", noReplicas);
            await SendAsync("PUT", "/_security/settings", """{"security":{"index.auto_expand_replicas":"0-1"}}""");
        }

        foreach (var index in delayedIndices) await SetIndexSettingAsync(index, DelaySetting, "0s");
        await UntilAsync(async () =>
        {
            var health = await GetAsync("/_cluster/health");
            string[] activityCounters = ["initializing_shards", "relocating_shards", "number_of_in_flight_fetch"];
            return activityCounters.All(count => (int)health[count]! == 0) && await IndicesMissingReplicasAsync() is [];
        });
        foreach (var index in delayedIndices) await SetIndexSettingAsync(index, DelaySetting, null);
    }

    /// <summary>Moves a folder's contents, and preserves file ownership. A real node's folder may be a mount point.</summary>
    private void MoveContents(string from, string to)
    {
        Directory.CreateDirectory(to);
        var entries = Directory.GetFileSystemEntries(from);
        if (IsReal) ProcessRun.Must("mv", [.. entries, to]);
        else foreach (var entry in entries) Directory.Move(entry, Path.Combine(to, Path.GetFileName(entry)));
    }

    private Task<string> SetIndexSettingAsync(string index, string setting, string? value) =>
        SendAsync("PUT", $"/{index}/_settings", new JsonObject { [setting] = value }.ToJsonString());

    /// <summary>Returns the indices that have a shard with an assigned primary and an unassigned replica.</summary>
    private async Task<List<string>> IndicesMissingReplicasAsync() =>
    [
        .. (await CopiesAsync("*")).GroupBy(copy => (copy.Index, copy.Shard))
            .Where(shard => shard.Any(copy => copy.Slot is null) && shard.Any(copy => copy.Slot is not null))
            .Select(shard => shard.Key.Index)
            .Distinct(),
    ];

    private async Task<List<PlacedCopy>> CopiesAsync(string indices)
    {
        var rows = await GetAsync($"/_cat/shards/{indices}?format=json&h=index,shard,prirep,node");
        return [.. rows.AsArray().Select(row => new PlacedCopy(
            $"{row!["index"]}",
            int.Parse($"{row["shard"]}", CultureInfo.InvariantCulture),
            $"{row["prirep"]}" == "p",
            (string?)row["node"]))];
    }

    /// <param name="Slot">The slot that holds the copy, or null if the copy is unassigned.</param>
    private sealed record PlacedCopy(string Index, int Shard, bool IsPrimary, string? Slot);
}
