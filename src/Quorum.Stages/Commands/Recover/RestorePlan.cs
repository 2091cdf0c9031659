using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Rollout;
using static Quorum.Snapshots.RestoreRequest;
using static Quorum.Snapshots.RestoreSelection;

namespace Quorum.Snapshots;

/// <summary>What a restore will do. Made from what was read, without another call.</summary>
public sealed class RestorePlan
{
    private static readonly string[] Hindrances =
        ["index.blocks.write", "index.blocks.read_only", "index.blocks.read_only_allow_delete", "index.final_pipeline"];

    private readonly RestoreSite _site;

    /// <param name="resumes">An interrupted run of the same request may have restored a part.</param>
    /// <exception cref="StageException">All that stands in the way.</exception>
    public RestorePlan(RestoreRequest request, SnapshotContent snapshot, RestoreSite site, bool resumes = false)
    {
        (Request, Snapshot, _site) = (request, snapshot, site);
        // Even an empty cluster has hidden indices of its own.
        var asked = RestoreSelection.Indices(snapshot, request).Where(index =>
            !request.IsWholeCluster || IsUserData(NameOf(index)) || !site.Names.Contains(index.As) || IsRestored(index)).ToList();
        Damaged = [.. asked.Select(DamageOf).OfType<DamagedIndex>()];
        Indices = [.. asked.Where(index => !Damaged.Any(damaged => damaged.Name == index.As && !damaged.IsAllLost))];
        Pending = [.. Indices.Where(index => !IsRestored(index))];
        Features = request.IsWholeCluster ? [.. RestoreSelection.Features(snapshot).Except([Security])] : request.Features;
        if (Obstacles().ToList() is { Count: > 0 } obstacles)
            throw new StageException(
                $"Snapshot {snapshot.Snapshot} cannot be restored, and nothing was changed:"
                    + string.Concat(obstacles.Select(each => $"{Environment.NewLine}  {each.What}")),
                string.Join('\n', obstacles.Select(each => each.WayOut).Distinct()));

        bool IsRestored(RestoredIndex index) => resumes && IsTheSnapshots(index.As) && !site.Lost.ContainsKey(index.As);

        // A restored index keeps its original's date. One that a client has made meanwhile is younger than the snapshot.
        bool IsTheSnapshots(string index) =>
            long.TryParse(site.Indices.GetValueOrDefault(index)?["index.creation_date"], out var created)
            && created <= snapshot.EndTimeInMillis;

        // Only an index that is asked for under its own name. That of a data stream takes no documents but through the stream.
        DamagedIndex? DamageOf(RestoredIndex index) =>
            request is { Prefix: "", Indices: not [], From: null } && IsUserData(index.Name) && index.Stream is null
            && site.Lost.TryGetValue(index.Name, out var lost) && IsTheSnapshots(index.Name)
            && snapshot.IndexDetails.GetValueOrDefault(index.Name) is { ShardCount: var shards }
            && site.Indices[index.Name]["index.number_of_shards"] == $"{shards}"
                ? new(index.Name, shards, lost)
                : null;
    }

    public RestoreRequest Request { get; }

    public SnapshotContent Snapshot { get; }

    public IReadOnlyList<RestoredIndex> Indices { get; }

    /// <summary>Those of <see cref="Indices"/> whose restore has not begun.</summary>
    public IReadOnlyList<RestoredIndex> Pending { get; }

    /// <summary>The global state counts as one.</summary>
    public IReadOnlyList<string> Features { get; }

    /// <summary>Red indices. One with surviving shards stays, and is not among <see cref="Indices"/>.</summary>
    internal IReadOnlyList<DamagedIndex> Damaged { get; }

    internal RestoreSite Site => _site;

    /// <summary>The allocation filters that are left out, as far as the originals tell. A snapshot does not show its settings.</summary>
    internal string[] DeadFilters(IEnumerable<RestoredIndex> indices) =>
        [.. indices.SelectMany(index => _site.DeadFilters(_site.Indices.GetValueOrDefault(index.Name))).Distinct()];

    public RestoreOrder Order => new([.. Pending.Select(NameOf).Distinct()], Request.Prefix == "" ? null : $"{Request.Prefix}$1");

    /// <summary>E.g. <c>books, kibana from quorum-manual-…</c>.</summary>
    public override string ToString() =>
        $"{Listed([.. Indices.Select(index => Request.Prefix + NameOf(index)), .. Refilled.Select(each => $"{each}"), .. Features])} "
        + $"from {Snapshot.Snapshot}";

    internal IEnumerable<DamagedIndex> Refilled => Damaged.Where(index => !index.IsAllLost);

