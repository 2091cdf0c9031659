using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Choice;
using Quorum.Features.Snapshots.Unfinished;
using Quorum.Foundation;
using Quorum.Rollout;
using static Quorum.Features.Snapshots.Choice.RestoreRequest;
using static Quorum.Features.Snapshots.Choice.RestoreSelection;

namespace Quorum.Operations.Restore.Steps;

/// <summary>Describes what a restore will do. The plan is built from data that was already read, and sends no requests.</summary>
internal sealed class RestorePlan
{
    private readonly RestoreSite _target;
    private readonly bool _isResuming;
    private readonly ILookup<string, string> _liveVariants;

    /// <param name="resumes">True if an interrupted run of the same request may already have restored some indices.</param>
    /// <exception cref="StageException">The restore is not possible. The message lists every obstacle.</exception>
    public RestorePlan(RestoreRequest request, SnapshotContent snapshot, RestoreSite site, bool resumes = false)
    {
        Request = request;
        Snapshot = snapshot;
        _target = site;
        _isResuming = resumes;
        _liveVariants = site.VariantsByOriginalName();

        var selected = RestoreSelection.Indices(snapshot, request).Where(index => !IsExistingInternalIndex(index)).ToList();
        var restoredOriginalNames = selected.Where(IsRestored).Select(index => IndexNameVariants.OriginalName(index.Name)).ToHashSet();
        var expected = selected.FindAll(index => !IsRestoredUnderAnotherName(index, restoredOriginalNames));
        var restoredStreams = selected.Where(IsRestored).Select(index => index.Stream).OfType<string>().ToHashSet();
        DeletedMembers = expected.FindAll(index => restoredStreams.Contains(index.Stream ?? "") && !site.Indices.ContainsKey(index.As));
        Indices = [.. expected.Except(DeletedMembers)];
        Pending = [.. Indices.Where(index => !IsRestored(index))];
        Features = request.IsWholeCluster
            ? [.. RestoreSelection.Features(snapshot).Except([Security])]
            : request.Features;

        RequireNoObstacles();
    }

    public RestoreRequest Request { get; }

    public SnapshotContent Snapshot { get; }

    public IReadOnlyList<RestoredIndex> Indices { get; private set; }

    /// <summary>The <see cref="Indices"/> whose restore has not begun.</summary>
    public IReadOnlyList<RestoredIndex> Pending { get; private set; }

    /// <summary>The features to restore. The global state counts as a feature.</summary>
    public IReadOnlyList<string> Features { get; }

    internal RestoreSite Target => _target;

    /// <summary>
    /// The indices that did not come with their data stream, or have left it since an interrupted run restored it. A stream can only be
    /// restored as a whole, so they are not among <see cref="Indices"/>.
    /// </summary>
    internal IReadOnlyList<RestoredIndex> DeletedMembers { get; private set; }

    /// <summary>Returns the command that restores these indices alone, from the same repository and with the same prefix.</summary>
    internal Advice CommandFor(IEnumerable<string> indices, string snapshot)
    {
        var command = Advice.To("RestoreData").With("--restore-indices", JoinedNames.Join(indices)).With("--restore-snapshot", snapshot);
        if (Request.From is not null) command = command.With("--restore-from", Request.From);
        return Request.Prefix == "" ? command : command.With("--restore-prefix", Request.Prefix);
    }

    /// <summary>
    /// Returns the allocation filters that the restore must drop, because no node satisfies them. The filters are read from the original
    /// indices in this cluster, because the snapshot API does not return index settings.
    /// </summary>
    internal string[] UnsatisfiableFilters(IEnumerable<RestoredIndex> indices)
    {
        var originals = indices.Select(index => _target.Indices.GetValueOrDefault(index.Name));
        return [.. originals.SelectMany(_target.UnsatisfiableFilters).Distinct()];
    }

    /// <summary>
    /// Leaves out the indices that did not come with their data stream, such as the target of an unfinished shrink. A snapshot does not
    /// list the members of a stream, so this shows only after the restore has begun.
    /// </summary>
    internal void DropIndicesNotInStream(Func<string, bool> exists)
    {
        var streams = Indices.Where(index => exists(index.As)).Select(index => index.Stream).ToHashSet();
        var absent = Indices.Where(index => index.Stream is { } stream && streams.Contains(stream) && !exists(index.As)).ToList();
        Indices = [.. Indices.Except(absent)];
        Pending = [.. Pending.Except(absent)];

        var restored = Indices.Select(index => IndexNameVariants.OriginalName(index.Name)).ToHashSet();
        DeletedMembers = [.. DeletedMembers, .. absent.Where(index => !restored.Contains(IndexNameVariants.OriginalName(index.Name)))];
    }

    public RestoreOrder Order =>
        new([.. Pending.Select(NameOf).Distinct()], Request.Prefix == "" ? null : $"{Request.Prefix}$1");

    /// <summary>Returns a text such as <c>books, kibana from quorum-manual-…</c>.</summary>
    public override string ToString()
    {
        var restored = Indices.Select(index => Request.Prefix + NameOf(index));
        return $"{Words.ShortList([.. restored, .. Features])} from {Snapshot.Snapshot}";
    }

