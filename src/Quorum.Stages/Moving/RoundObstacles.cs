using System.Globalization;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Snapshots;

namespace Quorum.Moving;

/// <summary>Finds what keeps any round from restoring an index.</summary>
internal sealed class RoundObstacles(MovePlan plan)
{
    private const int IdsPerMajor = 1_000_000;

    private RestoreSite Site => plan.Site;

    public List<Obstacle> Find()
    {
        var replaced = plan.Indices.Concat(plan.Expired).Where(Site.Names.Contains);
        var originals = plan.Originals.IntersectBy(plan.Indices, index => index.Name);
        List<Obstacle> obstacles =
        [
            .. plan.Indices.Intersect(plan.Snapshot.Failures.Select(failure => failure.Index)).Select(Partial),
            .. plan.Streams.Select(Stream),
            .. replaced.Select(WhyNotReplaced).OfType<Obstacle>(),
            .. originals.SelectMany(index => MisfitsOf(index.Settings)),
            .. Unexplained(),
        ];

        var others = plan.Pending.Except(obstacles.Select(obstacle => obstacle.Index)).ToList();
        return [.. obstacles, .. LacksOfRoom(others)];
    }

    private static Obstacle Partial(string index) =>
        new(index, "the snapshot lacks some of its shards", "make it green on the old cluster, and take a new snapshot");

    /// <summary>A stream rolls over by itself, and its new write index would take writes that the next round cuts off.</summary>
    private Obstacle Stream(string name)
    {
        var restore = Advice.To("RestoreData").With("--restore-from", plan.Request.From).With("--restore-indices", name);
        return new(name, "a data stream cannot come in rounds", $"deploy its template, stop its writers, take a snapshot, then {restore}");
    }

    private Obstacle? WhyNotReplaced(string index)
    {
        if (!Site.Indices.TryGetValue(index, out var here))
            return new(index, "an alias or a data stream has that name here", "remove that one first");

        var delete = Obstacle.Delete(index);
        if (plan.MarkOf(index) is not { } mark)
            return new(index, "it exists here, and this move did not make it or has ended", delete);

        var writes = MoveMark.WritesOf(plan.Primaries[index]);
        if (mark.ShowsLaterWrites(writes))
            return new(index, "it was written to here, and a round would undo that", delete);
        if (!here.IsOn(MoveMark.Block))
            return new(index, "its write block was lifted here", mark.Writes is null ? delete : BlockAgain(index));
        if (mark.MayHideWrites(here, writes))
            return new(index, "a shard of it does not answer here", $"see {Advice.Status}; or, {delete}");

        return mark.Taken > plan.Snapshot.StartTimeInMillis
            ? new(index, "it has come from a newer snapshot already", "name the newest with --move-snapshot")
            : null;
    }

    private static Remedy BlockAgain(string index) =>
        $"put it back: {Superuser.Curl("PUT", $"/{Uri.EscapeDataString(index)}/_block/write")}";

    private IEnumerable<Obstacle> MisfitsOf(IndexSettings old)
    {
        var isKnown = int.TryParse(old["index.version.created"], CultureInfo.InvariantCulture, out var id);
        var major = id / IdsPerMajor;
        if (isKnown && major < Site.Oldest.Major - 1)
            yield return new(old.Name, $"Elasticsearch {major} created it, which is too old for {Site.Oldest}", Obstacle.Reindex);
        if (old.IsMounted)
            yield return new(old.Name, "it is a searchable snapshot, whose data is in another repository", Obstacle.Reindex);

        foreach (var filter in Site.DeadFilters(old))
            yield return new(old.Name, $"no node matches {filter}: {old[filter]}", Obstacle.AddNodes);

        // Without sizes, only a missing tier is left of what a site can lack.
        var site = Site with { Indices = new Dictionary<string, IndexSettings> { [old.Name] = old } };
        foreach (var lack in site.Lacks(plan.Snapshot with { IndexDetails = [] }, [new(old.Name, old.Name)]))
            yield return new(old.Name, lack, Obstacle.AddNodes);
    }

    /// <summary>Only the old cluster can say whether an index was deleted, or the snapshot is of a part.</summary>
    private IEnumerable<Obstacle> Unexplained()
    {
        var absent = plan.Old is null ? plan.Copies.Except(plan.Indices).ToList() : [];
        Remedy remedy = $"take a snapshot that holds it; or, if the old cluster has deleted it: {OpenMove.Deleting(absent)}";
        return absent.Select(index => new Obstacle(index, "an earlier round brought it, and this snapshot lacks it", remedy));
    }

    /// <summary>An index that is here already needs only what it has grown by.</summary>
    private IEnumerable<Obstacle> LacksOfRoom(List<string> indices)
    {
        var growth = plan.Snapshot with { IndexDetails = indices.ToDictionary(index => index, GrowthOf) };
        var site = plan.Old is null ? Site : Site with { Indices = plan.Originals.ToDictionary(old => old.Name, old => old.Settings) };
        var lacks = site.Lacks(growth, [.. indices.Select(index => new RestoredIndex(index, index))]);
        return lacks.SelectMany(_ => indices, (lack, index) => new Obstacle(index, lack, Obstacle.AddRoom));

        IndexDetail GrowthOf(string index)
        {
            var present = plan.Primaries[index].Sum(shard => shard.Bytes ?? 0);
            return plan.DetailOf(index) with { SizeInBytes = Math.Max(0, plan.DetailOf(index).SizeInBytes - present) };
        }
    }
}
