using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>The state of the cluster as a whole.</summary>
internal static class ClusterRules
{
    public const string NoLeftoversName = "no-leftovers";

    /// <summary>A node that formed a second cluster answers healthily for data that is not there.</summary>
    public static Obstacle? SameCluster(RollView view, SlotSet set)
    {
        var (answers, formed) = (view.Cluster.ClusterUuid, view.Bootstrapped);
        if (string.IsNullOrEmpty(formed) || answers.Length == 0 || formed == answers) return null;
        return new(
            $"the nodes report cluster UUID {answers}, but cluster {view.Goal.ClusterName} was formed with UUID {formed}",
            "compare cluster_uuid of GET / on every node; a node with a different UUID has lost its volume or uses the wrong volume");
    }

    /// <summary>
    /// A missing copy means that the next failure may cost a shard. A moving copy is not missing: <see cref="CopyRules"/> look at where it
    /// goes. During a version change yellow passes too, if only because old nodes cannot take replicas of newer primaries.
    /// </summary>
    public static Obstacle? Green(RollView view, SlotSet set)
    {
        const string goesOn = "the roll can resume only after the shards have recovered: "
            + "watch GET /_cat/recovery?active_only=true, then run again";
        var cluster = view.Cluster;
        // Their restart is what may bring the copies back.
        if (!set.IsEmpty && set.IsWithin(view.Unfit & view.Outdated)) return null;
        if (cluster.Initializing > 0) return new($"{Count(cluster.Initializing, "shard copy", "shard copies")} initializing", goesOn);
        if (cluster.InFlightFetches > 0)
            return new($"Elasticsearch is still checking which nodes have data for {Count(cluster.InFlightFetches, "shard")}", goesOn);
        if (cluster.Health == HealthStatus.Green) return null;
        // What is missing may be on the very data that these slots go back to.
        if (!set.IsEmpty && NodeRules.BesideTheirData(view, set) == set) return null;
        if (cluster.Health == HealthStatus.Yellow && WaitsForTheWayBack(view)) return null;
        if (ShardRules.FailedShards(view).FirstOrDefault() is { } failed)
            return new($"Elasticsearch has stopped retrying a copy of shard {failed}: {failed.Failure!.Reason}", ShardRules.TryAgain);
        var health = $"cluster health is {cluster.Health.ToString().ToLowerInvariant()}";
        if (cluster.Health != HealthStatus.Yellow)
        {
            return cluster.Shards.FirstOrDefault(shard => !shard.HasStartedOutside(SlotSet.Empty)) is { } lost
                ? new($"{health}, shard {lost} has no started primary", SeeWhy(lost, primary: true))
                : new(health, goesOn);
        }
        foreach (var shard in cluster.Shards)
        {
            if (shard.Unassigned == 0 || OnlyOlderNodesAreFree(view, shard) || view.AwaitedByShrinks.ContainsKey(shard.Index)) continue;
            return new($"shard {shard} has an unassigned copy", SeeWhy(shard, primary: false));
        }
        // Yellow without an unassigned copy in the table: the two reads are of different moments.
        return view.IsVersionChange ? null : new(health, goesOn);
    }

    /// <summary>A master that lags behind reports a state that is already over.</summary>
    public static Obstacle? PendingTasks(RollView view, SlotSet set) =>
        view.Cluster.PendingTasks <= view.Policy.MaxPendingTasks ? null : new(
        $"the master has {view.Cluster.PendingTasks} pending tasks, more than the limit of {view.Policy.MaxPendingTasks}",
        "as the user elastic, check GET /_cat/pending_tasks; run again when the master has caught up");

    /// <summary>
    /// A setting that keeps copies from their places makes every later wait endless and every count of copies wrong. Ours are recognised by
    /// the roll's record and by their reason.
    /// </summary>
    public static Obstacle? NoLeftovers(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        if ((Disabled(view) ?? HiddenRestriction(view)) is { } setting) return setting;

        if (BeingEmptied(view) is { IsEmpty: false } emptied)
        {
            return new(
                $"the filter {cluster.Filter} is draining {view.Goal.Names(emptied)}, "
                    + "so the shards that are still there would be unable to return after a restart",
                $"wait until the drain has finished, or set the filter to null with PUT /_cluster/settings; {OrSkip(NoLeftoversName)}");
        }
        if (!cluster.VotingExclusions.IsEmpty)
        {
            return new(
                $"{cluster.VotingExclusions[0]} is excluded from voting in master elections",
                "if nobody needs the exclusions, clear them: DELETE /_cluster/voting_config_exclusions?wait_for_removal=false");
        }
        foreach (var record in cluster.ShutdownRecords)
        {
            if (record.IsOurs) continue;
            return new(
                $"{view.NameOf(record.Slot)} has a shutdown record that somebody else created: \"{record.Reason}\"",
                $"check whether somebody is working on that node; "
                    + $"if nobody needs the record, delete it: DELETE /_nodes/{record.NodeId}/shutdown");
        }
        return null;
    }

