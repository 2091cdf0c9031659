using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Repair;

/// <summary>What a restore does about the indices that exist and have lost shards.</summary>
internal sealed class RepairPlan
{
    /// <summary>The indices whose lost shards this run will restore from a snapshot.</summary>
    public List<DamagedIndex> Damaged { get; } = [];

    /// <summary>The repairs in which an earlier run has already replaced the index.</summary>
    public List<UnfinishedRepair> RepairsToFinish { get; } = [];

    /// <summary>The repairs that an earlier run began and that are no longer needed, or are not possible now.</summary>
    public List<UnfinishedRepair> Abandoned { get; } = [];

    public List<SkippedIndex> Skipped { get; } = [];

    /// <inheritdoc cref="RequestedIndices.Intact"/>
    public List<string> Intact { get; } = [];

    public bool HasRepairs => Damaged.Count + RepairsToFinish.Count > 0;

    public string Snapshots =>
        Words.List(RepairsToFinish.Select(repair => repair.Snapshot).Union(Damaged.Select(index => index.Snapshot.Snapshot)));

    public IEnumerable<string> Lines()
    {
        foreach (var repair in RepairsToFinish)
            yield return $"Finish the repair of {repair}: verify the restored index, and allow writes again";
        foreach (var repair in Abandoned) yield return $"Cancel the unfinished repair of {repair.Index}, and leave its data unchanged";
        foreach (var line in Damaged.SelectMany(LinesOf)) yield return line;
        foreach (var name in Intact) yield return $"Skip {name}: it exists, and has lost no shard";
        foreach (var skipped in Skipped) yield return $"Skip {skipped.Name}: {skipped.Problem}";

        var mayLoseData = Damaged.Exists(index => index.MissingShards.Length > 0) || Skipped.Count > 0;
        if (mayLoseData) yield return RepairAlternatives.CheckVolumesFirst;
    }

    public override string ToString() =>
        Words.List([.. RepairsToFinish.Select(repair => $"{repair}"), .. Damaged.Select(index => $"{index}")]);

    private static IEnumerable<string> LinesOf(DamagedIndex index)
    {
        var snapshotTime = Durations.Day(index.Snapshot.Started);
        var survivingShardsText = index.SurvivingShards.Length == 0 ? "" : "all documents in the other shards, and ";
        yield return $"Repair {index} from snapshot {index.Snapshot.Snapshot}, taken {snapshotTime}";
        yield return $"  keeps   {survivingShardsText}the current aliases, settings and mappings";
        yield return $"  loses   every write and delete in {index} after {snapshotTime}, permanently";
        if (index.EmptiedShards.Length > 0) yield return "          but writes made since the previous repair attempt began are kept";

        foreach (var line in index.EstimatedTime?.Lines() ?? []) yield return line;
        if (index.StaleCopyNodes.Length > 0) yield return $"  deletes the outdated copy on {Words.List(index.StaleCopyNodes)}";
        if (index.Stream is not null)
        {
            yield return $"  starts  with a rollover of data stream {index.Stream} if this is its write index, "
                + "so shippers keep writing to a new index";
            yield return "  refuses reads while the index is replaced";
            yield break;
        }

        yield return "  refuses writes during the repair, and also reads while the index is replaced";
        yield return $"  first   stop the shippers of {index.Name}: Beats and Logstash drop rejected events";
    }
}
