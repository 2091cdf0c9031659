using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Operations.Restore.Choice;
using static Quorum.Features.Snapshots.Choice.RestoreSelection;

namespace Quorum.Operations.Moving;

/// <summary>Describes for the user what a MoveIn run will and will not copy from the old cluster.</summary>
internal static class PlanText
{
    public static IEnumerable<string> Lines(MovePlan plan, IReadOnlyList<Obstacle> obstacles)
    {
        var snapshot = plan.Snapshot;
        yield return $"Snapshot {snapshot.Snapshot}, taken {Durations.Day(snapshot.Started)} by Elasticsearch {snapshot.Version}";

        var blockedIndices = obstacles.Select(obstacle => obstacle.Index).ToList();
        var pending = plan.IndicesToRestore;
        foreach (var index in pending.Except(blockedIndices))
        {
            var detail = plan.DetailOf(index);
            var verb = plan.MarkOf(index) is null ? "restore" : "update";
            yield return $"  {verb,-7} {index}: {Words.Count(detail.ShardCount, "shard")}, {Words.Size(detail.SizeInBytes)}";
        }

        var all = AllNames(plan);
        var deleted = snapshot.Indices.Where(index => plan.Request.Selects(index) && plan.OldCluster?.LacksIndex(index) == true);
        (string Verb, IEnumerable<string> Names, string Why)[] groups =
        [
            ("keep", plan.Indices.Except(pending), "no new documents"),
            ("delete", plan.DeletedAtSource, "deleted on the old cluster"),
            ("skip", deleted.Except(plan.DeletedAtSource), "deleted on the old cluster"),
            ("missing", plan.NewerThanSnapshot, "created after this snapshot; must be included in the last round's snapshot"),
            ("skip", all.Where(name => IsUserData(name) && !plan.Request.Selects(name)), "not chosen"),
            ("skip", all.Where(name => name.StartsWith('.')), "indices whose names begin with a dot are never moved"),
        ];
        foreach (var (verb, names, why) in groups)
        {
            if (names.Except(blockedIndices).ToList() is [_, ..] shown) yield return $"  {verb,-7} {Words.ShortList(shown)}: {why}";
        }

        yield return "  Templates, pipelines, policies, scripts, synonym sets, users and roles are not moved: declare them in cluster/.";
        if (plan.OldCluster is not null) yield break;

        yield return "  Without --move-old-cluster, these limits apply:";
        yield return "  - A missing plugin, word list, tier or node attribute is found only during the restore.";
        yield return "  - Index write blocks are not copied, and cluster settings are not compared.";
        yield return "  - You get no warning about boosts in mappings, which Elasticsearch 8.0 and later ignore.";
        yield return "  - The last round restores even unchanged indices again, which lengthens the pause in writes.";
        if (!plan.RestoresAliases)
            yield return "  - No aliases are restored, as they may conflict with this cluster's aliases: "
                + $"{Words.ShortList(plan.AliasesInUse)}.";
    }

    /// <summary>Returns warnings about what the migration omits or changes, such as closed indices and data streams.</summary>
    /// <param name="unknownSettings">The index settings that this cluster's nodes do not support.</param>
    public static IEnumerable<string> Limitations(MovePlan plan, OldState old, IEnumerable<string> unknownSettings)
    {
        var closed = old.Indices.Keys.Where(index => plan.Request.Selects(index) && !old.IsOpen(index)).Except(plan.Copies).ToList();
        if (closed.Count > 0) yield return $"closed indices are not moved unless you open them on the old cluster: {Words.List(closed)}";

        var streams = old.Primaries.Select(index => StreamOf(index.Key)).OfType<string>();
        var unmovedStreams = streams.Where(plan.Request.Selects).Except(plan.Streams).ToList();
        if (unmovedStreams.Count > 0) yield return $"data streams are not moved: {Words.List(unmovedStreams)}";

        foreach (var setting in unknownSettings)
        {
            var indices = plan.Originals.Where(index => index.Definition[setting] is not null).Select(index => index.Name);
            yield return $"this cluster's nodes do not know the setting {setting}, so it is removed from {Words.ShortList(indices)}";
        }

        foreach (var limitation in BehaviourWarnings(plan).Concat(new AliasPlan(plan, old).Limitations)) yield return limitation;
    }

    /// <summary>Returns warnings for the indices that will behave differently on this cluster or will stay read-only.</summary>
    private static IEnumerable<string> BehaviourWarnings(MovePlan plan)
    {
        var originals = plan.Originals;
        foreach (var names in originals.GroupBy(index => SurplusReplicas.ReducedCount(plan.Target, index.Settings), index => index.Name))
        {
            if (names.Key is { } replicas) yield return SurplusReplicas.Describe(names, replicas);
        }

        var boosted = originals.Where(index => HasBoost(index.Definition.Mappings)).Select(index => index.Name).ToList();
        if (boosted.Count > 0 && plan.Target.Oldest.Major >= 8)
            yield return $"Elasticsearch 8.0 and later ignore a boost in a mapping, so results from {Words.List(boosted)} "
                + "may rank differently; set the boost in the query instead";

        foreach (var blocked in originals.Select(index => index.Name).Where(plan.IsOriginalReadOnly).GroupBy(plan.StaysReadOnly))
        {
            yield return blocked.Key
                ? $"these indices stay read-only here, because they were read-only on the old cluster when first copied: "
                    + $"{Words.List(blocked)}; "
                    + "to allow writes, set index.blocks.write=null after the last round"
                : $"these indices are read-only on the old cluster, but will accept writes here: {Words.List(blocked)}; "
                    + "to block writes, set index.blocks.write=true after the last round";
        }
    }

    /// <summary>
    /// Returns whether the mapping uses the boost parameter. A field named "boost" does not count, because its value is an object.
    /// </summary>
    private static bool HasBoost(JsonNode? mapping) => mapping switch
    {
        JsonObject members => (members["boost"] is JsonValue && members.ContainsKey("type")) || members.Any(each => HasBoost(each.Value)),
        JsonArray items => items.Any(HasBoost),
        _ => false,
    };

    /// <summary>Returns the old cluster's indices and data streams, without those of Elasticsearch's own features.</summary>
    private static List<string> AllNames(MovePlan plan)
    {
        var indices = plan.OldCluster?.Primaries.Select(index => index.Key) ?? plan.Snapshot.Indices;
        var userIndices = indices.Except(plan.Snapshot.FeatureStates.SelectMany(feature => feature.Indices));
        return [.. userIndices.Select(index => StreamOf(index) ?? index).Distinct().Order(StringComparer.Ordinal)];
    }
}
