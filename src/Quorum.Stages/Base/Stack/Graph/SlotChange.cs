using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>A plan's changes to the slots' volumes, with safety checks that no option can override.</summary>
/// <param name="Present">The size of each slot's volume in GiB, before the change.</param>
/// <param name="Leaving">Slots whose volume is deleted or replaced.</param>
internal sealed record SlotChange(
    InfraConfig Wanted, IReadOnlyDictionary<string, int> Present, IReadOnlyList<string> Leaving)
{
    private const string KeepVolumesAdvice =
        "keep the volumes: if you changed the zones or the encryption key, undo that change, because it replaces volumes. "
            + "If you requested their deletion with --allow, omit that option; it cannot override this check";

    private const string RefusalMessage = "The stack update was refused.";
    private const int MaxShardsNamed = 20;

    private string LeavingNames => string.Join(", ", Leaving);

    /// <exception cref="StageException">A volume would get smaller.</exception>
    public void RequireNoSmallerVolume()
    {
        var shrinkingSlots = Wanted.Slots
            .Where(slot => !Leaving.Contains(slot.Name) && slot.VolumeSize < Present.GetValueOrDefault(slot.Name))
            .ToList();
        if (shrinkingSlots.Count == 0) return;

        var reasons = shrinkingSlots.Select(
            slot => $"{slot.Name} has {Present[slot.Name]} GiB, but the settings specify {slot.VolumeSize} GiB");
        var remedies = shrinkingSlots
            .GroupBy(slot => slot.Group, slot => Present[slot.Name])
            .Select(sizes => KeepSizeRemedy(sizes.Key, sizes.Max()));
        throw new StageException($"{RefusalMessage} A volume cannot shrink:{Lines(reasons)}", Remedy.Join(remedies));
    }

    /// <exception cref="StageException">Half of the voting configuration or more would be gone.</exception>
    public void RequireQuorum(IReadOnlyList<NodeInfo> nodes, Coordination voting)
    {
        var voters = nodes.Where(node => voting.LastCommitted.Contains(node.Id)).Select(node => node.Name).ToList();
        RequireQuorum(voters, voting.LastCommitted.Count);
    }

    /// <param name="voters">The slots that are in the cluster and have a vote.</param>
    /// <param name="totalVotes">The size of the voting configuration, including nodes that are down.</param>
    internal void RequireQuorum(IReadOnlyList<string> voters, int totalVotes)
    {
        var remainingVotes = voters.Except(Leaving).Count();
        if (remainingVotes > totalVotes / 2) return;

        var leavingVoters = Words.List(voters.Intersect(Leaving));
        throw new StageException(
            $"{RefusalMessage} It would delete the volumes of too many master-eligible nodes: {leavingVoters} would no longer vote. "
                + $"That leaves {remainingVotes} of {totalVotes} votes, and an election needs {totalVotes / 2 + 1}.",
            KeepVolumesAdvice);
    }

    /// <exception cref="StageException">A shard would lose its last copy.</exception>
    public void RequireCopies(IReadOnlyList<NodeInfo> nodes, IReadOnlyList<ShardCopy> copies)
    {
        var runningLeavingSlots = Leaving.Intersect(nodes.Select(node => node.Name)).ToList();
        var lost = LostShards(copies, runningLeavingSlots);
        if (lost.Count == 0) return;

        var overflowLine = lost.Count > MaxShardsNamed ? Lines([$"and {lost.Count - MaxShardsNamed} more"]) : "";
        var message = $"{RefusalMessage} It would delete the volumes of {LeavingNames}, "
            + $"and with them the only copies of {Words.Count(lost.Count, "shard")}:"
            + Lines(lost.Take(MaxShardsNamed))
            + overflowLine;
        Remedy remedy = runningLeavingSlots.Count == 0
            ? "if you removed the slots, add these slots back to the settings and deploy, so that their shards become available"
            : MoveShardsRemedy();
        throw new StageException(message, $"{KeepVolumesAdvice}\n{remedy}");
    }

    /// <summary>Returns the error for a cluster that does not respond, in which case the change is treated as unsafe.</summary>
    public StageException Unanswered(Exception why) => new(
        $"{RefusalMessage} It would delete the volumes of {LeavingNames}, "
            + $"and the cluster could not be queried to check whether that is safe: {why.Message}",
        $"{KeepVolumesAdvice}\nmake the change when the cluster responds again",
        why);

    /// <summary>Describes each shard that would lose its last copy.</summary>
    /// <param name="runningLeavingSlots">The slots that would lose their volume and whose nodes are currently in the cluster.</param>
    private List<string> LostShards(IReadOnlyList<ShardCopy> copies, List<string> runningLeavingSlots)
    {
        var absentSlotsText = Words.List(Leaving.Except(runningLeavingSlots));
        List<string> lost = [];
        foreach (var shard in copies.GroupBy(copy => copy.ShardName))
        {
            if (shard.Any(Survives)) continue;

            var locations = shard.Where(copy => copy.NodeName is not null).Select(LocationOf).ToList();
            if (locations.Count > 0)
                lost.Add($"{shard.Key} on {Words.List(locations)}");
            else if (absentSlotsText.Length > 0)
                lost.Add($"{shard.Key} is unassigned and may be on {absentSlotsText} (not in the cluster)");
        }

        return lost;

        bool Survives(ShardCopy copy)
        {
            // Do not rely on a relocating copy while any node that will lose its volume is still running. The copy could be moving to that
            // node, and this check does not look at destinations.
            var isReliable = runningLeavingSlots.Count == 0 ? copy.Serves : copy.State == ShardState.Started;
            return isReliable && !Leaving.Contains(copy.NodeName);
        }
    }

    private Remedy MoveShardsRemedy()
    {
        var names = string.Join(',', Leaving);
        var exclusion = $$$"""{"persistent":{"{{{ElasticsearchClient.ExcludedNames}}}":"{{{names}}}"}}""";
        var excludeCommand = Advice.To("Curl", "/_cluster/settings")
            .With("--curl-method", "PUT")
            .With("--curl-body", exclusion)
            .With("--curl-as", "elastic");
        return $"or move the shards away with this request (it overwrites exclude._name, so add any names that are already set; "
            + $"Elasticsearch also switches off any other exclude filter whose value the request does not change): "
            + $"{excludeCommand}\n"
            + $"then repeat your command once the shards have moved. Afterwards, set exclude._name back to its previous value. "
            + $"To watch the shards move, run {Advice.To("Curl", "/_cat/shards")}";
    }

    private Remedy KeepSizeRemedy(string group, int size)
    {
        if (Wanted.NodeGroups.Length > 0)
            return $"set NodeGroups.{group}.VolumeSize to {size}, "
                + $"or rename the group to get smaller volumes (Quorum then creates new slots and moves the data to them)";

        if (group == NodeGroup.Master) return $"set \"masterVolumeSize\": {size} in InfraOptions and run the command again";

        return $"set VolumeSize to {size} in the profile, or for this run: {Advice.Rerun.With("--volume-size", size)}";
    }

    private static string LocationOf(ShardCopy copy)
    {
        if (copy.State == ShardState.Started) return copy.NodeName!;

        var state = $"{copy.State}".ToLowerInvariant();
        return $"{copy.NodeName} ({state})";
    }

    private static string Lines(IEnumerable<string> lines) =>
        string.Concat(lines.Select(line => $"{Environment.NewLine}  {line}"));
}