    public IEnumerable<string> Lines()
    {
        yield return $"Snapshot {Snapshot.Snapshot}, taken {Durations.Day(Snapshot.Started)} by Elasticsearch {Snapshot.Version}";
        foreach (var indices in Indices.GroupBy(NameOf))
        {
            var details = indices.Select(index => Snapshot.IndexDetails.GetValueOrDefault(index.Name)).OfType<IndexDetail>().ToList();
            var (shards, bytes) = (details.Sum(each => each.ShardCount), details.Sum(each => each.SizeInBytes));
            yield return $"  {(indices.Any(Pending.Contains) ? "restore" : "resume ")} "
                + $"{(indices.First().Stream is null ? "index" : "data stream")} {indices.Key}"
                + (Request.Prefix == "" ? "" : $" as {Request.Prefix}{indices.Key}")
                + (details.Count == 0 ? ": size unknown" : $": {Words.Count(shards, "shard")}, {RestoreSite.Size(bytes)}");
            if (DeadFilters(indices) is [_, ..] dead) yield return $"          without {Listed(dead)}, which no node matches";
        }
        foreach (var index in Damaged)
            yield return index.IsAllLost
                ? $"  delete  the red {index.Name}, which has no shard left, once a copy from the snapshot is proved"
                : $"  refill  {index}, once a copy from the snapshot is proved; the other shards stay as they are";
        foreach (var feature in Features)
            yield return "  replace " + feature switch
            {
                GlobalState => "persistent settings, templates, pipelines and lifecycle policies; cluster/ is then applied again",
                Security => "users, roles and API keys; the logins in this cluster's SSM keep working",
                _ => $"the system indices of {feature}",
            };
        if (Request.IsWholeCluster && LeftOut().ToList() is { Count: > 0 } left) yield return $"  skip    {Listed(left)}";
        if (Pending.Count > 0)
            yield return $"  needs   {RestoreSite.Size(_site.Needed(Snapshot, Pending))} with replicas, "
                + $"of {RestoreSite.Size(_site.RoomOf(null))} below the low watermark";
    }

    private IEnumerable<string> LeftOut() => RestoreSelection.Features(Snapshot).Except(Features)
        .Select(feature => $"{feature} (restored only by --restore-features {feature})")
        .Concat(Snapshot.DataStreams.Concat(RestoreSelection.Indices(Snapshot, Request).Select(NameOf)).Except(Indices.Select(NameOf)));

    private IEnumerable<(string What, string WayOut)> Obstacles()
    {
        var another = $"choose another snapshot with --restore-snapshot, or other names: {Advice.Docs("restore")}";
        if (Snapshot.State is not ("SUCCESS" or "PARTIAL")) yield return ($"its state is {Snapshot.State}", another);
        foreach (var feature in Snapshot.FeatureStates.Where(feature => feature.Indices.Intersect(Request.Indices).Any()))
            yield return (
                $"{Listed(feature.Indices.Intersect(Request.Indices))} comes only with the feature {feature.FeatureName}",
                Advice.To("RestoreData").With("--restore-features", feature.FeatureName).ToString());
        foreach (var absent in Absent(Snapshot, Request)) yield return (absent, another);
        foreach (var index in Refilled)
            foreach (var set in Hindrances.Where(name => _site.Indices[index.Name][name] is not (null or "false" or "_none")))
                yield return (
                    $"{index.Name} has the setting {set}, so documents cannot be copied into it unchanged",
                    $"set it to null for now, or restore beside it: {Advice.Docs("red")}");

        var version = ElasticsearchVersion.Parse(Snapshot.Version);
        if (version > _site.Oldest || (version.IsKnown && version.Major < _site.Oldest.Major - 1))
            yield return (
                $"Elasticsearch {Snapshot.Version} took it, and this cluster has nodes of {_site.Oldest}",
                $"restore it into a cluster of {version} or later, up to {version.Major + 1}.x");

        // Elasticsearch itself would overwrite a closed index, and a data stream's list of indices.
        var taken = Pending.Select(index => Request.Prefix + NameOf(index)).Concat(Pending.Select(index => index.As))
            .Where(_site.Names.Contains).Except(Damaged.Select(index => index.Name)).ToList();
        if (taken.Count > 0)
            yield return (
                $"a restore overwrites nothing, and these exist: {Listed(taken)}",
                $"restore under new names: {Advice.Again.With("--restore-prefix", $"restored-{Request.Prefix}")}");
        else if (Request.IsWholeCluster && Pending.Count == Indices.Count
            && _site.Names.Where(IsUserData).Order().ToList() is [_, ..] present)
            yield return (
                $"a whole cluster is restored only into an empty one, and this one has {Listed(present)}",
                $"restore only the data: {Advice.Again.With("--restore-indices", "*")}");

        foreach (var lack in _site.Lacks(Snapshot, Pending))
            yield return (lack, $"add nodes or larger volumes and {Advice.Deploy}, or choose less with --restore-indices");
    }
}
