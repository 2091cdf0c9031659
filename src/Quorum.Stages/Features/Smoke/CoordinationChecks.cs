using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Rollout.Reshaping;
using Quorum.Rollout.Rules;
using static Quorum.Base.Running.Finding;
using NodeNames = Quorum.Rollout.Observing.NodeNames;

namespace Quorum.Features.Smoke;

/// <summary>Smoke checks for the elected master, the voting configuration, and temporary settings left by an interrupted run.</summary>
internal static class CoordinationChecks
{
    private static string DeployToClearAdvice => $"An interrupted run left this behind. To clear it, run {Advice.Deploy}";

    /// <summary>A task that waits longer than this in the master's queue fails the check.</summary>
    private static readonly TimeSpan MaxPendingTask = TimeSpan.FromSeconds(30);

    public static SmokeCheck[] All =>
    [
        new("master-elected",
            "Without a master nothing can be changed. More than half of the voting nodes must run and reach each other on the transport "
                + $"port. Run {Advice.Status}, then read the logs of the master slots",
            (seen, _) => seen.Master is { Error: null, Value: null }
                ? Fail("no elected master")
                : seen.Master.Judge(master => Pass($"{master} is the elected master"))),
        new("voters-are-masters",
            "Check that every master slot has joined the cluster with the master role; Elasticsearch then updates the voters. "
                + "A master that has joined but gets no vote may be excluded from voting. Unless somebody is removing nodes, "
                + "clear the exclusions (DELETE /_cluster/voting_config_exclusions?wait_for_removal=false)",
            (seen, expected) => seen.Nodes.Judge(nodes =>
                seen.Coordination.Judge(voting => Voters(nodes, voting.LastCommitted, expected)))),
        new("no-voting-exclusions",
            DeployToClearAdvice,
            (seen, _) => seen.Coordination.Judge(voting => Of(
                [.. NodeNames.OwnNames(voting.Exclusions).Select(node => $"{node} is excluded from voting")],
                PassMessage("no exclusions", voting.Exclusions)))),
        new("no-shutdown-records",
            DeployToClearAdvice,
            (seen, _) => seen.Shutdowns.Judge(records => Of(
                [.. records.Where(IsOurs).Select(record => DescribeShutdown(record, seen))],
                PassMessage("no records", records.Select(record => DescribeShutdown(record, seen)))))),
        new("no-leftover-settings",
            $"An interrupted run probably left this setting behind. To clear it, run {Advice.Deploy}; "
                + $"if the setting remains, somebody else set it, and {Advice.Status} prints the request that resets it",
            (seen, expected) => seen.Settings.Judge(settings => LeftoverSettings(settings, seen.FindDisablingSettings(expected))))
        {
            BetterRemedy = (seen, expected) => seen.FindDisablingSettings(expected)
                .Where(each => each.Setting != Rollout.RollRecord.Restriction)
                .Select(theirs => $"Unless somebody still needs the setting, reset it: {theirs.ResetRequest}")
                .FirstOrDefault(),
        },
        new("no-initial-master-nodes",
            "With cluster.initial_master_nodes set, a node that loses its volume may form a second cluster. "
                + $"To restart the node without this setting, run {Advice.RollService}",
            (seen, expected) => seen.Nodes.Judge(nodes => InitialMasters(nodes, expected.BootstrappedAt))),
        new("pending-tasks",
            "The elected master is overloaded. List its queue with "
                + $"{Advice.To("Curl", "/_cluster/pending_tasks").With("--curl-as", "elastic")}, "
                + $"then check its CPU, disk and heap ({Advice.Status})",
            (seen, _) => seen.PendingTasks.Judge(tasks => Of(
                [
                    .. tasks.Where(task => task.InQueue > MaxPendingTask)
                        .Select(task => $"the cluster task {task.Source} has been queued for {task.InQueue.TotalSeconds:0} s"),
                ],
                $"nothing in the queue is older than {MaxPendingTask.TotalSeconds:0} s"))),
    ];

