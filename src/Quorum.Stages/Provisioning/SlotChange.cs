using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Provisioning;

/// <summary>What a plan does to the slots, and the rules that no flag overrides.</summary>
/// <param name="Present">Slot → size of its volume in GiB, before the change.</param>
/// <param name="Leaving">Slots whose volume is deleted or replaced.</param>
public sealed record SlotChange(InfraConfig Wanted, IReadOnlyDictionary<string, int> Present, IReadOnlyList<string> Leaving)
{
    public const string Exclusion = "cluster.routing.allocation.exclude._name";
    private const string Stopped = "The plan was stopped before anything changed.";
    private const int ShardsNamed = 20;

    /// <summary>Whether only the running cluster can tell if the change is safe.</summary>
    public bool NeedsTheCluster => Leaving.Count > 0 || SwitchesMasters;

    private bool SwitchesMasters => Present.Count > 0 && (Wanted.DedicatedMasters
        ? !Present.Keys.Any(IsDedicatedMaster)
        : Leaving.Any(IsDedicatedMaster));

    private string Names => string.Join(", ", Leaving);

    /// <exception cref="StageException">A volume would get smaller.</exception>
    public void RequireNoSmallerVolume()
    {
        var smaller = Wanted.Slots.Where(slot => !Leaving.Contains(slot.Name) && slot.VolumeSize < Present.GetValueOrDefault(slot.Name))
            .ToList();
        if (smaller.Count == 0) return;
        var ways = from slot in smaller
                   group Present[slot.Name] by slot.HoldsData into sizes
                   let size = sizes.Max()
                   select sizes.Key
                       ? $"set VolumeSize to {size} in the profile, or for this run: {StageException.SameCommand} --volume-size {size}"
                       : $"set masterVolumeSize={size} in InfraOptions and run again";
        throw new StageException(
            $"{Stopped} A volume cannot shrink:"
                + Lines(smaller.Select(slot => $"{slot.Name} has {Present[slot.Name]} GiB, the settings ask for {slot.VolumeSize}")),
            string.Join('\n', ways));
    }

    /// <exception cref="StageException">Half of the voting configuration or more would be gone.</exception>
    public void RequireQuorum(IReadOnlyList<NodeInfo> nodes, Coordination voting)
    {
        var masters = Wanted.Slots.Where(slot => slot.MasterEligible).Select(slot => slot.Name).Except(Leaving).ToHashSet();
        var voters = nodes.Where(node => voting.LastCommitted.Contains(node.Id)).Select(node => node.Name).ToList();
        var (staying, all) = (voters.Count(masters.Contains), voting.LastCommitted.Count);
        if (staying > all / 2) return;
        throw new StageException(
            $"{Stopped} The masters would lose their quorum: {string.Join(", ", voters.Except(masters))} would no longer vote. "
                + $"That leaves {staying} of {all} votes, and an election needs {all / 2 + 1}.",
            KeepThem());
    }

    /// <exception cref="StageException">A shard would lose its last copy.</exception>
    public void RequireCopies(IReadOnlyList<NodeInfo> nodes, IReadOnlyList<ShardCopy> copies)
    {
        var absent = string.Join(", ", Leaving.Except(nodes.Select(node => node.Name)));
        List<string> lost =
        [
            .. from shard in copies.GroupBy(copy => copy.ShardName)
               // A relocating copy does not count: it may be on its way to a slot that leaves.
               where !shard.Any(copy => copy.State == ShardState.Started && !Leaving.Contains(copy.NodeName))
               let held = shard.Where(copy => copy.NodeName is not null).Select(Place).ToList()
               where held.Count > 0 || absent.Length > 0
               select held.Count > 0
                   ? $"{shard.Key} on {string.Join(", ", held)}"
                   : $"{shard.Key} is unassigned and may be on {absent} (not in the cluster)",
        ];
        if (lost.Count == 0) return;
        var more = lost.Count > ShardsNamed ? Lines([$"and {lost.Count - ShardsNamed} more"]) : "";
        throw new StageException(
            $"{Stopped} It would delete the volumes of {Names}, and with them the only copies of {Durations.Count(lost.Count, "shard")}:"
                + Lines(lost.Take(ShardsNamed)) + more,
            $"{KeepThem()}\nor move the shards away, as the user elastic: PUT /_cluster/settings "
                + $$$"""{"persistent":{"{{{Exclusion}}}":"{{{string.Join(',', Leaving)}}}"}}"""
                + "\nthen run again when they have moved: ./build.sh Curl /_cat/shards");
    }

    /// <summary>Without an answer from the cluster, the change counts as unsafe.</summary>
    public StageException Unanswered(Exception why) => new(
        $"{Stopped} It would {(Leaving.Count > 0 ? $"delete the volumes of {Names}" : "change all masters")}, "
            + $"and the cluster cannot say whether that is safe: {why.Message}",
        $"{KeepThem()}\nmake the change when the cluster answers again",
        why);

    private string KeepThem()
    {
        if (SwitchesMasters)
            return $"set dedicatedMasters={(Wanted.DedicatedMasters ? "false" : "true")} in InfraOptions and run again: "
                + "a cluster keeps the kind of masters that it was formed with";
        var perZone = Leaving.Max(NumberOf);
        return perZone > Wanted.SlotsPerZone
            ? $"keep the slots: {StageException.SameCommand} --slots-per-zone {perZone}"
            : "keep the volumes: undo the change of zones or of the encryption key, and run again";
    }

    private static string Place(ShardCopy copy) =>
        copy.State == ShardState.Started ? copy.NodeName! : $"{copy.NodeName} ({$"{copy.State}".ToLowerInvariant()})";

    private static bool IsDedicatedMaster(string slot) => NumberOf(slot) == 0;

    private static int? NumberOf(string slot) => int.TryParse(string.Concat(slot.Where(char.IsAsciiDigit)), out var number) ? number : null;

    private static string Lines(IEnumerable<string> lines) => string.Concat(lines.Select(line => $"{Environment.NewLine}  {line}"));
}
