using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Operations.Moving;

/// <summary>Chooses the snapshot that MoveIn restores, and checks that this cluster can read it.</summary>
internal static class MoveSnapshot
{
    /// <summary>OpenSearch sets this bit in its version ids. Elasticsearch's ids are far below it.</summary>
    private const long OpenSearchBit = 0x08000000;

    public static Advice OpenSearchPage => Advice.Docs("from-opensearch");

    public static SnapshotContent Choose(IEnumerable<SnapshotContent> all, MoveRequest request)
    {
        var finished = all.Where(each => each.IsRestorable).OrderByDescending(each => each.StartTimeInMillis).ToList();
        var selected = finished.FindAll(each => request.Snapshot is null || each.Snapshot == request.Snapshot);
        if (selected.Count == 0)
        {
            var nameClause = request.Snapshot is null ? "" : $" named {request.Snapshot}";
            var finishedNames = Words.ShortList(finished.Select(each => each.Snapshot));
            var choices = finished.Any() ? $" Its finished snapshots, newest first: {finishedNames}." : "";
            throw new MoveRefusedException(
                $"{request.From} has no finished snapshot{nameClause}.{choices}",
                $"check the folder, or wait until the old cluster has finished the snapshot, then run {Advice.Rerun}");
        }

        var chosen = selected.Find(each => request.NamesIn(each).Count > 0) ?? selected[0];
        RequirePatternsMatch(chosen, request);

        // Refuse the newest snapshot if it lacks indices that older snapshots have. This check is unnecessary if the user chose the
        // snapshot, or if Quorum can query the old cluster for its list of indices.
        if (request is { Snapshot: null, OldCluster: null }) RequireComplete(chosen, finished, request);
        return chosen;
    }

    public static void RequireReadable(SnapshotContent snapshot, ElasticsearchVersion localVersion)
    {
        if ((snapshot.VersionId & OpenSearchBit) != 0) throw OpenSearchRefusal($"The cluster that took {snapshot.Snapshot}");

        var version = ElasticsearchVersion.Parse(snapshot.Version);
        if (!localVersion.CanRestore(version))
            throw new MoveRefusedException(
                $"This cluster has nodes of version {localVersion}, which cannot restore snapshot {snapshot.Snapshot} "
                    + $"from Elasticsearch {snapshot.Version}.",
                $"move into a cluster with a version from {version} up to {version.Major + 1}.x: {Advice.Docs("upgrading")}");
    }

    public static MoveRefusedException OpenSearchRefusal(string cluster) => new(
        $"{cluster} runs OpenSearch, whose snapshots Elasticsearch cannot read.",
        $"copy the documents by a reindex from remote: {OpenSearchPage}");

    private static void RequirePatternsMatch(SnapshotContent snapshot, MoveRequest request)
    {
        var availableNames = (request with { Indices = ["*"], Except = [] }).NamesIn(snapshot);
        var unmatched = request.Indices.Where(pattern => !availableNames.Exists(name => RestoreSelection.Matches(pattern, name))).ToList();
        if (unmatched.Count == 0 && availableNames.Exists(request.Selects)) return;

        var missingText = unmatched.Count == 0 ? "left to move after the exclusions" : Words.ShortList(unmatched);
        throw new MoveRefusedException(
            $"Snapshot {snapshot.Snapshot} has no index {missingText}. You can choose from: {Words.ShortList(availableNames)}.",
            "correct --move-indices or --move-except, or choose another snapshot with --move-snapshot");
    }

    private static void RequireComplete(SnapshotContent chosen, List<SnapshotContent> all, MoveRequest request)
    {
        var missing = all.SelectMany(request.NamesIn).Except(request.NamesIn(chosen)).ToList();
        if (missing.Count == 0) return;

        throw new MoveRefusedException(
            $"The newest snapshot, {chosen.Snapshot}, lacks {Words.ShortList(missing)}, which older snapshots contain.",
            $"take a snapshot of all indices on the old cluster; or, to move without the missing indices, "
                + $"choose this snapshot explicitly: {Advice.Rerun.With("--move-snapshot", chosen.Snapshot)}");
    }
}
