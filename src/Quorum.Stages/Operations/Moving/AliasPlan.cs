using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// Plans how the final MoveIn run recreates the old cluster's aliases on this cluster. An alias may also point to indices that were moved
/// earlier or will be moved later. This class sends no requests.
/// </summary>
internal sealed class AliasPlan
{
    private const string IsWriteIndex = "is_write_index", IsHidden = "is_hidden";

    private readonly MovePlan _plan;
    private readonly OldState _old;
    private readonly HashSet<string> _movingIndices, _copies;

    public AliasPlan(MovePlan plan, OldState old)
    {
        _plan = plan;
        _old = old;
        _movingIndices = [.. plan.Originals.Select(index => index.Name)];
        _copies = [.. plan.Copies];

        var memberships = old.Indices.Values.SelectMany(index => index.Aliases, (index, alias) => (Alias: alias.Key, Index: index));
        foreach (var alias in memberships.GroupBy(each => each.Alias, each => each.Index)) Add(alias.Key, [.. alias]);
    }

    /// <summary>The actions for <c>POST /_aliases</c>.</summary>
    public List<JsonObject> Actions { get; } = [];

    public List<Obstacle> Obstacles { get; } = [];

    /// <summary>A warning for each alias that will be missing, incomplete or different on this cluster.</summary>
    public List<string> Limitations { get; } = [];

    /// <param name="oldIndices">The alias's indices on the old cluster.</param>
    private void Add(string alias, List<IndexDescription> oldIndices)
    {
        var names = oldIndices.Select(index => index.Name).ToHashSet();
        var localIndices = _plan.Target.Aliases.GetValueOrDefault(alias, []).ToHashSet();
        if (_plan.Request.ExcludesAlias(alias))
        {
            Limitations.Add($"the alias {alias} is excluded from the move");
            return;
        }

        // An interrupted final MoveIn run may have added aliases that the old cluster has since removed. Remove them from this cluster too.
        Actions.AddRange(localIndices.Where(_movingIndices.Contains).Except(names).Select(index => Action("remove", index, alias, [])));
        if (names.Any(_movingIndices.Contains)) AddMovingIndices(alias, oldIndices, localIndices);
        else if (HasDifferentWriteIndex(alias, oldIndices, localIndices))
            Limitations.Add(
                $"the alias {alias} has a different write index here than on the old cluster; "
                    + $"if that is not intended, correct the alias by hand, because this move does not include its indices");
    }

    private void AddMovingIndices(string alias, List<IndexDescription> oldIndices, HashSet<string> localIndices)
    {
        var names = oldIndices.Select(index => index.Name).ToHashSet();
        var movedEarlier = localIndices.Where(index => !_copies.Contains(index) && names.Contains(index) && HasMoved(index)).ToHashSet();
        var localOnly = localIndices.Where(index => !_copies.Contains(index) && !movedEarlier.Contains(index)).ToList();
        var writeIndex = WriteIndexOf(alias, oldIndices);
        var movesWriteIndex = writeIndex is not null && _movingIndices.Contains(writeIndex);
        var conflicts = localOnly.FindAll(other =>
            movedEarlier.Count == 0 || HasMoved(other) || ConflictsWith(other, alias, oldIndices[0], movesWriteIndex));
        if (FindNameConflict(alias, conflicts) is { } nameConflict)
        {
            Obstacles.Add(nameConflict);
            return;
        }

        // If the alias has gained indices on this cluster, for example by a rollover, keep the write index that the alias has here.
        var mirrorsOldAlias = localOnly.Count == 0 || movesWriteIndex;
        var notYetMoved = names.Where(index => !_movingIndices.Contains(index) && !movedEarlier.Contains(index)).ToList();
        foreach (var index in oldIndices.Where(index =>
            _movingIndices.Contains(index.Name) || (mirrorsOldAlias && movedEarlier.Contains(index.Name))))
        {
            // While some of the alias's indices are not migrated yet, set is_write_index to false on all but the real write index.
            // Otherwise, if only one index has arrived, Elasticsearch would send the alias's writes to it.
            var options = index.Aliases[alias]!.DeepClone().AsObject();
            if (notYetMoved.Count > 0 && index.Name != writeIndex) options[IsWriteIndex] = false;
            Actions.Add(Action("add", index.Name, alias, options));
        }

        if (notYetMoved.Count == 0) return;

        var refusal = writeIndex is not null && notYetMoved.Contains(writeIndex) && mirrorsOldAlias ? " and refuses writes" : "";
        Limitations.Add($"the alias {alias} returns incomplete results{refusal} on this cluster "
            + $"until you also move its remaining indices: {Words.ShortList(notYetMoved)}");
    }

