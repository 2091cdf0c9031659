using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Running;
using Quorum.Foundation;
using static Quorum.Base.Running.Finding;

namespace Quorum.Features.Smoke;

/// <summary>Which nodes are in the cluster, and what they run.</summary>
internal static class MembershipChecks
{
    public static SmokeCheck[] All =>
    [
        new("cluster-answers",
            "If the connection is refused or the name does not resolve, set ClusterAccess to ssm when outside the VPC, and check the "
                + $"bastion ({Advice.Verify}). For a certificate error, check whether the certificates have expired, and whether "
                + "the SSM parameter /quorum/<cluster>/ca-certificate still holds the nodes' CA. "
                + "A 401 can mean that no master is elected, or that the password in SSM is wrong. "
                + $"To replace a wrong password, run {Advice.RotateSecrets}",
            (seen, _) => Answers(seen.Roots)),
        new("one-cluster-uuid",
            "All nodes must belong to the same cluster. If a node has not joined, read its log. Start any node that does not respond. "
                + "Stop any node that reports a different UUID, because it has formed its own cluster. "
                + "If a name does not resolve, wait a minute and test again: each instance writes its DNS record when it boots. "
                + $"See {Advice.Docs("slot-will-not-start")}",
            (seen, _) => OneUuid(seen.Roots)),
        new("expected-nodes",
            $"If a node belongs to no slot, stop that node manually. If a slot's node is missing, "
                + $"check the slot's ECS service events and its log stream, then run {Advice.Status}",
            (seen, expected) => seen.Nodes.Judge(nodes => ExpectedNodes([.. nodes.Select(node => node.Name)], expected))),
        new("version",
            $"To update the slots that still run another version, run {Advice.RollService}; never start an older version on a data path "
                + "that a newer version has opened",
            (seen, expected) => seen.Nodes.Judge(nodes => Of(
                [
                    .. nodes.Where(node => node.Version != expected.Version)
                        .Select(node => $"{node.Name} runs {node.Version}, expected {expected.Version}"),
                ],
                $"all nodes run {expected.Version}"))),
        new("image-digest",
            $"Wait for any deployment in progress to finish. Then, to put the pushed image on every slot, run {Advice.RollService}",
            (_, expected) => Digest(expected)),
        new("zones",
            $"The task's node.attr.zone must equal the slot's availability zone. To regenerate the task definitions, "
                + $"run {Advice.ProvisionInfra}, then run the RollService target",
            (seen, expected) => seen.Nodes.Judge(nodes => Zones(nodes, expected))),
    ];

    // Without an answer nothing else can be checked.
    private static Finding Answers(IReadOnlyDictionary<string, Reading<RootInfo>> roots)
    {
        var answers = roots.Values.Count(root => root.Value is not null);
        return answers > 0 ? Pass($"{answers} of {roots.Count} nodes")
            : roots.Count == 0 ? Fail("no node is known")
            : Fail(string.Join("; ", roots.Values.Select(root => root.Error).OfType<string>().Distinct()));
    }

    // Every node is asked separately, because two clusters with one name give different answers.
    private static Finding OneUuid(IReadOnlyDictionary<string, Reading<RootInfo>> roots)
    {
        if (roots.Count == 0) return Fail("no node was queried");
        var clusters = roots.Values.Select(root => root.Value).OfType<RootInfo>().Where(root => root.Formed)
            .GroupBy(root => root.ClusterUuid)
            .OrderByDescending(cluster => cluster.Count())
            .ToList();
        return Of(
            [
                .. roots.Where(root => root.Value.Value is null).Select(root => root.Value.IsRefused
                    ? $"{root.Key} probably has not joined the cluster: it responds with 401, "
                        + $"as a node does when it cannot reach the security index"
                    : $"{root.Key} does not respond: {root.Value.Error}"),
                .. roots.Where(root => root.Value.Value is { Formed: false }).Select(root => $"{root.Key} has not joined a cluster"),
                .. clusters.Where(_ => clusters.Count > 1)
                    .Select(cluster => $"cluster {cluster.Key}: {string.Join(", ", cluster.Select(root => root.Name))}"),
            ],
            $"{roots.Count} nodes report cluster UUID {clusters.FirstOrDefault()?.Key}");
    }

    private static Finding ExpectedNodes(List<string> names, SmokeExpectation expected)
    {
        var slots = expected.Slots.Select(slot => slot.Name).ToList();
        return Of(
            [
                .. slots.Except(names).Select(slot => $"{slot} is not in the cluster"),
                .. names.Except(slots).Select(name => $"{name} is in the cluster but no slot has this name"),
                .. names.CountBy(name => name).Where(name => name.Value > 1)
                    .Select(name => $"{name.Key} is in the cluster {name.Value} times"),
            ],
            $"{names.Count} of {slots.Count} nodes");
    }

    private static Finding Digest(SmokeExpectation expected)
    {
        if (expected.Tasks is not { } tasks) return Skip("ECS was not queried");
        var problems = new List<string>();
        foreach (var slot in expected.Slots)
        {
            var running = tasks.Where(task => task.Slot == slot.Name && task.Status == "RUNNING").ToList();
            if (running.Count != 1) problems.Add($"{slot.Name} has {running.Count} running tasks, expected 1");
            foreach (var task in running)
            {
                if (task.TaskDefinition != task.ServiceRevision)
                    problems.Add($"{slot.Name} runs {task.TaskDefinition}, but its service specifies {task.ServiceRevision}");
                if (expected.ImageDigest is { } digest && task.Digest != digest)
                    problems.Add($"{slot.Name} runs {task.Digest ?? "an unknown digest"}, expected {digest}");
                if (task.DeploymentUnderWay) problems.Add($"{slot.Name} has a deployment under way");
            }
        }
        var digests = tasks.Select(task => task.Digest).Distinct().ToList();
        if (expected.ImageDigest is null && digests.Count > 1) problems.Add($"slots run {digests.Count} different digests of the image");
        return Of(problems, $"all tasks run {(digests.Count == 1 ? digests[0] : expected.ImageDigest)}");
    }

    private static Finding Zones(IReadOnlyList<NodeInfo> nodes, SmokeExpectation expected) => Of(
        [
            .. from node in nodes
               from slot in expected.Slots
               where slot.Name == node.Name && slot.Zone != node.Zone
               select $"{node.Name} reports zone {node.Zone ?? "(none)"}, but its slot is in {slot.Zone}",
            .. expected.Slots.Select(slot => slot.Zone).Except(nodes.Select(node => node.Zone)).Select(zone => $"no node in zone {zone}"),
        ],
        string.Join(", ", nodes.CountBy(node => node.Zone ?? "").OrderBy(zone => zone.Key).Select(zone => $"{zone.Key}: {zone.Value}")));
}
