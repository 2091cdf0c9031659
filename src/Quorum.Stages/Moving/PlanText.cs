using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Snapshots;
using Quorum.Snapshots.Choice;
using static Quorum.Snapshots.RestoreSelection;

namespace Quorum.Moving;

/// <summary>Words a plan: what comes, and all that does not.</summary>
internal static class PlanText
{
    public static IEnumerable<string> Lines(MovePlan plan, IReadOnlyList<Obstacle> obstacles)
    {
        var snapshot = plan.Snapshot;
        yield return $"Snapshot {snapshot.Snapshot}, taken {Durations.Day(snapshot.Started)} by Elasticsearch {snapshot.Version}";

        var stopped = obstacles.Select(obstacle => obstacle.Index).ToList();
        var pending = plan.Pending;
        foreach (var index in pending.Except(stopped))
        {
            var detail = plan.DetailOf(index);
            var verb = plan.MarkOf(index) is null ? "restore" : "update";
            yield return $"  {verb,-7} {index}: {Words.Count(detail.ShardCount, "shard")}, {RestoreSite.Size(detail.SizeInBytes)}";
        }

        var all = AllNames(plan);
        var deleted = snapshot.Indices.Where(index => plan.Request.Means(index) && plan.Old?.HasLost(index) == true);
        (string Verb, IEnumerable<string> Names, string Why)[] groups =
        [
            ("keep", plan.Indices.Except(pending), "no new documents"),
            ("delete", plan.Expired, "deleted on the old cluster"),
            ("skip", deleted.Except(plan.Expired), "deleted on the old cluster"),
            ("lacks", plan.Younger, "newer than the snapshot; the last round's must hold it"),
            ("skip", all.Where(name => IsUserData(name) && !plan.Request.Means(name)), "not chosen"),
            ("skip", all.Where(name => name.StartsWith('.')), "names that begin with a dot never move"),
        ];
        foreach (var (verb, names, why) in groups)
        {
            if (names.Except(stopped).ToList() is [_, ..] shown) yield return $"  {verb,-7} {Listed(shown)}: {why}";
        }

        yield return "  No template, pipeline, policy, script, synonym set, user or role moves: declare them in cluster/.";
        if (plan.Old is not null) yield break;

        yield return "  Without --move-old-cluster, a missing plugin, word list, tier or attribute shows only during the round.";
        yield return "  No write block comes, and neither the cluster settings nor a boost in a mapping are compared.";
        yield return "  The last round then restores every index, so the pause grows with their number.";
        if (!plan.TakesSnapshotsAliases)
            yield return $"  No alias comes either, because this cluster has its own: {Listed(plan.AliasesInUse)}.";
    }

    /// <summary>Returns a sentence for each thing of the chosen indices that clients will miss here.</summary>
    /// <param name="unknown">The settings that the nodes do not know.</param>
    public static IEnumerable<string> Shortfalls(MovePlan plan, OldState old, IEnumerable<string> unknown)
    {
        var closed = old.Indices.Keys.Where(index => plan.Request.Means(index) && !old.IsOpen(index)).Except(plan.Copies).ToList();
        if (closed.Count > 0) yield return $"closed indices stay behind, unless you open them on the old cluster: {Words.List(closed)}";

        var streams = old.Primaries.Select(index => StreamOf(index.Key)).OfType<string>();
        var unsaved = streams.Where(plan.Request.Means).Except(plan.Streams).ToList();
        if (unsaved.Count > 0) yield return $"data streams stay behind: {Words.List(unsaved)}";

        foreach (var setting in unknown)
        {
            var indices = plan.Originals.Where(index => index.Definition[setting] is not null).Select(index => index.Name);
            yield return $"the nodes do not know {setting}, so it is taken off {Listed(indices)}";
        }

        foreach (var shortfall in Differences(plan)) yield return shortfall;
        foreach (var shortfall in new AliasPlan(plan, old).Shortfalls) yield return shortfall;
    }

    /// <summary>Names the indices that will behave otherwise here, or that will keep refusing writes.</summary>
    private static IEnumerable<string> Differences(MovePlan plan)
    {
        var originals = plan.Originals;
        foreach (var same in originals.GroupBy(index => SurplusReplicas.Fitting(plan.Site, index.Settings), index => index.Name))
        {
            if (same.Key is { } fitting) yield return SurplusReplicas.Describe(same, fitting);
        }

        var boosted = originals.Where(index => HasBoost(index.Definition.Mappings)).Select(index => index.Name).ToList();
        if (boosted.Count > 0 && plan.Site.Oldest.Major >= 8)
            yield return $"from 8.0 on, a mapping's boost is ignored, so {Words.List(boosted)} may rank otherwise; boost in the query";

        foreach (var blocked in originals.Select(index => index.Name).Where(plan.IsBlocked).GroupBy(plan.StaysReadOnly))
        {
            yield return blocked.Key
                ? $"these stay read-only, as they were at their first round: {Words.List(blocked)}; index.blocks.write=null lifts that"
                : $"these take writes here, although the old cluster blocks them: {Words.List(blocked)}; index.blocks.write=true ends that";
        }
    }

    /// <summary>A field that is named boost is an object.</summary>
    private static bool HasBoost(JsonNode? mapping) => mapping switch
    {
        JsonObject members => (members["boost"] is JsonValue && members.ContainsKey("type")) || members.Any(each => HasBoost(each.Value)),
        JsonArray items => items.Any(HasBoost),
        _ => false,
    };

    /// <summary>Returns the old cluster's indices and data streams, without those of Elasticsearch's own features.</summary>
    private static List<string> AllNames(MovePlan plan)
    {
        var indices = plan.Old?.Primaries.Select(index => index.Key) ?? plan.Snapshot.Indices;
        var ofPeople = indices.Except(plan.Snapshot.FeatureStates.SelectMany(feature => feature.Indices));
        return [.. ofPeople.Select(index => StreamOf(index) ?? index).Distinct().Order(StringComparer.Ordinal)];
    }
}