    /// <summary>
    /// Returns whether an alias that an earlier MoveIn migrated now writes to different indices on the old cluster and on this cluster. A
    /// rollover on the old cluster can cause this.
    /// </summary>
    private bool HasDifferentWriteIndex(string alias, List<IndexDescription> oldIndices, HashSet<string> localIndices)
    {
        if (!localIndices.IsSubsetOf(oldIndices.Select(index => index.Name)) || !localIndices.All(HasMoved)) return false;

        // While the alias's write index exists only on the old cluster, the alias should have no write index on this cluster.
        var expected = WriteIndexOf(alias, oldIndices) is { } writeIndex && localIndices.Contains(writeIndex) ? writeIndex : null;
        return expected != WriteIndexOf(alias, [.. localIndices.Select(index => _plan.LocalIndices[index])]);
    }

    private Obstacle? FindNameConflict(string alias, List<string> conflicts)
    {
        // The old cluster may have replaced an index such as "books" with an alias of the same name. This cluster's copy of the index does
        // not block that alias, because MoveIn deletes the copy before it adds aliases.
        var isIndex = _plan.Target.Names.Contains(alias) && !_plan.Target.Aliases.ContainsKey(alias) && !_copies.Contains(alias);
        if (isIndex)
        {
            const string problem = "it is an alias on the old cluster, but an index or data stream here; "
                + "a client may have written to this cluster too early";
            var isStream = _plan.Target.Indices.Keys.Any(index => RestoreSelection.StreamOf(index) == alias);
            return new(alias, problem, Obstacle.DeleteRemedy(alias, isStream ? "/_data_stream" : ""));
        }

        if (conflicts.Count == 0) return null;

        var body = new JsonObject { ["actions"] = new JsonArray([.. conflicts.Select(index => Action("remove", index, alias, []))]) };
        var removeCommand = Superuser.Curl("POST", "/_aliases").With("--curl-body", body.ToJsonString());
        Remedy remedy = $"if no application needs the alias on this cluster, remove it: {removeCommand}";
        return new(alias, $"this alias of the old cluster already exists here, and points to {Words.ShortList(conflicts)}", remedy);
    }

    private bool HasMoved(string index) =>
        _plan.Target.Indices.TryGetValue(index, out var copy) && _old.OriginalOf(copy) is not null;

    /// <summary>
    /// Returns true if Elasticsearch would refuse to add the moved index to the alias: the alias would have two write indices, or would be
    /// hidden on only some of its indices.
    /// </summary>
    private bool ConflictsWith(string other, string alias, IndexDescription movingIndex, bool movesWriteIndex)
    {
        var index = _plan.LocalIndices.GetValueOrDefault(other);
        return (movesWriteIndex && HasOption(index, alias, IsWriteIndex))
            || HasOption(index, alias, IsHidden) != HasOption(movingIndex, alias, IsHidden);
    }

    private static string? WriteIndexOf(string alias, List<IndexDescription> indices) =>
        indices is [var only] && only.Aliases[alias]?[IsWriteIndex] is null
            ? only.Name
            : indices.Find(index => HasOption(index, alias, IsWriteIndex))?.Name;

    private static bool HasOption(IndexDescription? index, string alias, string option) => $"{index?.Aliases[alias]?[option]}" == "true";

    private static JsonObject Action(string kind, string index, string alias, JsonObject options)
    {
        options["index"] = index;
        options["alias"] = alias;
        return new() { [kind] = options };
    }
}