    /// <summary>
    /// Reports the settings that disable the cluster, and the nodes that Quorum excluded in order to drain them. Other routing settings
    /// belong to the team, and do not fail the check.
    /// </summary>
    private static Finding LeftoverSettings(ClusterSettings settings, List<DisablingSetting> disabling)
    {
        const string exclude = ElasticsearchClient.ExcludedNames;
        var drained = string.Join(',', NodeNames.OwnNames(NodeNames.Items(settings.Given(exclude) ?? "")));
        var leftovers = disabling.ConvertAll(each => $"{each}");
        if (drained.Length > 0) leftovers.Add($"{exclude} = {drained}");
        var routing = settings.Persistent.Keys.Union(settings.Transient.Keys)
            .Where(name => name.StartsWith("cluster.routing.", StringComparison.Ordinal));
        return Of(leftovers, PassMessage("no temporary settings", routing.Select(name => $"{name} = {settings.Given(name)}")));
    }

    private static string PassMessage(string noneText, IEnumerable<string> others) =>
        string.Join(", ", others) is { Length: > 0 } theirs ? $"{noneText} from Quorum; others have set: {theirs}" : noneText;

    private static bool IsOurs(ShutdownRecord record) =>
        new Rollout.Observing.ShutdownRecord(record.NodeId, Rollout.Observing.ClusterSnapshot.Foreign, record.Type, record.Reason)
            is var seen
        && (seen.IsOurs || RemovalMarks.IsOurs(seen));

    private static string DescribeShutdown(ShutdownRecord record, SmokeObservation seen) =>
        $"{NameOf(record.NodeId, seen.Nodes.Value)} is marked {record.Type} ({record.Reason})";

    private static Finding Voters(IReadOnlyList<NodeInfo> nodes, IReadOnlyList<string> voters, SmokeExpectation expected)
    {
        var masters = nodes.Where(node => node.MasterEligible).Select(node => node.Id).ToList();
        var missing = masters.Except(voters).Select(id => NameOf(id, nodes)).Order(StringComparer.Ordinal).ToList();
        return Of(
            [
                .. voters.Except(masters).Select(id =>
                    $"node {NameOf(id, nodes)} is still in the voting configuration, but has left the cluster or lost its master role"),
                // With an even number of master-eligible nodes, Elasticsearch gives one of them no vote, to avoid a tie.
                .. missing.Count > (masters.Count % 2 == 0 ? 1 : 0)
                    ? [$"{string.Join(", ", missing)} should vote but {(missing.Count == 1 ? "does" : "do")} not"]
                    : Array.Empty<string>(),
                .. from slot in expected.Slots
                   from node in nodes
                   where node.Name == slot.Name && node.MasterEligible != slot.MasterEligible
                   select slot.MasterEligible
                       ? $"{slot.Name} is not master-eligible, but should be"
                       : $"{slot.Name} is master-eligible, but should not be",
            ],
            $"{voters.Count} voters: {string.Join(", ", voters.Select(id => NameOf(id, nodes)).Order(StringComparer.Ordinal))}");
    }

    private static string NameOf(string id, IReadOnlyList<NodeInfo>? nodes) => nodes?.FirstOrDefault(node => node.Id == id)?.Name ?? id;

    private static Finding InitialMasters(IReadOnlyList<NodeInfo> nodes, DateTimeOffset? bootstrapped)
    {
        var nodesWithSetting = nodes
            .Where(node => node.Settings.GetValueOrDefault("cluster.initial_master_nodes") is { Length: > 0 })
            .ToList();
        var firstStartNodes = nodesWithSetting.Where(node => node.Started < bootstrapped).ToList();
        var why = bootstrapped is null
            ? "and SSM does not record that the cluster has formed"
            : "although it started after SSM recorded that the cluster has formed";
        return Of(
            [.. nodesWithSetting.Except(firstStartNodes).Select(node => $"{node.Name} has cluster.initial_master_nodes {why}")],
            firstStartNodes.Count == 0
                ? "no node has cluster.initial_master_nodes"
                : "no action needed: cluster.initial_master_nodes was required for the cluster's first start, "
                    + $"and is removed from {string.Join(", ", firstStartNodes.Select(node => node.Name))} at the next restart");
    }
}