    public IEnumerable<string> Lines()
    {
        var day = Durations.Day(Snapshot.Started);
        yield return $"Snapshot {Snapshot.Snapshot}, taken {day} by Elasticsearch {Snapshot.Version}";

        var byName = Indices.GroupBy(NameOf).ToList();
        foreach (var indices in byName.Take(MaxLines))
        {
            yield return RestoreLine(indices);

            var filters = UnsatisfiableFilters(indices);
            if (filters.Length > 0)
                yield return $"          without the allocation filters that no node matches: {Words.ShortList(filters)}";
        }

        var rest = byName.Skip(MaxLines).ToList();
        if (rest.Count > 0) yield return $"  and     {rest.Count} more: {SizeOf(rest.SelectMany(indices => indices))}";

        if (Unfinished() is [_, ..] unfinished)
            yield return $"  skip    {Words.ShortList(unfinished)}, which ILM had not finished building from an index that is restored";

        foreach (var feature in Features) yield return $"  replace {ContentOf(feature)}";

        if (Request.IsWholeCluster)
        {
            var leftOut = SkippedNames().ToList();
            if (leftOut.Count > 0) yield return $"  skip    {Words.ShortList(leftOut)}";
        }

        if (Pending.Count > 0)
            yield return $"  needs   {Words.Size(_target.Needed(Snapshot, Pending))} of disk space with replicas; "
                + $"{Words.Size(_target.RoomOf(null))} is free below the low watermark";
    }

    private List<string> Unfinished()
    {
        var variants = IndexNameVariants.From(Snapshot);
        var restored = Indices.Select(index => index.Name).ToHashSet();
        return [.. Snapshot.Indices.Except(restored).Where(index => variants.SourceOf(index) is { } source && restored.Contains(source))];
    }

    private string RestoreLine(IGrouping<string, RestoredIndex> indices)
    {
        var verb = indices.Any(Pending.Contains) ? "restore" : "resume ";
        var kind = indices.First().Stream is null ? "index" : "data stream";
        var newName = Request.Prefix == "" ? "" : $" as {Request.Prefix}{indices.Key}";
        return $"  {verb} {kind} {indices.Key}{newName}: {SizeOf(indices)}";
    }

    private string SizeOf(IEnumerable<RestoredIndex> indices)
    {
        var details = indices
            .Select(index => Snapshot.IndexDetails.GetValueOrDefault(index.Name))
            .OfType<IndexDetail>()
            .ToList();
        if (details.Count == 0) return "size unknown";

        var shards = details.Sum(detail => detail.ShardCount);
        var bytes = details.Sum(detail => detail.SizeInBytes);
        return $"{Words.Count(shards, "shard")}, {Words.Size(bytes)}";
    }

    private static string ContentOf(string feature) => feature switch
    {
        GlobalState =>
            "persistent settings, templates, pipelines and lifecycle policies; the folder cluster/ is then applied again",
        Security => "users, roles and API keys; the logins that Quorum stores in SSM for this cluster keep working",
        _ => $"the system indices of {feature}",
    };

    private IEnumerable<string> SkippedNames()
    {
        var features = RestoreSelection.Features(Snapshot)
            .Except(Features)
            .Select(feature => $"{feature} (restored only by --restore-features {feature})");
        var inSnapshot = Snapshot.DataStreams.Concat(RestoreSelection.Indices(Snapshot, Request).Select(NameOf));
        return features.Concat(inSnapshot.Except(Indices.Select(NameOf)));
    }

    /// <summary>
    /// Returns true for an internal index, such as <c>ilm-history-*</c>, that this cluster has already created for itself. A full restore
    /// skips such an index instead of failing on the name conflict.
    /// </summary>
    private bool IsExistingInternalIndex(RestoredIndex index) =>
        Request.IsWholeCluster && !IsUserData(NameOf(index)) && _target.Names.Contains(index.As) && !IsRestored(index);

    /// <summary>
    /// Returns true if an interrupted run has restored the index's documents under another name. Either its data stream used another form
    /// of the index, or ILM has renamed the index since.
    /// </summary>
    /// <param name="restoredOriginalNames">The first names of the indices that the interrupted run has restored.</param>
    private bool IsRestoredUnderAnotherName(RestoredIndex index, HashSet<string> restoredOriginalNames)
    {
        if (!_isResuming || _target.Indices.ContainsKey(index.As)) return false;

        return LiveVariantsOf(index).Any()
            || (index.Stream is not null && restoredOriginalNames.Contains(IndexNameVariants.OriginalName(index.Name)));
    }

    private IEnumerable<string> LiveVariantsOf(RestoredIndex index) => _liveVariants[IndexNameVariants.OriginalName(index.As)];

    private bool IsRestored(RestoredIndex index) =>
        _isResuming && PredatesSnapshot(index.As) && !_target.LostShardsByIndex.ContainsKey(index.As);

