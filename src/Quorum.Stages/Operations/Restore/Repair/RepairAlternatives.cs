using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Restore.Repair;

/// <summary>An index that this run does not repair.</summary>
/// <param name="IsPermanent">True if no later run can repair the index either.</param>
internal sealed record SkippedIndex(string Name, Problem Problem, bool IsPermanent = false)
{
    /// <summary>True if the index's temporary copy must be kept, because it has documents that exist nowhere else.</summary>
    public bool KeepsCopy { get; init; }
}

/// <summary>Builds the advice for an index that cannot be repaired. Each option states what it loses, and the safest is first.</summary>
internal sealed class RepairAlternatives(RepairContext context)
{
    public const string CheckVolumesFirst =
        "Before any repair, check whether the lost data is on a detached volume. "
        + "If so, move all shards off its slot, and then attach the volume again. "
        + "If you attach it only after the repair, Elasticsearch deletes the volume's shard copy, even if it is newer than the snapshot.";

    /// <summary>
    /// The reroute API's path, quoted for the shell. Without filter_path, Elasticsearch before 9 returns the entire cluster state.
    /// </summary>
    private const string ReroutePath = "/_cluster/reroute?filter_path=acknowledged";

    /// <summary>Returns the advice for a shard of which only a stale copy is left: promote that copy, or restore a snapshot.</summary>
    /// <param name="snapshot">The snapshot to suggest, or null if no snapshot has the index.</param>
    public SkippedIndex ForStaleCopy(LostShards lost, SnapshotContent? snapshot)
    {
        var copies = lost.WithStaleCopies;
        var shards = UnfinishedRepair.Label(lost.Index, copies.Select(copy => copy.Shard));
        var nodes = Words.List(copies.Select(copy => copy.StaleCopyNode!).Distinct());
        var promoteCommand = RerouteCommand(
            copies.Select(copy => AllocatePrimaryJson("stale", lost.Index, copy.Shard, copy.StaleCopyNode!)));

        var problem = $"{shards} has only an outdated copy, on {nodes}";
        Remedy nextSteps = $"promote the outdated copy to primary, which loses the writes that it missed: {promoteCommand}";
        if (snapshot is null) return new(lost.Index, new(problem, nextSteps));

        var snapshotTime = Durations.Day(snapshot.Started);
        var restore = RestoreCommand(lost.Index, snapshot);
        Remedy alternative = $"or, if you know that the copy stopped receiving writes before the snapshot of {snapshotTime}, "
            + $"discard the copy and restore the snapshot: {restore}";
        return new(lost.Index, new($"{problem}, but that copy may still be newer than the snapshot", nextSteps.Then(alternative)));
    }

    /// <param name="requestedSnapshot">The requested snapshot, or null.</param>
    public SkippedIndex ForMissingSnapshot(LostShards lost, string? requestedSnapshot)
    {
        if (requestedSnapshot is not null)
        {
            var restoreCommand = Advice.To("RestoreData").With("--restore-indices", JoinedNames.Join(lost.Index));
            var reason = $"no snapshot named {requestedSnapshot} has all shards of the current index {lost.Index}";
            return new(lost.Index, new(reason, $"search all snapshots: {restoreCommand}"));
        }

        var allocateEmpty = AllocateEmptyCommand(lost.Index, lost.ShardNumbers);
        Remedy nextStep = $"as a last resort, recreate {lost} with no documents, "
            + $"which makes the loss permanent but keeps the other shards: {allocateEmpty}";
        var problem = $"in repository {RepairContext.Repository}, no snapshot has all shards of the current index {lost.Index}. "
            + "Other repositories were not searched, so check your backup first if you have one";
        var originalName = IndexNameVariants.OriginalName(lost.Index);
        if (originalName == lost.Index) return new(lost.Index, new(problem, nextStep));

        var prefixedCopy = Advice.To("RestoreData")
            .With("--restore-indices", JoinedNames.Join(originalName))
            .With("--restore-prefix", "restored-");
        Remedy originalNameAdvice = $"a snapshot may have the documents from before ILM renamed the index: {prefixedCopy}";
        return new(lost.Index, new(problem, Remedy.Join([originalNameAdvice, nextStep])));
    }

    public static SkippedIndex ForDeletedSnapshot(UnfinishedRepair repair)
    {
        var problem = $"{repair} is only partly repaired, and its snapshot {repair.Snapshot} is gone. "
            + "A temporary index that Quorum restored earlier still has the snapshot's documents";
        var copy = UnfinishedRepair.RestoredCopyOf(repair.Index);
        Remedy nextStep = $"copy the missing documents from the index {copy}, and delete that index afterwards: {Advice.Docs("restore")}";
        return new(repair.Index, new(problem, nextStep), IsPermanent: true) { KeepsCopy = true };
    }

