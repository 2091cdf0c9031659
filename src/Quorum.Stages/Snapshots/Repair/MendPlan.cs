using Quorum.Foundation;

namespace Quorum.Snapshots.Repair;

/// <summary>What a restore does about the indices that exist and have lost shards.</summary>
internal sealed class MendPlan
{
    /// <summary>These are mended from the beginning. Each gives up shards, which cannot be taken back.</summary>
    public List<DamagedIndex> Damaged { get; } = [];

    /// <summary>An earlier run has already replaced these.</summary>
    public List<OpenMend> Replaced { get; } = [];

    /// <summary>An earlier run began these, and they need no mending any more, or cannot get it now.</summary>
    public List<OpenMend> Abandoned { get; } = [];

    public List<LeftIndex> Left { get; } = [];

    /// <inheritdoc cref="AskedIndices.Whole"/>
    public List<string> Whole { get; } = [];

    public bool Mends => Damaged.Count + Replaced.Count > 0;

    public string Snapshots =>
        Words.List(Replaced.Select(mend => mend.Snapshot).Union(Damaged.Select(index => index.Snapshot.Snapshot)));

    public IEnumerable<string> Lines()
    {
        foreach (var mend in Replaced) yield return $"Finish {mend}: compare it with its proved copy, and allow writes";
        foreach (var mend in Abandoned) yield return $"End the unfinished restore of {mend.Index}, and leave it";
        foreach (var line in Damaged.SelectMany(LinesOf)) yield return line;
        foreach (var name in Whole) yield return $"Skip {name}: it exists, and has lost no shard";
        foreach (var left in Left) yield return $"Skip {left.Name}: {left.Problem}";

        var givesUp = Damaged.Exists(index => index.Missing.Length > 0) || Left.Count > 0;
        if (givesUp) yield return OtherWays.LookFirst;
    }

    public override string ToString() =>
        Words.List([.. Replaced.Select(mend => $"{mend}"), .. Damaged.Select(index => $"{index}")]);

    private static IEnumerable<string> LinesOf(DamagedIndex index)
    {
        var taken = Durations.Day(index.Snapshot.Started);
        var survivors = index.Surviving.Length == 0 ? "" : "all that its other shards hold, and ";
        yield return $"Mend {index} from snapshot {index.Snapshot.Snapshot}, taken {taken}";
        yield return $"  keeps   {survivors}today's aliases, settings and mappings";
        yield return $"  loses   for good every write and delete in {index} after {taken}";

        foreach (var line in index.Time?.Lines() ?? []) yield return line;
        if (index.OutdatedOn.Length > 0) yield return $"  deletes the outdated copy on {Words.List(index.OutdatedOn)}";
        if (index.Emptied.Length > 0) yield return "  keeps   what clients have written since an earlier refill began";
        if (index.Stream is not null)
        {
            yield return $"  rolls   {index.Stream} over first if this is its write index, so that its shippers can go on";
            yield return "  refuses reads while the index is replaced";
            yield break;
        }

        yield return "  refuses writes meanwhile, and reads while the index is replaced";
        yield return $"  first   stop the shippers of {index.Name}: Beats and Logstash drop a line that is refused";
    }
}