    /// <summary>
    /// Returns true if the index was created before the snapshot. This distinguishes a restored index, which keeps its original creation
    /// date, from an index of the same name that a client has created since.
    /// </summary>
    private bool PredatesSnapshot(string index)
    {
        var creationDate = _target.Indices.GetValueOrDefault(index)?["index.creation_date"];
        return long.TryParse(creationDate, out var created) && created <= Snapshot.EndTimeInMillis;
    }

    private void RequireNoObstacles()
    {
        List<Problem> obstacles =
        [
            .. ContentProblems(),
            .. VersionProblems(),
            .. NameProblems(),
            .. CapacityProblems(),
        ];
        if (obstacles.Count == 0) return;

        var lines = string.Concat(obstacles.Select(obstacle => $"{Environment.NewLine}  {obstacle.What}"));
        var remedies = obstacles.Select(obstacle => obstacle.Remedy).DistinctBy(remedy => remedy.ToString());
        throw new StageException(
            $"Snapshot {Snapshot.Snapshot} cannot be restored, and nothing was changed:{lines}", Remedy.Join(remedies));
    }

    private IEnumerable<Problem> ContentProblems()
    {
        Remedy chooseAnother =
            $"choose another snapshot with --restore-snapshot, or other indices or features: {Advice.Docs("restore")}";
        if (!Snapshot.IsRestorable)
            yield return new($"the snapshot's state is {Snapshot.State}", chooseAnother);

        foreach (var feature in Snapshot.FeatureStates)
        {
            var requested = feature.Indices.Intersect(Request.Indices).ToList();
            if (requested.Count == 0) continue;

            yield return new(
                $"{Words.ShortList(requested)} is a system index, "
                + $"and can be restored only as part of the feature state {feature.FeatureName}",
                Advice.To("RestoreData").With("--restore-features", feature.FeatureName));
        }

        foreach (var absent in Absent(Snapshot, Request)) yield return new(absent, chooseAnother);

        var namesInSnapshot = Snapshot.Indices.Concat(Snapshot.Indices.Select(IndexNameVariants.OriginalName)).Concat(Snapshot.DataStreams);
        foreach (var alias in Request.Indices.Where(_target.Aliases.ContainsKey).Except(namesInSnapshot))
            yield return new($"{alias} is an alias of {Words.ShortList(_target.Aliases[alias])}", "specify the indices, not their alias");
    }

    private IEnumerable<Problem> VersionProblems()
    {
        var version = ElasticsearchVersion.Parse(Snapshot.Version);
        if (!_target.Oldest.CanRestore(version))
            yield return new(
                $"the snapshot was taken by Elasticsearch {Snapshot.Version}, but this cluster has nodes of version {_target.Oldest}",
                $"restore the snapshot into a cluster of {version} or later, up to {version.Major + 1}.x");
    }

    private IEnumerable<Problem> NameProblems()
    {
        // Refuse to restore under a name that is already in use. Elasticsearch does not always refuse: it would overwrite a closed index,
        // or replace a data stream's list of backing indices.
        var namesInUse = Pending
            .Select(index => Request.Prefix + NameOf(index))
            .Concat(Pending.Select(index => index.As))
            .Concat(Pending.SelectMany(LiveVariantsOf))
            .Where(_target.Names.Contains)
            .Distinct()
            .ToList();
        if (namesInUse.Count > 0)
        {
            Remedy restoreAsCopy = $"restore under new names: {Advice.Rerun.With("--restore-prefix", $"restored-{Request.Prefix}")}";
            Remedy replaceRemedy = $"or replace every index and data stream that your request matches "
                + $"(Quorum asks before it deletes them): {Advice.Rerun.With("--restore-replace")}";
            var remedy = Request switch
            {
                { ReplacesExisting: true } => $"delete or rename whatever uses these names, then {Advice.Rerun}",
                { From: not null, Prefix: "" } => Remedy.Join([restoreAsCopy, replaceRemedy]),
                _ => restoreAsCopy,
            };
            var reason = Request.ReplacesExisting
                ? "these names are taken by something that --restore-replace does not delete, such as an alias of another index"
                : "a restore overwrites nothing, and these names already exist";
            yield return new($"{reason}: {Words.ShortList(namesInUse)}", remedy);
            yield break;
        }

        var hasBegun = Pending.Count != Indices.Count;
        if (!Request.IsWholeCluster || hasBegun) yield break;

        var existingNames = _target.Names.Where(IsUserData).Order().ToList();
        if (existingNames.Count > 0)
            yield return new(
                $"a full restore needs an empty cluster, but this cluster has {Words.ShortList(existingNames)}",
                $"restore only the data: {Advice.Rerun.With("--restore-indices", "*")}");
    }

    private IEnumerable<Problem> CapacityProblems()
    {
        Remedy remedy = $"add the missing nodes or disk space and run {Advice.Deploy}, or restore fewer indices with --restore-indices";
        return _target.Lacks(Snapshot, Pending).Select(shortage => new Problem(shortage, remedy));
    }
}
