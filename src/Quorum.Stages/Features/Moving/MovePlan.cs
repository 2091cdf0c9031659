using System.Globalization;
using Quorum.Clients.Elasticsearch;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Snapshots;

namespace Quorum.Features.Moving;

/// <summary>Says what one round does, and which indices cannot come. It makes no call itself.</summary>
/// <param name="Source">Identifies the repository in a <see cref="MoveMark"/>.</param>
/// <param name="Primaries">This cluster's primaries.</param>
internal sealed record MovePlan(
    MoveRequest Request, string Source, SnapshotContent Snapshot, RestoreSite Site, ILookup<string, ShardFacts> Primaries)
{
    private const int IdsPerMajor = 1_000_000;

    /// <summary>The old cluster's indices. Null without its address: a snapshot does not show settings or mappings.</summary>
    public IReadOnlyDictionary<string, OldIndex>? Old { get; init; }

    public List<string> Indices => Request.NamesIn(Snapshot);

    /// <summary>The last round restores all, because only it brings the lifecycle policies.</summary>
    public List<string> Pending => Indices.FindAll(index => Request.IsLast || !IsUpToDate(index));

    /// <summary>
    /// A snapshot shows its aliases only by putting them into effect, so they come only where they can disturb none.
    /// </summary>
    public bool TakesSnapshotsAliases => Old is null && AliasesInUse.Count == 0;

    private List<string> AliasesInUse =>
    [
        .. Site.Aliases
            .Where(alias => RestoreSelection.IsUserData(alias.Key) && alias.Value.Any(index => MarkOf(index)?.HasAliases != true))
            .Select(alias => alias.Key),
    ];

    public MoveMark? MarkOf(string index) => MoveMark.Of(Site.Indices.GetValueOrDefault(index), Source);

    public IEnumerable<string> Lines(IReadOnlyList<Obstacle> obstacles)
    {
        yield return $"Snapshot {Snapshot.Snapshot}, taken {Durations.Day(Snapshot.Started)} by Elasticsearch {Snapshot.Version}";

        foreach (var index in Indices.Except(obstacles.Select(obstacle => obstacle.Index)))
        {
            var detail = DetailOf(index);
            yield return $"  {VerbOf(index),-7} {index}: {Words.Count(detail.ShardCount, "shard")}, {RestoreSite.Size(detail.SizeInBytes)}";
        }

        var younger = Old?.Keys.Except(Request.NamesIn(Snapshot)).ToList() ?? [];
        if (younger.Count > 0) yield return $"  lacks   {RestoreSelection.Listed(younger)}, which the last round's snapshot must hold";
        if (Old is not null) yield break;

        yield return "  Without --move-old-cluster, a missing plugin, word list, tier or attribute shows only during the round.";
        if (!TakesSnapshotsAliases)
            yield return $"  Without it no alias comes either, because this cluster has its own: {RestoreSelection.Listed(AliasesInUse)}.";
    }

    public List<Obstacle> Obstacles()
    {
        List<Obstacle> obstacles = [.. Indices.SelectMany(ObstaclesOf), .. Absent()];
        var others = Pending.Except(obstacles.Select(obstacle => obstacle.Index)).ToList();
        return [.. obstacles, .. LacksOfRoom(others)];
    }

    public IndexDetail DetailOf(string index) => Snapshot.IndexDetails.GetValueOrDefault(index) ?? new(0, 0);

    private bool IsUpToDate(string index) => MarkOf(index) is { Writes: not null } mark && mark.Taken == Snapshot.StartTimeInMillis;

    private string VerbOf(string index)
    {
        if (MarkOf(index) is null) return "restore";
        return !Request.IsLast && IsUpToDate(index) ? "keep" : "update";
    }

    private IEnumerable<Obstacle> ObstaclesOf(string index)
    {
        if (Snapshot.Failures.Any(failure => failure.Index == index))
        {
            yield return new(index, "the snapshot lacks some of its shards", "make it green on the old cluster, and take a new snapshot");
        }
        else if (!Snapshot.Indices.Contains(index))
        {
            // A stream rolls over by itself, and its new write index would take writes that the next round cuts off.
            var restore = Advice.To("RestoreData").With("--restore-from", Request.From).With("--restore-indices", index);
            yield return new(
                index, "a data stream cannot come in rounds", $"deploy its template, stop its writers, take a snapshot, then {restore}");
        }
        else if (Site.Names.Contains(index) && WhyNotOverwritten(index) is { } obstacle)
        {
            yield return obstacle;
        }

        if (Old?.GetValueOrDefault(index) is not { } old) yield break;
        foreach (var misfit in MisfitsOf(old.Settings)) yield return misfit;
    }

    private Obstacle? WhyNotOverwritten(string index)
    {
        if (!Site.Indices.TryGetValue(index, out var here))
            return new(index, "an alias or a data stream has that name here", "remove that one first");

        var delete = Obstacle.Delete(index);
        if (MarkOf(index) is not { } mark)
            return new(index, "it exists here, and this move did not make it or has ended", delete);

        var writes = MoveMark.WritesOf(Primaries[index]);
        if (writes is not null && mark.Writes is not null && writes != mark.Writes)
            return new(index, "it was written to here, and a round would undo that", delete);
        if (!here.IsOn(MoveMark.Block))
            return new(index, "its write block was lifted here", mark.Writes is null ? delete : BlockAgain(index));
        if (writes is null && mark.Writes is not null && !here.IsClosed)
            return new(index, "a shard of it does not answer here", $"see {Advice.Status}; or, {delete}");
        if (mark.Taken > Snapshot.StartTimeInMillis)
            return new(index, "it has come from a newer snapshot already", "name the newest with --move-snapshot");

        var shards = DetailOf(index).ShardCount;
        var hasOtherShards = shards > 0 && shards != Primaries[index].Count();
        return hasOtherShards ? new(index, "the old cluster has made it anew, with another number of shards", delete) : null;
    }

    private static Remedy BlockAgain(string index)
    {
        var path = $"/{Uri.EscapeDataString(index)}/_block/write";
        return $"put it back: {Advice.To("Curl", path).With("--curl-method", "PUT").With("--curl-as", "elastic")}";
    }

    private IEnumerable<Obstacle> MisfitsOf(IndexSettings old)
    {
        var isKnown = int.TryParse(old["index.version.created"], CultureInfo.InvariantCulture, out var id);
        var major = id / IdsPerMajor;
        if (isKnown && major < Site.Oldest.Major - 1)
            yield return new(old.Name, $"Elasticsearch {major} created it, which is too old for {Site.Oldest}", Obstacle.Reindex);
        if (old.IsMounted)
            yield return new(old.Name, "it is a searchable snapshot, whose data is in another repository", Obstacle.Reindex);
        if (old.IsClosed)
            yield return new(old.Name, "it is closed on the old cluster, so it cannot be compared", "open it there");

        foreach (var filter in Site.DeadFilters(old))
            yield return new(old.Name, $"no node matches {filter}: {old[filter]}", Obstacle.AddNodes);

        // Without sizes, only a missing tier is left of what a site can lack.
        var site = Site with { Indices = new Dictionary<string, IndexSettings> { [old.Name] = old } };
        foreach (var lack in site.Lacks(Snapshot with { IndexDetails = [] }, [new(old.Name, old.Name)]))
            yield return new(old.Name, lack, Obstacle.AddNodes);
    }

    /// <summary>A snapshot of a part must not pass for the whole.</summary>
    private IEnumerable<Obstacle> Absent()
    {
        var held = Request.NamesIn(Snapshot);
        var moved = Site.Indices.Keys.Where(index => Request.Means(index) && MarkOf(index) is not null).ToList();
        foreach (var index in moved.Except(held))
            yield return new(
                index,
                "an earlier round brought it, and this snapshot lacks it",
                $"take a snapshot that holds it; or, {Obstacle.Delete(index)}");

        if (!Request.IsLast || Old is null) yield break;
        foreach (var index in Old.Keys.Except(held).Except(moved))
            yield return new(index, "the old cluster has it, and this snapshot lacks it", "take a snapshot that holds it");
    }

    /// <summary>An index that is here already needs only what it has grown by.</summary>
    private IEnumerable<Obstacle> LacksOfRoom(List<string> indices)
    {
        var growth = Snapshot with { IndexDetails = indices.ToDictionary(index => index, GrowthOf) };
        var site = Old is null ? Site : Site with { Indices = Old.ToDictionary(old => old.Key, old => old.Value.Settings) };
        var lacks = site.Lacks(growth, [.. indices.Select(index => new RestoredIndex(index, index))]);
        return lacks.SelectMany(_ => indices, (lack, index) => new Obstacle(index, lack, Obstacle.AddRoom));

        IndexDetail GrowthOf(string index)
        {
            var present = Primaries[index].Sum(shard => shard.Bytes ?? 0);
            return DetailOf(index) with { SizeInBytes = Math.Max(0, DetailOf(index).SizeInBytes - present) };
        }
    }
}