    /// <summary>
    /// Returns the advice for an index that cannot be repaired because reindexing would alter its documents, for example because
    /// <c>_source</c> omits fields. A repair has to reindex the documents of the lost shards.
    /// </summary>
    public async Task<SkippedIndex> ForLossyCopyAsync(DamagedIndex index, string why, CancellationToken cancellation)
    {
        var prefixedCopy = await RestoreAsCopyAdviceAsync(index, cancellation);
        return new(index.Name, new($"{index} cannot be repaired in place: {why}", prefixedCopy), IsPermanent: true);
    }

    public async Task<SkippedIndex> ForMissingTunnelAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var prefixedCopy = await RestoreAsCopyAdviceAsync(index, cancellation);
        var problem = $"repairing {index} needs a Session Manager tunnel. The repair copies documents through this machine, "
            + "and without a tunnel, SSM RunCommand would keep them in its history, where other AWS users could read them";
        return new(index.Name, new(problem, $"install session-manager-plugin, then {Advice.Rerun}\nor {prefixedCopy}"));
    }

    public SkippedIndex ForBlockedIndex(string index, string setting)
    {
        var unblock = WriteCommand("PUT", $"/{index}/_settings", new() { [setting] = null });
        Remedy nextStep = $"lift the block until the index is repaired: {unblock}, then {Advice.Rerun}";
        return new(index, new($"{index} has the setting {setting}, so it cannot be repaired", nextStep));
    }

    /// <summary>
    /// Returns the advice for a failed rollover. Before Quorum repairs a data stream's write index, it rolls the stream over so that
    /// clients can keep writing. If that fails, the user can stop the clients and block writes instead.
    /// </summary>
    public Remedy ForFailedRollover(string index, string stream)
    {
        var block = WriteCommand("PUT", $"/{index}/_settings", new() { ["index.blocks.write"] = true });
        var unblock = WriteCommand("PUT", $"/{index}/_settings", new() { ["index.blocks.write"] = null });
        Remedy manualSteps = $"fix the cause, or stop the shippers of {stream} and block writes to the index: {block}, then {Advice.Rerun}";
        return $"{manualSteps}\nlift the block before you restart the shippers: {unblock}";
    }

    private async Task<Remedy> RestoreAsCopyAdviceAsync(DamagedIndex index, CancellationToken cancellation)
    {
        var prefixedCopy = await PrefixedCopy.FindAsync(context, index, cancellation);
        var copy = prefixedCopy.Prefix + index.Name;
        var restore = RestoreCommand(index.Name, index.Snapshot).With("--restore-prefix", prefixedCopy.Prefix);
        if (index.MissingShards.Length == 0 && prefixedCopy.IsRestored)
            return $"copy the missing documents from {copy}: {Advice.Docs("restore")}";
        if (index.MissingShards.Length == 0)
            return $"restore the index under another name, and copy the missing documents from there: {restore}";

        var allocateEmpty = AllocateEmptyCommand(index.Name, index.MissingShards);
        var staleCopyNodes = Words.List(index.StaleCopyNodes);
        var staleDataClause = index.StaleCopyNodes is [] ? "" : $", which also deletes the stale shard data on {staleCopyNodes}";
        if (prefixedCopy.IsRestored)
            return $"{copy} has the snapshot's documents already; "
                + $"to make the original index usable again, recreate {index} with no documents{staleDataClause}: {allocateEmpty}";

        Remedy remedies =
            $"restore the index as {copy}. Next, make {index.Name} usable by recreating {index} with no documents{staleDataClause}";
        return $"{remedies}. The lost shards' documents are not copied back, so keep {copy}. "
            + $"For these two steps, run {restore}, then {allocateEmpty}";
    }

    private static Advice RestoreCommand(string index, SnapshotContent snapshot) =>
        Advice.To("RestoreData").With("--restore-indices", JoinedNames.Join(index)).With("--restore-snapshot", snapshot.Snapshot);

    private Advice AllocateEmptyCommand(string index, int[] shards)
    {
        var dataNodes = context.Observed.Nodes.Where(node => node.HoldsData && !Roles.Reported(node.Roles).IsFrozenOnly());
        var emptiestNode = dataNodes.MaxBy(node => context.Observed.Room.GetValueOrDefault(node.Name))?.Name ?? "NODE";
        return RerouteCommand(shards.Select(shard => AllocatePrimaryJson("empty", index, shard, emptiestNode)));
    }

    private static JsonObject AllocatePrimaryJson(string kind, string index, int shard, string node) => new()
    {
        [$"allocate_{kind}_primary"] = new JsonObject
        {
            ["index"] = index,
            ["shard"] = shard,
            ["node"] = node,
            ["accept_data_loss"] = true,
        },
    };

    private Advice RerouteCommand(IEnumerable<JsonNode> commands) =>
        WriteCommand("POST", ReroutePath, new() { ["commands"] = new JsonArray([.. commands]) });

    private Advice WriteCommand(string method, string path, JsonObject body) => Advice.To("Curl", path)
        .With("--curl-method", method)
        .With("--curl-body", body.ToJsonString())
        .With("--curl-as", "elastic")
        .With("--confirm", context.ClusterName);
}
