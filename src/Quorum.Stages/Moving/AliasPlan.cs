using System.Text.Json.Nodes;
using Quorum.Clients.Elasticsearch;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Snapshots;

namespace Quorum.Moving;

/// <summary>
/// Plans how the final MoveIn run recreates the old cluster's aliases on this cluster. An alias may also point to indices that were moved
/// earlier or will be moved later. This class sends no requests.
/// </summary>
internal sealed class AliasPlan
{
    private const string Writes = "is_write_index", Hidden = "is_hidden";

    private readonly MovePlan _plan;
    private readonly OldState _old;
    private readonly HashSet<string> _moving, _copies;

    public AliasPlan(MovePlan plan, OldState old)
    {
        _plan = plan;
        _old = old;
        _moving = [.. plan.Originals.Select(index => index.Name)];
        _copies = [.. plan.Copies];

        var holders = old.Indices.Values.SelectMany(index => index.Aliases, (index, alias) => (Alias: alias.Key, Index: index));
        foreach (var alias in holders.GroupBy(each => each.Alias, each => each.Index)) Add(alias.Key, [.. alias]);
    }

    /// <summary>The actions for <c>POST /_aliases</c>.</summary>
    public List<JsonObject> Actions { get; } = [];

    public List<Obstacle> Obstacles { get; } = [];

    /// <summary>A warning for each alias that will be missing, incomplete or different on this cluster.</summary>
    public List<string> Shortfalls { get; } = [];

    /// <param name="there">The alias's indices on the old cluster.</param>
    private void Add(string alias, List<IndexDescription> there)
    {
        var names = there.Select(index => index.Name).ToHashSet();
        var here = _plan.Site.Aliases.GetValueOrDefault(alias, []).ToHashSet();
        if (_plan.Request.LeavesOut(alias))
        {
            Shortfalls.Add($"the alias {alias} is excluded from the move");
            return;
        }

        // An interrupted final MoveIn run may have added aliases that the old cluster has since removed. Remove them from this cluster too.
        Actions.AddRange(here.Where(_moving.Contains).Except(names).Select(index => Action("remove", index, alias, [])));
        if (names.Any(_moving.Contains)) Join(alias, there, here);
        else if (WritesElsewhere(alias, there, here))
            Shortfalls.Add(
                $"the alias {alias} has a different write index here than on the old cluster; "
                    + $"if that is not intended, correct the alias by hand, because this move does not include its indices");
    }

    private void Join(string alias, List<IndexDescription> there, HashSet<string> here)
    {
        var names = there.Select(index => index.Name).ToHashSet();
        var earlier = here.Where(index => !_copies.Contains(index) && names.Contains(index) && HasMoved(index)).ToHashSet();
        var others = here.Where(index => !_copies.Contains(index) && !earlier.Contains(index)).ToList();
        var writer = WriterOf(alias, there);
        var takesWrites = writer is not null && _moving.Contains(writer);
        var rivals = others.FindAll(other => earlier.Count == 0 || HasMoved(other) || Contradicts(other, alias, there[0], takesWrites));
        if (WhyTaken(alias, rivals) is { } taken)
        {
            Obstacles.Add(taken);
            return;
        }

        // If the alias has gained indices on this cluster, for example by a rollover, keep the write index that the alias has here.
        var follows = others.Count == 0 || takesWrites;
        var absent = names.Where(index => !_moving.Contains(index) && !earlier.Contains(index)).ToList();
        foreach (var index in there.Where(index => _moving.Contains(index.Name) || (follows && earlier.Contains(index.Name))))
        {
            // While some of the alias's indices are not migrated yet, set is_write_index to false on all but the real write index.
            // Otherwise, if only one index has arrived, Elasticsearch would send the alias's writes to it.
            var options = index.Aliases[alias]!.DeepClone().AsObject();
            if (absent.Count > 0 && index.Name != writer) options[Writes] = false;
            Actions.Add(Action("add", index.Name, alias, options));
        }

        if (absent.Count == 0) return;

        var refusal = writer is not null && absent.Contains(writer) && follows ? " and refuses writes" : "";
        Shortfalls.Add($"the alias {alias} returns incomplete results{refusal} on this cluster "
            + $"until you also move its remaining indices: {RestoreSelection.Listed(absent)}");
    }

    /// <summary>
    /// Returns whether an alias that an earlier MoveIn migrated now writes to different indices on the old cluster and on this cluster. A
    /// rollover on the old cluster can cause this.
    /// </summary>
    private bool WritesElsewhere(string alias, List<IndexDescription> there, HashSet<string> here)
    {
        if (!here.IsSubsetOf(there.Select(index => index.Name)) || !here.All(HasMoved)) return false;

        // While the alias's write index exists only on the old cluster, the alias should have no write index on this cluster.
        var expected = WriterOf(alias, there) is { } writer && here.Contains(writer) ? writer : null;
        return expected != WriterOf(alias, [.. here.Select(index => _plan.Here[index])]);
    }

    private Obstacle? WhyTaken(string alias, List<string> rivals)
    {
        // The old cluster may have replaced an index such as "books" with an alias of the same name. This cluster's copy of the index does
        // not block that alias, because MoveIn deletes the copy before it adds aliases.
        var isIndex = _plan.Site.Names.Contains(alias) && !_plan.Site.Aliases.ContainsKey(alias) && !_copies.Contains(alias);
        if (isIndex)
        {
            const string what = "it is an alias on the old cluster, but an index or data stream here; "
                + "a client may have written to this cluster too early";
            var isStream = _plan.Site.Indices.Keys.Any(index => RestoreSelection.StreamOf(index) == alias);
            return new(alias, what, Obstacle.Delete(alias, isStream ? "/_data_stream" : ""));
        }

        if (rivals.Count == 0) return null;

        var body = new JsonObject { ["actions"] = new JsonArray([.. rivals.Select(index => Action("remove", index, alias, []))]) };
        var remove = Superuser.Curl("POST", "/_aliases").With("--curl-body", body.ToJsonString());
        Remedy remedy = $"if no application needs the alias on this cluster, remove it: {remove}";
        return new(alias, $"this alias of the old cluster already exists here, and points to {RestoreSelection.Listed(rivals)}", remedy);
    }

    private bool HasMoved(string index) => _plan.Site.Indices.TryGetValue(index, out var here) && _old.OriginalOf(here) is not null;

    /// <summary>
    /// Returns true if Elasticsearch would refuse to add the moved index to the alias: the alias would have two write indices, or would be
    /// hidden on only some of its indices.
    /// </summary>
    private bool Contradicts(string other, string alias, IndexDescription arriving, bool takesWrites)
    {
        var index = _plan.Here.GetValueOrDefault(other);
        return (takesWrites && Has(index, alias, Writes)) || Has(index, alias, Hidden) != Has(arriving, alias, Hidden);
    }

    private static string? WriterOf(string alias, List<IndexDescription> indices) =>
        indices is [var only] && only.Aliases[alias]?[Writes] is null ? only.Name : indices.Find(index => Has(index, alias, Writes))?.Name;

    private static bool Has(IndexDescription? index, string alias, string option) => $"{index?.Aliases[alias]?[option]}" == "true";

    private static JsonObject Action(string kind, string index, string alias, JsonObject options)
    {
        options["index"] = index;
        options["alias"] = alias;
        return new() { [kind] = options };
    }
}
