using System.Text.Json.Nodes;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Snapshots.Repair;

/// <summary>An index that this run does not mend.</summary>
/// <param name="IsForGood">No later run can mend it either.</param>
internal sealed record LeftIndex(string Name, Problem Problem, bool IsForGood = false)
{
    /// <summary>Its scratch copy has documents that nothing else has.</summary>
    public bool KeepsCopy { get; init; }
}

/// <summary>
/// Words the next steps for an index that cannot be mended, each with what it loses. The safest is first.
/// </summary>
internal sealed class OtherWays(MendSite site)
{
    public const string LookFirst =
        "First look for a volume that is only detached, and attach it again. "
        + "If it comes back later, Elasticsearch deletes its newer copy.";

    /// <summary>Without the filter, versions before 9 print the whole cluster state. The quotes are for the shell.</summary>
    private const string ReroutePath = "'/_cluster/reroute?filter_path=acknowledged'";

    /// <param name="snapshot">Null when no snapshot has the index.</param>
    public LeftIndex Outdated(LostShards lost, SnapshotContent? snapshot)
    {
        var copies = lost.Outdated;
        var shards = DamagedIndex.Label(lost.Index, copies.Select(copy => copy.Shard));
        var nodes = Words.List(copies.Select(copy => copy.OutdatedOn!).Distinct());
        var start = Reroute(copies.Select(copy => Allocation("stale", lost.Index, copy.Shard, copy.OutdatedOn!)));

        var what = $"{shards} has only an outdated copy, on {nodes}";
        Remedy ways = $"start that copy, which loses the writes that it missed: {start}";
        if (snapshot is null) return new(lost.Index, new(what, ways));

        var taken = Durations.Day(snapshot.Started);
        var restore = RestoreOf(lost.Index, snapshot);
        Remedy instead = $"or, if it was out of the cluster before {taken}, take the snapshot and lose it: {restore}";
        return new(lost.Index, new($"{what}, which may be newer than the snapshot", ways.Then(instead)));
    }

    /// <param name="named">The snapshot that was asked for, or null.</param>
    public LeftIndex Unsaved(LostShards lost, string? named)
    {
        if (named is not null)
        {
            var newest = Advice.To("RestoreData").With("--restore-indices", lost.Index);
            var lacking = $"no snapshot named {named} has all shards of today's {lost.Index}";
            return new(lost.Index, new(lacking, $"look in all snapshots: {newest}"));
        }

        var giveUp = GiveUp(lost.Index, lost.Numbers);
        Remedy way = $"start {lost} empty, which loses its documents for good and keeps the other shards: {giveUp}";
        return new(lost.Index, new($"no snapshot has all shards of today's {lost.Index}", way));
    }

    public static LeftIndex SnapshotGone(OpenMend refill)
    {
        var what = $"{refill} is half refilled, and its snapshot {refill.Snapshot} is gone";
        var copy = Scratch.SavedCopyOf(refill.Index);
        Remedy way = $"take what it lacks from the index {copy}, and delete that afterwards: {Advice.Docs("restore")}";
        return new(refill.Index, new(what, way), IsForGood: true) { KeepsCopy = true };
    }

    /// <summary>For an index whose lost shards cannot be filled faithfully beside its other shards.</summary>
    public async Task<LeftIndex> UnfaithfulAsync(DamagedIndex index, string why, CancellationToken cancellation)
    {
        var beside = await BesideAsync(index, cancellation);
        return new(index.Name, new($"{index} cannot be refilled: {why}", beside), IsForGood: true);
    }

    public async Task<LeftIndex> WithoutTunnelAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var beside = await BesideAsync(index, cancellation);
        var what = $"a refill of {index} copies documents through this machine, "
            + "and RunCommand would keep them in its history";
        return new(index.Name, new(what, $"install session-manager-plugin, then {Advice.Again}\nor {beside}"));
    }

    public LeftIndex Blocked(string index, string setting)
    {
        var lift = Write("PUT", $"/{index}/_settings", new() { [setting] = null });
        Remedy way = $"lift it until the index is mended: {lift}, then {Advice.Again}";
        return new(index, new($"{index} has the setting {setting}, so it cannot be mended", way));
    }

    /// <summary>A stream whose write index is blocked is mended without a rollover.</summary>
    public Remedy WithoutRollover(string index, string stream)
    {
        var block = Write("PUT", $"/{index}/_settings", new() { ["index.blocks.write"] = true });
        var lift = Write("PUT", $"/{index}/_settings", new() { ["index.blocks.write"] = null });
        Remedy byHand = $"remove the cause, or stop the shippers of {stream} and block it: {block}, then {Advice.Again}";
        return $"{byHand}\nlift that block before they start again: {lift}";
    }

    private async Task<Remedy> BesideAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var beside = await CopyBeside.FindAsync(site, index, cancellation);
        var copy = beside.Prefix + index.Name;
        var restore = RestoreOf(index.Name, index.Snapshot).With("--restore-prefix", beside.Prefix);
        if (index.Missing.Length == 0 && beside.IsMade) return $"take what it lacks from {copy}: {Advice.Docs("restore")}";
        if (index.Missing.Length == 0)
            return $"restore the snapshot beside it, and take from there what it lacks: {restore}";

        var giveUp = GiveUp(index.Name, index.Missing);
        var holders = Words.List(index.OutdatedOn);
        var deleted = index.OutdatedOn is [] ? "" : $", which deletes the outdated copy on {holders}";
        if (beside.IsMade) return $"{copy} has the snapshot's documents already, so start {index} empty{deleted}: {giveUp}";

        Remedy both = $"restore the snapshot beside it, and start {index} empty{deleted}";
        return $"{both}; its documents are then only in {copy}: {restore}, then {giveUp}";
    }

    private static Advice RestoreOf(string index, SnapshotContent snapshot) =>
        Advice.To("RestoreData").With("--restore-indices", index).With("--restore-snapshot", snapshot.Snapshot);

    private Advice GiveUp(string index, int[] shards)
    {
        var able = site.Seen.Nodes.Where(node => node.HoldsData && !Roles.Reported(node.Roles).IsFrozenOnly());
        var roomiest = able.MaxBy(node => site.Seen.Room.GetValueOrDefault(node.Name))?.Name ?? "NODE";
        return Reroute(shards.Select(shard => Allocation("empty", index, shard, roomiest)));
    }

    private static JsonObject Allocation(string kind, string index, int shard, string node) => new()
    {
        [$"allocate_{kind}_primary"] = new JsonObject
        {
            ["index"] = index,
            ["shard"] = shard,
            ["node"] = node,
            ["accept_data_loss"] = true,
        },
    };

    private Advice Reroute(IEnumerable<JsonNode> commands) =>
        Write("POST", ReroutePath, new() { ["commands"] = new JsonArray([.. commands]) });

    private Advice Write(string method, string path, JsonObject body) => Advice.To("Curl", path)
        .With("--curl-method", method)
        .With("--curl-body", body.ToJsonString())
        .With("--curl-as", "elastic")
        .With("--confirm", site.ClusterName);
}
