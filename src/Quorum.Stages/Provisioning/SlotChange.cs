using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Provisioning;

/// <summary>What a plan does to the slots' volumes, and the rules that no flag overrides.</summary>
/// <param name="Present">Slot → size of its volume in GiB, before the change.</param>
/// <param name="Leaving">Slots whose volume is deleted or replaced.</param>
public sealed record SlotChange(InfraConfig Wanted, IReadOnlyDictionary<string, int> Present, IReadOnlyList<string> Leaving)
{
    private const string KeepThem = "keep the volumes: do not name them, and undo any change of zones or of the encryption key";
    private const string Stopped = "The plan was stopped before anything changed.";
    private const int ShardsNamed = 20;

    private string Names => string.Join(", ", Leaving);

    /// <exception cref="StageException">A volume would get smaller.</exception>
    public void RequireNoSmallerVolume()
    {
        var smaller = Wanted.Slots.Where(slot => !Leaving.Contains(slot.Name) && slot.VolumeSize < Present.GetValueOrDefault(slot.Name))
            .ToList();
        if (smaller.Count == 0) return;
        var ways = smaller.GroupBy(slot => slot.Group, slot => Present[slot.Name]).Select(sizes => KeepSize(sizes.Key, sizes.Max()));
        throw new StageException(
            $"{Stopped} A volume cannot shrink:"
                + Lines(smaller.Select(slot => $"{slot.Name} has {Present[slot.Name]} GiB, the settings ask for {slot.VolumeSize}")),
            string.Join('\n', ways));
    }

    /// <exception cref="StageException">Half of the voting configuration or more would be gone.</exception>
    public void RequireQuorum(IReadOnlyList<NodeInfo> nodes, Coordination voting)
    {
        var voters = nodes.Where(node => voting.LastCommitted.Contains(node.Id)).Select(node => node.Name).ToList();
        var (staying, all) = (voters.Except(Leaving).Count(), voting.LastCommitted.Count);
        if (staying > all / 2) return;
        throw new StageException(
            $"{Stopped} The masters would lose their quorum: {string.Join(", ", voters.Intersect(Leaving))} would no longer vote. "
                + $"That leaves {staying} of {all} votes, and an election needs {all / 2 + 1}.",
            KeepThem);
    }

    /// <exception cref="StageException">A shard would lose its last copy.</exception>
    public void RequireCopies(IReadOnlyList<NodeInfo> nodes, IReadOnlyList<ShardCopy> copies)
    {
        var running = Leaving.Intersect(nodes.Select(node => node.Name)).ToList();
        var absent = string.Join(", ", Leaving.Except(running));
        List<string> lost =
        [
            .. from shard in copies.GroupBy(copy => copy.ShardName)
               // A relocating copy does not count while it may be on its way to a slot that leaves.
               where !shard.Any(copy =>
                   (running.Count == 0 ? copy.Serves : copy.State == ShardState.Started) && !Leaving.Contains(copy.NodeName))
               let held = shard.Where(copy => copy.NodeName is not null).Select(Place).ToList()
               where held.Count > 0 || absent.Length > 0
               select held.Count > 0
                   ? $"{shard.Key} on {string.Join(", ", held)}"
                   : $"{shard.Key} is unassigned and may be on {absent} (not in the cluster)",
        ];
        if (lost.Count == 0) return;
        var exclusion = $$$"""{"persistent":{"{{{ElasticsearchClient.ExcludedNames}}}":"{{{string.Join(',', Leaving)}}}"}}""";
        var more = lost.Count > ShardsNamed ? Lines([$"and {lost.Count - ShardsNamed} more"]) : "";
        throw new StageException(
            $"{Stopped} It would delete the volumes of {Names}, and with them the only copies of {Words.Count(lost.Count, "shard")}:"
                + Lines(lost.Take(ShardsNamed)) + more,
            $"{KeepThem}\n" + (running.Count == 0
                ? "to get the copies back, declare these slots again and deploy"
                : "or move the shards away: " + Advice.To("Curl", "/_cluster/settings")
                    .With("--curl-method", "PUT").With("--curl-body", exclusion).With("--curl-as", "elastic")
                    + $"\nthen run again when they have moved: {Advice.To("Curl", "/_cat/shards")}"));
    }

    /// <summary>Without an answer from the cluster, the change counts as unsafe.</summary>
    public StageException Unanswered(Exception why) => new(
        $"{Stopped} It would delete the volumes of {Names}, and the cluster cannot say whether that is safe: {why.Message}",
        $"{KeepThem}\nmake the change when the cluster answers again",
        why);

    private string KeepSize(string group, int size) =>
        Wanted.NodeGroups.Length > 0 ? $"set NodeGroups.{group}.VolumeSize to {size}, or rename the group: its data then moves to new slots"
        : group == NodeGroup.Master ? $"set masterVolumeSize={size} in InfraOptions and run again"
        : $"set VolumeSize to {size} in the profile, or for this run: {Advice.Again.With("--volume-size", size)}";

    private static string Place(ShardCopy copy) =>
        copy.State == ShardState.Started ? copy.NodeName! : $"{copy.NodeName} ({$"{copy.State}".ToLowerInvariant()})";

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => $"{Environment.NewLine}  {line}"));
}
