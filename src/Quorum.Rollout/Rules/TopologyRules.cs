using Quorum.Foundation;
using Quorum.Rollout.Observing;
using static Quorum.Foundation.Words;
using static Quorum.Rollout.Rules.RuleAdvice;

namespace Quorum.Rollout.Rules;

/// <summary>How much of the cluster is down at once.</summary>
internal static class TopologyRules
{
    private const int LeastMasters = 3, LeastZones = 2;

    private static readonly string BringVotersBack =
        "bring the missing master-eligible slots back, or add master-eligible slots until there are three; then run again";

    private static readonly SlotRoles[] Tiers =
        [SlotRoles.Content, SlotRoles.Hot, SlotRoles.Warm, SlotRoles.Cold, SlotRoles.Frozen, SlotRoles.Data];

    /// <summary>Copies are spread over zones: as long as only one zone is touched, each shard has a copy in another.</summary>
    public static Obstacle? OneZone(RollView view, SlotSet set)
    {
        var zone = view.Goal.ZoneOf(set.First);
        // A slot that was never created is not down: it holds nothing.
        var others = (set | view.Away) - view.Goal.InZone(zone) - view.Missing;
        if (others.IsEmpty) return null;
        var other = view.Goal.Slots[others.First];
        return new(
            $"{other.Name} in zone {other.Zone} would be down at the same time as slots in zone {view.Goal.Zones[zone]}",
            $"bring {other.Name} back first (to see its task and last exit code, run {Advice.Status}); {OrSkip("one-zone")}");
    }

    /// <summary>Without a majority of the voting configuration there is no master, and without a master no write.</summary>
    public static Obstacle? VotersUnderHalf(RollView view, SlotSet set)
    {
        var cluster = view.Cluster;
        var masters = set & view.Goal.Masters;
        if (masters.IsEmpty) return null;
        var total = cluster.Voters.Count + cluster.ForeignVoters + cluster.AbsentVoters;
        var unable = WithoutMasterRole(cluster);
        var down = (cluster.Voters & (set | view.Away | unable)).Count + cluster.AbsentVoters;
        var name = view.NameOf(masters.First);
        if (down * 2 >= total)
            return new($"{down} of {Count(total, "voter")} would be down ({name} among them), which leaves no majority", BringVotersBack);
        // A node that came back votes again only after a moment. Until then fewer vote, and one loss more would stop the cluster.
        var (voters, whole) = (cluster.Voters.Count, WholeConfiguration((view.Goal.Masters & cluster.Joined) - unable));
        return voters < whole
            ? new(
                $"{name} cannot be stopped yet: the voting configuration has only {voters} of the expected {Count(whole, "voter")}",
                "wait for Elasticsearch to add the other master-eligible nodes as voters (if it does not, "
                    + "look for voting_config_exclusions in GET /_cluster/state/metadata); "
                    + "then run again")
            : null;
    }

    /// <summary>Such a node cannot vote, though a voting configuration of three keeps it as a member.</summary>
    private static SlotSet WithoutMasterRole(ClusterSnapshot cluster) =>
        cluster.Joined.Where(slot => cluster.Nodes[slot] is { } node && (node.Roles & SlotRoles.Master) == 0);

    /// <summary>Voters that a cluster with these master-eligible slots has when all is well: an odd number.</summary>
    internal static int WholeConfiguration(SlotSet masters) => masters.Count % 2 == 0 ? masters.Count - 1 : masters.Count;

    /// <summary>With fewer than three master-eligible slots or one zone no restart is possible without an outage.</summary>
    public static Obstacle? HighlyAvailable(RollView view, SlotSet set)
    {
        var (masters, zones) = (view.Goal.Masters.Count, view.Goal.Zones.Length);
        return masters >= LeastMasters && zones >= LeastZones ? null : new(
            $"a cluster with only {Count(masters, "master-eligible slot")} in {Count(zones, "zone")} cannot be rolled without an outage",
            "deploy three zones (ZoneCount = 3), or accept the outage by skipping both rules that prevent it: "
                + "--skip-rules ha-cluster+voters-under-half");
    }

    /// <summary>New and moving indices need a node of their tier, so a tier that several nodes serve keeps one of them.</summary>
    public static Obstacle? TierKeepsMember(RollView view, SlotSet set)
    {
        foreach (var tier in Tiers)
        {
            var members = view.Goal.With(tier) & view.Cluster.Joined;
            // The only node of a tier has to be restarted some time; the set must then not take more.
            if (members.Count < 2 || !members.IsWithin(set)) continue;
            return new(
                $"the whole {tier.ToString().ToLowerInvariant()} tier ({members.Count} nodes) would be down",
                $"give the tier a node in another zone; {OrSkip("tier-keeps-a-member")}");
        }
        return null;
    }
}