    /// <summary>A value from a node's file never gets here, because <see cref="Cases.FileOverrides"/> overrides it first.</summary>
    public static Obstacle? Disabled(RollView view)
    {
        var blocking = view.Leftovers.FindAll(each => each is { BlocksRolls: true, Setting.Source: not SettingSource.File });
        var inEffect = blocking.Find(each => each.Setting == view.Cluster.Settings.Find(each.Setting.Name));
        if (inEffect is null) return null;

        return new(
            $"{inEffect.Setting.Name} is {inEffect.Setting.Value.ToLowerInvariant()}, so {inEffect.Effect}. Quorum did not set it",
            $"if nobody needs the setting, reset it: {string.Join(", then ", blocking.Select(each => each.ResetRequest))}");
    }

    /// <summary>Every node is there and nothing has moved for a while: what is missing does not come by waiting.</summary>
    private static bool WaitsForTheWayBack(RollView view) =>
        (view.Record.Direction == RollDirection.Back || view.Policy.TakesBack)
        && !view.Outdated.IsEmpty
        && view.Away.IsEmpty
        && view.Now - view.Memory.StuckSince >= view.Policy.StaleReadWindow
        && PlacementRules.FindSwitchedOff(view) is null;

    /// <summary>Slots that still hold copies although the cluster's filter bars them. A filter that has done its work may stay.</summary>
    private static SlotSet BeingEmptied(RollView view) => view.Cluster is { Filter: { } filter } cluster
        ? (cluster.Joined - view.Unfit)
            .Where(slot => !filter.Admits(cluster.Nodes[slot]!) && cluster.Shards.Any(shard => shard.Placed.Contains(slot)))
        : SlotSet.Empty;

    /// <summary>
    /// The roll's <c>primaries</c> is persistent, and has no effect under a transient value. A roll between major versions needs it from
    /// the second restart on, when it could no longer turn back.
    /// </summary>
    private static Obstacle? HiddenRestriction(RollView view)
    {
        if (view.Cluster.Settings.Find(DisablingSettings.Enable) is not { Source: SettingSource.Transient } transient) return null;
        if (view.UsesRecords && view.Outdated.All(KeepsItsMajor)) return null;

        return new(
            $"{transient} would override the value with which this roll keeps shard copies in place",
            $"reset it: {transient.ResetRequest("all")}, then {Advice.Rerun}");

        bool KeepsItsMajor(int slot) =>
            view.Goal.Slots[slot].Version is not { IsKnown: true } wanted || wanted.Major == view.RunningVersion(slot).Major;
    }

    private static string SeeWhy(ShardView shard, bool primary) => $"see why: {ExplainAllocation(shard, primary)}; then run again";

    /// <summary>No node of the shard's tier is new enough and in a zone without a copy.</summary>
    public static bool OnlyOlderNodesAreFree(RollView view, ShardView shard)
    {
        if (shard.PrimarySlot < 0) return false;
        var nodes = view.Cluster.Nodes;
        var version = nodes[shard.PrimarySlot]?.Version ?? ElasticsearchVersion.Unknown;
        var tiers = (nodes[shard.PrimarySlot]?.Roles ?? SlotRoles.Data) & SlotRoles.AnyData;
        var zonesWithACopy = SlotSet.Empty;
        foreach (var holder in shard.Placed) zonesWithACopy |= view.Goal.InZone(view.Goal.ZoneOf(holder));
        var sawOlder = false;
        foreach (var slot in (view.Goal.Data & view.Cluster.Joined) - zonesWithACopy)
        {
            var node = nodes[slot]!;
            // A node of other tiers takes no copy, however new it is: colder tiers are all new before the warmer ones begin.
            var servesEveryTier = ((tiers | node.Roles) & SlotRoles.Data) != 0;
            if (!servesEveryTier && (tiers & node.Roles) == 0) continue;
            if (node.Version >= version) return false;
            sawOlder = true;
        }
        return sawOlder;
    }
}
