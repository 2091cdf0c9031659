using System.Globalization;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>Finds the problems that prevent MoveIn from restoring an index, such as a name conflict or too little disk space.</summary>
internal sealed class RoundObstacles(MovePlan plan)
{
    private const int VersionIdsPerMajor = 1_000_000;

    private RestoreSite Target => plan.Target;

    public List<Obstacle> Find()
    {
        var toOverwrite = plan.Indices.Concat(plan.DeletedAtSource).Where(Target.Names.Contains);
        var originals = plan.Originals.IntersectBy(plan.Indices, index => index.Name);
        List<Obstacle> obstacles =
        [
            .. plan.Indices.Intersect(plan.Snapshot.Failures.Select(failure => failure.Index)).Select(MissingShardsObstacle),
            .. plan.Streams.Select(DataStreamObstacle),
            .. toOverwrite.Select(FindOverwriteObstacle).OfType<Obstacle>(),
            .. originals.SelectMany(index => IncompatibilitiesOf(index.Settings)),
            .. FindMissingFromSnapshot(),
            .. FindExistingVariants(),
        ];

        var restorable = plan.IndicesToRestore.Except(obstacles.Select(obstacle => obstacle.Index)).ToList();
        return [.. obstacles, .. DiskShortages(restorable)];
    }

    private static Obstacle MissingShardsObstacle(string index) =>
        new(index, "the snapshot lacks some of its shards", "make it green on the old cluster, and take a new snapshot");

    /// <summary>
    /// Reports that MoveIn does not support data streams. MoveIn keeps copied data read-only until the migration is finished, but a
    /// rollover would give a stream a new, writable backing index.
    /// </summary>
    private Obstacle DataStreamObstacle(string name)
    {
        var restore = Advice.To("RestoreData").With("--restore-from", plan.Request.From).With("--restore-indices", JoinedNames.Join(name));
        return new(
            name,
            "MoveIn cannot move a data stream",
            $"deploy its template here, stop its writers, take a snapshot on the old cluster, then run {restore}");
    }

    private Obstacle? FindOverwriteObstacle(string index)
    {
        if (!Target.Indices.TryGetValue(index, out var localIndex))
            return new(
                index,
                "an alias or a data stream has that name on this cluster",
                "if you do not need the alias or data stream, remove it; removing a data stream deletes its data");

        var delete = Obstacle.DeleteRemedy(index);
        if (plan.MarkOf(index) is not { } mark)
            return new(index, "it already exists on this cluster, and MoveIn overwrites only indices that the current move copied", delete);

        var writes = MoveMark.WriteCountOf(plan.Primaries[index]);
        if (mark.ShowsLaterWrites(writes))
            return new(index, "it has received writes on this cluster, which another round would discard", delete);
        if (!localIndex.IsOn(MoveMark.BlockSetting))
            return new(
                index,
                "its write block was removed on this cluster, so clients could write data that the next round would discard",
                mark.WriteCount is null ? delete : WriteBlockRemedy(index));
        if (mark.MayHaveUnseenWrites(localIndex, writes))
            return new(
                index,
                "an earlier round copied it, but one of its shards does not respond on this cluster, "
                    + "so Quorum cannot check whether the copy has new writes",
                $"see {Advice.Status}; or, {delete}");

        return mark.SnapshotStartMillis > plan.Snapshot.StartTimeInMillis
            ? new(index, "it was already restored from a newer snapshot", "choose the newest snapshot with --move-snapshot")
            : null;
    }

    private IEnumerable<Obstacle> FindExistingVariants()
    {
        var localVariants = Target.VariantsByOriginalName();
        return
            from index in plan.Indices.Except(Target.Names)
            from variant in localVariants[IndexNameVariants.OriginalName(index)]
            where plan.MarkOf(variant) is null
            select new Obstacle(index, $"it already exists on this cluster as {variant}", Obstacle.DeleteRemedy(variant));
    }

    private static Remedy WriteBlockRemedy(string index) =>
        $"add the write block again: {Superuser.Curl("PUT", $"/{Uri.EscapeDataString(index)}/_block/write")}";

    private IEnumerable<Obstacle> IncompatibilitiesOf(IndexSettings old)
    {
        var hasVersion = int.TryParse(old["index.version.created"], CultureInfo.InvariantCulture, out var id);
        var major = id / VersionIdsPerMajor;
        if (hasVersion && major < Target.Oldest.Major - 1)
            yield return new(
                old.Name,
                $"it was created by Elasticsearch {major}, which is too old for {Target.Oldest} to restore",
                Obstacle.ReindexRemedy);
        if (old.IsMounted)
            yield return new(old.Name, "it is a searchable snapshot, whose data is in another repository", Obstacle.ReindexRemedy);

        foreach (var filter in Target.UnsatisfiableFilters(old).Except([IlmSettings.ShrinkNodeFilter]))
            yield return new(old.Name, $"no node matches {filter}: {old[filter]}", Obstacle.AddNodesRemedy);

        // Leave out the index sizes, so that this checks only for a missing data tier and not for disk space.
        var target = Target with { Indices = new Dictionary<string, IndexSettings> { [old.Name] = old } };
        foreach (var shortage in target.Lacks(plan.Snapshot with { IndexDetails = [] }, [new(old.Name, old.Name)]))
            yield return new(old.Name, shortage, Obstacle.AddNodesRemedy);
    }

    /// <summary>
    /// Finds indices that an earlier MoveIn run copied, but that the selected snapshot lacks. Unless Quorum can query the old cluster, it
    /// cannot tell whether they were deleted there or just left out of the snapshot.
    /// </summary>
    private IEnumerable<Obstacle> FindMissingFromSnapshot()
    {
        var absent = plan.OldCluster is null ? plan.Copies.Except(plan.Indices).ToList() : [];
        Remedy remedy =
            $"take a snapshot that includes it; or, if it was deleted on the old cluster, run {UnfinishedMove.DeleteAdvice(absent)}";
        return absent.Select(index => new Obstacle(index, "an earlier round copied it, but this snapshot lacks it", remedy));
    }

    /// <summary>Checks the disk space. An index that was copied earlier needs space only for its growth since then.</summary>
    private IEnumerable<Obstacle> DiskShortages(List<string> indices)
    {
        var growth = plan.Snapshot with { IndexDetails = indices.ToDictionary(index => index, GrowthOf) };
        var target = plan.OldCluster is null
            ? Target
            : Target with { Indices = plan.Originals.ToDictionary(old => old.Name, old => old.Settings) };
        var shortages = target.Lacks(growth, [.. indices.Select(index => new RestoredIndex(index, index))]);
        return shortages.SelectMany(_ => indices, (shortage, index) => new Obstacle(index, shortage, Obstacle.AddCapacityRemedy));

        IndexDetail GrowthOf(string index)
        {
            var copiedBytes = plan.Primaries[index].Sum(shard => shard.Bytes ?? 0);
            return plan.DetailOf(index) with { SizeInBytes = Math.Max(0, plan.DetailOf(index).SizeInBytes - copiedBytes) };
        }
    }
}
